import type { Clock, Timer } from "./env.ts";

/**
 * Calls `onIdle` when `reset` hasn't been called for `limitMs`, and again every `limitMs` until `reset` or `stop`.
 *
 * Resets are frequent, so `reset` only notes the time. When the timer fires, it checks that time and sets itself again
 * for whatever remains.
 */
export class IdleTimer {
  readonly #clock: Clock;
  readonly #limitMs: number;
  readonly #onIdle: () => void;
  #resetAt: number;
  #timer: Timer;

  constructor(clock: Clock, limitMs: number, onIdle: () => void) {
    this.#clock = clock;
    this.#limitMs = limitMs;
    this.#onIdle = onIdle;
    this.#resetAt = clock.monotonic();
    this.#timer = this.#start(limitMs);
  }

  /** The limit has passed since the last reset. */
  get isIdle(): boolean {
    return this.#clock.monotonic() >= this.#resetAt + this.#limitMs;
  }

  reset(): void {
    this.#resetAt = this.#clock.monotonic();
  }

  stop(): void {
    this.#timer.cancel();
  }

  #start(delayMs: number): Timer {
    return this.#clock.setTimer(() => {
      const leftMs = this.#resetAt + this.#limitMs - this.#clock.monotonic();
      this.#timer = this.#start(leftMs > 0 ? leftMs : this.#limitMs);
      if (leftMs <= 0) this.#onIdle();
    }, delayMs);
  }
}
