// process/: what a Manager and the sidecar share: telemetry and listeners around their parts.
export { type Part, runProcess, type Workload } from "./run-process.ts";
