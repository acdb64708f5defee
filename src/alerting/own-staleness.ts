// PromQL that finds stale caches in programs of the library from their own metrics, without a sidecar. A resourceVersion that does not
// change proves nothing, because the cluster may be quiet. Only what must arrive does: the controller's own writes, and bookmarks.
import { CLIENT_NODE_PREFIX } from "../library/cache/index.ts";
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
/** Metric: the state and the reason of each cache that is not ok. A library up to 0.6.0 lacks it. */
export const STALE_INFO: string = ownCacheStaleInfo.name;
/** Metric: for how long a cache has lacked a write of its own program, which is a lower bound of its lag. */
export const MISSING_WRITE: string = cacheMissingWrite.name;
/** Metric: the last delay of such a write. Above 0 while such writes show that the cache is lagging or stalled. */
export const LATE_WRITE: string = cacheLateWrite.name;

/**
 * Selects the series of `waits` where they are the only sign of a lag: with a library up to 0.3.0, and with informers of client-node, which
 * need not receive a new object. They are not a bound: in doubt, a key waits for the next bookmark. A later library exports its scopes
 * from the start, and its late writes from the first write.
 */
export function withoutLateWrites(waits: string, matchers: string = ""): string {
  const ofOwnInformers = [...(matchers ? [matchers] : []), `name!~"${CLIENT_NODE_PREFIX}.*"`].join(", ");
  const signs = [LATE_WRITE, "stalewatch_cache_scope_info"].map((metric) => {
    // The range outlasts the waits of a process that has ended.
    return `last_over_time(${metric}{${ofOwnInformers}}[5m])`;
  });
  return `((${waits}) unless on (cluster, job, instance) (${signs.join("\n    or ")}))`;
}

/** Metric: the longest current wait of a controller for its writes to reach one cache. The sidecar has no such series. */
export const LONGEST_WAIT = "stalewatch_longest_stale_sync_wait_seconds";
