import { type Counter, type Env, type Histogram, type SpanContext } from "../../base/index.ts";
import {
  type DeepReadonly,
  keyOf,
  type KubeObject,
  type ObjectMeta,
  type ObjectRef,
  type Resource,
} from "../../kube/index.ts";
import { type CachedResource, type ControllerCaches, groupResourceOf } from "../caches.ts";
import { staleSyncSkips, staleSyncWait } from "../metrics.ts";
import { CacheWaits, type CaughtUpListener, type Skip, type StaleCache } from "./cache-waits.ts";
import { missingWritesOf } from "./missing-writes.ts";
import { relistStale } from "./own-cache-state.ts";
import {
  ConsistencyStore,
  type DeletionStage,
  type OwnerKey,
  PendingDeletes,
  showsDeletion,
  UnconfirmedWrites,
} from "./own-writes.ts";
import type { ProcessWrites } from "./process-writes.ts";

/** A bookmark arrives about once a minute. A cache that takes longer to catch up may have lost an event. */
const RELIST_AFTER_MS = 90_000;
/** The longest that a deletion waits for writes that its reads show anyway. A healthy cache takes milliseconds. */
const DELETION_WAIT_MS = 5_000;

export interface ConsistencyGateOptions {
  controller: string;
  caches: ControllerCaches;
  processWrites: ProcessWrites;
  /** Value of the feature gate. If false, every key is ready. */
  enabled: boolean;
  onCaughtUp: CaughtUpListener;
  env: Env;
}

interface GatedCache {
  readonly cached: CachedResource;
  readonly skips: Counter;
  readonly waitSeconds: Histogram;
}

/** The reconciles of a controller that were skipped because of one cache. */
export interface CacheSkips {
  readonly resource: Resource;
  /** Since the start. */
  readonly count: number;
  /** The longest wait in progress, or 0. */
  readonly longestWaitMs: number;
}

const NONE: readonly StaleCache[] = [];

/**
 * Blocks the reconcile of a key until the caches contain everything that its earlier reconciles wrote or deleted.
 *
 * Suppose that a reconcile creates a Job and updates its owner's status. The status event triggers the next reconcile,
 * but the Job cache is a moment behind, so that reconcile would find no Job and create another. The gate remembers the
 * resourceVersion of the create, and has the reconcile skipped until the Job cache has reached it.
 *
 * It remembers three things per key (see own-writes.ts): written versions, deletes, and writes that got no response.
 * They're forgotten once the caches reflect them, when the object is deleted, or when an etcd restore makes the
 * versions meaningless. If a cache blocks a key for 90 s, the gate asks for a relist.
 *
 * It only gives up for an object that is being deleted, because a finalizer would hold up a user or a whole namespace.
 * That's safe as long as reads show all of the key's writes (see cache/pending-writes.ts).
 */
export class ConsistencyGate {
  readonly enabled: boolean;
  readonly #controller: string;
  readonly #caches: ControllerCaches;
  readonly #processWrites: ProcessWrites;
  readonly #env: Env;
  readonly #writes: ConsistencyStore;
  readonly #deletes: PendingDeletes = new PendingDeletes();
  readonly #unconfirmed: UnconfirmedWrites = new UnconfirmedWrites();
  /** The keys that wait for something that reads don't show. A key stays until its caches have caught up. */
  readonly #unshown: Set<string> = new Set();
  readonly #waits: CacheWaits;
  readonly #gated: Map<string, GatedCache> = new Map();
  readonly #skipCounts: Map<string, number> = new Map();

