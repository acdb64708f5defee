import { THROTTLED_SHARE } from "../../library/tuning/index.ts";
import type { TargetMetrics } from "./scraped-metrics.ts";

/** The least worker time over which the share is computed. With less, a single burst of requests would decide. */
const MIN_WORK_SECONDS = 10;

const START = { work: 0, waits: 0 };

/**
 * Detects whether a process is throttled, meaning that its workers spend at least `THROTTLED_SHARE` of their time
 * waiting for the client's rate limiter.
 *
 * We compare the counters with those at the last verdict, or with zero on the first scrape. A verdict stands until
 * there has been enough new work for another one, so an idle process keeps its last. A restart clears it.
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
