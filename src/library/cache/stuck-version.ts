import { type FailureReason, reasonOf } from "./metrics.ts";
import { requestedDelay } from "./retries.ts";

/** A watch that fails sooner was rejected or broken by its first event. Proxies close idle watches much later. */
const EARLY_FAILURE_MS = 10_000;

/** Failures that say nothing about the version of the watch. */
const UNRELATED_TO_VERSION: ReadonlySet<FailureReason> = new Set([
  "throttled",
  "unauthorized",
  "forbidden",
  "not_found",
]);

/**
 * Detects a resourceVersion from which no watch works. For example, the history contains an object that the API server
 * can't decode, so every watch fails when it reaches that object. It only remembers the version of the last failure,
 * until `reset`.
 */
export class StuckVersion {
  #failedAt: string | undefined;

  /**
   * Call this after a watch that failed, or ended without an event. Returns true if the previous watch from the same
   * version did too, in which case the next one must start from a newer version.
   */
  failed(version: string, durationMs: number, thrown?: unknown): boolean {
    const isSecond = this.#failedAt === version && durationMs < EARLY_FAILURE_MS;
    this.#failedAt = version;
    if (thrown === undefined) return isSecond;
    return isSecond && !UNRELATED_TO_VERSION.has(reasonOf(thrown)) && requestedDelay(thrown) === 0;
  }

  reset(): void {
    this.#failedAt = undefined;
  }
}
