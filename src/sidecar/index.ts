// sidecar/: the process behind `stalewatch run`. It watches a cluster, and serves metrics, health checks, a JSON API and a status page.
// Start with sidecar.ts (the process), then monitor.ts (watches and checks) and routes.ts (what is served). page/ lays out the page.
// The features are the reports about Jobs, CronJobs and controllers. A finding is a problem that a check reports. A cache's lag is how long
// it has been missing a change, known as a lower and an upper bound. A target is another process whose metrics show its caches.
export { catalog, ClusterMonitor } from "./monitor.ts";
export { defaults, type MonitorOptions } from "./options.ts";
export { examineSelectors, type SelectedObject, type TitledReader } from "./service-monitors.ts";
export { Sidecar, type SidecarOptions } from "./sidecar.ts";
export { type ObjectSelector, listAll, matchesSelector, OWN_LABEL, formatSelector } from "./service-monitors.ts";
