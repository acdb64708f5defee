import { type Counter, type Env, type Histogram, type SpanContext } from "../../base/index.ts";
import type { Holder, Informer, OwnWrite } from "../../cache/index.ts";
import { type DeepReadonly, keyOf, type KubeObject, type Resource } from "../../kube/index.ts";
import type { CachedResource, ControllerCaches } from "../caches.ts";
import { staleSyncSkips, staleSyncWait } from "../metrics.ts";
import { CacheWaits, type CaughtUpListener, type Skip, type StaleCache } from "./cache-waits.ts";
import { relistStale } from "./own-cache-state.ts";

/** A bookmark arrives about once a minute. A cache that takes longer to catch up may have lost an event. */
const RELIST_AFTER_MS = 90_000;
/** How long a write holds its object although reads show it. A healthy watch is faster, so most reconciles read a plain snapshot. */
const SHORT_HOLD_MS = 250;

export interface ConsistencyGateOptions {
  controller: string;
  caches: ControllerCaches;
  /** Value of the feature gate. If false, every key is ready. */
  enabled: boolean;
  /** The controller's `waitForCache` option. */
  waitsForCache: boolean;
  onCaughtUp: CaughtUpListener;
  env: Env;
}

interface GatedCache {
  readonly cached: CachedResource;
  readonly skips: Counter;
  readonly waitSeconds: Histogram;
  /** What `skips` has counted, which a counter doesn't tell. */
  count: number;
}

/** The reconciles of a controller that were skipped because of one cache. */
export interface CacheSkips {
  readonly resource: Resource;
  /** Since the start. */
  readonly count: number;
  /** The longest wait in progress, or 0. */
  readonly longestWaitMs: number;
}

/**
 * Holds back the reconcile of a key while the caches lack what its earlier reconciles wrote or deleted.
 *
 * Suppose that a reconcile creates a Job and updates its owner's status. The status event triggers the next reconcile,
 * but the Job cache is a moment behind, so the gate has that reconcile skipped. It runs when the Job arrives, or a
 * quarter of a second after the response, because reads show the Job anyway.
 *
 * A write that reads can't show, such as a create that timed out, holds the key until the cache has it. If that takes
 * 90 s, the gate asks for a relist. It finds the writes in each cache's table (cache/pending-writes.ts).
 */
export class ConsistencyGate {
  readonly enabled: boolean;
  readonly #controller: string;
  readonly #caches: ControllerCaches;
  readonly #waitsForCache: boolean;
  readonly #env: Env;
  readonly #waits: CacheWaits;
  readonly #gated: Map<string, GatedCache> = new Map();

  constructor({ controller, caches, enabled, waitsForCache, onCaughtUp, env }: ConsistencyGateOptions) {
    this.enabled = enabled;
    this.#controller = controller;
    this.#caches = caches;
    this.#waitsForCache = waitsForCache;
    this.#env = env;
    this.#waits = new CacheWaits(env.clock, onCaughtUp);
    const skips = env.meter.counter(staleSyncSkips);
    const waits = env.meter.histogram(staleSyncWait);
    for (const cached of caches) {
      const { group, resource } = cached.resource;
      const labels = { controller, group, resource };
      const gated = { cached, skips: skips.labels(labels), waitSeconds: waits.labels(labels), count: 0 };
      this.#gated.set(cached.groupResource, gated);
    }
  }

  /** Number of keys that wait for a cache. */
  get waiting(): number {
    return this.#waits.size;
  }

  /** For each cache, the skipped reconciles since the start, and the longest wait in progress. */
  skips(): readonly CacheSkips[] {
    return Array.from(this.#gated, ([name, { cached, count }]) => ({
      resource: cached.resource,
      count,
      longestWaitMs: this.#waits.longestMs(name),
    }));
  }

  /** Returns who has to wait if a reconcile of this object writes to that cache. */
  holdersIn(cache: Informer, { metadata }: DeepReadonly<KubeObject>): readonly Holder[] {
    const isGated = this.enabled && this.#caches.get(cache.resource)?.cache === cache;
    return isGated ? [{ id: this.#idOf(keyOf(metadata)), uid: metadata.uid }] : [];
  }

  /** Whether the key has writes without a response. If so, call `resolveWrites` before `findStaleCaches`. */
  hasUnknownWrites(key: string): boolean {
    for (const { cache } of this.#caches) if (this.#unknownWrites(cache, key).length > 0) return true;
    return false;
  }

  /** Reads the versions that the caches must reach to contain those writes. Rejects if a read fails. */
  async resolveWrites(key: string, signal: AbortSignal): Promise<void> {
    for (const { cache } of this.#caches) {
      const writes = this.#unknownWrites(cache, key);
      if (writes.length === 0) continue;
      const version = await cache.readVersion(signal);
      for (const write of writes) cache.pendingWrites.confirm(write, version);
    }
  }

  #unknownWrites({ pendingWrites }: Informer, key: string): readonly OwnWrite[] {
    return pendingWrites.heldBy(this.#idOf(key)).filter(({ state }) => state === "unknown");
  }

  /** Returns the caches that the key must wait for. `uid` is that of its object, if there is one. */
  findStaleCaches(key: string, uid: string | undefined): readonly StaleCache[] {
    const stale: StaleCache[] = [];
    for (const { cached, waitSeconds } of this.#gated.values()) {
      const { cache, resource, groupResource } = cached;
      const writes = cache.pendingWrites.heldBy(this.#idOf(key), uid).filter((write) => this.#holds(cache, write));
      const last = writes.at(-1);
      if (!last) continue;
      const whenCaughtUp = async (signal: AbortSignal): Promise<void> => {
        // A write that has become `unknown` needs the next reconcile to resolve it.
        const isReleased = (): boolean =>
          writes.every((write) => write.state === "unknown" || !this.#holds(cache, write));
        await cache.waitUntil(isReleased, last.at + SHORT_HOLD_MS, signal);
        await cache.when(isReleased, signal);
      };
      stale.push({ resource, groupResource, waitSeconds, missing: last, whenCaughtUp });
    }
    return stale;
  }

  #holds({ pendingWrites }: Informer, write: OwnWrite): boolean {
    if (pendingWrites.hasArrived(write)) return false;
    return write.state !== "shown" || this.#waitsForCache || this.#env.clock.monotonic() < write.at + SHORT_HOLD_MS;
  }

  #idOf(key: string): string {
    return `${this.#controller} ${key}`;
  }

  /** Counts the skipped reconcile and starts to wait for its caches. */
  skip(key: string, skip: Skip): void {
    this.#waits.start(key, skip);
    for (const { groupResource } of skip.stale) {
      const gated = this.#gated.get(groupResource);
      if (!gated) continue;
      gated.skips.inc(1, skip.span);
      gated.count += 1;
      if (this.#waits.waitedMs(key, groupResource) >= RELIST_AFTER_MS) relistStale(gated.cached.cache);
    }
  }

  /** Call this before a reconcile that is not skipped. Returns the span of the first skipped reconcile, if there was one. */
  ready(key: string): SpanContext | undefined {
    return this.#waits.finish(key);
  }

  /** Forgets a deleted object. An empty `uid` matches any. */
  clear(key: string, uid: string): void {
    for (const { cache } of this.#caches) cache.pendingWrites.release(this.#idOf(key), uid || undefined);
    if (uid === "") this.#waits.cancel(key);
  }

  stop(): void {
    this.#waits.stop();
  }
}
