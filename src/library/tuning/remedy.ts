// The form of a plan, which plan.ts and capacity.ts fill in.
import type { Remedy } from "./report.ts";
import type { ChangedSetting } from "./comparison.ts";
import type { Need } from "./demand.ts";
import type { IntervalPlan } from "./interval-plan.ts";
import type { LedgerEntry } from "./ledger.ts";
import type { Limit, Obstacle } from "./limit.ts";

export interface Plan {
  readonly remedy: Remedy | null;
  readonly limit: Limit | null;
  /** The work that the controller shouldn't do at all. */
  readonly waste?: LedgerEntry | undefined;
  readonly obstacle?: Obstacle | undefined;
  /** With `waste`, these are the workers that it would take to do that work anyway. */
  readonly sizing?: Sizing | undefined;
  /** The changes of the last rollout to take back. */
  readonly undo?: readonly ChangedSetting[];
  /** Workers were withheld, because the load looks like a write loop. */
  readonly mayLoop?: boolean;
  readonly qps?: number | undefined;
  /** The sync period to run with, if the plan has an opinion about it. */
  readonly periodSeconds?: number | undefined;
  /** For `add-workers`, they are the alternative. */
  readonly intervals?: IntervalPlan | undefined;
}

export interface Sizing extends Need {
  readonly needed: number;
  /** What to set now, and why that is less than `needed`. */
  readonly workers: number;
  readonly bound: "objects" | "setting" | "step" | "budget" | undefined;
}
