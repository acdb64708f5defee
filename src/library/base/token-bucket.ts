/** Contains at most `burst` tokens, and gains one every `tokenMs`. Starts full. `now` is a monotonic time. */
export class TokenBucket {
  readonly #tokenMs: number;
  readonly #burst: number;
  /** When the bucket will be full again, which is all the state that we need. Taking a token adds `#tokenMs` to it. */
  #fullAt: number = Number.NEGATIVE_INFINITY;

  constructor(tokenMs: number, burst: number) {
    this.#tokenMs = tokenMs;
    this.#burst = burst;
  }

  /** Takes the next token, on credit if the bucket is empty. Returns how many milliseconds to wait before using it. */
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
