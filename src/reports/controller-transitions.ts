import { compareText } from "../library/base/index.ts";
import type { ControllersQuery, ControllerView } from "../controllers/index.ts";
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

/**
 * Records when controllers' findings are raised, change and clear during a replay.
 *
 * If an operator stops at 09:00 and recovers at 09:30, we want one `raised` and one `cleared`, however many steps lie
 * between. So each update compares the findings with those of the previous update, and then replaces them. Times are
 * wall time in milliseconds.
 */
export class ControllerTransitions {
  readonly transitions: ControllerTransition[] = [];
  readonly #features: Features;
  readonly #query: ControllersQuery;
  /** The controllers that had a finding at the last `update`, by name. */
  #open: ReadonlyMap<string, ControllerView> = new Map();
  #pausedUntil: number = Number.NEGATIVE_INFINITY;

  constructor(features: Features, query: ControllersQuery) {
    this.#features = features;
    this.#query = query;
  }

  get hasOpenFindings(): boolean {
    return this.#open.size > 0;
  }

  /**
   * Calls `update`, but less often the more objects are waiting. Each update reads all of them, so the cost of a replay
   * would otherwise grow faster than the recording.
   */
  step(now: number): void {
    if (now >= this.#pausedUntil) this.update(now);
  }

  /** Records what has changed since the last call. The findings of Jobs, CronJobs and Leases have their own transitions. */
  update(now: number): void {
    if (this.#open.size === 0 && this.#features.useControllers().isQuiet()) return;
    const controllers = this.#features.profiledControllers(this.#query);
    const waiting = controllers.reduce((sum, controller) => sum + controller.waiting, 0);
    this.#pausedUntil = now + pauseAfter(waiting);
    const views = controllers
      .filter(({ finding }) => finding !== null && !(finding.reason === "NoLeader" && finding.causedBy))
      .toSorted((a, b) => bySeverity(a.finding?.severity, b.finding?.severity) || compareText(a.name, b.name));
    const open = new Map(views.map((view) => [view.name, view]));
    const at = new Date(now).toISOString();
    for (const [name, controller] of this.#open) {
      if (!open.has(name)) this.transitions.push({ at, change: "cleared", controller });
    }
    for (const controller of views) {
      const change = classifyChange(this.#open.get(controller.name)?.finding, controller.finding);
      if (change) this.transitions.push({ at, change, controller });
    }
    this.#open = open;
  }
}

function classifyChange(
  was: ControllerView["finding"] | undefined,
  is: ControllerView["finding"],
): ChangeOfFinding | undefined {
  if (!was || !is) return "raised";
  const isSame = was.check === is.check && was.reason === is.reason && was.cause === is.cause;
  return changeOfSeverity(was.severity, is.severity) ?? (isSame ? undefined : "changed");
}