  constructor({ controller, caches, processWrites, enabled, onCaughtUp, env }: ConsistencyGateOptions) {
    this.enabled = enabled;
    this.#controller = controller;
    this.#caches = caches;
    this.#processWrites = processWrites;
    this.#env = env;
    this.#writes = new ConsistencyStore({
      stores: new Map([...caches].map(({ groupResource, cache }) => [groupResource, cache])),
    });
    this.#waits = new CacheWaits(env.clock, onCaughtUp);
    const skips = env.meter.counter(staleSyncSkips);
    const waits = env.meter.histogram(staleSyncWait);
    for (const cached of caches) {
      const { group, resource } = cached.resource;
      const labels = { controller, group, resource };
      this.#gated.set(cached.groupResource, { cached, skips: skips.labels(labels), waitSeconds: waits.labels(labels) });
      cached.cache.onRewind(() => this.#forgetAll());
    }
  }

  /** Number of keys that wait for a cache. */
  get waiting(): number {
    return this.#waits.size;
  }

  /** For each cache, the skipped reconciles since the start, and the longest wait in progress. */
  skips(): readonly CacheSkips[] {
    return Array.from(this.#gated, ([name, { cached }]) => ({
      resource: cached.resource,
      count: this.#skipCounts.get(name) ?? 0,
      longestWaitMs: this.#waits.longestMs(name),
    }));
  }

  /** Whether the key has writes without a response. If so, call `resolveWrites` before `findStaleCaches`. */
  hasUnconfirmedWrites(key: string): boolean {
    return this.#unconfirmed.has(key);
  }

  /** Reads the versions that the caches must reach to contain the unconfirmed writes. Rejects if a read fails. */
  resolveWrites(key: string, signal: AbortSignal): Promise<void> {
    return this.#unconfirmed.resolve(key, this.#writes, signal);
  }

  /** Returns the caches that the key must wait for. `metadata` is that of its object, if there is one. */
  findStaleCaches(key: string, metadata: DeepReadonly<ObjectMeta> | undefined): readonly StaleCache[] {
    if (!this.enabled) return NONE;
    const writes = this.#writes.unready(key, metadata?.uid);
    // A deleted object may be absent only because the cache hasn't seen its creation yet. So keep the deletes on record
    // until the caches have all writes.
    const deletes = this.#deletes.pending(key, { forget: writes.length === 0 });
    if (deletes.length === 0 && writes.length === 0) {
      this.#unshown.delete(key);
      return NONE;
    }
    const stale = new Map<string, StaleCache>();
    const add = (groupResource: string, cause: Pick<StaleCache, "missing" | "whenCaughtUp">): void => {
      const gated = this.#gated.get(groupResource);
      if (!gated) return;
      const { cached, waitSeconds } = gated;
      stale.set(groupResource, { ...cause, resource: cached.resource, groupResource, waitSeconds });
    };
    for (const { cached, uid: deletedUid, isObserved } of deletes) {
      const whenCaughtUp = (signal: AbortSignal): Promise<void> => cached.cache.when(isObserved, signal);
      add(cached.groupResource, { missing: { deletedUid }, whenCaughtUp });
    }
    for (const { groupResource, wroteVersion: version } of writes) {
      const cache = this.#gated.get(groupResource)?.cached.cache;
      const whenCaughtUp = async (signal: AbortSignal): Promise<void> => cache?.whenAtVersion(version, signal);
      add(groupResource, { missing: { version }, whenCaughtUp });
    }
    const mayGiveUp = metadata?.deletionTimestamp !== undefined && !this.#unshown.has(key);
    return mayGiveUp && stale.keys().every((name) => this.#isTooLateForDeletion(key, name))
      ? NONE
      : [...stale.values()];
  }

  /** A deletion may take several reconciles, so a cache that is known to be late gets no time at all. */
  #isTooLateForDeletion(key: string, groupResource: string): boolean {
    const now = this.#env.clock.monotonic();
    const cache = this.#gated.get(groupResource)?.cached.cache;
    if (cache && missingWritesOf(cache)?.isLate()) return true;
    return now - (this.#waits.since(key, groupResource) ?? now) >= DELETION_WAIT_MS;
  }

  /** Counts the skipped reconcile and starts to wait for its caches. */
  skip(key: string, skip: Skip): void {
    this.#waits.start(key, skip);
    for (const { groupResource } of skip.stale) {
      const gated = this.#gated.get(groupResource);
      const since = this.#waits.since(key, groupResource);
      gated?.skips.inc(1, skip.span);
      this.#skipCounts.set(groupResource, (this.#skipCounts.get(groupResource) ?? 0) + 1);
      const isOverdue = since !== undefined && this.#env.clock.monotonic() - since >= RELIST_AFTER_MS;
      if (gated && isOverdue) relistStale(gated.cached.cache);
    }
  }

  /** Call this before a reconcile that is not skipped. Returns the span of the first skipped reconcile, if there was one. */
  ready(key: string): SpanContext | undefined {
    return this.#waits.finish(key);
  }

  /** Records a write for `owner`. */
  wrote(owner: DeepReadonly<KubeObject>, resource: Resource, written: DeepReadonly<ObjectMeta>): void {
    this.#processWrites.wrote(this.#controller, resource, written);
    if (!this.enabled || !this.#caches.willContain(resource, written)) return;
    const { key, uid } = ownerKey(owner);
    this.#writes.wroteAt(key, uid, groupResourceOf(resource), written.resourceVersion);
    if (!this.#caches.get(resource)?.cache.pendingWrites.shows(written)) this.#unshown.add(key);
    // If the write has removed the last finalizer and so the object, the response has the old resourceVersion.
    if (written.deletionTimestamp !== undefined && !written.finalizers?.length) {
      this.#awaitDeletion(owner, resource, written, written.uid, "finalized");
    }
  }

  /** Records a write that was sent and got no response. */
  lostResponse(owner: DeepReadonly<KubeObject>, resource: Resource): void {
    const cached = this.#caches.get(resource);
    if (this.enabled && cached) this.#addUnconfirmed(ownerKey(owner), cached);
  }

  #addUnconfirmed(owner: OwnerKey, cached: CachedResource): void {
    this.#unconfirmed.add(owner, cached);
    this.#unshown.add(owner.key);
  }

  /** Records a delete. `uid` is undefined if the UID of the deleted object is unknown. */
  deleted(
    owner: DeepReadonly<KubeObject>,
    resource: Resource,
    ref: ObjectRef,
    uid: string | undefined,
    stage: DeletionStage = "terminating",
  ): void {
    if (uid) this.#processWrites.deleted(this.#controller, resource, ref, uid, stage);
    this.#awaitDeletion(owner, resource, ref, uid, stage);
  }

  #awaitDeletion(
    owner: DeepReadonly<KubeObject>,
    resource: Resource,
    ref: ObjectRef,
    uid: string | undefined,
    stage: DeletionStage,
  ): void {
    const cached = this.#caches.get(resource);
    if (!this.enabled || !cached) return;
    const { namespace } = cached.scope;
    // The object is outside the cache's namespace, so no event will come, and the key would have to wait for a
    // bookmark.
    if (resource.namespaced && namespace && namespace !== ref.namespace) return;
    if (!uid) return this.#addUnconfirmed(ownerKey(owner), cached);
    this.#deletes.add(ownerKey(owner), cached, ref, uid, stage);
    if (!showsDeletion(cached.overlay, keyOf(ref), uid, stage)) this.#unshown.add(keyOf(owner.metadata));
  }

  /** Forgets a deleted object. An empty `uid` matches any. */
  clear(key: string, uid: string): void {
    this.#writes.clear(key, uid);
    this.#deletes.clear(key, uid);
    this.#unconfirmed.clear(key, uid);
    if (uid !== "") return;
    this.#unshown.delete(key);
    this.#waits.cancel(key);
  }

  stop(): void {
    this.#waits.stop();
  }

  /** After a resourceVersion regression, the caches will never contain what was written before. */
  #forgetAll(): void {
    this.#writes.clearAll();
    this.#deletes.clearAll();
    this.#unconfirmed.clearAll();
    this.#unshown.clear();
  }
}

function ownerKey({ metadata }: DeepReadonly<KubeObject>): OwnerKey {
  return { key: keyOf(metadata), uid: metadata.uid };
}
