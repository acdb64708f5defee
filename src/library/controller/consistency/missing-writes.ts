import type { Env, MetricDefinition } from "../../base/index.ts";
import { cacheLabels, type Informer, type ObservedWatch } from "../../cache/index.ts";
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
import { type DeletionStage, showsDeletion } from "./own-writes.ts";
import { LAG_BUDGET_MS, LAGGING_HOLDS_MS, HeldLag, type WriteEvidence } from "./stale-state.ts";

export interface MissingWrite {
  /**
   * When the response arrived (monotonic time). The write was committed before that, so its age never overstates the
   * lag.
   */
  readonly at: number;
  /** The controller that sent the write. */
  readonly controller: string;
  /** The key of the written object. */
  readonly key: string;
  /** Reads show it already, because it's among the cache's pending writes. */
  readonly isShown: boolean;
  readonly hasArrived: () => boolean;
}

/**
 * The total time that one reconcile may wait for missing writes. A healthy watch takes milliseconds, so a write that's
 * missing for longer also marks its cache as late.
 */
export const READ_WAIT_LIMIT_MS = 2_000;

/**
 * While a cache is late, we record at most one write per second, for up to ten minutes after the oldest missing one.
 * That bounds our memory. It's safe because no read waits for a late cache, and omitting writes can only understate its
 * lag.
 */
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
 * Follows this process's writes until one cache contains them, and exports how late they arrive.
 *
 * If we updated a Job 40 s ago and the Job cache still lacks that update, the cache is at least 40 s behind. That proof
 * costs no extra request. A write is forgotten when it arrives, when etcd is restored, or when the cache stops.
 *
 * The gate's waits can't serve as such proof, because the gate also waits for writes that the cache may never receive,
 * until the next bookmark. This class only counts a write if the cache must get an event for it, and does so whether or
 * not a reconcile is waiting.
 */
export class MissingWrites {
  readonly #cache: Informer;
  readonly #env: Env;
  readonly #held: HeldLag = new HeldLag(LAG_BUDGET_MS);
  /** Oldest first. */
  #missing: MissingWrite[] = [];
  /** The last write that `#missing` omits and reads don't show. The earlier ones arrive before it. */
  #omitted: MissingWrite | undefined;
  /** The newest version that we've written or listed. Only a write beyond it can show that the watch is delivering. */
  #highestWritten: string | undefined;
  #storeVersion = "";
  /** When the cache's version last changed (monotonic time). */
  #changedAt = 0;
  #lists: number;
  /**
   * After a write has arrived too late for a read to wait, the cache counts as late until this time, or until another
   * write arrives promptly.
   */
  #lateUntil = Number.NEGATIVE_INFINITY;
  /** The watch has delivered nothing since the last list, so it may still be dead. */
  #isWatchUnproven = false;

  /** Controllers that share a cache share the result. */
  static of(cache: Informer, env: Env): MissingWrites {
    return byCache.getOrInsertComputed(cache, () => new MissingWrites(cache, env));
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
    // A write that changes nothing returns an old version, so finding it in the cache says nothing about the watch.
    const isNewest = this.#highestWritten === undefined || compareVersions(version, this.#highestWritten) === 1;
    if (isNewest) this.#highestWritten = version;
    const isMissing = isSelected ? isBehind : hasOldObject;
    if (isMissing())
      return this.#add({
        controller,
        key,
        isShown: this.#cache.pendingWrites.shows(written),
        hasArrived: () => !isMissing(),
      });
    if (!isNewest || this.#missing.length > 0) return;
    this.#held.progressed();
    this.#lateUntil = Number.NEGATIVE_INFINITY;
  }

  /** Records a delete, unless the cache already shows that stage. */
  deleted(controller: string, { overlay }: CachedResource, ref: ObjectRef, uid: string, stage: DeletionStage): void {
    const key = keyOf(ref);
    // Until the cache has received an object that we've just created, its absence proves nothing.
    const earlier = this.#missing.findLast((write) => write.key === key);
    const hasArrived = (): boolean =>
      showsDeletion(this.#cache.lister, key, uid, stage) && (earlier?.hasArrived() ?? true);
    if (!hasArrived()) this.#add({ controller, key, isShown: showsDeletion(overlay, key, uid, stage), hasArrived });
  }

  some(isWanted: (write: MissingWrite) => boolean): boolean {
    return this.#missing.some(isWanted) || (this.#omitted !== undefined && isWanted(this.#omitted));
  }

  filter(isWanted: (write: MissingWrite) => boolean): MissingWrite[] {
    return (this.#omitted ? [...this.#missing, this.#omitted] : this.#missing).filter(isWanted);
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

  #add(write: Omit<MissingWrite, "at">): void {
    const at = this.#env.clock.monotonic();
    const [first, last] = [this.#missing[0], this.#missing.at(-1)];
    const isOmitted =
      first && last && this.isLate() && (at - last.at < MIN_DISTANCE_MS || at - first.at >= MAX_RECORDED_MS);
    if (!isOmitted) this.#missing.push({ ...write, at });
    else if (!write.isShown) this.#omitted = { ...write, at };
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
    this.#omitted = undefined;
    this.#highestWritten = undefined;
    this.#held.progressed();
  }

  /**
   * Runs after each batch of changes. Drops the writes that have arrived, oldest first, and notes how late they were.
   */
  #removeArrived(): void {
    const now = this.#env.clock.monotonic();
    const storeVersion = this.#cache.lastStoreSyncResourceVersion();
    if (storeVersion !== this.#storeVersion) this.#changedAt = now;
    this.#storeVersion = storeVersion;
    const isListed = this.#cache.lists !== this.#lists;
    if (isListed) this.#listed();
    if (this.#omitted?.hasArrived()) this.#omitted = undefined;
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

  /**
   * The first delivery after a list can't be older than its watch. So if that watch is new, it shows progress even
   * though we haven't written anything.
   */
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

/**
 * Whether the cache is sure to receive the written object. We can't tell if it has a field selector, or if a label
 * selector meets a subresource response without labels (a scale).
 */
function isCertainlySelected(
  { scope, matchesSelector }: CachedResource,
  resource: Resource,
  written: DeepReadonly<ObjectMeta>,
): boolean {
  if (scope.fieldSelector) return false;
  if (scope.namespace && scope.namespace !== written.namespace) return false;
  return !scope.labelSelector || (!resource.subresource && matchesSelector(written.labels));
}
