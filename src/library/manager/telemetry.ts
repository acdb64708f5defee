import { type Env, omitUndefined, version } from "../base/index.ts";
import { type ControllerGroup, type ControllerStatus, LAG_BUDGET_MS } from "../controller/index.ts";
import type { Cluster } from "../kube/index.ts";
import { runProcess, type Workload } from "../process/index.ts";
import { defaultMetricsAddress, type ListenerUrls } from "../server/index.ts";
import {
  type CacheView,
  controllerStatus,
  managerLayout,
  managerStatus,
  ownCacheView,
  pageAssets,
} from "../status/index.ts";
import { createLog, PrometheusMeter, publishProgram } from "../telemetry/index.ts";
import { publishSyncPeriods } from "../tuning/index.ts";
import { guardTelemetry } from "./guard.ts";
import { healthChecks } from "./health.ts";
import type { ManagerOptions } from "./options.ts";

export interface TelemetryOptions {
  readonly options: ManagerOptions;
  readonly cluster: Cluster;
  readonly group: ControllerGroup;
  /** Aborted on shutdown. */
  readonly signal: AbortSignal;
  readonly onListening: (urls: ListenerUrls) => void;
}

/** Calls `run` with a logger, meter and tracer, and serves metrics, health checks and the API until it has ended. */
export async function withTelemetry(telemetry: TelemetryOptions, run: (env: Env) => Promise<void>): Promise<void> {
  const { options, cluster, signal, onListening } = telemetry;
  const { source, transport } = cluster;
  const {
    metricsBindAddress = defaultMetricsAddress(source, 8443),
    healthProbeBindAddress = source === "embedded" ? "0" : ":8081",
    statusBindAddress = "0",
    registries = [],
  } = options;
  const log = createLog({ level: "info", format: process.stderr.isTTY ? "text" : "json" });
  const env = guardTelemetry({ log, ...options.env });
  const metrics = new PrometheusMeter({ version, ...env });
  for (const registry of registries) metrics.attach(registry);
  publishProgram(env.meter ?? metrics, options.program, options.controllers[0]?.name);
  const settings = { ...options, metricsBindAddress, healthProbeBindAddress, statusBindAddress };
  const tracing = {
    version,
    ...omitUndefined({ serviceName: options.program || options.controllers[0]?.name, keepNoop: options.traceNoop }),
  };
  await runProcess(
    { settings, nameOf: (option) => option, client: { transport }, metrics, tracing, env, signal, onListening },
    (resolved) => workloadOf(telemetry, resolved, run),
  );
}

function workloadOf({ options, group }: TelemetryOptions, env: Env, run: (env: Env) => Promise<void>): Workload {
  const { clock, meter } = env;
  const controllers = (): readonly ControllerStatus[] => group.status().controllers;
  const caches = (): readonly CacheView[] => Array.from(group.informers(), (cache) => ownCacheView(cache, clock.now()));
  return {
    parts: [
      controllerStatus({ controllers, caches, delays: () => [] }, clock),
      managerStatus(controllers),
      healthChecks(options, group, clock),
    ],
    page: { layout: managerLayout, assets: pageAssets },
    process: { scope: options.controllers.map(({ name }) => name).join(", "), lagBudgetSeconds: LAG_BUDGET_MS / 1_000 },
    run() {
      const unpublish = publishSyncPeriods(meter, controllers);
      return run(env).finally(unpublish);
    },
  };
}
