import { THROTTLED_SHARE } from "../../library/tuning/index.ts";
import type { TargetMetrics } from "./scraped-metrics.ts";

/** The share is computed over at least this much work of the workers. With less, one burst of requests would decide. */
const MIN_WORK_SECONDS = 10;

const START = { work: 0, waits: 0 };

/**
 * Detects from its scrapes whether a process is throttled: it waits for the client's rate limiter for at least `THROTTLED_SHARE` of the
 * time that its workers work. A single scrape covers the time since the process started.
 */
export class ThrottlingDetector {
  #before = START;
  #isThrottled = false;

  /** The last result. It is also false if the process does not export its waits. */
  get isThrottled(): boolean {
    return this.#isThrottled;
  }

  observe({ queues, rateLimiterSeconds: waits }: Pick<TargetMetrics, "queues" | "rateLimiterSeconds">): void {
    const work = queues.reduce((sum, { workDuration }) => sum + workDuration.seconds, 0);
    const hasRestarted = work < this.#before.work || waits < this.#before.waits;
    if (hasRestarted) [this.#before, this.#isThrottled] = [START, false];
    const worked = work - this.#before.work;
    if (worked < MIN_WORK_SECONDS) return;
    this.#isThrottled = (waits - this.#before.waits) / worked >= THROTTLED_SHARE;
    this.#before = { work, waits };
  }
}
