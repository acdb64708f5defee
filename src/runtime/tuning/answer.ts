import type { Inputs } from "./inputs.ts";
import type { Ledger } from "./ledger.ts";
import type { Limit, WorkerTime } from "./limit.ts";
import type { Load } from "./load.ts";
import type { Work } from "./work.ts";

/**
 * Whether a controller keeps up. `impaired`: its queue may drain, but it loops, fails, hangs or is late. `busy`: it has little time to
 * spare. `catching-up`: it has a backlog, which isn't known to be an overload.
 */
export type State = "overloaded" | "impaired" | "starting" | "catching-up" | "busy" | "keeps-up" | "idle";

export type Remedy =
  | "skip-own-writes"
  | "filter-watch"
  | "fix-errors"
  | "lengthen-interval"
  | "change-period"
  | "add-workers"
  | "use-priority-queue"
  | "raise-limit"
  | "set-timeout";

/** A requeue interval, or the sync period, that is to be longer. */
export interface IntervalAdvice {
  readonly cause: "requeues" | "resyncs";
  /** As in the label `interval`. Null for the sync period, and for a RequeueAfter that the program does not export. */
  readonly name: string | null;
  readonly seconds: number | null;
  /** The least that helps. */
  readonly recommendedSeconds: number;
  readonly apply: string;
}

/** `stalewatch tune -o json`, and an entry of `/api/v1/sync-period`. Unknown values are null. It is advice for today's load only. */
export interface Recommendation {
  readonly controller: string;
  readonly decision: "change" | "keep" | "add-workers" | "lengthen-interval" | "change-code" | "not-enough-data";
  /** Both are null unless Prometheus is scraping the controller. They say nothing about the sync period, unless that overloads it. */
  readonly state: State | null;
  readonly verdict: string | null;
  readonly remedy: Remedy | null;
  readonly ledger: Ledger;
  /** What could make the verdict or the setting wrong, and how to find out. */
  readonly checkFirst: readonly string[];
  /** For a start or a backlog: until the verdict can change. `waitSeconds` is about the sync period. */
  readonly askAgainSeconds: number | null;
  /** What could change the rating of the period. */
  readonly notKnown: readonly string[];
  /** No resync has been measured yet, so the advice rests on the last reconcile of each object. */
  readonly isEstimate: boolean;
  /** What keeps the queue from draining. Null if nothing does, or if that is not known. */
  readonly limit: Limit | null;
  /** For the limit `cache`: the types of the caches, such as `jobs.batch`. Empty if the metrics name none. */
  readonly staleCaches: readonly string[];
  /** Other limits that the metrics cannot exclude. */
  readonly notRuledOut: readonly string[];
  readonly workerTime: WorkerTime | null;
  readonly syncPeriodSeconds: number | null;
  readonly recommendedSeconds: number | null;
  readonly rangeSeconds: readonly [number, number] | null;
  readonly shortestSafeSeconds: number | null;
  /** These three describe today's period. */
  readonly drains: boolean | null;
  readonly utilization: number | null;
  readonly drainSeconds: number | null;
  readonly measuredDrainSeconds: number | null;
  /** For `add-workers`: the number to set, and the requeue interval that would also help. `lengthen-interval` can need workers too. */
  readonly workers: number | null;
  readonly requeueAfterSeconds: number | null;
  /** To be set together: for `lengthen-interval`, or instead of the workers of `add-workers`. */
  readonly intervals: readonly IntervalAdvice[];
  /** The workers that today's period needs, and the objects that today's workers allow at the recommended period. */
  readonly workersNeeded: number | null;
  readonly mostObjects: number | null;
  readonly reasons: readonly string[];
  /** The setting to paste. */
  readonly apply: string | null;
  readonly inputs: Inputs;
  readonly missing: readonly string[];
  /** Until there is enough history, if that can be foreseen. */
  readonly waitSeconds: number | null;
  /** Measured with Prometheus, also without a recommendation. */
  readonly load: Load | null;
  /** Where the workers' time goes. Needs Prometheus, and one of the libraries. */
  readonly work: readonly Work[];
  /** The mean wait for a worker: of a change, and of any key. */
  readonly changeWaitSeconds: number | null;
  readonly queueWaitSeconds: number | null;
  /** About how many keys stay queued, so that no mean wait includes them. Null unless they are most of a standing queue. */
  readonly starvedKeys: number | null;
  readonly notes: readonly string[];
}
