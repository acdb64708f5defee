// sidecar/: the process behind `stalewatch run`.
export { catalog, ClusterMonitor } from "./monitor.ts";
export { defaults, type MonitorOptions } from "./options.ts";
export { examineSelectors, type SelectedObject } from "./service-monitors.ts";
export { Sidecar, type SidecarOptions } from "./sidecar.ts";
export { type LabelSelector, listAll, matchesSelector, OWN_LABEL, selectorText } from "./service-monitors.ts";
