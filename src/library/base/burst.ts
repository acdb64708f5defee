import type { Clock, Timer } from "./env.ts";

/** A burst ends when nothing has happened for this long. */
const QUIET_MS = 5_000;
/** Ends a burst that never pauses, so that a steady trickle still gets logged. */
const MAX_BURST_MS = 60_000;

/**
 * Collects things that happen at about the same time, so that one incident makes one log line.
 *
 * If a node fails and 50 Jobs get stuck over 20 s, `onEnd` is called once with all 50, `QUIET_MS` after the last. The
 * timer doesn't keep the process alive, so call `end` at shutdown.
 */
export class Burst<T> {
  readonly #clock: Clock;
  readonly #onEnd: (items: readonly T[]) => void;
  #items: T[] = [];
  #startedAt = 0;
  #timer: Timer | undefined;

  constructor(clock: Clock, onEnd: (items: readonly T[]) => void) {
    this.#clock = clock;
    this.#onEnd = onEnd;
  }

  add(item: T): void {
    const now = this.#clock.monotonic();
    if (this.#items.length === 0) this.#startedAt = now;
    this.#items.push(item);
    this.#timer?.cancel();
    const delayMs = Math.min(QUIET_MS, this.#startedAt + MAX_BURST_MS - now);
    this.#timer = this.#clock.setTimer(() => this.end(), delayMs, { unref: true });
  }

  /** Ends the burst now, for example at shutdown. */
  end(): void {
    this.#timer?.cancel();
    const items = this.#items;
    this.#items = [];
    if (items.length > 0) this.#onEnd(items);
  }
}
