// sidecar/: the process behind `stalewatch run`.
export { examineServiceMonitors } from "./service-monitors.ts";
export { Sidecar, type SidecarOptions } from "./sidecar.ts";
