import type { Clock } from "../../library/base/index.ts";
import type { CacheView } from "../../library/status/index.ts";
import { pluralOf } from "../../cluster/sources/index.ts";

const STALE: ReadonlySet<CacheView["state"]> = new Set(["lagging", "stalled", "rewind"]);

/**
 * Holds back the page's all-clear between two stale caches.
 *
 * Suppose that a load balancer silently drops all connections. The Job cache is found to be stale and recovers, but the
 * pod cache's probe is due a few seconds later, so it still looks healthy. Once one cache has been stale, each of the
 * others therefore needs proof that it has everything up to that time. The memory ends when they all have it.
 */
export class CatchingUp {
  readonly #clock: Clock;
  /** When a stale cache was last noticed after all had been healthy. Monotonic. */
  #noticedAt: number | undefined;
  #wasStale = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the type of an own cache that still lacks that proof. A cache whose lag can't be bounded would never get it. */
  unconfirmed(caches: readonly CacheView[]): string | null {
    const now = this.#clock.monotonic();
    const own = caches.filter(({ informer }) => informer?.synced);
    const isStale = own.some(({ state }) => STALE.has(state));
    if (isStale && !this.#wasStale) this.#noticedAt = now;
    this.#wasStale = isStale;
    const sinceSeconds = (now - (this.#noticedAt ?? Number.NEGATIVE_INFINITY)) / 1_000;
    const cache = own.find(({ lagUpperBoundSeconds: upper }) => upper !== null && upper > sinceSeconds);
    if (!cache && !isStale) this.#noticedAt = undefined;
    return cache ? pluralOf(cache) : null;
  }
}
