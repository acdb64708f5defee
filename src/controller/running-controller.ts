import { type Env, errorFields, formatDuration, type SpanContext } from "../base/index.ts";
import type { HandlerRegistration } from "../cache/index.ts";
import {
  isConflict,
  type KubeObject,
  type LiveReader,
  type Resource,
  resourceName,
  type Scope,
  type Writer,
} from "../kube/index.ts";
import type { ControllerOptions } from "./api.ts";
import { type CachedResource, ControllerCaches, resourceOf, type SharedCache } from "./caches.ts";
import { ConsistencyGate } from "./consistency/gate.ts";
import { EventRecorder } from "./event-recorder.ts";
import { EventSources } from "./event-sources.ts";
import type { ReconcileOutcome } from "./metrics.ts";
import { type AddOptions, LOW_PRIORITY, PriorityQueue } from "./queue/priority-queue.ts";
import type { QueueEntry, QueueStatus, Trigger, TriggerType, WaitingEntry } from "./queue/triggers.ts";
import { type FailedReconcile, type ReconcileCompletion, ReconcileMetrics } from "./reconcile/completion.ts";
import { ReconcileRunner } from "./reconcile/runner.ts";
import { TriggerLinks, type WriteSpans } from "./reconcile/tracing.ts";
import type { Interval } from "./requeue/intervals.ts";
import { type FallbackType, LostTriggerDetector, type RecoveredTrigger } from "./requeue/lost-triggers.ts";
import { type IntervalAccount, RequeueTracker } from "./requeue/tracker.ts";
import { Sweeper } from "./sweeper.ts";

/** Services that a Manager provides to its controllers. */
export interface ControllerHost {
  readonly client: LiveReader & Writer;
  /** Returns the shared cache of a resource type and scope. */
  cacheOf(resource: Resource, scope: Scope): SharedCache;
  /** Whether controllers of this kind wait until the caches contain their own writes. */
  waitsForOwnWrites(kind: string): boolean;
  /** Time between resyncs, and between sweeps, in milliseconds; 0 disables them. */
  readonly syncPeriodMs: number;
  readonly writeSpans: WriteSpans;
  readonly env: Env;
}

export interface RunningControllerOptions {
  readonly name: string;
  readonly options: ControllerOptions<KubeObject, string>;
  /** The controller's own intervals and the built-in ones. */
  readonly intervals: readonly Interval[];
  readonly concurrency: number;
  readonly timeoutMs: number | undefined;
  readonly host: ControllerHost;
}

/** State of a controller at one moment. */
export interface ControllerStatus {
  readonly name: string;
  readonly resource: Resource;
  readonly concurrency: number;
  readonly queue: QueueStatus;
  /** Reconciles in progress; `startedAt` is monotonic time in milliseconds. */
  readonly running: readonly { readonly key: string; readonly startedAt: number }[];
  readonly sweeping: boolean;
  /** Delayed keys, in no particular order. */
  readonly waiting: Iterable<WaitingEntry>;
  /** Delayed keys that are due and wait for a worker. */
  readonly due: Iterable<WaitingEntry>;
  /** Number of keys whose reconcile was skipped because a cache is stale. */
  readonly waitingForCache: number;
  readonly waitsForOwnWrites: boolean;
  /** Number of reconciles by outcome. */
  readonly reconciles: Readonly<Record<ReconcileOutcome, number>>;
  readonly intervals: readonly IntervalAccount[];
  /** Number of changes whose trigger was lost, by what reconciled them in the end. */
  readonly recoveredTriggers: Readonly<Record<FallbackType, number>>;
  readonly load: ControllerLoad;
  readonly lastError: { readonly key: string; readonly message: string; readonly at: number } | undefined;
}

type WorkType = "firstList" | "resyncs" | "changes";

/** Number and total duration of reconciles since the start, without retries. `changes` includes requeues. */
interface ControllerLoad extends Readonly<Record<WorkType, { readonly count: number; readonly ms: number }>> {
  readonly runningMs: number;
  readonly syncPeriodMs: number;
  /** Number of objects that a resync enqueues. An estimate if the controller has `select`. */
  readonly objects: number;
}

/** Workers yield to the event loop after this time, in case no reconcile ever waits for anything. The slices of all workers add up. */
const SLICE_MS = 1;

