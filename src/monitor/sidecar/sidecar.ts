import { type Env, resolveEnv } from "../../runtime/base/index.ts";
import { healthApp, Listeners, type ListenerUrls, metricsApp, reviewLimits } from "../../runtime/server/index.ts";
import { statusApp } from "../../runtime/status/index.ts";
import { KubeClient, resourceName, resources } from "../../runtime/kube/index.ts";
import { PrometheusMeter, startOpenTelemetry } from "../../runtime/telemetry/index.ts";
import { catalog } from "./catalog.ts";
import { healthChecks } from "./health.ts";
import { ClusterMonitor } from "./monitor.ts";
import { defaults, type SidecarOptions } from "./options.ts";
import { serviceMonitorNotes } from "./service-monitors.ts";

const FLUSH_TIMEOUT_MS = 5_000;

/**
 * The process behind `stalewatch run`: monitors a cluster, and serves metrics, health checks and the API.
 *
 * Serves while the API server is unreachable. On shutdown, waits for running reconciles, then closes the listeners, then exports the
 * remaining traces and metrics. Never exits the process.
 */
export class Sidecar {
  readonly #options: SidecarOptions;
  readonly #meter: PrometheusMeter;
  readonly #urls: PromiseWithResolvers<ListenerUrls> = Promise.withResolvers<ListenerUrls>();

  constructor(options: SidecarOptions) {
    const { env = {}, maxSeries = defaults.maxSeries, version } = options;
    this.#options = options;
    this.#meter = new PrometheusMeter({ catalog, version, maxSeries, ...env });
    this.#urls.promise.catch(() => {}); // `run` rejects too
  }

  /** Resolves when all listeners are open. Rejects if `run` fails before that. */
  whenListening(): Promise<ListenerUrls> {
    return this.#urls.promise;
  }

  /**
   * Runs until the signal aborts. The state of the cluster never makes it reject. Rejects with `BAD_FEATURE_GATE`, the
   * errors of `Listeners.open`, and internal errors.
   */
  async run({ signal }: { signal: AbortSignal }): Promise<void> {
    const { version, traceNoop = false, env: given = {} } = this.#options;
    const otel = await startOpenTelemetry({ version, keepNoop: traceNoop, ...given, meter: this.#meter });
    const env = resolveEnv({ ...given, meter: this.#meter, tracer: otel.tracer });
    try {
      await this.#serve(env, signal);
    } catch (error) {
      this.#urls.reject(error);
      throw error;
    } finally {
      await otel.stop(FLUSH_TIMEOUT_MS);
    }
  }

  async #serve(env: Env, signal: AbortSignal): Promise<void> {
    const { cluster, namespaces = [], watchResources = [], strictReadiness: strict = false } = this.#options;
    const monitor = new ClusterMonitor(this.#options, env);
    const types = new Set([resources.jobs, resources.pods, ...watchResources].map(resourceName));
    const checks = healthChecks({ monitor, types, strict, clock: env.clock, signal });
    const { metricsBindAddress, healthProbeBindAddress, statusBindAddress, version } = this.#options;
    const client = { transport: cluster.transport, userAgent: `stalewatch/${version}`, env };
    const process = {
      scope: namespaces.join(", ") || "All namespaces",
      lagBudgetSeconds: (this.#options.lagBudgetMs ?? defaults.lagBudgetMs) / 1_000,
      metrics: this.#meter,
      scrapeNotes: serviceMonitorNotes(new KubeClient(client), env.clock, signal),
    };
    const listeners = await Listeners.open({
      listeners: {
        metrics: { address: metricsBindAddress, setBy: "--metrics-bind-address", app: metricsApp(this.#meter, env) },
        health: { address: healthProbeBindAddress, setBy: "--health-probe-bind-address", app: healthApp(checks, env) },
        status: {
          address: statusBindAddress,
          setBy: "--status-bind-address",
          app: statusApp({ controllers: monitor, cluster: monitor, process, signal }, env),
        },
      },
      security: this.#options,
      certDirSetBy: "--metrics-cert-dir",
      // A client of its own: scrapes do not wait for the rate limit of other requests.
      reviewer: new KubeClient({ ...client, ...reviewLimits }),
      env,
    });
    this.#urls.resolve(listeners.urls);
    try {
      env.log.info("Watching cluster", {
        server: cluster.server,
        namespaces: namespaces.length > 0 ? namespaces : "all",
      });
      await monitor.run({ signal });
    } finally {
      await listeners.close();
    }
  }
}
