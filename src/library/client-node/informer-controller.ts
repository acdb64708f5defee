// Runs our `Controller` on top of an application's own client-node informers and API clients.
//
// Suppose that a reconcile creates a Job with `BatchV1Api`. recorded-writes.ts sees the response, and attribution.ts
// assigns it to that reconcile and shows it in the Job informer. The next reconcile waits until that informer's watch
// has delivered the Job. This file only wires those parts together.
import { omitUndefined, requireKnownOptions, type StalewatchError } from "../base/index.ts";
import type { Informer } from "../cache/index.ts";
import {
  auditEveryMsOf,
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
import { type KubeObject, type LiveReader, type ObjectRef, type Resource, type Writer } from "../kube/index.ts";
import { publishProgram } from "../telemetry/index.ts";
import { publishSyncPeriods } from "../tuning/index.ts";
import type { InformerSource, ListedObject, MakeInformerOptions } from "./api.ts";
import { Reconciles } from "./attribution.ts";
import { originalOf } from "./cached-form.ts";
import { HealingInformer } from "./healing-informer.ts";
import { CONTROLLER_METRICS } from "./metrics.ts";
import { type ApplicationEnv, envOf, isRegistry } from "./settings.ts";
import { shareTelemetry } from "./shared-telemetry.ts";
import { UnrecordedWrites } from "./unrecorded-writes.ts";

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
      "intervals" | "concurrency" | "rateLimiter" | "reconcileTimeout" | "onDeleted" | "waitForCache"
    >,
    Pick<BaseManagerOptions, "syncPeriod" | "shutdownTimeoutMs">,
    Omit<MakeInformerOptions, "program"> {
  /** The objects to reconcile: the result of `makeInformer` or `informerSource`. */
  for: InformerSource<T>;
  /** The other informers that `reconcile` reads. A change of an object triggers a reconcile of its controller in `ownerReferences`. */
  owns?: readonly InformerSource[];
  /** Return `requeue.after(interval)` to run again later. Other results are ignored. If it throws, it is retried with growing delays. */
  reconcile: (context: InformerReconcileContext<T, N>) => unknown;
  /** Name of the program in alerts and dashboards. Defaults to `OTEL_SERVICE_NAME`, or else to the name of the registry's first controller. */
  program?: string;
}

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
  waitForCache: true,
  syncPeriod: true,
  auditEvery: true,
  shutdownTimeoutMs: true,
  env: true,
};

/**
 * A `Controller` for an application that has informers and client-node API clients. It has the same work queue, metrics and
 * traces. When a reconcile starts, the informers show what earlier reconciles of the object wrote through `recordWrites`.
 */
export class InformerController<T extends ListedObject, N extends string = never> {
  readonly #name: string;
  readonly #serviceName: string;
  readonly #env: ApplicationEnv;
  readonly #hasOwnTracer: boolean;
  readonly #informers: readonly HealingInformer<ListedObject>[];
  /** Those of the informers, while the controller runs. */
  readonly #caches: Informer[] = [];
  readonly #controller: Controller<KubeObject, N>;
  readonly #group: ControllerGroup;
  readonly #reconciles: Reconciles;
  #hasRun = false;

