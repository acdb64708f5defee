// lag/: measures how long an informer's cache has been missing a change (its lag), as a lower and an upper bound (docs/lag.md).
// Start with cache-lag.ts and bounds.ts. A "version" is a resourceVersion, and the "head" is the latest one of a type on the API server.
// - A "head watch" is Stalewatch's own watch of a type. Its "head table" records when each version arrived, to compare caches with it.
// - A "read" or "probe" is a small consistent list that returns the head. It is "confirmed" when the head watch reaches that version.
//   Probes have a fixed --probe-interval, or are sent "on demand": often while a type changes or has a problem, and otherwise rarely.
// - The "budget" is --lag-budget, the lag up to which a cache is fresh. A "rewind" is a decrease of the head, after a restore of etcd.
// - A "polled" cache is listed periodically instead of watched, and has no head watch (cache-poller.ts).
// - The "scope" of a cache is its namespace and selectors. A "target" is another process, whose metrics show the versions of its caches.
export { BookmarkEvidence } from "./bookmarks.ts";
export { type CacheObservation, type CacheScope, lagBounds, type LagBounds } from "./bounds.ts";
export { CacheLag, withWrites } from "./cache-lag.ts";
export {
  type AggregatedApi,
  apiServices,
  endsInitialEvents,
  listAggregatedApis,
  NEVER_ENDS,
  unsyncedStatus,
} from "./first-list.ts";
export { HeadSet, LINGER_MS, type RemoteCacheStatus } from "./head-set.ts";
export { countBefore, type HeadPoint, type HeadRead, HeadTable, type HeadView, type ReadSource } from "./head-table.ts";
export { HeadWatch, type HeadWatchOptions } from "./head-watch.ts";
export type { LagStatus } from "./lag-status.ts";
export { LAG_BUDGET_MS } from "../library/controller/index.ts";
export { LocalCaches } from "./local-caches.ts";
export { headMetrics, type LagLabels, lagMetrics, publishLag, retractLag } from "./metrics.ts";
export { followsReads, UNCONFIRMED } from "./follows-reads.ts";
