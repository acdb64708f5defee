// Scrapes other processes ("targets"), such as kube-controller-manager, for the resourceVersions of their caches, and
// works out each cache's lag with the code in the parent folder.
//
// Start with targets.ts. scrape/ fetches and parses one response, and page/ renders the status page's section.
//
// A "standby" is a replica that isn't the leader. A "remedy" tells the user how to fix an error, and "notes" say what
// was ignored.
export { isMeasured, leaderOf } from "./coverage.ts";
export { currentTargets, type TargetGroup } from "./groups.ts";
export { HttpClient, type HttpGetRequest, readCredentials } from "./http-client.ts";
export { knownScope } from "./known-caches.ts";
export { targetMetrics } from "./metrics.ts";
export { type PodSelection, podTargets, services } from "./pod-targets.ts";
export {
  controlPlaneId,
  programId,
  programIdOfTarget,
  WORKLOAD_IN_POD,
  workloadOfPod,
  workloadOfTarget,
} from "./programs.ts";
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