  /** Throws `BAD_CONTROLLER` or `BAD_INTERVAL`. */
  constructor(name: string, options: InformerControllerOptions<T, N>) {
    requireOptions(name, options);
    const {
      for: own,
      owns = [],
      reconcile: _,
      registry: _registry,
      program,
      env,
      syncPeriod,
      auditEvery,
      shutdownTimeoutMs,
      ...rest
    } = options;
    auditEveryMsOf(auditEvery, "BAD_CONTROLLER");
    this.#name = name;
    this.#serviceName = program || name;
    this.#env = envOf(options, CONTROLLER_METRICS);
    this.#hasOwnTracer = env?.tracer !== undefined;
    this.#reconciles = new Reconciles(name, this.#caches, this.#env);
    this.#informers = distinctInformers(name, [own, ...owns]);
    const sourceOf = (source: InformerSource): SourceOptions => {
      const { resource, scope } = informerOf(name, source);
      return { resource, scope };
    };
    const unrecorded = new UnrecordedWrites(name, this.#env.log);
    this.#controller = new Controller<KubeObject, N>(name, {
      ...rest,
      for: {
        ...sourceOf(own),
        predicate(object, old) {
          unrecorded.reconciledChanged(object, old);
          return true;
        },
      },
      owns: owns.map(sourceOf),
      onOwnedChange: (change) => unrecorded.ownedChanged(change),
      reconcile: (context) => this.#reconcile(options, context),
    });
    // An informer that can't list delays the controller, but never stops it.
    this.#group = new ControllerGroup({
      controllers: [this.#controller],
      independent: true,
      readWait: false,
      sharedCacheOf: (resource) => this.#reconciles.cacheOf(resource) as Informer,
      ...omitUndefined({ syncPeriod, shutdownTimeoutMs }),
    });
    publishProgram(this.#env.meter, program, name);
    for (const informer of this.#informers) informer.inherit(options);
  }

  /** Triggers a reconcile of one object, for example from an event handler of another informer. See `Controller.enqueue`. */
  enqueue(ref: ObjectRef | string): void {
    this.#controller.enqueue(ref);
  }

  /**
   * Reconciles from when all informers have listed their objects until the signal aborts. Resolves after the last reconcile. The informers
   * run for at least as long. Rejects like their `start`, or with `BAD_CONTROLLER` if it's called twice.
   */
  async run({ signal = new AbortController().signal }: { signal?: AbortSignal } = {}): Promise<void> {
    if (this.#hasRun) throw badController(`cannot run controller ${this.#name} twice`, "create a new one");
    this.#hasRun = true;
    const { meter } = this.#env;
    const { tracer, ...rest } = this.#env;
    const telemetry = await shareTelemetry(this.#serviceName, this.#hasOwnTracer ? { ...rest, tracer } : rest);
    const env = { ...rest, tracer: telemetry.tracer };
    const unpublish = publishSyncPeriods(meter, () => this.#group.status().controllers);
    const holds = this.#informers.map((informer) => informer.hold());
    const failed = AbortSignal.any(holds.map((hold) => hold.failed));
    try {
      this.#caches.push(...(await Promise.all(holds.map(({ cache }) => cache))));
      this.#reconciles.open();
      // A reconcile gets neither `live` nor `write`, and the caches have their own clients.
      await this.#group.run({ signal: AbortSignal.any([signal, failed]), env, client: {} as LiveReader & Writer });
      failed.throwIfAborted();
    } finally {
      this.#reconciles.close();
      unpublish();
      await Promise.all(holds.map((hold) => hold.release()));
      await telemetry.release();
    }
  }

  async #reconcile(
    options: InformerControllerOptions<T, N>,
    context: ReconcileContext<KubeObject, N>,
  ): Promise<Requeue | undefined> {
    const { object, key, triggers, requeue, signal, span, log, write } = context;
    const result = await this.#reconciles.run(write as RecordingWriter<KubeObject>, () =>
      options.reconcile({ object: originalOf(object) as T, key, triggers, requeue, signal, span, log }),
    );
    return result instanceof Requeue ? result : undefined;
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
  if (!isRegistry(options.registry))
    throw badController(
      `controller ${name} has an invalid registry`,
      "pass prom-client's register as registry, or omit it",
    );
}

function informerOf(name: string, source: InformerSource): HealingInformer<ListedObject> {
  const informer: unknown = source && "informer" in source ? source.informer : source;
  if (informer instanceof HealingInformer) return informer;
  throw badController(
    `controller ${name} has an informer that Stalewatch didn't create, and so can't repair`,
    'import makeInformer from "stalewatch/client-node" instead of "@kubernetes/client-node", and pass its result in for or owns',
  );
}

function distinctInformers(name: string, sources: readonly InformerSource[]): readonly HealingInformer<ListedObject>[] {
  const informers = [...new Set(sources.map((source) => informerOf(name, source)))];
  const byType = Map.groupBy(informers, ({ resource }) => `${resource.group}/${resource.resource}`);
  for (const [, second] of byType.values()) if (second) throw twoInformers(name, second.resource);
  return informers;
}

function twoInformers(name: string, { resource }: Resource): StalewatchError {
  return badController(
    `controller ${name} has two informers for ${resource}`,
    "use one for all namespaces, or one controller per namespace",
  );
}
