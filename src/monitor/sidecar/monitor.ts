import { type Env, getOrCreate, type MetricDefinition, omitUndefined, Supervisor } from "../../runtime/base/index.ts";
import type { Informer } from "../../runtime/cache/index.ts";
import { Discovery, KubeClient, type Outage, outageOf } from "../../runtime/kube/index.ts";
import { libraryMetrics } from "../../runtime/telemetry/index.ts";
import { headMetrics, HeadSet, lagMetrics, LocalCaches } from "../lag/index.ts";
import type { RankedSection } from "../status/index.ts";
import { CachesPart } from "./caches.ts";
import { CronJobsPart } from "../parts/cronjobs.ts";
import type { CacheHealth, Monitor, MonitorPart, PartType } from "../parts/definition.ts";
import { ControllersPart } from "../parts/controllers.ts";
import { JobsPart } from "../jobs/evaluation/live.ts";
import { defaults, type MonitorOptions } from "./options.ts";
import { TargetsPart } from "../parts/targets.ts";
import { WatchedResources } from "../sources/watched/watched-resources.ts";

/** To add a part with its metrics, routes and sections, add it here. */
const PARTS: readonly PartType[] = [TargetsPart, JobsPart, WatchedResources, CachesPart, CronJobsPart, ControllersPart];

/** All metric families. */
export const catalog: readonly MetricDefinition[] = [
  ...libraryMetrics,
  ...headMetrics,
  ...lagMetrics,
  ...PARTS.flatMap(({ metrics = [] }) => metrics),
];

export const sections: readonly RankedSection[] = PARTS.flatMap((type) => type.sections ?? []);

/** Waking up costs more than reading an event. Findings appear up to this much later. */
const WATCH_INTERVAL_MS = 250;

/**
 * Watches a cluster: finds stuck Jobs, and measures the lag of caches. The sidecar runs it permanently, `stalewatch lag` and `--watch` for a while.
 *
 * Never writes to the cluster.
 */
export class ClusterMonitor implements Monitor {
  readonly options: Monitor["options"];
  readonly env: Env;
  readonly client: KubeClient;
  readonly discovery: Discovery;
  readonly heads: HeadSet;
  readonly parts: readonly MonitorPart[];
  readonly #instances: Map<PartType, MonitorPart> = new Map();
  readonly #localCaches: LocalCaches;

  /** Only the parts in `types` run, so it must have those that they use. Throws `BAD_FEATURE_GATE`. */
  constructor(given: MonitorOptions, env: Env, types: readonly PartType[] = PARTS) {
    const options = { ...defaults, ...given };
    const { cluster, version, qps, burst, probeIntervalMs, lagBudgetMs } = options;
    this.options = options;
    this.env = env;
    this.client = new KubeClient({
      transport: cluster.transport,
      env,
      userAgent: `stalewatch/${version}`,
      watchIntervalMs: WATCH_INTERVAL_MS,
      ...omitUndefined({ qps, burst }),
    });
    this.discovery = new Discovery({ transport: cluster.transport, env, userAgent: `stalewatch/${version}` });
    this.heads = new HeadSet({ client: this.client, probeIntervalMs, lagBudgetMs, env });
    this.#localCaches = new LocalCaches({ ...options, heads: this.heads, informers: () => this.informers(), env });
    this.parts = types.map((type) => this.part(type));
  }

  part<P extends MonitorPart>(type: PartType<P>): P {
    return getOrCreate(this.#instances, type, () => new type(this)) as P;
  }

  informers(): readonly Informer[] {
    return this.parts.flatMap((part) => Array.from(part.informers?.() ?? []));
  }

  healthOf(informer: Informer): CacheHealth {
    const lag = this.#localCaches.status(informer);
    return {
      synced: informer.hasSynced(),
      failure: this.heads.log.failureOf(informer.resource),
      lag,
      silence: this.#localCaches.silenceOf(informer, lag),
    };
  }

  outage(): Outage | undefined {
    const outage = outageOf(this.options.cluster, this.env.clock);
    return outage && (outage.until === null || this.heads.log.hasFailuresSince(Date.parse(outage.since)))
      ? outage
      : undefined;
  }

  /** Runs until the signal aborts. If one task fails, stops the others and rejects. */
  async run({ signal }: { signal: AbortSignal }): Promise<void> {
    const supervisor = new Supervisor(signal);
    for (const task of [this.discovery, ...this.parts.flatMap(({ tasks }) => tasks), this.heads, this.#localCaches]) {
      supervisor.start((stop) => task.run({ signal: stop }));
    }
    await supervisor.ended();
  }

  /** Runs until `task` has finished, and returns its result. */
  async runDuring<T>(task: () => Promise<T>): Promise<T> {
    const stop = new AbortController();
    const running = this.run({ signal: stop.signal });
    try {
      return await Promise.race([task(), running.then(() => Promise.reject(new Error("the monitor has stopped")))]);
    } finally {
      stop.abort();
      await running.catch(() => {}); // thrown by the race
    }
  }
}
