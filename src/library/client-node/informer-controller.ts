// Runs our `Controller` on top of an application's own client-node informers and API clients.
//
// Suppose that a reconcile creates a Job with `BatchV1Api`. recorded-writes.ts sees the response, and attribution.ts
// assigns it to that reconcile. informer-feed.ts presents the Job informer as if it were an API server, so that our
// cache follows it, and the next reconcile waits until that cache has the Job. This file only wires those parts
// together.
import { type Env, omitUndefined, requireKnownOptions, resolveEnv, type StalewatchError } from "../base/index.ts";
import { CLIENT_NODE_PREFIX, type RelayingClient } from "../cache/index.ts";
import {
  badController,
  type BaseManagerOptions,
  Controller,
  ControllerGroup,
  type ControllerOptions,
  type ReconcileContext,
  type RecordingWriter,
  Requeue,
  type SourceOptions,
} from "../controller/index.ts";
import type { KubeObject, ListerWatcher, LiveReader, ObjectRef, Resource, Writer } from "../kube/index.ts";
import { ApplicationMeter, type ApplicationRegistry, createLog, publishProgram } from "../telemetry/index.ts";
import { publishSyncPeriods } from "../tuning/index.ts";
import type { InformerSource, InformerSourceV0, ListedObject, SourceByKind } from "./api.ts";
import { Reconciles } from "./attribution.ts";
import { BuiltInformer } from "./built-informer.ts";
import { withResource } from "./declared-resource.ts";
import { InformerFeed } from "./informer-feed.ts";
import { reserveMetrics } from "./metrics.ts";
import { shareTelemetry } from "./shared-telemetry.ts";
import { UnrecordedWrites } from "./unrecorded-writes.ts";
import { withPlainList } from "./version-0.ts";

/** Argument of a reconcile. Read your informers and write with your API clients. */
export interface InformerReconcileContext<T, N extends string = string> extends Pick<
  ReconcileContext<KubeObject, N>,
  "key" | "triggers" | "requeue" | "signal" | "span" | "log"
> {
  /** The object in the informer. */
  readonly object: T;
}

export interface InformerControllerOptions<T extends ListedObject, N extends string>
  extends
    Pick<
      ControllerOptions<KubeObject, N>,
      "intervals" | "concurrency" | "rateLimiter" | "reconcileTimeout" | "onDeleted"
    >,
    Pick<BaseManagerOptions, "syncPeriod" | "auditEvery" | "shutdownTimeoutMs"> {
  /** The objects to reconcile. */
  for: InformerSource<T> | InformerSourceV0<T> | SourceByKind<InformerSource<T> | InformerSourceV0<T>>;
  /** The other informers that `reconcile` reads. A change of an object triggers a reconcile of its controller in `ownerReferences`. */
  owns?: readonly (InformerSource | InformerSourceV0 | SourceByKind<InformerSource | InformerSourceV0>)[];
  /** Return `requeue.after(interval)` to run again later. Other results are ignored. If it throws, it is retried with growing delays. */
  reconcile: (context: InformerReconcileContext<T, N>) => unknown;
  /** Your registry of prom-client, such as `register`. It gets the metrics of the controller. Without it, only OTLP can export them. */
  registry?: ApplicationRegistry;
  /** Name of the program in alerts and dashboards. Defaults to `OTEL_SERVICE_NAME`, or else to the name of the registry's first controller. */
  program?: string;
  /** Your own logger or tracer, instead of the defaults. */
  env?: Partial<Omit<Env, "meter">>;
}

type AnySource<T extends ListedObject = ListedObject> = InformerSource<T> | InformerSourceV0<T>;

const OPTIONS: Readonly<Record<keyof InformerControllerOptions<ListedObject, never>, true>> = {
  for: true,
  owns: true,
  reconcile: true,
  registry: true,
  program: true,
  intervals: true,
  concurrency: true,
  rateLimiter: true,
  reconcileTimeout: true,
  onDeleted: true,
  syncPeriod: true,
  auditEvery: true,
  shutdownTimeoutMs: true,
  env: true,
};

/**
 * These caches retry against the informer, not the API server. That's free, so they can do it often and notice a
 * restart quickly.
 */
const CACHE_BACKOFF = { maxMs: 2_000 };

/**
 * A `Controller` for an application that has its own informers and API clients of client-node. It has the same work queue, metrics and
 * traces. A reconcile starts only when the informers contain what earlier reconciles of the object wrote through `recordWrites`.
 */
export class InformerController<T extends ListedObject, N extends string = never> {
  readonly #name: string;
  readonly #serviceName: string;
  readonly #env: Env & { readonly meter: ApplicationMeter };
  readonly #hasOwnTracer: boolean;
  readonly #built: readonly BuiltInformer<ListedObject>[];
  /** By `group/resource`. */
  readonly #feeds: Map<string, InformerFeed> = new Map();
  readonly #controller: Controller<KubeObject, N>;
  readonly #group: ControllerGroup;
  readonly #reconciles: Reconciles;
  #hasRun = false;

