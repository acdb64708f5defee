import type { Clock, Histogram, Span, SpanContext } from "../../base/index.ts";
import type { OwnWrite } from "../../cache/index.ts";
import type { Resource } from "../../kube/index.ts";

/** A cache that does not contain the latest writes for a key. */
export interface StaleCache {
  readonly resource: Resource;
  /** `group/resource`. */
  readonly groupResource: string;
  /** The latest of those writes. */
  readonly missing: OwnWrite;
  /** Resolves when they no longer hold the key. Rejects with the signal's reason, or if the cache stops. */
  readonly whenCaughtUp: (signal: AbortSignal) => Promise<void>;
  readonly waitSeconds: Histogram;
}

/** A skipped reconcile. */
export interface Skip {
  readonly stale: readonly StaleCache[];
  readonly span: SpanContext | undefined;
  readonly startWaitSpan: (cache: StaleCache) => Span;
}

interface CacheWait {
  readonly missing: OwnWrite;
  readonly waitSeconds: Histogram;
  readonly since: number;
  readonly span: Span;
  readonly abort: AbortController;
}

interface WaitingKey {
  /** Span of the first skipped reconcile. */
  readonly skipped: SpanContext | undefined;
  readonly waits: Map<string, CacheWait>;
}

/** Called when all caches of a key have caught up, with the span of the first skipped reconcile. */
export type CaughtUpListener = (key: string, skipped: SpanContext | undefined) => void;

/**
 * Remembers the keys whose reconcile was skipped, and the caches that they're waiting for.
 *
 * Suppose that the reconcile of shop/export is skipped because the Job cache lacks the Job that it just created. When
 * that Job arrives or its hold is over, we record how long it took and call the listener, which enqueues the key again. If the key is
 * skipped a second time meanwhile, the first wait continues, so that it's measured from its real start.
 *
 * A wait ends when its cache catches up or stops, when the key gets through the gate (`finish`), or when its object is
 * deleted (`cancel`).
 */
export class CacheWaits {
  readonly #clock: Clock;
  readonly #onCaughtUp: CaughtUpListener;
  readonly #keys: Map<string, WaitingKey> = new Map();

  constructor(clock: Clock, onCaughtUp: CaughtUpListener) {
    this.#clock = clock;
    this.#onCaughtUp = onCaughtUp;
  }

  /** Number of waiting keys. */
  get size(): number {
    return this.#keys.size;
  }

  /** Returns how long the key has been waiting for a cache, or 0 if it isn't. */
  waitedMs(key: string, groupResource: string): number {
    const wait = this.#keys.get(key)?.waits.get(groupResource);
    return wait ? this.#clock.monotonic() - wait.since : 0;
  }

  /** Returns the age of the oldest wait for this cache, or 0 if no key is waiting for it. */
  longestMs(groupResource: string): number {
    return this.#keys.keys().reduce((longest, key) => Math.max(longest, this.waitedMs(key, groupResource)), 0);
  }

  start(key: string, { stale, span, startWaitSpan }: Skip): void {
    const waiting = this.#keys.getOrInsertComputed(key, () => ({ skipped: span, waits: new Map() }));
    for (const cache of stale) {
      const before = waiting.waits.get(cache.groupResource);
      const { missing } = cache;
      if (before?.missing === missing) continue;
      before?.abort.abort();
      const { span = startWaitSpan(cache), since = this.#clock.monotonic() } = before ?? {};
      const wait = { missing, waitSeconds: cache.waitSeconds, since, span, abort: new AbortController() };
      waiting.waits.set(cache.groupResource, wait);
      void this.#follow(key, cache, wait);
    }
  }

  /**
   * Ends the waits of a key whose caches have caught up. Often an event enqueues the key before `onCaughtUp` does. Returns the span of
   * the first skipped reconcile.
   */
  finish(key: string): SpanContext | undefined {
    const waiting = this.#keys.get(key);
    if (!waiting) return undefined;
    this.#keys.delete(key);
    for (const wait of waiting.waits.values()) {
      wait.abort.abort();
      this.#record(wait);
    }
    return waiting.skipped;
  }

  /** Ends the waits of a deleted object without recording them. */
  cancel(key: string): void {
    const waiting = this.#keys.get(key);
    this.#keys.delete(key);
    for (const { abort, span } of waiting?.waits.values() ?? []) {
      abort.abort();
      span.end();
    }
  }

  stop(): void {
    for (const key of this.#keys.keys()) this.cancel(key);
  }

  async #follow(key: string, cache: StaleCache, wait: CacheWait): Promise<void> {
    const hasCaughtUp = await cache.whenCaughtUp(wait.abort.signal).then(
      () => true,
      () => false,
    );
    const waiting = this.#keys.get(key);
    // A later skip may have replaced this wait by one for a newer write.
    if (waiting?.waits.get(cache.groupResource) !== wait) return;
    waiting.waits.delete(cache.groupResource);
    if (hasCaughtUp) this.#record(wait);
    else wait.span.end();
    if (waiting.waits.size > 0) return;
    this.#keys.delete(key);
    if (hasCaughtUp) this.#onCaughtUp(key, waiting.skipped);
  }

  #record({ since, span, waitSeconds }: CacheWait): void {
    waitSeconds.observe((this.#clock.monotonic() - since) / 1_000, span.context);
    span.end();
  }
}
