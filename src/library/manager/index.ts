// The public Manager: controllers with metrics, health checks, traces and logs.
// Start with manager.ts. It loads telemetry.ts, and with it the web server and the telemetry libraries, when it starts.
export { Manager, type ManagerStatus, testLog } from "./manager.ts";
export type { LivenessOptions, ManagerCheck, ManagerOptions } from "./options.ts";
