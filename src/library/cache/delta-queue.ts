import type { Clock, Histogram } from "../base/index.ts";
import type { DeepReadonly, KubeObject, ObjectRef, WatchEvent } from "../kube/index.ts";
import type { CacheConditions } from "./conditions.ts";
import type { EventHandlers, Registration } from "./event-handlers.ts";
import type { HeldEvents } from "./held-events.ts";
import type { CacheCounters } from "./metrics.ts";
import type { PendingWrites } from "./pending-writes.ts";
import type { Store } from "./store.ts";

/** A change on its way to the store, or something that must not overtake one. */
export type Delta<T extends KubeObject> =
  | WatchEvent<T>
  /** A complete list. `rewind`: it is older than the store, so that an equal resourceVersion does not mean an equal object. */
  | { readonly type: "REPLACED"; readonly draft: Store<T>; readonly version: string; readonly rewind: boolean }
  /** A resync of one object, for all handlers unless it names one. */
  | { readonly type: "SYNC"; readonly ref: ObjectRef; readonly only?: Registration<T> | undefined }
  /** A new event handler, which first receives the cached objects. */
  | { readonly type: "HANDLER"; readonly registration: Registration<T> };

export interface DeltaQueueOptions<T extends KubeObject> {
  readonly store: Store<T>;
  readonly pendingWrites: PendingWrites<T>;
  readonly handlers: EventHandlers<T>;
  readonly conditions: CacheConditions;
  readonly counters: CacheCounters;
  /** Whether the changes that the current relist finds count as lost events. */
  readonly countsDifferences: () => boolean;
  /** Observes the seconds per batch. */
  readonly latency: Histogram;
  readonly clock: Clock;
}

/**
 * A step calls the handlers at most once and takes tens of microseconds, so a turn of the event loop takes a few
 * milliseconds.
 */
const STEPS_PER_TURN = 500;
/** Slow handlers or garbage collection end a turn sooner, after this long. */
const TURN_MS = 2;
/** Reading the clock costs as much as a cheap step, so we only read it this often. */
const STEPS_PER_CHECK = 16;

/**
 * Applies changes in order, first to the store and then to the event handlers.
 *
 * Take a relist of 50,000 objects. The store swaps its contents at once, but telling the handlers about every
 * difference would block the event loop. So that work is split into steps, which run over several turns. Watch events
 * that arrive meanwhile wait behind it, so handlers never see an object's changes out of order.
 */
export class DeltaQueue<T extends KubeObject> {
  /** If set, it gets the events of the watch, and calls `applyEvent`. */
  held: HeldEvents<T> | undefined;
  readonly #options: DeltaQueueOptions<T>;
  #waiting: readonly Delta<T>[] = [];
  #next = 0;
  /** The rest of a long change. */
  #steps: Iterator<void> | undefined;
  #isRunning = false;
  #isClosed = false;
  #drained: PromiseWithResolvers<void> | undefined;
  #lists = 0;

  constructor(options: DeltaQueueOptions<T>) {
    this.#options = options;
  }

  /** Number of changes that are not completely applied. */
  get size(): number {
    return this.#waiting.length - this.#next + (this.#steps ? 1 : 0);
  }

  /** Number of lists that have replaced the contents of the store. */
  get lists(): number {
    return this.#lists;
  }

  /** True while the store contains changes that the event handlers have not received. */
  get isDelivering(): boolean {
    return this.#steps !== undefined;
  }

