// The metric catalog, and adapters for Prometheus, OpenTelemetry and logs.
// Start with catalog.ts.
export { ApplicationMeter, type ApplicationRegistry } from "./application-meter.ts";
export type { AttachedRegistry } from "./attached-registries.ts";
export { collectorDuration, collectorSuccess, seriesDropped, libraryMetrics } from "./catalog.ts";
export type { CollectorStatus } from "./collectors.ts";
export { createLog, type LogFormat, type LogLevel } from "./log.ts";
export { publishProgram } from "./program.ts";
export { PrometheusMeter, type PrometheusMeterOptions } from "./prometheus-meter.ts";
export { type OpenTelemetry, type OpenTelemetryOptions, startOpenTelemetry } from "./otel.ts";
export {
  type EnvironmentVariables,
  findIgnoredConfigFile,
  type InvalidSetting,
  otlpSettings,
} from "./otel-settings.ts";
