// What Prometheus shows of the two outcomes, the wait and the calls. wait.ts and calls.ts judge them.
import type { Pressure } from "./limit.ts";

/** The time in which a long wait built up. */
export interface Backlog {
  /** The mean wait of the keys that reached a worker between two scrapes. */
  readonly waitSeconds: number;
  readonly secondsAgo: number;
  /** The most keys that were queued. */
  readonly depth: number;
  /** False if workers were free, so that a key only waited for the running reconcile of its own object. */
  readonly lackedWorkers: boolean;
  readonly longestReconcileSeconds: number;
  readonly isBehindResync: boolean;
  readonly pressure: Pressure;
}

export interface MeasuredWait {
  /** An hour, or the time since the process started. */
  readonly seconds: number;
  /** Whether a library has counted changes separately. Otherwise, the wait is that of all keys except resyncs. */
  readonly isCounted: boolean;
  /** The mean of the last three minutes. Undefined if nothing reached a worker. */
  readonly nowSeconds: number | undefined;
  /** Undefined if no change has arrived since the start. */
  readonly worst: Backlog | undefined;
  /** The worst burst that may have been either a resync or changes. It isn't a part of `worst`. */
  readonly unclear: Backlog | undefined;
}

/** Each list has one count per scrape, oldest first, and is empty if the metric is missing. */
export interface MeasuredCalls {
  readonly stepSeconds: number;
  readonly reconciles: readonly number[];
  readonly processReconciles: readonly number[];
  /** The first list isn't counted, and most of the requeues that it asked for are still to come. */
  readonly awaitsRequeues: boolean;
  readonly apiServer: CallCounter | undefined;
  readonly cloud: CallCounter | undefined;
}

export interface CallCounter {
  /** The metric or the expression. */
  readonly source: string;
  readonly counts: readonly number[];
  readonly perReconcile: number | undefined;
}
