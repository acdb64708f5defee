import { type Env, getOrCreate, type MetricDefinition } from "../../base/index.ts";
import { cacheLabels, CLIENT_NODE_PREFIX, type Informer, type ObservedWatch } from "../../cache/index.ts";
import {
  compareVersions,
  type DeepReadonly,
  keyOf,
  type ObjectMeta,
  type ObjectRef,
  type Resource,
} from "../../kube/index.ts";
import type { CachedResource } from "../caches.ts";
import { cacheLateWrite, cacheMissingWrite, type WrittenCacheLabel } from "../metrics.ts";
import { type DeletionStage, hasReached } from "./own-writes.ts";
import { LAG_BUDGET_MS, LAGGING_HOLDS_MS, HeldLag, type WriteEvidence } from "./stale-state.ts";

export interface MissingWrite {
  /** When its response arrived, so after its commit. Monotonic milliseconds. */
  readonly at: number;
  /** The one that has sent it. */
  readonly controller: string;
  /** Of the written object. */
  readonly key: string;
  readonly hasArrived: () => boolean;
}

/** Bounds the waits of one reconcile. A healthy watch takes milliseconds, so a write that is missing for longer also marks its cache as late. */
export const READ_WAIT_LIMIT_MS = 2_000;

/** No read waits for a late cache, and leaving out writes only lowers the bound of its lag. So these limit the memory of a late cache. */
const MIN_DISTANCE_MS = 1_000;
const MAX_RECORDED_MS = 600_000;

const byCache: WeakMap<Informer, MissingWrites> = new WeakMap();

/** Returns what the writes of this process prove about a cache, or undefined if it has written no object of that cache. */
export function writeEvidenceOf(cache: Informer): WriteEvidence | undefined {
  return byCache.get(cache)?.evidence();
}

/** Undefined if the process has written no object of that cache. */
export function missingWritesOf(cache: Informer): MissingWrites | undefined {
  return byCache.get(cache);
}

/**
 * Follows the writes of this process until one cache contains them, and exports how late they are.
 *
 * Unlike the gate, it counts a write whether or not a reconcile waits for it, and only if the cache must receive an event for it. The gate
 * also waits when it can't tell, until the next bookmark, so its waits are not bounds of the lag.
 */
export class MissingWrites {
  readonly #cache: Informer;
  readonly #env: Env;
  readonly #held: HeldLag = new HeldLag(LAG_BUDGET_MS);
  /** Oldest first. */
  #missing: MissingWrite[] = [];
  #highestWritten: string | undefined;
  #storeVersion = "";
  #changedAt = 0;
  #lists: number;
  /** A write has arrived too late for a read to wait. That holds until this time, or until one arrives sooner. */
  #lateUntil = Number.NEGATIVE_INFINITY;
  /** The watch has delivered nothing since the last list, so it may still be dead. */
  #isWatchUnproven = false;

  /** Controllers that share a cache share the result. */
  static of(cache: Informer, env: Env): MissingWrites {
    return getOrCreate(byCache, cache, () => new MissingWrites(cache, env));
  }

