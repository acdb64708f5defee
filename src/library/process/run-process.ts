import { type Env, resolveEnv } from "../base/index.ts";
import { type ClientOptions, KubeClient } from "../kube/index.ts";
import {
  healthApp,
  type HealthCheck,
  type Listeners,
  type ListenerUrls,
  metricsApp,
  type MetricsSecurity,
  openListeners,
  reviewLimits,
  standardChecks,
} from "../server/index.ts";
import { statusApp, type StatusPart, type StatusSources } from "../status/index.ts";
import { type OpenTelemetryOptions, type PrometheusMeter, startOpenTelemetry } from "../telemetry/index.ts";

/** What a piece of a process adds to its listeners. */
export interface Part extends StatusPart {
  readonly healthz?: readonly HealthCheck[];
  readonly readyz?: readonly HealthCheck[];
}

/** What a process does. */
export interface Workload extends Pick<StatusSources, "page"> {
  readonly parts: readonly Part[];
  readonly process: Omit<StatusSources["process"], "metrics">;
  run(): Promise<void>;
}

type Setting = "metricsBindAddress" | "healthProbeBindAddress" | "statusBindAddress";

interface ProcessOptions {
  readonly settings: Readonly<Record<Setting, string>> & MetricsSecurity;
  /** Returns the option or flag that errors name. */
  readonly nameOf: (setting: Setting | "metricsCertDir") => string;
  readonly client: Pick<ClientOptions, "transport" | "userAgent">;
  /** What `/metrics` serves. Also the meter of `env`, unless that has its own. */
  readonly metrics: PrometheusMeter;
  readonly tracing: Pick<OpenTelemetryOptions, "version" | "serviceName" | "keepNoop">;
  readonly env: Partial<Env>;
  /** Aborted on shutdown. */
  readonly signal: AbortSignal;
  readonly onListening: (urls: ListenerUrls) => void;
}

const FLUSH_TIMEOUT_MS = 5_000;

/**
 * Runs a workload with telemetry, and serves metrics, health checks and the API meanwhile. After its end, closes the listeners, then
 * exports the remaining traces and metrics. Rejects with the errors of the workload and of `openListeners`.
 */
export async function runProcess(options: ProcessOptions, create: (env: Env) => Workload): Promise<void> {
  const { metrics, tracing, env: given } = options;
  const otel = await startOpenTelemetry({ ...tracing, ...given, meter: metrics });
  try {
    const env = resolveEnv({ meter: metrics, ...given, tracer: otel.tracer });
    const workload = create(env);
    const listeners = await listen(options, workload, env);
    options.onListening(listeners.urls);
    try {
      await workload.run();
    } finally {
      await listeners.close();
    }
  } finally {
    await otel.stop(FLUSH_TIMEOUT_MS);
  }
}

function listen(options: ProcessOptions, { parts, page, process }: Workload, env: Env): Promise<Listeners> {
  const { settings, nameOf, client, metrics, signal } = options;
  const all: readonly Part[] = [standardChecks(signal), ...parts];
  const checks = {
    healthz: all.flatMap(({ healthz = [] }) => healthz),
    readyz: all.flatMap(({ readyz = [] }) => readyz),
  };
  const at = (setting: Setting): { address: string; setBy: string } => ({
    address: settings[setting],
    setBy: nameOf(setting),
  });
  return openListeners({
    listeners: {
      metrics: { ...at("metricsBindAddress"), app: metricsApp(metrics, env) },
      health: { ...at("healthProbeBindAddress"), app: healthApp(checks, env) },
      status: {
        ...at("statusBindAddress"),
        app: statusApp({ parts, page, process: { ...process, metrics }, signal }, env),
      },
    },
    security: settings,
    certDirSetBy: nameOf("metricsCertDir"),
    // A client of its own: scrapes do not wait for the rate limit of other requests.
    reviewer: new KubeClient({ ...client, env, ...reviewLimits }),
    env,
  });
}
