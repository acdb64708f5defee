// lag/: how stale each cache is, in seconds, as a range that contains the true lag (docs/lag.md).
// Start with cache-lag.ts and bounds.ts. targets/ evaluates the caches of other processes, local-caches.ts those of this one.
export { type CacheObservation, type CacheScope, lagBounds, type LagBounds } from "./bounds.ts";
export { CacheLag, LAG_BUDGET_MS, type LagStatus } from "./cache-lag.ts";
export { HeadSet } from "./head-set.ts";
export { countBefore, type HeadPoint, type HeadRead, HeadTable, type HeadView, type ReadSource } from "./head-table.ts";
export { HeadWatch, type HeadWatchOptions } from "./head-watch.ts";
export { type AggregatedApi, apiServices, endsInitialEvents, listAggregatedApis, NEVER_ENDS } from "./first-list.ts";
export { LocalCaches } from "./local-caches.ts";
export { headMetrics, lagMetrics, targetMetrics } from "./metrics.ts";
export { ApiServerMetrics, isMetricsPath } from "./scrape/api-server.ts";
export { MetricsEndpoint, type MetricsEndpointOptions } from "./scrape/endpoint.ts";
export { ScrapeError } from "./scrape/errors.ts";
export {
  type ExpositionLimits,
  ExpositionParser,
  type Scrape,
  type MetricsSource,
  type Sample,
} from "./scrape/parser.ts";
export { currentTargets, type TargetGroup } from "./targets/groups.ts";
export { type PodSelection, podTargets } from "./targets/pod-targets.ts";
export { type PrometheusConnection, prometheusTargets, type Series } from "./targets/prometheus-targets.ts";
export { scopeOf, type TargetCacheStatus } from "./targets/target-caches.ts";
export { parseTargetMetrics, scrapeTarget, type Target, WHO_EXPORTS_VERSIONS } from "./targets/target-metrics.ts";
export { Targets, type TargetStatus } from "./targets/targets.ts";
