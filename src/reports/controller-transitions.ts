import { compareText } from "../library/base/index.ts";
import type { ControllersQuery, ControllerView, FailingObjectView } from "../controllers/index.ts";
import { bySeverity } from "../cluster/findings/index.ts";
import { pauseAfter } from "../jobs/index.ts";
import type { Features } from "./reports.ts";
import { type ChangeOfFinding, changeOfSeverity } from "./transitions.ts";

/** A change in a controller's finding. */
export interface ControllerTransition {
  /** RFC 3339 with milliseconds. */
  readonly at: string;
  readonly change: ChangeOfFinding;
  /** The controller after the change, or before it if `cleared`. */
  readonly controller: ControllerView;
}

/** A change in the problem of an object or a schedule. */
export interface ObjectTransition extends Omit<ControllerTransition, "controller"> {
  /** The object after the change, or before it if `cleared`. */
  readonly object: FailingObjectView;
}

/**
 * Records when the problems of controllers and their objects are raised, change and clear during a replay.
 *
 * If an operator stops at 09:00 and recovers at 09:30, we want one `raised` and one `cleared`, however many steps lie
 * between. So each update compares the findings with those of the previous update, and then replaces them. Times are
 * wall time in milliseconds.
 */
export class ControllerTransitions {
  readonly transitions: ControllerTransition[] = [];
  readonly objectTransitions: ObjectTransition[] = [];
  readonly #features: Features;
  readonly #query: ControllersQuery;
  /** The controllers that had a finding at the last `update`, by name. */
  #open: ReadonlyMap<string, ControllerView> = new Map();
  #openObjects: ReadonlyMap<string, FailingObjectView> = new Map();
  #pausedUntil: number = Number.NEGATIVE_INFINITY;

  constructor(features: Features, query: ControllersQuery) {
    this.#features = features;
    this.#query = query;
  }

  get hasOpenFindings(): boolean {
    return this.#open.size + this.#openObjects.size > 0;
  }

  /**
   * Calls `update`, but less often the more objects are waiting or failing. Each update reads all of them, so the cost of a replay
   * would otherwise grow faster than the recording.
   */
  step(now: number): void {
    if (now >= this.#pausedUntil) this.update(now);
  }

  /** Records what has changed since the last call. The findings of Jobs, CronJobs and Leases have their own transitions. */
  update(now: number): void {
    if (!this.hasOpenFindings && this.#features.useControllers().isQuiet()) return;
    const { controllers, failingObjects } = this.#features.profiledControllers(this.#query);
    const waiting = controllers.reduce((sum, controller) => sum + controller.waiting, 0);
    this.#pausedUntil = now + pauseAfter(waiting + failingObjects.length);
    const at = new Date(now).toISOString();
    this.#compareControllers(controllers, at);
    this.#compareObjects(failingObjects, at);
  }

  #compareControllers(controllers: readonly ControllerView[], at: string): void {
    const views = controllers
      .filter(({ finding }) => finding !== null && !(finding.reason === "NoLeader" && finding.causedBy))
      .toSorted((a, b) => bySeverity(a.finding?.severity, b.finding?.severity) || compareText(a.name, b.name));
    const open = new Map(views.map((view) => [view.name, view]));
    for (const [name, controller] of this.#open) {
      if (!open.has(name)) this.transitions.push({ at, change: "cleared", controller });
    }
    for (const controller of views) {
      const change = classifyChange(this.#open.get(controller.name)?.finding, controller.finding);
      if (change) this.transitions.push({ at, change, controller });
    }
    this.#open = open;
  }

  /** An operator's finding speaks for its objects. But one that we've already reported only clears with its repair. */
  #compareObjects(objects: readonly FailingObjectView[], at: string): void {
    const own = objects
      .filter(({ state }) => state === "warning" || state === "critical")
      .filter((object) => !object.isOperatorProblem || this.#openObjects.has(keyOf(object)));
    const open = new Map(own.map((object) => [keyOf(object), object]));
    for (const [key, object] of this.#openObjects) {
      if (!open.has(key)) this.objectTransitions.push({ at, change: "cleared", object });
    }
    for (const [key, object] of open) {
      const change = classifyObjectChange(this.#openObjects.get(key), object);
      if (change) this.objectTransitions.push({ at, change, object });
    }
    this.#openObjects = open;
  }
}

/** A schedule may have the name of one of its runs. */
function keyOf({ resource, namespace, name, lastRun }: FailingObjectView): string {
  return [resource, namespace, name, lastRun !== undefined].join("/");
}

function classifyObjectChange(was: FailingObjectView | undefined, is: FailingObjectView): ChangeOfFinding | undefined {
  if (!was) return "raised";
  if (was.state !== is.state && is.state === "critical") return "escalated";
  return was.state === is.state && was.reason === is.reason ? undefined : "changed";
}

function classifyChange(
  was: ControllerView["finding"] | undefined,
  is: ControllerView["finding"],
): ChangeOfFinding | undefined {
  if (!was || !is) return "raised";
  const isSame = was.check === is.check && was.reason === is.reason && was.cause === is.cause;
  return changeOfSeverity(was.severity, is.severity) ?? (isSame ? undefined : "changed");
}
