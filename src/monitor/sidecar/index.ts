// sidecar/: the process behind `stalewatch run`.
export { examineSelectors } from "./service-monitors.ts";
export { Sidecar, type SidecarOptions } from "./sidecar.ts";