  /** Create it before you start the informers, so that it notices their errors. Throws `BAD_CONTROLLER`, `BAD_INTERVAL` or `UNSUPPORTED_VERSION`. */
  constructor(name: string, options: InformerControllerOptions<T, N>) {
    requireOptions(name, options);
    const {
      for: own,
      owns = [],
      reconcile: _,
      registry,
      program,
      env,
      syncPeriod,
      auditEvery,
      shutdownTimeoutMs,
      ...rest
    } = options;
    const log = createLog({ level: "info", format: process.stderr.isTTY ? "text" : "json" });
    const base = resolveEnv({ log, ...env });
    this.#name = name;
    this.#serviceName = program || name;
    this.#env = { ...base, meter: ApplicationMeter.of(registry, base) };
    this.#hasOwnTracer = env?.tracer !== undefined;
    this.#reconciles = new Reconciles(name, this.#feeds, this.#env);
    const informers = new Map<InformerFeed, unknown>();
    const sourceOf = (source: InformerSource): SourceOptions => {
      const feed = this.#reconciles.feedOf(source?.resource ?? {}) ?? new InformerFeed(name, source, base);
      if ((informers.get(feed) ?? source.informer) !== source.informer) throw twoInformers(name, feed.resource);
      informers.set(feed, source.informer);
      this.#feeds.set(`${feed.resource.group}/${feed.resource.resource}`, feed);
      return { resource: feed.resource, ...omitUndefined({ scope: source.scope }) };
    };
    const unrecorded = new UnrecordedWrites(name, base.log);
    this.#controller = new Controller<KubeObject, N>(name, {
      ...rest,
      for: {
        ...sourceOf(withPlainList(withResource<AnySource<T>>(own))),
        predicate(object, old) {
          unrecorded.reconciledChanged(object, old);
          return true;
        },
      },
      owns: owns.map((owned) => sourceOf(withPlainList(withResource<AnySource>(owned)))),
      onOwnedChange: (change) => unrecorded.ownedChanged(change),
      reconcile: (context) => this.#reconcile(options, context),
    });
    this.#built = [own, ...owns].map(({ informer }): unknown => informer).filter((one) => one instanceof BuiltInformer);
    // An informer that hasn't been started yet delays the controller, but never stops it.
    this.#group = new ControllerGroup({
      controllers: [this.#controller],
      independent: true,
      readWait: false,
      cacheName: CLIENT_NODE_PREFIX + name,
      cacheBackoff: CACHE_BACKOFF,
      ...omitUndefined({ syncPeriod, auditEvery, shutdownTimeoutMs }),
    });
    reserveMetrics(this.#env.meter);
    publishProgram(this.#env.meter, program, name);
  }

  /** Triggers a reconcile of one object, for example from an event handler of another informer. See `Controller.enqueue`. */
  enqueue(ref: ObjectRef | string): void {
    this.#controller.enqueue(ref);
  }

  /**
   * Reconciles from when all informers have listed their objects until the signal aborts. Resolves after the last reconcile. Starts and
   * stops only the informers of `informerSource`. A second call rejects with `BAD_CONTROLLER`.
   */
  async run({ signal = new AbortController().signal }: { signal?: AbortSignal } = {}): Promise<void> {
    if (this.#hasRun) throw badController(`cannot run controller ${this.#name} twice`, "create a new one");
    this.#hasRun = true;
    const { meter } = this.#env;
    const { tracer, ...rest } = this.#env;
    const telemetry = await shareTelemetry(this.#serviceName, this.#hasOwnTracer ? { ...rest, tracer } : rest);
    const env = { ...rest, tracer: telemetry.tracer };
    const unpublish = publishSyncPeriods(meter, () => this.#group.status().controllers);
    this.#reconciles.open();
    try {
      await Promise.all(this.#built.map((informer) => informer.acquire(env, this.#group.auditEveryMs)));
      // A reconcile gets neither `live` nor `write`, so only caches use this client.
      await this.#group.run({ signal, env, client: this.#listerWatcher() as LiveReader & Writer });
    } finally {
      this.#reconciles.close();
      unpublish();
      for (const feed of this.#feeds.values()) feed.close();
      await Promise.all(this.#built.map((informer) => informer.release()));
      await telemetry.release();
    }
  }

  async #reconcile(
    options: InformerControllerOptions<T, N>,
    context: ReconcileContext<KubeObject, N>,
  ): Promise<Requeue | undefined> {
    const { object, key, triggers, requeue, signal, span, log, write } = context;
    const result = await this.#reconciles.run(write as RecordingWriter<KubeObject>, () =>
      options.reconcile({ object: object as unknown as T, key, triggers, requeue, signal, span, log }),
    );
    return result instanceof Requeue ? result : undefined;
  }

  #listerWatcher(): ListerWatcher {
    const feedOf = (resource: Resource): InformerFeed => this.#reconciles.feedOf(resource) as InformerFeed;
    return {
      async *list(resource: Resource, { signal } = {}) {
        const feed = feedOf(resource);
        // A cache lists metadata only to read the version.
        if (resource.metadataOnly) yield { items: [], resourceVersion: await feed.readVersion(signal), last: true };
        else yield* feed.list(signal);
      },
      watch: (resource: Resource, options) => feedOf(resource).watch(options),
      relayedScope: (resource: Resource) => feedOf(resource).provenScope,
      relayedWatches: (resource: Resource) => feedOf(resource).watches,
    } as RelayingClient;
  }
}

/** Checks at run time what the type checker would, for callers in plain JavaScript. */
function requireOptions<T extends ListedObject, N extends string>(
  name: string,
  options: InformerControllerOptions<T, N>,
): void {
  requireKnownOptions(options, OPTIONS, { code: "BAD_CONTROLLER", owner: `controller ${name}` });
  if (typeof options.reconcile !== "function")
    throw badController(`controller ${name} has no reconcile function`, "pass reconcile: async ({ key }) => {}");
  if (options.registry !== undefined && typeof options.registry?.registerMetric !== "function")
    throw badController(
      `controller ${name} has an invalid registry`,
      "pass prom-client's register as registry, or omit it",
    );
}

function twoInformers(name: string, { resource }: Resource): StalewatchError {
  return badController(
    `controller ${name} has two informers for ${resource}`,
    "use one for all namespaces, or one controller per namespace",
  );
}