  /** Applies the changes now if they fit into this turn of the event loop, otherwise in the next ones. */
  push(deltas: readonly Delta<T>[]): void {
    if (this.#isClosed || deltas.length === 0) return;
    this.#waiting = this.#next < this.#waiting.length ? this.#waiting.slice(this.#next).concat(deltas) : deltas;
    this.#next = 0;
    if (!this.#isRunning) this.#run();
  }

  /** Resolves once the queue is empty or closed. The reflector waits for it before it reads more (backpressure). */
  drained(): Promise<void> {
    if (this.size === 0) return Promise.resolve();
    this.#drained ??= Promise.withResolvers<void>();
    return this.#drained.promise;
  }

  /** Drops all waiting changes. */
  close(): void {
    this.#isClosed = true;
    this.#steps = undefined;
    this.held?.close();
    this.#clear();
  }

  #clear(): void {
    this.#waiting = [];
    this.#next = 0;
    this.#drained?.resolve();
    this.#drained = undefined;
  }

  #run(): void {
    this.#isRunning = true;
    try {
      this.#applyBatch();
    } finally {
      this.#isRunning = this.size > 0;
      if (this.#isRunning) setImmediate(() => this.#run());
      else this.#clear();
    }
  }

  #applyBatch(): void {
    const { clock, latency, pendingWrites, conditions } = this.#options;
    const startedAt = clock.monotonic();
    for (let steps = 0; steps < STEPS_PER_TURN && this.size > 0; steps += 1) {
      if (steps % STEPS_PER_CHECK === STEPS_PER_CHECK - 1 && clock.monotonic() - startedAt > TURN_MS) break;
      if (!this.#steps) this.#steps = this.#apply(this.#waiting[this.#next++] as Delta<T>);
      else if (this.#steps.next().done === true) this.#steps = undefined;
    }
    latency.observe((clock.monotonic() - startedAt) / 1_000);
    pendingWrites.settle();
    conditions.check();
  }

  /** Returns the remaining steps of a long change. */
  #apply(delta: Delta<T>): Iterator<void> | undefined {
    switch (delta.type) {
      case "REPLACED":
        this.held?.releaseAll();
        return this.#replace(delta.draft, delta.version, delta.rewind);
      case "HANDLER":
        this.held?.releaseAll();
        return this.#addHandler(delta.registration);
      case "SYNC":
        this.#resync(delta.ref, delta.only);
        return undefined;
      default:
        if (this.held) this.held.take(delta);
        else this.applyEvent(delta);
        return undefined;
    }
  }

  applyEvent(event: WatchEvent<T>): void {
    switch (event.type) {
      case "BOOKMARK":
        return this.#options.store.advanceTo(event.resourceVersion);
      case "DELETED":
        return this.#delete(event.object, event.object);
      case "UNDECODABLE":
        if (!event.object) return undefined; // ObjectValidator rejects these
        if (event.change === "DELETED") return this.#delete(event.object, undefined);
        return this.#put(event.object as DeepReadonly<T>, event.why);
      default:
        return this.#put(event.object);
    }
  }

  #put(object: DeepReadonly<T>, undecodable?: string): void {
    const { store, pendingWrites, handlers } = this.#options;
    const old = store.put(object, undecodable);
    pendingWrites.applied(object.metadata, false);
    handlers.deliver(old ? { type: "update", object, old, cause: "watch" } : { type: "add", object, cause: "watch" });
  }

  #delete({ metadata }: DeepReadonly<KubeObject>, finalState: DeepReadonly<T> | undefined): void {
    const { store, pendingWrites, handlers } = this.#options;
    const old = store.remove(metadata, metadata.resourceVersion);
    pendingWrites.applied(metadata, true);
    if (!old) return;
    handlers.deliver({ type: "delete", object: finalState ?? old, tombstone: !finalState, cause: "watch" });
  }

  #resync(ref: ObjectRef, only: Registration<T> | undefined): void {
    const object = this.#options.store.get(ref);
    if (object) (only ?? this.#options.handlers).deliver({ type: "update", object, old: object, cause: "resync" });
  }

  /** Swaps a list into the store, and then delivers its differences from the old contents, one object per step. */
  *#replace(draft: Store<T>, version: string, rewind: boolean): Generator<void> {
    const { store, pendingWrites, handlers, conditions } = this.#options;
    const isFirst = this.#lists === 0;
    const cause = isFirst ? "list" : "relist";
    const count = this.#missedChangeCounter();
    store.swap(draft, version);
    pendingWrites.listed(rewind);
    const previous = draft;
    this.#lists += 1;
    if (rewind) {
      conditions.release();
      handlers.notifyRewind();
    }
    for (const object of previous.values()) {
      if (!store.get(object.metadata)) {
        count("deleted");
        handlers.deliver({ type: "delete", object, tombstone: true, cause });
      }
      yield;
    }
    for (const object of store.values()) {
      const old = previous.get(object.metadata);
      if (!old) {
        count("added");
        handlers.deliver({ type: "add", object, cause });
      } else {
        const differs =
          isDifferent(old, object) || previous.undecodable(old.metadata) !== store.undecodable(old.metadata);
        if (differs) count("updated");
        if (differs || rewind) handlers.deliver({ type: "update", object, old, cause });
      }
      yield;
    }
    if (isFirst) handlers.markSynced();
  }

  #missedChangeCounter(): (change: keyof CacheCounters["differences"]) => void {
    const { counters, countsDifferences } = this.#options;
    return this.#lists > 0 && countsDifferences() ? (change) => counters.differences[change].inc() : () => undefined;
  }

  *#addHandler(registration: Registration<T>): Generator<void> {
    for (const object of this.#options.store.values()) {
      registration.deliver({ type: "add", object, cause: "list" });
      yield;
    }
    this.#options.handlers.add(registration);
    if (this.#lists > 0) registration.markSynced();
  }
}

function isDifferent(a: DeepReadonly<KubeObject>, b: DeepReadonly<KubeObject>): boolean {
  return a.metadata.resourceVersion !== b.metadata.resourceVersion || a.metadata.uid !== b.metadata.uid;
}
