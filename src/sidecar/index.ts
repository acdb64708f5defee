// The process behind `stalewatch run`. It watches a cluster, and serves metrics, health checks, a JSON API and a status
// page.
//
// Start with sidecar.ts for the process, monitor.ts for its watches and checks, and routes.ts for what it serves. page/
// lays out the status page.
//
// To add a feature, give it a folder in layers.json, a method in src/reports/reports.ts, a route in routes.ts, and a
// section in page/layout.ts.
export { catalog, ClusterMonitor } from "./monitor.ts";
export { defaults, type MonitorOptions } from "./options.ts";
export { examineSelectors, type SelectedObject, type TitledReader } from "./service-monitors.ts";
export { Sidecar, type SidecarOptions } from "./sidecar.ts";
export { type ObjectSelector, listAll, matchesSelector, OWN_LABEL, formatSelector } from "./service-monitors.ts";
