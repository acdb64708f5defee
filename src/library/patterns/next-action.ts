import { type Interval, Requeue, RetryBase, RetryMax } from "../controller/index.ts";
import type { OpBackoff } from "./retry-policy.ts";
import type { DueRun } from "./schedule.ts";

/** State of an object, as a reconcile has found it. */
export interface NextActionOptions {
  /** Set this if the object has to wait, for example to `ActiveJobRequeue` while a Job is running. Then nothing starts. */
  readonly waitsFor?: Interval | undefined;
  /** Operations to start immediately, the most urgent one first. */
  readonly startNow?: readonly string[];
  /** Results of `RunSchedule.due`. */
  readonly due: readonly (DueRun | undefined)[];
  /** Results of `RetryPolicy.backoff`. */
  readonly backoffs?: readonly (OpBackoff | undefined)[];
  /** The object's inputs have changed, but cannot be applied yet. Operations that read the inputs have to wait. */
  readonly inputChangePending?: boolean;
}

/** Start an operation now, or return the requeue. */
export type NextAction =
  | { readonly start: string; readonly requeue?: undefined }
  | { readonly requeue: Requeue; readonly start?: undefined };

/** Returns what a reconcile should do next, or undefined if it has to wait for the next event. */
export function nextAction(options: NextActionOptions, now: number): NextAction | undefined {
  if (options.waitsFor) return { requeue: Requeue.after(options.waitsFor) };
  const next = earliestRun(options, now);
  if (!next) return undefined;
  const { op, at, interval } = next;
  if (op !== undefined && at <= now) return { start: op };
  return { requeue: Requeue.after(interval, Math.max(at - now, 0)) };
}

function earliestRun(options: NextActionOptions, now: number): DueRun | undefined {
  const { startNow = [], due, backoffs = [], inputChangePending = false } = options;
  let runs: readonly DueRun[] = [
    ...startNow.map((op) => ({ op, at: Number.NEGATIVE_INFINITY, interval: RetryBase, readsInputs: false })),
    ...due.filter((run) => run !== undefined),
  ];
  if (inputChangePending) {
    // The change itself triggers a reconcile. RetryMax is the fallback.
    const fallback = { op: undefined, at: now + RetryMax.ms, interval: RetryMax, readsInputs: false };
    runs = [...runs.filter(({ readsInputs }) => !readsInputs), fallback];
  }
  return runs.map((run) => afterBackoff(run, backoffs)).toSorted((a, b) => a.at - b.at || 0)[0];
}

function afterBackoff(run: DueRun, backoffs: readonly (OpBackoff | undefined)[]): DueRun {
  const backoff = backoffs.find((candidate) => candidate !== undefined && candidate.op === run.op);
  return backoff && backoff.until > run.at ? { ...run, at: backoff.until, interval: backoff.interval } : run;
}
