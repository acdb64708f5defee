// targets/: scrapes the /metrics of other processes ("targets"), such as kube-controller-manager, for the resourceVersions of their
// informer caches, and determines how long each cache has been missing a change (its "lag", see ../lag/). Start with targets.ts.
// scrape/ fetches and parses one response, and page/ is the section of the status page.
// - A "head watch" is Stalewatch's own watch of a type, with which caches are compared. A cache's "scope" is its namespace and selectors.
// - A "standby" is a replica that is not the leader. A "remedy" tells the user how to fix an error. "Notes" say what was ignored.
// - "The library" is Stalewatch's own controller library, whose programs export more metrics than client-go.
export { isMeasured, leaderOf } from "./coverage.ts";
export { currentTargets, type TargetGroup } from "./groups.ts";
export { HttpClient, type HttpGetRequest, readCredentials } from "./http-client.ts";
export { knownScope } from "./known-caches.ts";
export { targetMetrics, targetProgramInfo } from "./metrics.ts";
export { type PodSelection, podTargets, services } from "./pod-targets.ts";
export { type PrometheusConnection, prometheusTargets, type PromSeries } from "./prometheus-targets.ts";
export { ApiServerMetrics, isMetricsPath } from "./scrape/api-server.ts";
export { MetricsEndpoint, type MetricsEndpointOptions } from "./scrape/endpoint.ts";
export { ScrapeError, splitRemedy } from "./scrape/errors.ts";
export { type ExpositionLimits, ExpositionParser, type ScrapeSource, type ScrapeResult } from "./scrape/parser.ts";
export {
  parseTargetMetrics,
  scrapeTarget,
  SKIPPING_CONTROLLERS,
  type Target,
  WHO_EXPORTS_VERSIONS,
} from "./scraped-metrics.ts";
export { Targets } from "./targets.ts";
export { ThrottlingDetector } from "./throttling.ts";
export { lagView, targetCacheView, type TargetsReport, type TargetView, targetView } from "./views.ts";
