import { Backoff, type BackoffOptions, type Env } from "../base/index.ts";
import { reasonOf, type RelistReason, type RestartReason } from "./metrics.ts";
import type { Retries } from "./retries.ts";
import { StuckVersion } from "./stuck-version.ts";

/** Between lists that do not help, because no watch after them has an event. */
const LIST_BACKOFF: BackoffOptions = { baseMs: 800, maxMs: 30_000, factor: 2, jitter: 1, resetAfterMs: 120_000 };

/** A watch that ends sooner is not restarted immediately. */
const SHORT_WATCH_MS = 1_000;

export interface Restart {
  readonly reason: RestartReason;
  readonly delayMs?: number;
  /** Set if the watch cannot resume from its version. */
  readonly relist?: RelistReason;
}

/** Decides when a cache continues after the API server has ended its watch, and whether it needs a list. Prevents busy loops. */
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

  /** Returns no delay, unless a short watch had no events or was not the first one in a row. */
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

  /** Returns no delay, because the API server is available: it has just responded. Waits only if the last such list did not help. */
  #listInstead(reason: RestartReason, relist: RelistReason): Restart {
    const delayMs = this.#hasEventSinceRelist ? 0 : this.#listBackoff.next();
    this.#hasEventSinceRelist = false;
    return { reason, delayMs, relist };
  }
}
