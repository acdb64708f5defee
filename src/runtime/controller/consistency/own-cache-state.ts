import { type Env, formatDuration, getOrCreate } from "../../base/index.ts";
import { cacheLabels, CLIENT_NODE_PREFIX, type Informer, type ObservedWatch } from "../../cache/index.ts";
import type { KubeObject, WatchEvent } from "../../kube/index.ts";
import { OWN_CACHE_STATES, ownCacheState } from "../metrics.ts";
import { writeEvidenceOf } from "./missing-writes.ts";
import { LAG_BUDGET_MS, STALLED_AFTER_MS, type StaleState, stateOfWrites } from "./stale-state.ts";

/** One silent watch may be a broken connection. A second one shows that a new watch does not help. */
const SILENT_WATCHES = 2;
/** Longer than a cache needs to replace its next silent watch. Without bookmarks, no further evidence may ever come. */
const STALL_HOLDS_MS = 240_000;

const byCache: WeakMap<Informer, OwnCacheState> = new WeakMap();

/** Returns undefined unless the writes of this process, or the watches of a controller's cache, show that it is stale. */
export function staleStateOf(cache: Informer): StaleState | undefined {
  return byCache.get(cache)?.staleState();
}

/**
 * Lets the longest current wait of a gate count for a cache of client-node. Such a cache need not receive a new object, so no write proves
 * its lag, and the wait is the only sign of it.
 */
export function countWaits(cache: Informer, longestWaitMs: () => number): void {
  if (cache.name.startsWith(CLIENT_NODE_PREFIX)) byCache.get(cache)?.waits.push(longestWaitMs);
}

/**
 * Decides and exports the state of a cache from what its own process sees.
 *
 * A list brings a cache up to date even if its watches are dead, so a stalled cache stays stalled until a watch delivers something.
 */
export class OwnCacheState {
  readonly waits: (() => number)[] = [];
  readonly #cache: Informer;
  readonly #env: Env;
  #receivesBookmarks = false;
  /** Times are monotonic milliseconds. */
  #deliveredAt: number;
  #stalledAt = Number.NEGATIVE_INFINITY;
  /** Since the last delivery. */
  #silentWatches = 0;

  /** Exports the state until the cache stops. Controllers that share a cache share its series. */
  static follow(cache: Informer, env: Env): void {
    getOrCreate(byCache, cache, () => new OwnCacheState(cache, env));
  }

  private constructor(cache: Informer, env: Env) {
    this.#cache = cache;
    this.#env = env;
    this.#deliveredAt = env.clock.monotonic();
    cache.observeWatches({
      received: (_watch, _after, events) => this.#received(events),
      ended: (watch, thrown) => this.#ended(watch, thrown),
    });
    cache.whileRunning(() => this.#publish());
  }

  staleState(): StaleState | undefined {
    const ofWrites = this.#stateOfWrites() ?? this.#stateOfWaits();
    const now = this.#env.clock.monotonic();
    if (ofWrites?.state === "stalled" || now - this.#stalledAt > STALL_HOLDS_MS) return ofWrites;
    const silentMs = Math.floor((now - this.#deliveredAt) / 1_000) * 1_000;
    return { state: "stalled", message: `its watches have delivered nothing for ${formatDuration(silentMs)}` };
  }

  #stateOfWrites(): StaleState | undefined {
    const writes = writeEvidenceOf(this.#cache);
    return writes && stateOfWrites(writes, LAG_BUDGET_MS);
  }

  #stateOfWaits(): StaleState | undefined {
    const isLate = this.waits.some((longestWaitMs) => longestWaitMs() > LAG_BUDGET_MS);
    return isLate ? { state: "lagging", message: "a reconcile keeps waiting for a write" } : undefined;
  }

  #received(events: readonly WatchEvent<KubeObject>[]): void {
    this.#receivesBookmarks ||= events.some(({ type }) => type === "BOOKMARK");
    this.#deliveredAt = this.#env.clock.monotonic();
    this.#stalledAt = Number.NEGATIVE_INFINITY;
    this.#silentWatches = 0;
  }

  #ended({ openedAt }: ObservedWatch, thrown: unknown): void {
    // A watch that fails is not silent: it is counted and logged.
    if (thrown !== undefined) return;
    const now = this.#env.clock.monotonic();
    const wasSilent = this.#receivesBookmarks && now - Math.max(openedAt, this.#deliveredAt) >= STALLED_AFTER_MS;
    if (wasSilent) this.#silentWatches += 1;
    const staysSilent = wasSilent && this.#silentWatches >= SILENT_WATCHES;
    if (staysSilent || this.#stateOfWrites()?.state === "stalled") this.#stalledAt = now;
  }

  /** Returns a function that removes the series. */
  #publish(): () => void {
    const { clock, meter } = this.#env;
    const startedAt = clock.monotonic();
    const labels = cacheLabels(this.#cache.name, this.#cache.resource);
    const gauge = meter.gauge(ownCacheState);
    const stop = meter.onCollect(() => {
      const hasNeverSynced = !this.#cache.hasSynced() && clock.monotonic() - startedAt > STALLED_AFTER_MS;
      const current = hasNeverSynced ? "never_synced" : (this.staleState()?.state ?? "ok");
      for (const state of OWN_CACHE_STATES) gauge.labels({ ...labels, state }).set(state === current ? 1 : 0);
    });
    return () => {
      stop();
      for (const state of OWN_CACHE_STATES) gauge.remove({ ...labels, state });
    };
  }
}
