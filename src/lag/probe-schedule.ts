import type { Clock, Random, Timer } from "../library/base/index.ts";

/** On demand, a type is probed this often while it changes. */
export const BUSY_INTERVAL_MS = 15_000;
/**
 * On demand, a watch lasts between this time and 10 s more. A dead one is replaced within two minutes, so that a cache that has missed a
 * change is `lagging` half a minute later.
 */
const QUIET_SECONDS = 90;
const QUIET_SPREAD_SECONDS = 10;
/** Shortest watch that gets a bookmark: the API server sends one about 2 s before the timeout (k8s.io/apiserver, storage/cacher). */
export const CONFIRMING_SECONDS = 3;
/** Timeouts are whole seconds, so a punctual watch can end this long after the next read is due. */
const OVERRUN_MS = 1_000;

/** Milliseconds between probes. 0 means no probes, and undefined means probes on demand. */
export type ProbeInterval = number | undefined;

/**
 * Returns the timeout of a watch that ends when the next read is due, or 0 if that is now. `elapsedMs` counts from the last read. Without
 * an interval, the timeout is long and random, so that the reads of many types spread.
 */
export function watchSeconds(intervalMs: number, elapsedMs: number, random: Random): number {
  if (intervalMs === 0) return QUIET_SECONDS + Math.floor(random() * (QUIET_SPREAD_SECONDS + 1));
  return Math.max(0, Math.round((intervalMs - elapsedMs) / 1_000));
}

interface WatchProbesOptions {
  readonly interval: ProbeInterval;
  readonly clock: Clock;
  /** When the last read was requested. */
  readonly readAt: () => number;
  /** When the last change arrived. */
  readonly changedAt: () => number;
  /** Whether the last read has failed, or has found the API server's watch cache stale. */
  readonly needsAttention: () => boolean;
  readonly probe: () => void;
}

/**
 * Sends the reads that become due while a watch is open.
 *
 * With a fixed interval, the watch normally ends just in time for the next read, so this only steps in if the watch is
 * late. With probes on demand, it reads every 15 s while the type changes or there's a problem. It also reads once more
 * after the last change, because a type also looks idle when the API server's watch cache is stuck.
 */
export class WatchProbes {
  readonly #options: WatchProbesOptions;
  #timer: Timer | undefined;
  #isOpen = false;

  constructor(options: WatchProbesOptions) {
    this.#options = options;
  }

  start(): void {
    this.#isOpen = true;
    this.update();
  }

  /** Schedules the next probe if one is needed. Call it after new events, and after a read. */
  update(): void {
    const { interval, clock, readAt, changedAt, needsAttention, probe } = this.#options;
    if (!this.#isOpen || this.#timer || interval === 0) return;
    if (interval === undefined && changedAt() <= readAt() - BUSY_INTERVAL_MS && !needsAttention()) return;
    const dueAt = readAt() + (interval === undefined ? BUSY_INTERVAL_MS : interval + OVERRUN_MS);
    const send = (): void => {
      this.#timer = undefined;
      probe();
      this.update();
    };
    this.#timer = clock.setTimer(send, Math.max(0, Math.ceil(dueAt - clock.monotonic())));
  }

  stop(): void {
    this.#isOpen = false;
    this.#timer?.cancel();
    this.#timer = undefined;
  }
}
