import { type Env, omitUndefined, resolveEnv, version } from "../base/index.ts";
import type { ControllerGroup } from "../controller/index.ts";
import {
  cacheView,
  type ControllerSources,
  lateRequeuesViews,
  queueSource,
  requeuesSource,
  statusApp,
} from "../status/index.ts";
import {
  defaultMetricsAddress,
  healthApp,
  Listeners,
  type ListenerUrls,
  metricsApp,
  reviewLimits,
} from "../server/index.ts";
import { type Cluster, KubeClient } from "../kube/index.ts";
import { createLog, PrometheusMeter, startOpenTelemetry } from "../telemetry/index.ts";
import { publishSyncPeriods, recommendLive } from "../tuning/index.ts";
import { guardTelemetry } from "./guard.ts";
import { healthChecks } from "./health.ts";
import type { ManagerOptions } from "./manager.ts";

export interface TelemetryOptions {
  readonly options: ManagerOptions;
  readonly cluster: Cluster;
  readonly group: ControllerGroup;
  /** Aborted on shutdown. */
  readonly signal: AbortSignal;
  readonly onListening: (urls: ListenerUrls) => void;
}

const FLUSH_TIMEOUT_MS = 5_000;

/** Calls `run` with a logger, meter and tracer, and serves metrics, health checks and the API until it has ended. */
export async function withTelemetry(telemetry: TelemetryOptions, run: (env: Env) => Promise<void>): Promise<void> {
  const { env: own, registries = [] } = telemetry.options;
  const log = createLog({ level: "info", format: process.stderr.isTTY ? "text" : "json" });
  const given = guardTelemetry({ log, ...own });
  const metrics = new PrometheusMeter({ version, ...given });
  for (const registry of registries) metrics.attach(registry);
  const serviceName = telemetry.options.controllers[0]?.name;
  const otel = await startOpenTelemetry({ version, ...omitUndefined({ serviceName }), ...given, meter: metrics });
  const env = resolveEnv({ meter: metrics, ...given, tracer: otel.tracer });
  const unpublish = publishSyncPeriods(env.meter, () => telemetry.group.status().controllers);
  try {
    const listeners = await listen(telemetry, metrics, env);
    try {
      await run(env);
    } finally {
      await listeners.close();
    }
  } finally {
    await otel.stop(FLUSH_TIMEOUT_MS);
    unpublish();
  }
}

async function listen(telemetry: TelemetryOptions, metrics: PrometheusMeter, env: Env): Promise<Listeners> {
  const { options, cluster, group, signal, onListening } = telemetry;
  const { source, transport } = cluster;
  const {
    metricsBindAddress = defaultMetricsAddress(source, 8443),
    healthProbeBindAddress = source === "embedded" ? "0" : ":8081",
    statusBindAddress = "0",
  } = options;
  const controllers = sourcesOf(group, env);
  const process = { scope: options.controllers.map(({ name }) => name).join(", "), metrics };
  const listeners = await Listeners.open({
    listeners: {
      metrics: { address: metricsBindAddress, setBy: "metricsBindAddress", app: metricsApp(metrics, env) },
      health: {
        address: healthProbeBindAddress,
        setBy: "healthProbeBindAddress",
        app: healthApp(healthChecks(telemetry), env),
      },
      status: {
        address: statusBindAddress,
        setBy: "statusBindAddress",
        app: statusApp({ controllers, process, signal }, env),
      },
    },
    security: options,
    certDirSetBy: "metricsCertDir",
    reviewer: new KubeClient({ transport, env, ...reviewLimits }),
    env,
  });
  onListening(listeners.urls);
  return listeners;
}

function sourcesOf(group: ControllerGroup, { clock }: Env): ControllerSources {
  const message = "run the sidecar to measure the lag";
  return {
    caches: () =>
      group.status().caches.map((status) => cacheView(status, { state: "unknown", observedAt: clock.now(), message })),
    delays: () => [],
    queues: () => group.status().controllers.map(queueSource),
    requeues: () => group.status().controllers.map(requeuesSource),
    lateRequeues: () => lateRequeuesViews(group.status().controllers, clock.monotonic()),
    syncPeriods: () => group.status().controllers.map(recommendLive),
  };
}
