import type { TargetMetrics } from "./scraped-metrics.ts";

export interface ProcessObservation {
  /** Identifies the process behind a scrape. */
  readonly process: string;
  /** Whether the process is another one than at the previous scrape. */
  readonly isNew: boolean;
  /** Whether several processes respond in turn, so that consecutive scrapes are unrelated. */
  readonly isShared: boolean;
}

/** After this many scrapes without a sign of a second process, we assume that there's only one behind the address. */
const SINGLE_AFTER = 20;
/** Without a start time, this many restarts within `SINGLE_AFTER` scrapes are taken to mean several processes. */
const MAX_RESTARTS = 3;
/** How many start times to remember. The oldest is dropped first. */
const MAX_START_TIMES = 16;

/**
 * Tells a restarted target from several processes that share an address.
 *
 * Suppose that a target's URL points to a Service with two pods. The start time then goes A, B, A, which a restart
 * can't explain, and consecutive scrapes can't be compared. If the target exports no start time, we treat falling
 * counters as a restart, and frequent restarts as several processes. That verdict ends after `SINGLE_AFTER` scrapes
 * without another sign.
 */
export class RestartDetector {
  readonly #startTimes: number[] = [];
  /** Identifies the current process: its start time, or else "#" and the number of the scrape that first saw it. */
  #current = "";
  /** The sum of the counters at the last scrape. */
  #counts = 0;
  #restarts = 0;
  #scrapes = 0;
  /** Scrapes since the last sign of a second process. */
  #singleFor = SINGLE_AFTER;
  #recentRestarts: number[] = [];

  get restarts(): number {
    return this.#restarts;
  }

  observe(metrics: TargetMetrics): ProcessObservation {
    const isFirst = this.#scrapes === 0;
    this.#scrapes += 1;
    this.#singleFor += 1;
    const { startedAt } = metrics;
    const hasChanged = startedAt === undefined ? this.#haveCountersDecreased(metrics) : this.#hasStarted(startedAt);
    const isNew = hasChanged && !isFirst;
    if (isNew) this.#restarts += 1;
    return { process: this.#current, isNew, isShared: this.#singleFor < SINGLE_AFTER };
  }

  #hasStarted(startedAt: number): boolean {
    const process = String(startedAt);
    if (process === this.#current) return false;
    this.#current = process;
    if (this.#startTimes.includes(startedAt)) this.#singleFor = 0;
    else this.#startTimes.push(startedAt);
    if (this.#startTimes.length > MAX_START_TIMES) this.#startTimes.shift();
    return true;
  }

  #haveCountersDecreased({ queues, skips }: TargetMetrics): boolean {
    const counts = [...queues.map(({ adds }) => adds), ...skips.map(({ total }) => total)].reduce((a, b) => a + b, 0);
    const isRestart = counts < this.#counts;
    this.#counts = counts;
    if (isRestart || !this.#current.startsWith("#")) this.#current = `#${this.#scrapes}`;
    if (!isRestart) return false;
    this.#recentRestarts = [...this.#recentRestarts, this.#scrapes].filter((at) => at > this.#scrapes - SINGLE_AFTER);
    if (this.#recentRestarts.length >= MAX_RESTARTS) this.#singleFor = 0;
    return true;
  }
}
