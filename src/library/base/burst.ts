import type { Clock, Timer } from "./env.ts";

/** A burst ends when nothing has happened for this long. */
const QUIET_MS = 5_000;
/** A burst that does not pause ends after this time. */
const MAX_BURST_MS = 60_000;

/** Collects what happens at about the same time, so that one event is one log line, however many objects it affects. */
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
