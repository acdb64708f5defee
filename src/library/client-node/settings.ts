import { type Env, type Log, type MetricDefinition, resolveEnv } from "../base/index.ts";
import { ApplicationMeter, type ApplicationRegistry, createLog } from "../telemetry/index.ts";
import type { MakeInformerOptions } from "./api.ts";

export type ApplicationEnv = Env & { readonly meter: ApplicationMeter };

let defaultLog: Log | undefined;

/** Returns the environment that the options describe, and adds `metrics` to their registry. */
export function envOf({ registry, env }: MakeInformerOptions, metrics: readonly MetricDefinition[]): ApplicationEnv {
  defaultLog ??= createLog({ level: "info", format: process.stderr.isTTY ? "text" : "json" });
  const base = resolveEnv({ log: defaultLog, ...env });
  const meter = ApplicationMeter.of(registry, base);
  for (const metric of metrics) meter.reserve(metric);
  return { ...base, meter };
}

/** Checks the `registry` option, for callers in plain JavaScript. */
export function isRegistry(registry: ApplicationRegistry | undefined): boolean {
  return registry === undefined || typeof registry?.registerMetric === "function";
}
