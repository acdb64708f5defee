// What a `Manager` and the sidecar have in common: run-process.ts starts telemetry and the listeners around either of
// them.
export { type Part, runProcess, type Workload } from "./run-process.ts";
