import { Backoff, type BackoffOptions, type Env, pause, type Timer } from "../base/index.ts";
import { ApiError, isForbidden, isNotFound, isTooManyRequests, type ListerWatcher } from "../kube/index.ts";

/** As in client-go, but with a maximum of 24 s including jitter, so that caches are correct within 30 s after an outage. */
const BACKOFF: BackoffOptions = { baseMs: 800, maxMs: 12_000, factor: 2, jitter: 1, resetAfterMs: 120_000 };

/**
 * The delay between two turns. It's at most 18 s with jitter, because all other caches must follow within the same 30
 * s.
 */
const TURN_BACKOFF: BackoffOptions = { ...BACKOFF, baseMs: 5_000, maxMs: 9_000 };

/**
 * We obey a Retry-After up to this length. A longer one is only the API server's guess, and it may be back much sooner.
 */
const MAX_RETRY_AFTER_MS = 10_000;

/** A healthy API server may ask a watch to wait this long. Each replica does so at its first request for a custom resource type. */
const USUAL_THROTTLING_MS = 10_000;

export interface RetriesOptions {
  readonly client: ListerWatcher;
  readonly env: Env;
  readonly backoff?: Partial<BackoffOptions> | undefined;
  /** Replaces the backoff while the type is forbidden or not served. */
  readonly refusedDelayMs?: number;
}

/**
 * Decides when a cache or head watch tries again after a failure. Normally that's exponential backoff.
 *
 * Suppose that an overloaded API server tells 30 caches to retry after a minute, but recovers in 15 s. Obeying would
 * leave them stale for no reason, and ignoring it would add to the load. So all caches of a client take turns: only one
 * at a time tries again, and the others follow as soon as it succeeds.
 */
export class Retries {
  readonly #env: Env;
  readonly #backoff: Backoff;
  readonly #turns: Turns;
  readonly #refusedDelayMs: number | undefined;
  #hasTurn = false;
  /** Monotonic time of the first status 429 since the last event or bookmark. A watch that only opens can still end with that status. */
  #throttledAt: number | undefined;
  /** Whether a 429 has restarted the backoff since the last event or bookmark. */
  #hasStartedOver = false;

  constructor({ client, env, backoff, refusedDelayMs }: RetriesOptions) {
    this.#refusedDelayMs = refusedDelayMs;
    this.#env = env;
    this.#backoff = new Backoff({ ...BACKOFF, ...backoff }, env);
    this.#turns = turns.getOrInsertComputed(client, () => new Turns(env));
  }

  /** Returns the delay after a failure in milliseconds. Infinity means until its turn. */
  delayAfter(thrown?: unknown): number {
    if (this.#refusedDelayMs !== undefined && (isForbidden(thrown) || isNotFound(thrown))) return this.#refusedDelayMs;
    const retryAfterMs = requestedDelay(thrown);
    // An API server that is back from a restart answers each custom type with one 429. The failures of its outage
    // would add a second long delay to the first.
    if (isTooManyRequests(thrown) && !this.#hasStartedOver) {
      this.#hasStartedOver = true;
      this.#backoff.reset();
    }
    return retryAfterMs > MAX_RETRY_AFTER_MS ? Number.POSITIVE_INFINITY : Math.max(this.#backoff.next(), retryAfterMs);
  }

  /** Resolves after the delay, or after an abort. */
  async wait(delayMs: number, signal: AbortSignal): Promise<void> {
    if (delayMs === Number.POSITIVE_INFINITY) this.#hasTurn = await this.#turns.wait(signal);
    else await pause(this.#env.clock, delayMs, signal);
  }

  /** Returns true if the API server only asks for a short wait before a watch resumes. No change is lost by that. */
  isUsualThrottling(thrown: unknown): boolean {
    if (!isTooManyRequests(thrown)) return false;
    const now = this.#env.clock.monotonic();
    this.#throttledAt ??= now;
    return now + requestedDelay(thrown) - this.#throttledAt <= USUAL_THROTTLING_MS;
  }

  /** Call this when a watch has delivered an event or a bookmark. */
  delivered(): void {
    this.#throttledAt = undefined;
    this.#hasStartedOver = false;
  }

  /** Call this when the API server has accepted a request. */
  succeeded(): void {
    if (this.#hasTurn) this.#turns.end();
    this.#hasTurn = false;
  }
}

/** Returns the Retry-After of an error in milliseconds, or 0. */
export function requestedDelay(thrown: unknown): number {
  return thrown instanceof ApiError ? (thrown.retryAfterMs ?? 0) : 0;
}

/**
 * The caches of one client that wait after a long Retry-After. Each time the timer fires, the first of them may retry.
 */
class Turns {
  readonly #env: Env;
  readonly #backoff: Backoff;
  /** In the order of their turns. */
  readonly #waiting: Set<(hasTurn: boolean) => void> = new Set();
  #timer: Timer | undefined;

  constructor(env: Env) {
    this.#env = env;
    this.#backoff = new Backoff(TURN_BACKOFF, env);
  }

  /** Resolves with true when it is the caller's turn, and with false after `end` or an abort. */
  wait(signal: AbortSignal): Promise<boolean> {
    return new Promise((resolve) => {
      if (signal.aborted) return resolve(false);
      const stop = (): void => leave(false);
      const leave = (hasTurn: boolean): void => {
        this.#waiting.delete(leave);
        signal.removeEventListener("abort", stop);
        if (this.#waiting.size === 0) this.#stopTimer();
        resolve(hasTurn);
      };
      this.#waiting.add(leave);
      signal.addEventListener("abort", stop, { once: true });
      this.#timer ??= this.#startTimer();
    });
  }

  /** Releases every waiting cache, because the one whose turn it was has succeeded. */
  end(): void {
    for (const leave of this.#waiting) leave(false);
    this.#backoff.reset();
  }

  #startTimer(): Timer {
    return this.#env.clock.setTimer(() => {
      this.#timer = this.#startTimer();
      const [next] = this.#waiting;
      next?.(true);
    }, this.#backoff.next());
  }

  #stopTimer(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }
}

const turns: WeakMap<ListerWatcher, Turns> = new WeakMap();
