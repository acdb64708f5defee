// targets/: scrapes other processes, and evaluates their caches.
// Start with targets.ts.
export { isMeasured, leaderOf } from "./coverage.ts";
export { currentTargets, type TargetGroup } from "./groups.ts";
export { HttpClient, type HttpRequest, readCredentials } from "./http-client.ts";
export { knownScope } from "./known-caches.ts";
export { targetMetrics } from "./metrics.ts";
export { type PodSelection, podTargets, services } from "./pod-targets.ts";
export { type PrometheusConnection, prometheusTargets, type Series } from "./prometheus-targets.ts";
export { ApiServerMetrics, isMetricsPath } from "./scrape/api-server.ts";
export { MetricsEndpoint, type MetricsEndpointOptions } from "./scrape/endpoint.ts";
export { ScrapeError, splitRemedy } from "./scrape/errors.ts";
export { type ExpositionLimits, ExpositionParser, type MetricsSource, type Scrape } from "./scrape/parser.ts";
export {
  parseTargetMetrics,
  scrapeTarget,
  SKIPPING_CONTROLLERS,
  type Target,
  WHO_EXPORTS_VERSIONS,
} from "./scraped-metrics.ts";
export { Targets } from "./targets.ts";
export { Throttling } from "./throttling.ts";
export { lagView, targetCacheView, type TargetsAnswer, type TargetView, targetView } from "./views.ts";
