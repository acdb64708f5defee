import type { Outage } from "../kube/index.ts";
import type { Recommendation } from "../tuning/index.ts";

// The JSON of the HTTP API. Times are RFC 3339 in UTC, unknown values are null, and `at` is the time of the report.

/** `/api/v1/caches` and `stalewatch lag -o json`. */
export interface CachesReport {
  readonly at: string;
  readonly caches: readonly CacheView[];
  /** Delays of controllers. Only those measured since the start. */
  readonly delays: readonly DelayView[];
  readonly lateRequeues: readonly LateRequeuesView[];
  /** Only during an outage of the API server. */
  readonly outage?: Outage | undefined;
}

/** The requeues of a controller in this process that have been due for over a second and have not started. */
export interface LateRequeuesView {
  readonly controller: string;
  readonly count: number;
  /** These describe the one that has waited longest. */
  readonly key: string;
  readonly interval: string;
  readonly lateSeconds: number;
}

type CacheState = "fresh" | "following" | "lagging" | "stalled" | "stopped" | "rewind" | "never_synced" | "unknown";

/** One cache and its lag at `observedAt`. */
export interface CacheView {
  /** The process with the cache. "self" is this process. "apiserver" with the name "watch-cache" is the API server, while it is behind etcd. */
  readonly target: string;
  readonly name: string;
  readonly group: string;
  readonly version: string;
  readonly resource: string;
  /** Empty before the first list. */
  readonly storeResourceVersion: string;
  readonly headResourceVersion: string | null;
  readonly state: CacheState;
  readonly lagLowerBoundSeconds: number | null;
  readonly lagUpperBoundSeconds: number | null;
  /** How long the cache has been observed without its first list. Null once it has synced. */
  readonly unsyncedSeconds: number | null;
  /** Maximum number of watch events that the cache is missing. */
  readonly eventsBehind: number | null;
  readonly observedAt: string | null;
  readonly confirmedBy: "list" | "probe" | null;
  readonly confirmedSecondsAgo: number | null;
  /** Explains the states "unknown" and "never_synced", and others if the bounds do not. */
  readonly message: string | null;
  /** Only for a stale cache of a Manager: the label `reason` of its metric, and the first step that helps. */
  readonly reason?: string;
  readonly remedy?: string;
  /** The bounds every 30 seconds for the last 30 minutes, oldest first. */
  readonly history: readonly {
    readonly at: string;
    readonly lowerBoundSeconds: number | null;
    readonly upperBoundSeconds: number | null;
  }[];
  /** Only for caches of this process. */
  readonly informer?: InformerView;
}

interface InformerView {
  readonly state: string;
  readonly synced: boolean;
  readonly objects: number;
  /** Null after a success. */
  readonly lastError: string | null;
  readonly lastContactAt: string | null;
}

/** How long a controller takes for one kind of work. The percentiles cover the last 1,000 measurements. */
export interface DelayView {
  readonly delay: "cronjob_schedule" | "job_start" | "job_completion" | "observed_generation";
  readonly group: string;
  readonly version: string;
  readonly resource: string;
  readonly count: number;
  readonly percentiles: Readonly<Record<"p50" | "p90" | "p99", DelayBoundsView>>;
}

interface DelayBoundsView {
  readonly lowerBoundSeconds: number;
  readonly upperBoundSeconds: number;
}

/** `/api/v1/sync-period`. */
export interface SyncPeriodReport {
  readonly at: string;
  readonly controllers: readonly Recommendation[];
}

/** `/api/v1/queues`. */
export interface QueuesReport {
  readonly at: string;
  readonly controllers: readonly QueueView[];
}

/** The work queue of a controller. `?limit=` limits the lists, but not `totals`. */
export interface QueueView {
  readonly controller: string;
  readonly totals: { readonly depth: number; readonly processing: number; readonly waiting: number };
  /** Number of keys that are ready to be processed, highest priority first. */
  readonly depthByPriority: readonly { readonly priority: number; readonly depth: number }[];
  /** Keys with a reconcile in progress, oldest first. */
  readonly processing: readonly { readonly key: string; readonly since: string; readonly ageSeconds: number }[];
  /** Keys that wait for a retry or requeue, soonest first. */
  readonly waiting: readonly WaitingView[];
}

export interface WaitingView {
  readonly key: string;
  /** Null for a retry. */
  readonly interval: string | null;
  readonly since: string;
  readonly dueAt: string;
  /** Negative if overdue. */
  readonly dueInSeconds: number;
}

/** `/api/v1/requeues`. */
export interface RequeuesReport {
  readonly at: string;
  readonly controllers: readonly RequeuesView[];
  readonly lateRequeues: readonly LateRequeuesView[];
}

/** The requeues of a controller. `?limit=` limits `waiting`, but not `totals`. */
export interface RequeuesView {
  readonly controller: string;
  readonly intervals: readonly IntervalView[];
  /** Number of resyncs and requeues that acted on a change whose trigger was lost. */
  readonly recoveredTriggers: { readonly resync: number; readonly requeue: number };
  readonly totals: { readonly waiting: number };
  /** Soonest first. */
  readonly waiting: readonly WaitingView[];
}

/** A named interval and its requeues since the start. */
export interface IntervalView {
  readonly name: string;
  readonly type: "wait" | "schedule" | "backoff";
  /** Objects can override it. */
  readonly seconds: number;
  /** "compiled in", or the flag or field that sets the duration. */
  readonly source: string;
  /** `requested` is the sum of `fired`, `superseded`, `dropped` and `waiting`. */
  readonly requeues: {
    readonly requested: number;
    readonly fired: number;
    readonly superseded: number;
    readonly dropped: number;
    readonly waiting: number;
    readonly recoveredTriggers: number;
  };
  /** Time from when requeues were due until their reconciles started. Null before the first. */
  readonly latenessSeconds: { readonly mean: number; readonly max: number } | null;
}
