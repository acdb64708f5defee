import type { SpanContext } from "../base/index.ts";
import type { HandlerRegistration, Informer } from "../cache/index.ts";
import type { KubeObject, Resource, Scope } from "../kube/index.ts";
import type { ControllerOptions } from "./api.ts";
import { ControllerCaches, isSharedSource, sourceOptions } from "./caches.ts";
import { CachedReads } from "./consistency/cached-reads.ts";
import type { CatchUp } from "./consistency/catch-up.ts";
import { ConsistencyGate } from "./consistency/gate.ts";
import { ReadWait } from "./consistency/read-wait.ts";
import { EventSources } from "./event-sources.ts";
import type { PriorityQueue } from "./queue/priority-queue.ts";
import type { TriggerType } from "./queue/triggers.ts";
import { ReconcileRunner, type ReconcileRunnerOptions } from "./reconcile/runner.ts";
import type { WriteLoopDetector } from "./reconcile/write-loops.ts";
import type { Origin } from "./references.ts";
import { LostTriggerDetector } from "./requeue/lost-triggers.ts";
import { OwnChanges } from "./requeue/own-changes.ts";
import { Sweeper } from "./sweeper.ts";

/** Options and services that all partitions of a controller share. */
export interface PartitionOptions extends Omit<
  ReconcileRunnerOptions,
  "caches" | "gate" | "lostTriggers" | "ownChanges"
> {
  readonly options: ControllerOptions<KubeObject, string>;
  readonly queue: PriorityQueue;
  readonly writeLoops: WriteLoopDetector;
  readonly logInvalidReference: (origin: Origin) => void;
  readonly waitsForOwnWrites: boolean;
  readonly syncPeriodMs: number;
  readonly sharesCaches: boolean;
  readonly cacheOf: (resource: Resource, scope: Scope) => Informer;
  readonly enqueue: (key: string, type: TriggerType, span?: SpanContext) => void;
  readonly sourcesOf: (key: string) => EventSources | undefined;
}

/**
 * The caches of a controller for one of its `namespaces`, and everything that depends on them. Other controllers have a single partition.
 *
 * The watches of two namespaces fail and lag independently, so a merged cache would have no resourceVersion to compare a write with.
 */
export class Partition {
  readonly caches: ControllerCaches;
  readonly gate: ConsistencyGate;
  readonly sources: EventSources;
  readonly runner: ReconcileRunner;
  readonly sweeper: Sweeper | undefined;
  readonly #enqueue: PartitionOptions["enqueue"];
  /**
   * Keys that were enqueued by hand before the start. We hold them until then, because their objects would look deleted
   * to a cache that hasn't synced.
   */
  readonly #early: Set<string> = new Set();
  #registrations: readonly HandlerRegistration[] | undefined;

  constructor(namespace: string | undefined, shared: PartitionOptions) {
    const { controller, options, client, processWrites, syncPeriodMs, enqueue, env } = shared;
    const { owns = [], watches = [] } = options;
    const scoped = [options.for, ...owns, ...watches.map(({ on }) => on)].map((source) => {
      const { resource, scope = {} } = sourceOptions(source);
      const isShared = !namespace || isSharedSource({ resource, scope });
      return { resource, scope: isShared ? scope : { ...scope, namespace } };
    });
    const caches = new ControllerCaches(controller, scoped, shared.cacheOf);
    processWrites.addCaches(caches);
    const gate = new ConsistencyGate({
      controller,
      caches,
      enabled: shared.waitsForOwnWrites,
      waitsForCache: options.waitForCache === true,
      onCaughtUp: (key, skipped) => enqueue(key, "caught_up", skipped),
      env,
    });
    const parts = {
      ...shared,
      caches,
      gate,
      lostTriggers: new LostTriggerDetector(caches, shared.intervals),
      ownChanges: new OwnChanges(),
    };
    const triggerLinks = env.tracer.enabled ? shared.triggerLinks : undefined;
    this.caches = caches;
    this.gate = gate;
    const ownResyncMs = shared.sharesCaches ? syncPeriodMs : 0;
    this.sources = new EventSources({ ...parts, namespace, triggerLinks, ownResyncMs });
    this.runner = new ReconcileRunner(parts);
    this.#enqueue = enqueue;
    if (options.sweep && syncPeriodMs > 0) {
      const seesPendingWrites = gate.enabled;
      const isEnabled = processWrites.waitsBeforeReads;
      const reads = new CachedReads({ controller, seesPendingWrites, meter: env.meter });
      this.sweeper = new Sweeper({
        controller,
        sweep: (context) => options.sweep?.({ ...context, ...(namespace && { namespace }) }),
        periodMs: syncPeriodMs,
        access: {
          cached: (other) => reads.lister(caches.toRead(other)),
          live: client,
          write: processWrites.writer(client),
        },
        caughtUp: (signal) => new ReadWait({ controller, caches, isEnabled, seesPendingWrites, env }).caughtUp(signal),
        env,
      });
    }
  }

  get startedSources(): EventSources | undefined {
    return this.#registrations && this.sources;
  }

  get hasSynced(): boolean {
    return [...this.caches].every(({ cache }) => cache.hasSynced());
  }

  /** Rejects with the signal's reason, or if a cache stops. */
  async whenSynced(signal: AbortSignal): Promise<void> {
    await Promise.all([...this.caches].map(({ cache }) => cache.whenSynced(signal)));
  }

  enqueue(key: string): void {
    if (this.#registrations) this.#enqueue(key, "manual");
    else this.#early.add(key);
  }

  /**
   * Waits until the caches have synced, and caught up if we're a new leader, and then starts enqueuing keys. Returns
   * false if `stop` aborts first.
   */
  async start(stop: AbortSignal, catchUp: CatchUp | undefined): Promise<boolean> {
    try {
      if (!this.hasSynced) await this.whenSynced(stop);
      if (catchUp && this.gate.enabled) await catchUp(this.caches);
    } catch (error) {
      if (!stop.aborted) throw error;
    }
    if (stop.aborted) return false;
    this.#registrations = this.sources.listen();
    for (const key of this.#early) this.enqueue(key);
    this.#early.clear();
    return true;
  }

  stop(): void {
    for (const registration of this.#registrations ?? []) registration.remove();
    this.gate.stop();
    this.sweeper?.stop();
  }
}
