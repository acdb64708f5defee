import type { Comparison } from "./comparison.ts";
import type { Inputs } from "./inputs.ts";
import type { Ledger } from "./ledger.ts";
import type { Limit, WorkerTime } from "./limit.ts";
import type { Load } from "./load.ts";
import type { Missing } from "./missing.ts";
import type { Work } from "./work.ts";

/**
 * Whether a controller keeps up. `not-working`: it finishes nothing, keeps restarting or has a stale cache. `impaired`: its queue may drain, but it loops, fails, hangs or misses a goal. `busy`: it has little time to
 * spare. `catching-up`: it has a backlog, which isn't known to be an overload.
 */
export type State =
  | "not-working"
  | "overloaded"
  | "impaired"
  | "starting"
  | "catching-up"
  | "busy"
  | "keeps-up"
  | "idle";

export type Remedy =
  | "repair"
  | "skip-own-writes"
  | "filter-watch"
  | "fix-errors"
  | "lengthen-interval"
  | "change-period"
  | "add-workers"
  | "use-priority-queue"
  | "raise-limit"
  | "set-timeout"
  | "go-back"
  | "reduce-work"
  | "limit-calls";

/** A requeue interval, or the sync period, that is to be longer. */
export interface IntervalAdvice {
  readonly cause: "requeues" | "resyncs";
  /** As in the label `interval`. Null for the sync period, and for a RequeueAfter that the program does not export. */
  readonly name: string | null;
  readonly seconds: number | null;
  /** The least that helps. */
  readonly recommendedSeconds: number;
  readonly apply: string;
  /** The advice is one of the `guesses`, so `apply` is a comment. */
  readonly isGuess: boolean;
}

/** One number to change. Periods and intervals are in seconds, and the rate limit is in calls per second. */
export interface SettingChange {
  readonly setting: "workers" | "sync-period" | "requeue-interval" | "client-rate-limit";
  /** The name of the interval. */
  readonly name: string | null;
  /** Null for a rate limit that wasn't given, and for the period of a controller that is only planned. */
  readonly from: number | null;
  readonly to: number;
  readonly apply: string;
}

/** Advice that depends on an inferred value, or on how soon drift must be repaired. */
export interface Guess {
  /** The flag that confirms the value. */
  readonly flag: "--sync-period" | "--requeue-after" | "--repair-within";
  readonly seconds: number | null;
  readonly text: string;
}

/** How long changes waited for a worker. */
export interface ReportedWait {
  /** `keys`: without a library, requeues and retries count as changes. */
  readonly basis: "changes" | "keys";
  /** A rate limiter can delay objects outside the queue, so the real wait may be longer. */
  readonly isHidden: boolean;
  /** The time covered: an hour, or less since a restart. */
  readonly seconds: number;
  /** The mean of the last three minutes. Null if no change reached a worker. */
  readonly nowSeconds: number | null;
  /** The highest mean between two scrapes, apart from the start and from resyncs. */
  readonly worstSeconds: number | null;
  readonly worstSecondsAgo: number | null;
}

/** What one period or interval costs, now and at other lengths. */
export interface CallCost {
  readonly cause: "requeues" | "resyncs";
  readonly name: string | null;
  readonly seconds: number;
  readonly perHour: number;
  readonly alternatives: readonly { readonly seconds: number; readonly perHour: number }[];
}

export interface Calls {
  /**
   * `measured`: a counter of external calls. `given`: the measured reconciles times --calls. `planned`: from flags alone.
   * `api-server`: external calls aren't known, so these are the process's calls to the API server.
   */
  readonly basis: "measured" | "given" | "planned" | "api-server";
  /** The metric or the expression. */
  readonly source: string | null;
  readonly seconds: number | null;
  readonly perSecond: number;
  readonly peakPerSecond: number;
  readonly perHour: number;
  readonly perReconcile: number | null;
  readonly costs: readonly CallCost[];
  /** The process's calls to the API server, whatever `basis` is. Null if they aren't measured. */
  readonly apiServerPerSecond: number | null;
}

export interface Goal {
  /** The name of its flag. */
  readonly name: "max-wait" | "call-budget" | "repair-within";
  /** In seconds, or in calls per second. */
  readonly target: number;
  readonly result: "met" | "missed" | "not-checked";
  /** Never empty for a goal that wasn't checked. */
  readonly reason: string;
}

/** `stalewatch tune -o json`, and an entry of `/api/v1/sync-period`. Unknown values are null. It is advice for today's load only. */
export interface Recommendation {
  readonly controller: string;
  readonly decision:
    | "change"
    | "keep"
    | "add-workers"
    | "go-back"
    | "lengthen-interval"
    | "change-code"
    | "not-enough-data";
  /** Null unless Prometheus is scraping the controller. It says nothing about the sync period, unless that overloads it. */
  readonly state: State | null;
  /** Without a `state`, there is only a verdict if a controller that measures itself has too much work. */
  readonly verdict: string | null;
  readonly remedy: Remedy | null;
  /** Whether the last rollout helped. Null without one, and while the controller isn't working. */
  readonly comparison: Comparison | null;
  /** Both are null if they aren't measured. */
  readonly wait: ReportedWait | null;
  readonly calls: Calls | null;
  readonly goals: readonly Goal[];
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
  /** The numbers that `apply` changes. */
  readonly changes: readonly SettingChange[];
  /** Changes that are only right if the check for a hot loop in `checkFirst` finds none. They aren't in `apply`. */
  readonly conditionalChanges: readonly SettingChange[];
  readonly guesses: readonly Guess[];
  /** The program has no setting for its sync period. */
  readonly isPeriodFixed: boolean;
  /** The program isn't a well-known one, so `apply` is Go code. */
  readonly isCode: boolean;
  /** Whole periods have passed without a resync. */
  readonly dropsResyncs: boolean;
  readonly inputs: Inputs;
  readonly missing: readonly string[];
  /** What `missing` says about the inputs, for programs, with the flags that would supply each. */
  readonly missingInputs: readonly (Missing & { readonly flags: readonly string[] })[];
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
