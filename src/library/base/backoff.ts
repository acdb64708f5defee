import type { Clock, Random } from "./env.ts";

export interface BackoffOptions {
  /** First delay. */
  baseMs: number;
  /** Maximum delay without jitter. */
  maxMs: number;
  /** Growth per delay. Defaults to 2. */
  factor?: number;
  /** Each delay is multiplied by a random number in [1, 1 + jitter). Defaults to 0. */
  jitter?: number;
  /** Restarts at `baseMs` if `next()` was not called for this long. Defaults to never. */
  resetAfterMs?: number;
}

/** Computes growing delays between retries. */
export class Backoff {
  readonly #options: BackoffOptions;
  readonly #clock: Clock;
  readonly #random: Random;
  #step = 0;
  #lastCallAt: number | undefined;

  constructor(options: BackoffOptions, env: { clock: Clock; random: Random }) {
    this.#options = options;
    this.#clock = env.clock;
    this.#random = env.random;
  }

  /** Returns the next delay in milliseconds. Call it once per failure. */
  next(): number {
    const { baseMs, maxMs, factor = 2, jitter = 0, resetAfterMs = Number.POSITIVE_INFINITY } = this.#options;
    const now = this.#clock.monotonic();
    if (this.#lastCallAt !== undefined && now - this.#lastCallAt > resetAfterMs) this.#step = 0;
    this.#lastCallAt = now;
    const delay = Math.min(baseMs * factor ** this.#step, maxMs);
    this.#step += 1;
    return delay * (1 + this.#random() * jitter);
  }

  reset(): void {
    this.#step = 0;
  }
}
