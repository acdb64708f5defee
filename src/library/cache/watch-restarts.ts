import { Backoff, type BackoffOptions, type Env } from "../base/index.ts";
import { reasonOf, type RelistReason, type RestartReason } from "./metrics.ts";
import type { Retries } from "./retries.ts";
import { StuckVersion } from "./stuck-version.ts";

/** The delay between relists that don't help, meaning that no watch has delivered an event since the last one. */
const LIST_BACKOFF: BackoffOptions = { baseMs: 800, maxMs: 30_000, factor: 2, jitter: 1, resetAfterMs: 120_000 };

/** A watch that ends sooner than this is suspicious, so it may not be restarted immediately. */
const SHORT_WATCH_MS = 1_000;

export interface Restart {
  readonly reason: RestartReason;
  readonly delayMs?: number;
  /** Set if the watch cannot resume from its version. */
  readonly relist?: RelistReason;
}

/**
 * Decides how soon a cache continues after its watch has ended, and whether it has to relist first.
 *
 * A watch that ends after its usual minutes resumes at once. But if a proxy closes every watch immediately, that would
 * be a busy loop, so short watches back off. If two in a row get nowhere from the same version, we relist to get past
 * it.
 */
export class WatchRestarts {
  readonly #retries: Retries;
  readonly #listBackoff: Backoff;
  readonly #stuckVersion: StuckVersion = new StuckVersion();
  #shortWatchesInARow = 0;
  #hasEventSinceRelist = true;

  constructor(retries: Retries, env: Env) {
    this.#retries = retries;
    this.#listBackoff = new Backoff(LIST_BACKOFF, env);
  }

  listed(): void {
    this.#stuckVersion.reset();
  }

  receivedEvents(): void {
    this.#hasEventSinceRelist = true;
  }

  /** Resumes at once, unless the watch was short and either had no events or followed another short one. */
  afterEnd(version: string, durationMs: number, isSilent: boolean): Restart {
    const isShort = durationMs < SHORT_WATCH_MS;
    this.#shortWatchesInARow = isShort ? this.#shortWatchesInARow + 1 : 0;
    if (!isShort || (!isSilent && this.#shortWatchesInARow === 1)) return { reason: "ended" };
    const reason = "ended_early";
    if (isSilent && this.#stuckVersion.failed(version, durationMs)) return this.#listInstead(reason, "watch_failed");
    return { reason, delayMs: this.#retries.delayAfter() };
  }

  afterFailure(version: string, durationMs: number, thrown: unknown): Restart {
    const reason = reasonOf(thrown);
    if (reason === "expired") return this.#listInstead(reason, "expired");
    if (this.#stuckVersion.failed(version, durationMs, thrown)) return this.#listInstead(reason, "watch_failed");
    return { reason, delayMs: this.#retries.delayAfter(thrown) };
  }

  /** Relists at once, because the API server has just responded. It only waits if the last such relist didn't help. */
  #listInstead(reason: RestartReason, relist: RelistReason): Restart {
    const delayMs = this.#hasEventSinceRelist ? 0 : this.#listBackoff.next();
    this.#hasEventSinceRelist = false;
    return { reason, delayMs, relist };
  }
}
