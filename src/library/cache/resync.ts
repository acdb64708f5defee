import { type Clock, type Random, sleep } from "../base/index.ts";
import type { ObjectRef } from "../kube/index.ts";

export interface ResyncOptions {
  readonly periodMs: number;
  readonly store: { readonly size: number; refs(): Iterator<ObjectRef> };
  readonly resync: (due: readonly ObjectRef[]) => void;
  readonly clock: Clock;
  readonly random: Random;
}

/** The shortest time between two batches, so that a large cache doesn't need a timer for every object. */
const SHORTEST_STEP_MS = 1_000;

/**
 * Resyncs every key once per period until the signal aborts. Rejects with the signal's reason.
 *
 * The keys are spread evenly over the period: 50 000 objects in ten minutes are 83 per second, not 50 000 in a burst. Each period
 * lasts 90 to 110 percent of `periodMs`. Keys that are added during a period wait for the next one.
 */
export async function resyncPeriodically(options: ResyncOptions, signal: AbortSignal): Promise<never> {
  const { clock, random } = options;
  for (;;) {
    const { size } = options.store;
    const refs = options.store.refs();
    const startedAt = clock.monotonic();
    const lengthMs = options.periodMs * (0.9 + 0.2 * random());
    for (let elapsed = 0, done = 0; elapsed < 1;) {
      const nextAt = startedAt + Math.min((done + 1) / Math.max(size, 1), 1) * lengthMs;
      const leftMs = Math.max(1, startedAt + lengthMs - clock.monotonic());
      await sleep(clock, Math.max(nextAt - clock.monotonic(), Math.min(SHORTEST_STEP_MS, leftMs)), signal);
      elapsed = Math.min((clock.monotonic() - startedAt) / lengthMs, 1);
      const due = Math.floor(elapsed * size);
      options.resync(Array.from({ length: due - done }, () => refs.next().value as ObjectRef));
      done = due;
    }
  }
}
