// manager/: the public Manager: controllers with metrics, health checks, traces and logs.
// Start with manager.ts. It loads telemetry.ts, and with it the web server and the telemetry libraries, when it starts.
export { Manager, type ManagerCheck, type ManagerOptions, type ManagerStatus } from "./manager.ts";