  private constructor(cache: Informer, env: Env) {
    this.#cache = cache;
    this.#env = env;
    this.#lists = cache.lists;
    cache.observeWatches({ received: (watch) => this.#received(watch), ended: () => undefined });
    void this.#follow();
  }

  /** Records the response to a write of `resource`, which may be a subresource. */
  wrote(controller: string, cached: CachedResource, resource: Resource, written: DeepReadonly<ObjectMeta>): void {
    const { resourceVersion: version } = written;
    const isBefore = (other: string | undefined): boolean => compareVersions(other ?? "", version) === -1;
    const isBehind = (): boolean => isBefore(this.#cache.lastStoreSyncResourceVersion());
    const key = keyOf(written);
    // Whatever the selectors are, a cached object is either updated or removed.
    const hasOldObject = (): boolean => isBehind() && isBefore(this.#cache.lister.get(key)?.metadata.resourceVersion);
    const isSelected = isCertainlySelected(cached, resource, written);
    if (!isSelected && !this.#cache.lister.get(key)) return;
    // A write that changes nothing returns an old version. That the cache contains it does not show progress.
    const isNewest = this.#highestWritten === undefined || compareVersions(version, this.#highestWritten) === 1;
    if (isNewest) this.#highestWritten = version;
    const isMissing = isSelected ? isBehind : hasOldObject;
    if (isMissing()) return this.#add(controller, key, () => !isMissing());
    if (!isNewest || this.#missing.length > 0) return;
    this.#held.progressed();
    this.#lateUntil = Number.NEGATIVE_INFINITY;
  }

  /** Records a delete, unless the cache already shows that stage. */
  deleted(controller: string, ref: ObjectRef, uid: string, stage: DeletionStage): void {
    const key = keyOf(ref);
    // Until the cache has received an object that we've just created, its absence proves nothing.
    const earlier = this.#missing.findLast((write) => write.key === key);
    const hasArrived = (): boolean => {
      const metadata = this.#cache.lister.get(key)?.metadata;
      return (metadata?.uid !== uid || hasReached(metadata, stage)) && (earlier?.hasArrived() ?? true);
    };
    if (!hasArrived()) this.#add(controller, key, hasArrived);
  }

  some(isWanted: (write: MissingWrite) => boolean): boolean {
    return this.#missing.some(isWanted);
  }

  filter(isWanted: (write: MissingWrite) => boolean): MissingWrite[] {
    return this.#missing.filter(isWanted);
  }

  /** Whether writes take too long to reach the cache for a read to wait for them. */
  isLate(): boolean {
    const now = this.#env.clock.monotonic();
    return now < this.#lateUntil || now - (this.#missing[0]?.at ?? now) >= READ_WAIT_LIMIT_MS;
  }

  evidence(): WriteEvidence {
    const now = this.#env.clock.monotonic();
    const missingMs = now - (this.#missing[0]?.at ?? now);
    this.#held.lagged(missingMs, now);
    return { missingMs, lateMs: this.#held.lateMs(now), unchangedMs: now - this.#changedAt };
  }

  #add(controller: string, key: string, hasArrived: () => boolean): void {
    const at = this.#env.clock.monotonic();
    const last = this.#missing.at(-1);
    if (
      last &&
      this.isLate() &&
      (at - last.at < MIN_DISTANCE_MS || at - (this.#missing[0]?.at ?? at) >= MAX_RECORDED_MS)
    )
      return;
    this.#missing.push({ at, controller, key, hasArrived });
  }

  /** Ends when the cache stops. */
  async #follow(): Promise<void> {
    const unpublish = this.#publish();
    const isRunning = (): Promise<boolean> =>
      this.#cache
        .when(() => {
          this.#removeArrived();
          return false;
        })
        .then(
          () => true,
          () => false,
        );
    // The condition never holds, so only a resourceVersion regression resolves the wait. Earlier writes may then never arrive.
    while (await isRunning()) this.#forget();
    this.#forget();
    unpublish();
  }

  #forget(): void {
    this.#missing = [];
    this.#highestWritten = undefined;
    this.#held.progressed();
  }

  #removeArrived(): void {
    const now = this.#env.clock.monotonic();
    const storeVersion = this.#cache.lastStoreSyncResourceVersion();
    if (storeVersion !== this.#storeVersion) this.#changedAt = now;
    this.#storeVersion = storeVersion;
    const isListed = this.#cache.lists !== this.#lists;
    if (isListed) this.#listed();
    for (let write = this.#missing[0]; write?.hasArrived(); write = this.#missing[0]) {
      this.#missing.shift();
      this.#lateUntil = now - write.at > READ_WAIT_LIMIT_MS ? now + LAGGING_HOLDS_MS : Number.NEGATIVE_INFINITY;
      if (!isListed && now - write.at <= LAG_BUDGET_MS) this.#held.progressed();
      else this.#held.lagged(now - write.at, now);
      const next = this.#missing[0];
      if (next) this.#held.lagged(now - next.at, now);
      else if (!isListed) this.#held.caughtUp();
    }
  }

  /** A list brings a cache up to date even if its watch is dead, so nothing that it contains shows progress. */
  #listed(): void {
    this.#lists = this.#cache.lists;
    this.#isWatchUnproven = true;
    if (compareVersions(this.#highestWritten ?? "", this.#storeVersion) !== 1)
      this.#highestWritten = this.#storeVersion;
  }

  /** The first delivery after a list is no older than its watch, so it shows progress without a write of this process. */
  #received({ openedAt }: ObservedWatch): void {
    if (!this.#isWatchUnproven) return;
    this.#isWatchUnproven = false;
    if (this.#env.clock.monotonic() - openedAt <= LAG_BUDGET_MS) this.#held.progressed();
    else if (this.#missing.length === 0) this.#held.caughtUp();
  }

  /** Returns a function that removes the series. */
  #publish(): () => void {
    const { meter } = this.#env;
    const labels = cacheLabels(this.#cache.name, this.#cache.resource);
    const set = (definition: MetricDefinition<WrittenCacheLabel>, ms: number): void => {
      const gauge = meter.gauge(definition).labels(labels);
      gauge.set(ms / 1_000);
    };
    const stop = meter.onCollect(() => {
      const { missingMs, lateMs } = this.evidence();
      set(cacheMissingWrite, missingMs);
      set(cacheLateWrite, lateMs);
    }, "missing_writes");
    return () => {
      stop();
      for (const definition of [cacheMissingWrite, cacheLateWrite]) meter.gauge(definition).remove(labels);
    };
  }
}

/** Metadata cannot decide a field selector, a scale has no labels, and an informer of client-node may have selectors of its own. */
function isCertainlySelected(
  { cache, scope, matchesSelector }: CachedResource,
  resource: Resource,
  written: DeepReadonly<ObjectMeta>,
): boolean {
  if (scope.fieldSelector || cache.name.startsWith(CLIENT_NODE_PREFIX)) return false;
  if (scope.namespace && scope.namespace !== written.namespace) return false;
  return !scope.labelSelector || (!resource.subresource && matchesSelector(written.labels));
}
