// PromQL that finds stale caches without a sidecar, from the metrics of programs that use our library.
//
// A resourceVersion that stands still proves nothing, because the cluster may just be quiet. We can only go by what
// must arrive: the controller's own writes, and bookmarks.
import {
  cacheLateWrite,
  cacheMissingWrite,
  LAG_BUDGET_MS,
  ownCacheStaleInfo,
  ownCacheState,
} from "../library/controller/index.ts";

export const BUDGET_SECONDS: number = LAG_BUDGET_MS / 1_000;

/** Metric: the state of a cache according to its own program, in TypeScript or Go. */
export const OWN_STATE: string = ownCacheState.name;
/** Metric: the state and reason of each cache that isn't ok. */
export const STALE_INFO: string = ownCacheStaleInfo.name;
/** Metric: how long a cache has been missing one of its own program's writes, which is a lower bound on its lag. */
export const MISSING_WRITE: string = cacheMissingWrite.name;
/** Metric: the last delay of such a write. Above 0 while such writes show that the cache is lagging or stalled. */
export const LATE_WRITE: string = cacheLateWrite.name;

/**
 * Metric: the longest current wait of a controller for its writes to reach one cache. The sidecar has no such series.
 * It isn't a lower bound on the lag, because a key can wait for a bookmark even if its cache is healthy.
 */
export const LONGEST_WAIT = "stalewatch_longest_stale_sync_wait_seconds";
