// sidecar/: the process behind `stalewatch run`.
// Start with sidecar.ts, then monitor.ts.
export { catalog } from "./catalog.ts";
export { ClusterMonitor } from "./monitor.ts";
export { defaults, type MonitorOptions, type SidecarOptions, type WatchedResource } from "./options.ts";
export { examineServiceMonitors } from "./service-monitors.ts";
export { Sidecar } from "./sidecar.ts";
