import { type Clock, pauseUntilTick } from "../library/base/index.ts";
import type { CacheView } from "../library/status/index.ts";

const INTERVAL_MS = 30_000;
const SAMPLES = 60;

/**
 * Keeps the last 30 minutes of each cache's lag bounds, so that someone who looks after an incident can still see it.
 * It takes a sample every 30 seconds, and misses peaks in between. A cache's history is dropped at the first sample
 * after the cache disappears.
 */
export class LagHistory {
  readonly #current: () => readonly CacheView[];
  readonly #clock: Clock;
  #samples: ReadonlyMap<string, CacheView["history"]> = new Map();

  constructor(current: () => readonly CacheView[], clock: Clock) {
    this.#current = current;
    this.#clock = clock;
  }

  /** Resolves after the abort. */
  async run({ signal }: { signal: AbortSignal }): Promise<void> {
    while (await pauseUntilTick(this.#clock, INTERVAL_MS, signal)) {
      const at = new Date(this.#clock.now()).toISOString();
      this.#samples = new Map(
        this.caches().map((cache) => {
          const sample = {
            at,
            lowerBoundSeconds: cache.lagLowerBoundSeconds,
            upperBoundSeconds: cache.lagUpperBoundSeconds,
          };
          return [historyKey(cache), [...cache.history, sample].slice(-SAMPLES)];
        }),
      );
    }
  }

  /** Returns the current caches with their history. */
  caches(): readonly CacheView[] {
    return this.#current().map((cache) => ({ ...cache, history: this.#samples.get(historyKey(cache)) ?? [] }));
  }
}

function historyKey({ target, name, group, version, resource }: CacheView): string {
  return [target, name, group, version, resource].join(" ");
}
