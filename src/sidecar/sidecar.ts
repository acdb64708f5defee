import type { Env } from "../library/base/index.ts";
import { KubeClient, type ObjectRef } from "../library/kube/index.ts";
import { runProcess, type Workload } from "../library/process/index.ts";
import type { ListenerUrls, MetricsSecurity } from "../library/server/index.ts";
import { PrometheusMeter } from "../library/telemetry/index.ts";
import { exportedLabelName } from "../cluster/findings/index.ts";
import { routedFailingMetrics } from "../controllers/index.ts";
import { alertSinceWith } from "../jobs/index.ts";
import { publishLocation } from "./location-metric.ts";
import { catalog, ClusterMonitor } from "./monitor.ts";
import { defaults, type MonitorOptions } from "./options.ts";
import { monitorLayout } from "./page/layout.ts";
import { monitorLimits } from "./page/limits.ts";
import { pageAssets } from "./page/page-assets.ts";
import { servedParts } from "./routes.ts";
import { serviceMonitorNotes } from "./service-monitors.ts";

export interface SidecarOptions extends MonitorOptions, MetricsSecurity {
  /** Addresses to listen on, such as ":8444" or "127.0.0.1:0". "0" disables the listener. */
  readonly metricsBindAddress: string;
  readonly healthProbeBindAddress: string;
  readonly statusBindAddress: string;
  /** The pod in which this process runs. */
  readonly ownPod?: ObjectRef | undefined;
  /** Maximum number of per-object series per metric. */
  readonly maxSeries?: number;
  /** Exports traces of reconciles that changed nothing, too. Defaults to false. */
  readonly traceNoop?: boolean;
  readonly env?: Pick<Partial<Env>, "clock" | "random" | "log">;
}

/**
 * The process behind `stalewatch run`: monitors a cluster, and serves metrics, health checks and the API.
 *
 * Serves while the API server is unreachable. On shutdown, waits for running reconciles, then closes the listeners, then exports the
 * remaining traces and metrics. Never exits the process.
 */
export class Sidecar {
  readonly #options: SidecarOptions;
  readonly #program: string;
  readonly #meter: PrometheusMeter;
  readonly #urls: PromiseWithResolvers<ListenerUrls> = Promise.withResolvers<ListenerUrls>();
  #location = "";

  /** `program` is how the user starts Stalewatch in a shell, for the commands on the status page. */
  constructor(options: SidecarOptions, program: string = "stalewatch") {
    const { env = {}, maxSeries = defaults.maxSeries, version } = options;
    this.#options = options;
    this.#program = program;
    // The first definition of a metric counts, and these have the labels that the user has chosen.
    const alertSince = alertSinceWith(options.ownerLabels?.map(exportedLabelName) ?? []);
    const routed = [alertSince, ...routedFailingMetrics(options.ownerLabels ?? [])];
    this.#meter = new PrometheusMeter({ catalog: [...routed, ...catalog], version, maxSeries, ...env });
    this.#urls.promise.catch(() => {}); // `run` rejects too
  }

  /** Resolves when all listeners are open. Rejects if `run` fails before that. */
  whenListening(): Promise<ListenerUrls> {
    return this.#urls.promise;
  }

  /**
   * Runs until the signal aborts. The state of the cluster never makes it reject. Rejects with `BAD_FEATURE_GATE`, the
   * errors of `openListeners`, and internal errors.
   */
  async run({ signal }: { signal: AbortSignal }): Promise<void> {
    const settings = this.#options;
    const { cluster, version, traceNoop = false, env = {} } = settings;
    const client = { transport: cluster.transport, userAgent: `stalewatch/${version}` };
    const tracing = { version, keepNoop: traceNoop };
    try {
      await runProcess(
        {
          settings,
          nameOf: flagOf,
          client,
          metrics: this.#meter,
          tracing,
          env,
          signal,
          onListening: (urls) => {
            this.#location = publishLocation(this.#meter, settings.ownPod, urls.status);
            this.#urls.resolve(urls);
          },
        },
        (resolved) => this.#workload(new KubeClient({ ...client, env: resolved }), resolved, signal),
      );
    } catch (error) {
      this.#urls.reject(error);
      throw error;
    }
  }

  #workload(client: KubeClient, env: Env, signal: AbortSignal): Workload {
    const monitor = new ClusterMonitor({ holdsRoutine: true, location: () => this.#location, ...this.#options }, env);
    const { cluster, namespaces = [], lagBudgetMs } = monitor.options;
    return {
      parts: [
        ...servedParts(monitor, env.clock),
        { routes: { collectors: () => ({ collectors: this.#meter.collectors() }) } },
      ],
      page: { layout: monitorLayout, limits: monitorLimits, assets: pageAssets },
      process: {
        scope: namespaces.join(", ") || "All namespaces",
        program: this.#program,
        lagBudgetSeconds: lagBudgetMs / 1_000,
        scrapeNotes: serviceMonitorNotes(client, monitor.source.discovery, env.clock, signal),
      },
      run() {
        env.log.info("Watching cluster", {
          server: cluster.server,
          namespaces: namespaces.length > 0 ? namespaces : "all",
        });
        return monitor.run({ signal });
      },
    };
  }
}

/** Returns the flag of an option, such as `--metrics-cert-dir` for `metricsCertDir`. */
function flagOf(option: string): string {
  return `--${option.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}
