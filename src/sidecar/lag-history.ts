import { type Clock, pauseUntilTick } from "../library/base/index.ts";
import type { CacheView } from "../library/status/index.ts";

const INTERVAL_MS = 30_000;
const SAMPLES = 60;

/** Remembers the bounds of each cache's lag for 30 minutes. Misses peaks between two samples, and forgets a cache that disappears. */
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
