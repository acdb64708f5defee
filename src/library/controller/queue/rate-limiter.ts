import { parseDuration, requireKnownOptions, StalewatchError, TokenBucket } from "../../base/index.ts";

/** Delays the retries of failed reconciles. Events and requeues are not limited. The default delays are those of controller-runtime. */
export interface RateLimiterOptions {
  /** Delay of an object's first retry, such as "1s" or milliseconds. Doubles with each failure. Defaults to 5 ms. */
  baseDelay?: string | number;
  /** The doubling ends here. Defaults to 1000 s. */
  maxDelay?: string | number;
  /** Average number of retries per second, for all objects together. No limit by default. */
  qps?: number;
  /** Number of retries before `qps` applies. Defaults to 100. */
  burst?: number;
}

/** Exponential backoff per key, and a token bucket for all keys. The longer delay applies. */
export class RateLimiter {
  readonly #baseMs: number;
  readonly #maxMs: number;
  readonly #bucket: TokenBucket;

  /** Throws `BAD_CONTROLLER` or `BAD_DURATION`. */
  constructor(controller: string, options: RateLimiterOptions = {}) {
    const owner = `rateLimiter of controller ${controller}`;
    const known = { baseDelay: true, maxDelay: true, qps: true, burst: true } as const;
    requireKnownOptions(options, known, { code: "BAD_CONTROLLER", owner });
    const { baseDelay = 5, maxDelay = 1_000_000, qps = Number.POSITIVE_INFINITY, burst = 100 } = options;
    this.#baseMs = typeof baseDelay === "string" ? parseDuration(baseDelay) : baseDelay;
    this.#maxMs = typeof maxDelay === "string" ? parseDuration(maxDelay) : maxDelay;
    this.#bucket = new TokenBucket(1_000 / qps, burst);
    const arePositive = [this.#baseMs, this.#maxMs, burst].every((value) => value > 0 && Number.isFinite(value));
    if (arePositive && qps > 0 && this.#maxMs >= this.#baseMs) return;
    throw new StalewatchError(
      "BAD_CONTROLLER",
      `${owner} is invalid: ${JSON.stringify(options)}`,
      "use finite values above 0, and a maxDelay of at least baseDelay",
    );
  }

  /** Takes a token, and returns the delay in milliseconds for a key that has failed `failures` times before. */
  next(failures: number, now: number): number {
    return Math.max(Math.min(this.#baseMs * 2 ** failures, this.#maxMs), this.#bucket.reserve(now));
  }
}