/** A controller in a Manager: its caches, its queue and its workers. */
export class RunningController {
  readonly #name: string;
  readonly #resource: Resource;
  readonly #concurrency: number;
  readonly #env: Env;
  readonly #caches: ControllerCaches;
  readonly #queue: PriorityQueue;
  readonly #requeues: RequeueTracker;
  readonly #gate: ConsistencyGate;
  readonly #sources: EventSources;
  readonly #metrics: ReconcileMetrics;
  readonly #recorder: EventRecorder;
  readonly #runner: ReconcileRunner;
  readonly #sweeper: Sweeper | undefined;
  readonly #stop: AbortController = new AbortController();
  readonly #running: Map<string, number> = new Map();
  readonly #syncPeriodMs: number;
  readonly #load: Record<WorkType, { count: number; ms: number }> = {
    firstList: { count: 0, ms: 0 },
    resyncs: { count: 0, ms: 0 },
    changes: { count: 0, ms: 0 },
  };
  #startedAt: number | undefined;
  #registrations: readonly HandlerRegistration[] = [];

  constructor({ name, options, intervals, concurrency, timeoutMs, host }: RunningControllerOptions) {
    const { env, client, writeSpans } = host;
    const resource = resourceOf(options.for);
    const { owns = [], watches = [] } = options;
    this.#name = name;
    this.#resource = resource;
    this.#concurrency = concurrency;
    this.#env = env;
    this.#syncPeriodMs = host.syncPeriodMs;
    const sources = [options.for, ...owns, ...watches.map(({ on }) => on)];
    const caches = new ControllerCaches(name, sources, (other, scope) => host.cacheOf(other, scope));
    this.#caches = caches;
    this.#requeues = new RequeueTracker(name, intervals, env.meter);
    this.#queue = new PriorityQueue({
      name,
      env,
      onSuperseded: (_key, delayed) => this.#requeues.superseded(delayed),
      onDropped: (_key, delayed) => this.#requeues.dropped(delayed),
    });
    this.#gate = new ConsistencyGate({
      controller: name,
      caches,
      enabled: host.waitsForOwnWrites(resource.kind),
      onCaughtUp: (key, skipped) => this.#enqueue(key, "caught_up", skipped),
      env,
    });
    const lostTriggers = new LostTriggerDetector(caches, intervals);
    const triggerLinks = new TriggerLinks();
    this.#sources = new EventSources({
      controller: name,
      options,
      caches,
      queue: this.#queue,
      gate: this.#gate,
      lostTriggers,
      triggerLinks: env.tracer.enabled ? triggerLinks : undefined,
      env,
    });
    this.#metrics = new ReconcileMetrics(name, concurrency, env.meter);
    this.#recorder = new EventRecorder({ client, component: name, env });
    this.#runner = new ReconcileRunner({
      controller: name,
      resource,
      options,
      intervals,
      timeoutMs,
      client,
      caches,
      gate: this.#gate,
      lostTriggers,
      recorder: this.#recorder,
      triggerLinks,
      writeSpans,
      metrics: this.#metrics,
      env,
    });
    if (options.sweep && host.syncPeriodMs > 0) {
      this.#sweeper = new Sweeper({
        controller: name,
        sweep: (context) => options.sweep?.(context),
        periodMs: host.syncPeriodMs,
        access: { cached: (other) => caches.lister(other), live: client, write: client },
        env,
      });
    }
  }

  /** Enqueues a key without an event. */
  enqueue(key: string): void {
    this.#enqueue(key, "manual", undefined);
  }

  /** Resolves when the controller's caches have synced. Rejects with the signal's reason, or if a cache stops. */
  async whenSynced(signal: AbortSignal): Promise<void> {
    await Promise.all([...this.#caches].map(({ cache }) => cache.whenSynced(signal)));
  }

  /** The caches that must contain the writes of earlier leaders before the first reconcile. */
  get gatedCaches(): readonly CachedResource[] {
    return this.#gate.enabled ? [...this.#caches] : [];
  }

  /** Reconciles until `drain` is called. Resolves after the last reconcile. */
  async run(): Promise<void> {
    // Not earlier: without workers, the queue would look stuck.
    this.#registrations = this.#sources.listen();
    this.#startedAt = this.#env.clock.monotonic();
    const workers = Array.from({ length: this.#concurrency }, () => this.#work());
    await Promise.all([...workers, this.#sweeper?.run(this.#stop.signal)]);
  }

  /** Starts no more reconciles. Those in progress continue. */
  drain(): void {
    for (const registration of this.#registrations) registration.remove();
    const { waiting } = this.#queue.status();
    this.#queue.shutDown();
    this.#gate.stop();
    this.#sweeper?.stop();
    if (waiting > 0) this.#env.log.info("Dropped delayed keys at shutdown", { controller: this.#name, waiting });
  }

  /** Aborts the signals of reconciles in progress. */
  abort(reason: unknown): void {
    this.#stop.abort(reason);
  }

  /** Resolves when all recorded Events are written or have failed. */
  flush(): Promise<void> {
    return this.#recorder.flush();
  }

  status(): ControllerStatus {
    return {
      name: this.#name,
      resource: this.#resource,
      concurrency: this.#concurrency,
      queue: this.#queue.status(),
      running: [...this.#running].map(([key, startedAt]) => ({ key, startedAt })),
      sweeping: this.#sweeper?.sweeping ?? false,
      waiting: this.#queue.waiting(),
      due: this.#queue.due(),
      waitingForCache: this.#gate.waiting,
      waitsForOwnWrites: this.#gate.enabled,
      reconciles: { ...this.#metrics.outcomes },
      intervals: this.#requeues.accounts(),
      recoveredTriggers: { ...this.#metrics.recoveredTriggers },
      load: {
        ...structuredClone(this.#load),
        runningMs: this.#startedAt === undefined ? 0 : this.#env.clock.monotonic() - this.#startedAt,
        syncPeriodMs: this.#syncPeriodMs,
        objects: this.#sources.selectedObjects,
      },
      lastError: this.#metrics.lastError,
    };
  }

  async #work(): Promise<void> {
    const { clock } = this.#env;
    let sliceEndsAt = clock.monotonic() + SLICE_MS;
    for (;;) {
      const entry = this.#queue.tryGet() ?? (await this.#queue.get());
      if (!entry) return;
      await this.#reconcile(entry);
      if (clock.monotonic() < sliceEndsAt) continue;
      await new Promise((resolve) => setImmediate(resolve));
      sliceEndsAt = clock.monotonic() + SLICE_MS;
    }
  }

  async #reconcile(entry: QueueEntry): Promise<void> {
    const { clock } = this.#env;
    const startedAt = clock.monotonic();
    this.#running.set(entry.key, startedAt);
    this.#metrics.started(entry.triggers);
    if (entry.requeue) this.#requeues.fired(entry.requeue, startedAt);
    try {
      const { completion, span } = await this.#runner.run(entry, this.#stop.signal);
      this.#metrics.completed(entry.key, completion, clock.now());
      this.#addAgain(entry, completion, span);
    } finally {
      this.#countWork(entry, clock.monotonic() - startedAt);
      this.#metrics.ended();
      this.#running.delete(entry.key);
      this.#queue.done(entry.key);
    }
  }

  #countWork({ triggers, priority }: QueueEntry, ms: number): void {
    const type = triggers.find((trigger) => trigger.type !== "resync")?.type;
    if (type === "retry") return;
    const isListed = type === "add" && priority === LOW_PRIORITY;
    const work = this.#load[type === undefined ? "resyncs" : isListed ? "firstList" : "changes"];
    work.count += 1;
    work.ms += ms;
  }

  /** Retries or requeues the key, as the reconcile's completion requires. */
  #addAgain({ key, priority }: QueueEntry, completion: ReconcileCompletion, span: SpanContext | undefined): void {
    if ("error" in completion) {
      return this.#retry(key, completion, { priority, trigger: this.#trigger("retry", span) });
    }
    // A skipped reconcile neither succeeded nor failed, so it keeps the number of failures.
    if (completion.outcome !== "skipped") this.#queue.forget(key);
    if (completion.outcome === "changed" && completion.recovered) this.#recoveredTrigger(key, completion.recovered);
    const { requeue } = completion;
    if (!requeue) return;
    this.#requeues.requested(requeue);
    const trigger = { ...this.#trigger("requeue", span), interval: requeue.interval.name };
    this.#queue.addAfter(key, requeue.delayMs, { priority, trigger });
  }

  #enqueue(key: string, type: TriggerType, span: SpanContext | undefined): void {
    this.#queue.add(key, { trigger: this.#trigger(type, span) });
  }

  #trigger(type: TriggerType, span: SpanContext | undefined): Trigger {
    return { type, at: this.#env.clock.monotonic(), ...(span && { span }) };
  }

  #recoveredTrigger(key: string, { trigger, interval, change }: RecoveredTrigger): void {
    if (interval !== undefined) this.#requeues.recoveredTrigger(interval);
    this.#env.log.warn("Recovered lost trigger", {
      controller: this.#name,
      object: key,
      recoveredBy: interval === undefined ? trigger : `${trigger} (${interval})`,
      change: `${resourceName(change.resource)} ${change.key} at version ${change.version}`,
    });
  }

  /** Retries a failed reconcile, with a delay that grows with each failure. A terminal error only gets logged. */
  #retry(key: string, { outcome, error }: FailedReconcile, options: AddOptions): void {
    const { log } = this.#env;
    const attempt = this.#queue.failures(key) + 1;
    let retryIn = "never (TerminalError)";
    if (outcome === "terminal_error") this.#queue.forget(key);
    else retryIn = formatDuration(this.#queue.addRateLimited(key, options));
    const object = { controller: this.#name, object: key, resource: resourceName(this.#resource) };
    const fields = { ...object, ...errorFields(error), attempt, retryIn };
    // Conflicts are expected: the retry reads the new version.
    if (isConflict(error)) return log.info("Reconcile conflict", fields);
    log.error("Reconciler error", fields);
    if (error instanceof Error) log.debug("Stack of reconciler error", { ...object, stack: error.stack });
  }
}
