import type { RelistRequest } from "./api.ts";
import type { StaleReason } from "./stale-reasons.ts";

/** One dead watch may be a broken connection. A second one shows that a new watch does not help. */
export const DEAD_WATCHES = 2;

/** What the requests behind a cache show about it. Times are monotonic milliseconds. */
export interface WatchEvidence {
  /** The latest failure since the last working watch. */
  readonly failure?: StaleReason;
  readonly error?: string;
  /** From the first to the latest of these failures, so that a backoff after a short outage does not count. */
  readonly failingMs?: number;
  /** Watches in a row that have delivered nothing and outlived their timeouts. */
  readonly deadWatches?: number;
  /** A watch has delivered a bookmark at some time, so a healthy one is likely to deliver another. */
  readonly sendsBookmarks?: boolean;
  readonly isRewound?: boolean;
  /** For how long the cache has not moved since a consistent read showed a change that it lacks. */
  readonly missingMs?: number;
  /** An audit has proven that the cache lacks a change that no watch will deliver. */
  readonly hasLostEvents?: boolean;
  /** A difference has survived a relist, or versions have no order, so audits can't vouch for the cache. Undefined without audits. */
  readonly isUnverified?: boolean;
  /** The wall time at which the last audit without a difference started. */
  readonly verifiedAt?: number;
  /** When a watch last delivered something. */
  readonly confirmedAt: number;
}

/** The lists, watches and audits behind a cache. */
export interface WatchSource {
  evidence(): WatchEvidence;
  /** Like `Informer.relist`, but does nothing during a list. */
  relist(reason: RelistRequest): boolean;
  /** Call this before a relist that will bring a change which no watch has delivered. Trials then test whether a new one would. */
  missedChange(): void;
  /** Starts an audit early, if its budget allows. */
  auditSoon(): void;
}
