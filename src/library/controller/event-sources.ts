// Turns cache events into keys in a controller's work queue.
//
// Suppose that a controller reconciles Backups and owns Jobs. A Backup event enqueues that Backup, and a Job event
// enqueues the Job's owner. An event from `watches` enqueues whatever its `map` returns. `select` and predicates may
// filter events out, and if one of the user's functions throws, we log it and carry on with the next event.
//
// Keys from the first list and from resyncs get a low priority, so that they don't delay real changes.
import { callHandler, type Env, errorFields, immediateResult } from "../base/index.ts";
import { handlerErrors, type HandlerRegistration, type InformerEvent, type Lister } from "../cache/index.ts";
import {
  type DeepReadonly,
  isUndecodable,
  keyOf,
  type KubeObject,
  refOf,
  type Resource,
  resourceName,
} from "../kube/index.ts";
import type { ControllerOptions, ReconcileContext, Source, SourceOptions, Watch } from "./api.ts";
import { type CachedResource, type ControllerCaches, isSharedSource, resourceOf, sourceOptions } from "./caches.ts";
import type { ConsistencyGate } from "./consistency/gate.ts";
import { resolveController } from "./metadata.ts";
import { LOW_PRIORITY, type PriorityQueue } from "./queue/priority-queue.ts";
import type { TriggerType } from "./queue/triggers.ts";
import type { ChangeOrigins } from "./reconcile/origins.ts";
import type { TriggerLinks } from "./reconcile/trigger-links.ts";
import type { WriteLoopDetector } from "./reconcile/write-loops.ts";
import { keyOfTarget, type Origin } from "./references.ts";
import type { LostTriggerDetector } from "./requeue/lost-triggers.ts";
import type { OwnChanges } from "./requeue/own-changes.ts";

export interface EventSourcesOptions {
  readonly controller: string;
  readonly options: Pick<
    ControllerOptions<KubeObject, string>,
    "for" | "owns" | "watches" | "select" | "onOwnedChange" | "onWatchEvent"
  >;
  /** If set, keys of other namespaces belong to other partitions. */
  readonly namespace: string | undefined;
  /**
   * Returns the sources of the key's partition, or undefined if it hasn't started. Starting enqueues all of its objects
   * anyway.
   */
  readonly sourcesOf: (key: string) => EventSources | undefined;
  readonly caches: ControllerCaches;
  /** The period of resyncs that the controller's cache doesn't provide itself, or 0. */
  readonly ownResyncMs: number;
  readonly queue: PriorityQueue;
  readonly logInvalidReference: (origin: Origin) => void;
  readonly gate: ConsistencyGate;
  readonly lostTriggers: LostTriggerDetector;
  readonly ownChanges: OwnChanges;
  readonly origins: ChangeOrigins;
  readonly writeLoops: WriteLoopDetector;
  /** Undefined if tracing is off. */
  readonly triggerLinks: TriggerLinks | undefined;
  readonly env: Env;
}

interface CachedSource {
  readonly cached: CachedResource;
  readonly options: SourceOptions;
}

/** Enqueues keys for the events of a controller's caches. */
export class EventSources {
  /** When a cache's first list last enqueued a key, in monotonic time. */
  listedAt: number = Number.NEGATIVE_INFINITY;
  readonly #sources: EventSourcesOptions;
  readonly #resource: Resource;
  readonly #mapContext: Pick<ReconcileContext, "cached">;
  #objects = 0;
  /**
   * Counts list and resync events, and how many of them matched `select`. These cover all objects evenly, so they make
   * a fair sample. The counts are never reset.
   */
  readonly #sampled: { all: number; selected: number } = { all: 0, selected: 0 };

