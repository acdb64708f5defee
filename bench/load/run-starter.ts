import { setTimeout as sleep } from "node:timers/promises";
import { type BusyCronJob, PAUSE_MS, PAUSES } from "./busy-cronjob.ts";

const TICK_MS = 5;
/** A prime number, so that stuck and healthy CronJobs take turns. */
const STRIDE = 7_919;
/** Each fifth run has steps that are a minute apart. */
const SLOW_EVERY = 5;
/** The slow runs that a steady rate would have left in progress start within this time, and so do their last steps at the end. */
const RAMP_MS = 15_000;
/** About 1.5 times what 1,000 events per second need. On a machine that is too busy, the rate then falls, and no backlog grows. */
const MAX_RUNS_IN_PROGRESS = 1_800;

/** Totals that show whether the server keeps its plan. */
export interface Punctuality {
  readonly runs: number;
  readonly steps: number;
  /** The sum of the times by which steps came later than planned. */
  readonly lateMs: number;
  /** Runs that did not start, because too many were in progress. */
  readonly omittedRuns: number;
}

/** Starts runs of CronJobs at a steady rate. */
export class RunStarter {
  readonly punctuality: { -readonly [Field in keyof Punctuality]: number } = {
    runs: 0,
    steps: 0,
    lateMs: 0,
    omittedRuns: 0,
  };
  readonly #cronJobs: readonly BusyCronJob[];
  readonly #inProgress: Set<Promise<void>> = new Set();
  #timer: NodeJS.Timeout | undefined;
  /** Ends the pauses of slow runs. */
  #stopped: PromiseWithResolvers<void> = Promise.withResolvers();
  #turn = 0;

  constructor(cronJobs: readonly BusyCronJob[]) {
    this.#cronJobs = cronJobs;
  }

  /** After `RAMP_MS`, the rate and the mix of events are those of a cluster that has always had this rate. */
  start(runsPerSecond: number): void {
    const startedAt = performance.now();
    const backlogMs = PAUSES * PAUSE_MS;
    const backlog = Math.round(((backlogMs / 1_000) * runsPerSecond) / SLOW_EVERY);
    let runs = 0;
    let backlogRuns = 0;
    this.#stopped = Promise.withResolvers();
    this.#timer = setInterval(() => {
      const passedMs = performance.now() - startedAt;
      for (; runs + 1 <= (passedMs / 1_000) * runsPerSecond; runs += 1) this.#startRun(runs % SLOW_EVERY === 0, 0);
      for (; backlogRuns < backlog * Math.min(1, passedMs / RAMP_MS); backlogRuns += 1) {
        this.#startRun(true, passedMs + backlogMs * (1 - backlogRuns / backlog));
      }
    }, TICK_MS);
  }

  /** Resolves when the runs in progress have taken their steps. */
  async stop(): Promise<void> {
    clearInterval(this.#timer);
    this.#stopped.resolve();
    await Promise.all(this.#inProgress);
  }

  #startRun(isSlow: boolean, headStartMs: number): void {
    const cronJob = this.#inProgress.size < MAX_RUNS_IN_PROGRESS ? this.#nextIdle() : undefined;
    if (!cronJob) {
      this.punctuality.omittedRuns += 1;
      return;
    }
    this.punctuality.runs += 1;
    const steps = this.#takeSteps(cronJob.nextRun(isSlow), headStartMs);
    const run: Promise<void> = steps.finally(() => this.#inProgress.delete(run));
    this.#inProgress.add(run);
  }

  #nextIdle(): BusyCronJob | undefined {
    const { length } = this.#cronJobs;
    for (let tried = 0; tried < length; tried += 1) {
      this.#turn = (this.#turn + STRIDE) % length;
      if (!this.#cronJobs[this.#turn]?.isBusy) return this.#cronJobs[this.#turn];
    }
    return undefined;
  }

  async #takeSteps(delays: Iterable<number>, headStartMs: number): Promise<void> {
    let leftMs = headStartMs;
    for (const delayMs of delays) {
      const skippedMs = Math.min(delayMs, leftMs);
      leftMs -= skippedMs;
      await this.#wait(delayMs - skippedMs);
    }
  }

  async #wait(ms: number): Promise<void> {
    const dueAt = performance.now() + ms;
    if (ms <= RAMP_MS) await sleep(ms);
    else await this.#pause(ms);
    this.punctuality.steps += 1;
    this.punctuality.lateMs += Math.max(0, performance.now() - dueAt);
  }

  /** Ends early after `stop`, but not for all runs at once. */
  async #pause(ms: number): Promise<void> {
    const shortened = this.#stopped.promise.then(() => sleep(ms % RAMP_MS));
    await Promise.race([sleep(ms), shortened]);
  }
}
