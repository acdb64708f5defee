// lag/: how stale a cache is, in seconds, as a range that contains the true lag (docs/lag.md).
// Start with cache-lag.ts and bounds.ts.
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
export { LAG_BUDGET_MS } from "../../runtime/controller/index.ts";
export { LocalCaches } from "./local-caches.ts";
export { headMetrics, type LagLabels, lagMetrics, publishLag, retractLag } from "./metrics.ts";
export { followsReads, UNCONFIRMED } from "./read-test.ts";
