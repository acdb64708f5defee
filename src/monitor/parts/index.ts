// parts/: the jobs of the monitor. Each brings its metrics, routes and sections of the page.
// Start with monitor.ts, which lists them.
export { CachesPart } from "../sidecar/caches.ts";
export { ControllersPart } from "./controllers.ts";
export { CronJobsPart } from "./cronjobs.ts";
export type { PartType } from "./definition.ts";
export { JobsPart } from "../jobs/evaluation/live.ts";
export { catalog, ClusterMonitor, sections } from "../sidecar/monitor.ts";
export { defaults, type MonitorOptions, type WatchedResource } from "../sidecar/options.ts";
export { TargetsPart } from "./targets.ts";
export { WatchedResources } from "../sources/watched/watched-resources.ts";
