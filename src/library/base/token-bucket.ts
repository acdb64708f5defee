/** Contains at most `burst` tokens, and gains one every `tokenMs`. Starts full. `now` is a monotonic time. */
export class TokenBucket {
  readonly #tokenMs: number;
  readonly #burst: number;
  /** Each token that is taken moves this time forward by `#tokenMs`. */
  #fullAt: number = Number.NEGATIVE_INFINITY;

  constructor(tokenMs: number, burst: number) {
    this.#tokenMs = tokenMs;
    this.#burst = burst;
  }

  /** Takes the next token, even if it does not exist yet. Returns the milliseconds until it does. */
  reserve(now: number): number {
    this.#fullAt = Math.max(this.#fullAt, now) + this.#tokenMs;
    return Math.max(this.#fullAt - this.#burst * this.#tokenMs - now, 0);
  }

  /** Takes a token if there is one, and returns whether there was. */
  tryTake(now: number): boolean {
    if (this.#fullAt - (this.#burst - 1) * this.#tokenMs > now) return false;
    this.reserve(now);
    return true;
  }
}
