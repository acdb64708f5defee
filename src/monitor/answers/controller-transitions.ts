import { compareText } from "../../runtime/base/index.ts";
import type { ControllersQuery, ControllerView } from "../controllers/index.ts";
import { bySeverity } from "../findings/index.ts";
import { pauseAfter } from "../jobs/index.ts";
import type { Features } from "./answers.ts";
import { type ChangeOfFinding, changeOfSeverity } from "./transitions.ts";

/** A change of the finding of a controller. */
export interface ControllerTransition {
  /** RFC 3339 with milliseconds. */
  readonly at: string;
  readonly change: ChangeOfFinding;
  /** After the change; before it if `cleared`. */
  readonly controller: ControllerView;
}

/** Notes how the findings of controllers change during a replay. Times are wall time in milliseconds. */
export class ControllerTransitions {
  readonly transitions: ControllerTransition[] = [];
  readonly #features: Features;
  readonly #query: ControllersQuery;
  /** The controllers that had a finding at the last look, by name. */
  #open: ReadonlyMap<string, ControllerView> = new Map();
  /** No step looks before this time. */
  #pausedUntil: number = Number.NEGATIVE_INFINITY;

  constructor(features: Features, query: ControllersQuery) {
    this.#features = features;
    this.#query = query;
  }

  get hasOpenFindings(): boolean {
    return this.#open.size > 0;
  }

  /** Like `look`, which reads all waiting objects. So that the cost stays linear, it looks less often the more of them wait. */
  step(now: number): void {
    if (now >= this.#pausedUntil) this.look(now);
  }

  /** Notes what has changed since the last look. The findings of Jobs, CronJobs and leases have their own transitions. */
  look(now: number): void {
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
      const change = changeOf(this.#open.get(controller.name)?.finding, controller.finding);
      if (change) this.transitions.push({ at, change, controller });
    }
    this.#open = open;
  }
}

function changeOf(
  was: ControllerView["finding"] | undefined,
  is: ControllerView["finding"],
): ChangeOfFinding | undefined {
  if (!was || !is) return "raised";
  const isSame = was.check === is.check && was.reason === is.reason && was.cause === is.cause;
  return changeOfSeverity(was.severity, is.severity) ?? (isSame ? undefined : "changed");
}