  constructor(sources: EventSourcesOptions) {
    this.#sources = sources;
    this.#mapContext = {
      cached: <O extends KubeObject>(resource: Resource<O>) =>
        sources.caches.toRead(resource).cache.lister as Lister<O>,
    };
    this.#resource = resourceOf(sources.options.for);
  }

  /** Estimates how many cached objects match `select`, without calling it again. */
  get selectedObjects(): number {
    const { all, selected } = this.#sampled;
    return Math.round(this.#objects * (all === 0 ? 1 : selected / all));
  }

  /** Registers the event handlers. They receive all cached objects first, then every change. */
  listen(): readonly HandlerRegistration[] {
    const { caches, options } = this.#sources;
    const { owns = [], watches = [] } = options;
    const seen = new Set<CachedResource>();
    const onEvent = (on: Source, handle: (source: CachedSource, event: InformerEvent<KubeObject>) => void) => {
      const source = { cached: caches.require(resourceOf(on)), options: sourceOptions(on) };
      const isFirst = !seen.has(source.cached);
      seen.add(source.cached);
      const handOver = isFirst ? this.#handOver(source.cached.resource, on === options.for) : undefined;
      const handler = (event: InformerEvent<KubeObject>): void => {
        if (event.cause !== "watch" || !options.onWatchEvent) handle(source, event);
        else handOver?.(event);
      };
      return source.cached.cache.addResyncedHandler(handler, on === options.for ? this.#sources.ownResyncMs : 0);
    };
    return [
      onEvent(options.for, (source, event) => this.#ownEvent(source, event)),
      ...owns.map((owned) => onEvent(owned, (source, event) => this.#ownedEvent(source, event))),
      ...watches.map((watch) => onEvent(watch.on, (source, event) => this.#watchedEvent(source, watch, event))),
    ];
  }

  /** Returns the handler that passes events to `onWatchEvent`. It reuses one closure, to avoid allocating per event. */
  #handOver(resource: Resource, isOwn: boolean): (event: InformerEvent<KubeObject>) => void {
    const { options } = this.#sources;
    let current: InformerEvent<KubeObject>;
    const enqueue = (key: string): void => this.#enqueue(key, resource, current, isOwn);
    return (event) => {
      current = event;
      if (isOwn && event.type !== "update") this.#objects += event.type === "add" ? 1 : -1;
      options.onWatchEvent?.(resource, event, enqueue);
    };
  }

  /** Handles an event for the type that the controller reconciles. */
  #ownEvent(source: CachedSource, event: InformerEvent<KubeObject>): void {
    const { gate, ownChanges } = this.#sources;
    const key = keyOf(event.object.metadata);
    const { uid } = event.object.metadata;
    if (event.type === "delete") gate.clear(key, uid);
    if (event.type === "update" && event.old.metadata.uid !== uid) gate.clear(key, event.old.metadata.uid);
    // Deletions bypass `select`, because `onDeleted` must always run, and that's when the controller forgets the
    // object.
    const isSelected = event.type === "delete" || statesOf(event).some((object) => this.#matches(object));
    if (isSelected && this.#passesOwn(source, event))
      ownChanges.filter(key, event, () => this.#enqueue(key, this.#resource, event, true));
    if (event.type !== "update") this.#objects += event.type === "add" ? 1 : -1;
    if (event.cause !== "list" && event.cause !== "resync") return;
    this.#sampled.all += 1;
    if (isSelected) this.#sampled.selected += 1;
  }

  /** Applies the predicate, except to an object that starts or stops matching `select`, or becomes decodable again. */
  #passesOwn(source: CachedSource, event: InformerEvent<KubeObject>): boolean {
    if (this.#passes(source, event)) return true;
    return statesOf(event).some((object) => isUndecodable(object) || !this.#matches(object));
  }

  /**
   * Enqueues the object's owner, and its previous owner if that changed. Ignores resyncs, because the owners have their
   * own.
   */
  #ownedEvent(source: CachedSource, event: InformerEvent<KubeObject>): void {
    if (event.cause === "resync") return;
    const { onOwnedChange } = this.#sources.options;
    const { resource } = source.cached;
    // Includes undefined, so that an adoption or a release counts as a change of the owner.
    const owners = new Set(statesOf(event).map((object) => this.#ownerKey(object)));
    for (const owner of owners) {
      if (owner === undefined) continue;
      const passes = owners.size > 1 || this.#passes(source, event);
      // It's safe to enqueue before calling `onOwnedChange`, because no reconcile starts until this handler returns.
      if (passes && this.#selects(owner)) this.#enqueue(owner, resource, event);
      callHandler(
        () => onOwnedChange?.({ resource, owner, event }),
        (thrown) => this.#failed("onOwnedChange", resource, event.object, thrown),
      );
    }
  }

  #watchedEvent(source: CachedSource, watch: Watch, event: InformerEvent<KubeObject>): void {
    const { cached } = source;
    const { resource } = cached;
    const { namespace } = this.#sources;
    if (event.cause === "resync" || !this.#passes(source, event)) return;
    // Every partition gets the events of a shared cache, and takes its own keys.
    const isShared = namespace !== undefined && isSharedSource(source.options);
    const keys: string[] = [];
    let threw = false;
    try {
      for (const object of statesOf(event)) {
        for (const ref of immediateResult(watch.map(object, this.#mapContext))) {
          const key = keyOfTarget(ref);
          if (key === undefined) this.#sources.logInvalidReference("map");
          else if (!isShared || refOf(key).namespace === namespace) keys.push(key);
        }
      }
    } catch (thrown) {
      threw = true;
      this.#failed("map", resource, event.object, thrown);
    }
    this.#sources.lostTriggers.watched(cached, event, threw);
    if (threw || keys.length === 0) return;
    for (const key of new Set(keys)) if (this.#partitionSelects(key)) this.#enqueue(key, resource, event);
  }

  /**
   * Like `#selects`, but `map` may return a key in another namespace, and only that partition has the object cached.
   */
  #partitionSelects(key: string): boolean {
    const { namespace, sourcesOf } = this.#sources;
    if (namespace === undefined || refOf(key).namespace === namespace) return this.#selects(key);
    const other = sourcesOf(key);
    return other !== undefined && other.#selects(key);
  }

  /** Applies the source's predicate. If it throws, the event passes, because an unnecessary reconcile is harmless. */
  #passes({ cached, options }: CachedSource, event: InformerEvent<KubeObject>): boolean {
    if (!options.predicate || event.type !== "update" || event.cause === "resync") return true;
    const { object, old } = event;
    // Two changes bypass the predicate: a recreated object, which a relist reports as an update, and the start of a
    // deletion, because the finalizer would otherwise never be removed.
    const { uid, deletionTimestamp } = object.metadata;
    if (uid !== old.metadata.uid || deletionTimestamp !== old.metadata.deletionTimestamp) return true;
    try {
      if (immediateResult(options.predicate(object, old))) return true;
      this.#sources.lostTriggers.ignored(cached);
      return false;
    } catch (thrown) {
      this.#failed("predicate", cached.resource, object, thrown);
      return true;
    }
  }

  /** Whether the controller reconciles the object with this key. True if the object is not cached. */
  #selects(key: string): boolean {
    const object = this.#sources.caches.require(this.#resource).cache.lister.get(key);
    return !object || this.#matches(object);
  }

  /** Whether the object matches `select`. False if `select` throws. */
  #matches(object: DeepReadonly<KubeObject>): boolean {
    const { select } = this.#sources.options;
    try {
      return !select || immediateResult(select(object));
    } catch (thrown) {
      this.#failed("select", this.#resource, object, thrown);
      return false;
    }
  }

  /** Reports an exception of a user's function. It does not affect other events. */
  #failed(callback: string, resource: Resource, { metadata }: DeepReadonly<KubeObject>, thrown: unknown): void {
    const { controller, env } = this.#sources;
    handlerErrors(env.meter, resource).inc();
    env.log.error("Callback failed", {
      controller,
      callback,
      object: keyOf(metadata),
      resource: resourceName(resource),
      ...errorFields(thrown),
    });
  }

  /** Returns the key of the object's owner. Undefined if the owner isn't cached yet: its own event will enqueue it. */
  #ownerKey(object: DeepReadonly<KubeObject>): string | undefined {
    const { lister } = this.#sources.caches.require(this.#resource).cache;
    const owner = resolveController(object, { resource: this.#resource, lister });
    return owner && keyOf(owner.metadata);
  }

  #enqueue(key: string, resource: Resource, event: InformerEvent<KubeObject>, isOfKey = false): void {
    const { queue, triggerLinks, origins, writeLoops, env } = this.#sources;
    if (event.cause !== "resync") triggerLinks?.add(key, resource, event);
    const { type, priority } = classifyEvent(event);
    if (priority !== LOW_PRIORITY) {
      origins.enqueued(key, resource, event, isOfKey);
      writeLoops.enqueued(key, event.object);
    }
    const at = env.clock.monotonic();
    if (event.cause === "list") this.listedAt = at;
    queue.add(key, { trigger: { type, at }, priority });
  }
}

function statesOf(event: InformerEvent<KubeObject>): readonly DeepReadonly<KubeObject>[] {
  return event.type === "update" ? [event.object, event.old] : [event.object];
}

function classifyEvent({ type, cause }: InformerEvent<KubeObject>): { type: TriggerType; priority: number } {
  if (cause === "resync") return { type: "resync", priority: LOW_PRIORITY };
  if (cause === "relist") return { type: "relist", priority: 0 };
  return { type, priority: cause === "list" ? LOW_PRIORITY : 0 };
}
