// The JSON API and the status page, which a `Manager` and the sidecar both fill with their own routes and sections.
//
// Start with status-app.ts, and then read page/layout.ts.
export type { CachesReport, CacheView, DelayView, QueuesReport, RequeuesReport, SyncPeriodReport } from "./reports.ts";
export { type ControllerSources, controllerStatus } from "./controller-status.ts";
export { managerStatus } from "./manager-status.ts";
export { pageAssets } from "./page-assets.ts";
export { managerLayout } from "./page/manager-layout.ts";
export * from "./status-app.ts";
export { cacheView, type LagView, lateRequeuesViews, ownCacheView, timestamp } from "./views.ts";
export { isWatchCache, WATCH_CACHE } from "./watch-cache.ts";
export { isUnmeasurable } from "./unmeasurable.ts";
