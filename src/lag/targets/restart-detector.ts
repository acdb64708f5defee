import type { TargetMetrics } from "./scraped-metrics.ts";

export interface ProcessObservation {
  /** Identifies the process behind a scrape. */
  readonly process: string;
  /** Whether the process is another one than at the previous scrape. */
  readonly isNew: boolean;
  /** Whether several processes respond in turn, so that consecutive scrapes are unrelated. */
  readonly isShared: boolean;
}

/** After so many scrapes of one process, a second one behind the address would have responded. */
const SINGLE_AFTER = 20;
/** A process without a start time that restarts so often within `SINGLE_AFTER` scrapes may as well be several. */
const MAX_RESTARTS = 3;
const MAX_START_TIMES = 16;

/**
 * Detects restarts of a target, and several processes behind its address: then an earlier start time returns. Without a start time,
 * decreasing counters show a restart, and repeated restarts count as several processes.
 */
export class RestartDetector {
  readonly #startTimes: number[] = [];
  #current = "";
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
