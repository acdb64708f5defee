import { StalewatchError } from "../base/index.ts";
import { type Interval, RetryBase, RetryMax } from "../controller/index.ts";
import { doubledMs, isInFuture, requireTime } from "./schedule.ts";

/** Result of a run. Only `failed` causes a backoff, and only `succeeded` ends it. The others say nothing about the next run. */
export type RunOutcome = "succeeded" | "failed" | "interrupted" | "blocked" | "plan-changed";

export interface PastRun {
  /** Name of the operation. */
  readonly op: string;
  readonly outcome: RunOutcome;
  /** Wall time in milliseconds. */
  readonly finishedAt: number;
}

/** An operation that must wait because its last runs failed. */
export interface OpBackoff {
  readonly op: string;
  /** Number of consecutive failures in the history. */
  readonly failures: number;
  /** Wall time in milliseconds. */
  readonly until: number;
  /** Interval of the requeue that waits for it. */
  readonly interval: Interval;
}

export interface RetryPolicyOptions {
  /** Delay after the first failure. Doubles with each further one. Defaults to `RetryBase`. */
  base?: Interval;
  /** Longest delay. Defaults to `RetryMax`. */
  max?: Interval;
  /**
   * Number of failed runs that the history keeps. From this number on, the delay is `max`, because there may have been more failures. 0
   * means that the history keeps all. Defaults to 3.
   */
  failedLimit?: number;
}

/**
 * Computes when an operation can run again after failures. It reads the failures from the history of runs, so a restart does not reset
 * them. Each operation has its own backoff.
 */
export class RetryPolicy {
  readonly #base: Interval;
  readonly #max: Interval;
  readonly #failedLimit: number;

  /** Throws `BAD_RETRY` for invalid options. */
  constructor({ base = RetryBase, max = RetryMax, failedLimit = 3 }: RetryPolicyOptions = {}) {
    this.#base = base;
    this.#max = max;
    this.#failedLimit = failedLimit;
    if (!(base.ms > 0 && max.ms >= base.ms)) {
      throw badRetry(`${base.name} is ${base.ms} ms and ${max.name} is ${max.ms} ms`, "use 0 < base <= max");
    }
    if (!Number.isSafeInteger(failedLimit) || failedLimit < 0) {
      throw badRetry(`failedLimit is ${failedLimit}`, "set it to 0 or more");
    }
  }

  /** Delay in milliseconds after this many consecutive failures. */
  delayMs(failures: number): number {
    const { ms } = this.#max;
    const isAtLimit = this.#failedLimit > 0 && failures >= this.#failedLimit;
    return isAtLimit ? ms : doubledMs(this.#base.ms, failures, ms);
  }

  /** Returns the backoff of `op`, or undefined if it can start now. `runs` can be in any order, and can contain other operations. */
  backoff(op: string, runs: Iterable<PastRun>, now: number): OpBackoff | undefined {
    const failed = consecutiveFailures(op, runs, now);
    const [newest] = failed;
    if (newest === undefined || isInFuture(newest, now)) return undefined;
    const delayMs = this.delayMs(failed.length);
    const until = newest + delayMs;
    if (until <= now) return undefined;
    return { op, failures: failed.length, until, interval: delayMs < this.#max.ms ? this.#base : this.#max };
  }
}

/** Returns when the failures since the last success finished, newest first. */
function consecutiveFailures(op: string, runs: Iterable<PastRun>, now: number): number[] {
  const failed: number[] = [];
  for (const { outcome, finishedAt } of newestFirst(op, runs, now)) {
    if (outcome === "succeeded") break;
    if (outcome === "failed") failed.push(finishedAt);
  }
  return failed;
}

/** Sorts runs with a time in the future last: they are from before a clock was set back. */
function newestFirst(op: string, runs: Iterable<PastRun>, now: number): PastRun[] {
  const own = [...runs].filter((run) => run.op === op);
  for (const { finishedAt } of own) requireTime(`finishedAt of ${op}`, finishedAt);
  const rank = ({ finishedAt }: PastRun): number => (isInFuture(finishedAt, now) ? 1 : 0);
  return own.sort((a, b) => rank(a) - rank(b) || b.finishedAt - a.finishedAt);
}

function badRetry(message: string, remedy: string): StalewatchError {
  return new StalewatchError("BAD_RETRY", message, remedy);
}
