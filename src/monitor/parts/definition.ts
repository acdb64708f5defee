import type { Env, MetricDefinition } from "../../runtime/base/index.ts";
import type { Informer, WatchFailure } from "../../runtime/cache/index.ts";
import type { Discovery, KubeClient, Outage } from "../../runtime/kube/index.ts";
import type { Part } from "../../runtime/process/index.ts";
import type { HeadSet, LagStatus } from "../lag/index.ts";
import type { RankedSection } from "../status/index.ts";
import type { defaults, MonitorOptions } from "../sidecar/options.ts";

/** Runs until the signal aborts. */
export interface Task {
  run(options: { readonly signal: AbortSignal }): Promise<void>;
}

/** One job of the monitor, with its routes, its state for the page and its health checks. */
export interface MonitorPart extends Part {
  readonly tasks: readonly Task[];
  /** Its caches, whose lag the monitor measures. There may be more later. */
  informers?(): Iterable<Informer>;
}

/** The class of a part. */
export interface PartType<P extends MonitorPart = MonitorPart> {
  readonly metrics?: readonly MetricDefinition[];
  readonly sections?: readonly RankedSection[];
  new (monitor: Monitor): P;
}

export interface CacheHealth {
  readonly synced: boolean;
  /** Why its resource type cannot be listed or watched now. Its watch may still be open. */
  readonly failure: WatchFailure | undefined;
  readonly lag: LagStatus;
  /** Why changes may not reach it, although it has no error and is not known to be stale. */
  readonly silence: string | undefined;
}

/** What the parts share. */
export interface Monitor {
  readonly options: MonitorOptions & typeof defaults;
  readonly env: Env;
  readonly client: KubeClient;
  readonly discovery: Discovery;
  readonly heads: HeadSet;
  /** The caches of all parts. */
  informers(): readonly Informer[];
  healthOf(informer: Informer): CacheHealth;
  /** Set while the API server is unavailable, and until the caches have recovered. */
  outage(): Outage | undefined;
  /** Returns the one instance of another part. */
  part<P extends MonitorPart>(type: PartType<P>): P;
}
