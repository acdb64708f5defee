// Decides how long a frequent workload may fail before it alerts.
//
// One of a five-minute CronJob's 288 daily runs fails, and the next one succeeds. By the time someone reads an alert
// about that, there's nothing left to do. So work that will soon get another chance only alerts once it has gone
// without a success for a while.
import type { DeepReadonly, Job } from "../../../library/kube/index.ts";
import { isHook } from "../causes/hooks.ts";
import type { CronJobFacts } from "../cronjob/cronjob.ts";
import { latestMs } from "../cronjob/cronjob-run.ts";
import { type FinishedRun, isAlike, MAX_FREQUENT_INTERVAL_MS, toFinishedRun } from "./finished-run.ts";
import { isRunOfCronJob } from "./job.ts";
import { durationsOf } from "./run-history.ts";
import type { RecordOfRuns } from "./run-record.ts";

/**
 * A lasting failure must notify within 35 minutes. That leaves ten for a scrape, a rule evaluation, the rule's `for` of two minutes, and
 * Alertmanager's `group_interval` of five.
 */
const GRACE_MS = 25 * 60_000;

/** If the next result is due after the usual grace, we wait as long as a new group's one-minute `group_wait` allows. */
const LONGEST_GRACE_MS = 29 * 60_000;

/** Returns how long work may go without a success before it alerts. Undefined if it alerts at once. */
function chooseGrace(intervalMs: number): number | undefined {
  if (!(intervalMs <= MAX_FREQUENT_INTERVAL_MS)) return undefined;
  return intervalMs < GRACE_MS ? GRACE_MS : LONGEST_GRACE_MS;
}

/** Returns the grace of a CronJob's run that started at `startMs`. The last run before a night's pause gets none. */
export function graceBySchedule(facts: CronJobFacts, startMs: number): number | undefined {
  return chooseGrace(intervalBySchedule(facts, startMs));
}

/** Returns Infinity if the CronJob has never succeeded, or won't run again. */
function intervalBySchedule({ cronJob, schedule }: CronJobFacts, startMs: number): number {
  const hasSucceeded = Number.isFinite(latestMs([cronJob.status.lastSuccessfulTime]));
  const nextMs = hasSucceeded && cronJob.spec.suspend !== true ? schedule?.next(startMs) : undefined;
  if (nextMs === undefined) return Number.POSITIVE_INFINITY;
  // A run that started late, or by hand, may be close to the next one even on a daily schedule.
  const afterNextMs = schedule?.next(nextMs) ?? Number.POSITIVE_INFINITY;
  return Math.max(nextMs - startMs, afterNextMs - nextMs);
}

/** Returns the grace of a Job without a schedule. A hook gets none, because a deployment has failed with it. */
export function graceByRecord(job: DeepReadonly<Job>, record: RecordOfRuns): number | undefined {
  const run = toFinishedRun(job);
  const hasSucceeded = record.successes.some((success) => !run || isAlike(success, run));
  return hasSucceeded && !isHook(job) ? chooseGrace(record.usualIntervalMs()) : undefined;
}

/** No run counts as slow before this, because the duration of short runs varies more. */
export const MIN_SLOW_MS: number = 15 * 60_000;

/** Returns how long a run may take before it counts as slow. */
export function slowAfterMs(usualMs: number): number {
  return Math.max(MIN_SLOW_MS, 3 * usualMs);
}

/** Returns how long the successes in a record took at the 95th percentile, or 0 without any. */
export function usualDurationMs({ successes }: RecordOfRuns): number {
  return durationsOf(successes.map(({ createdMs, endMs }) => endMs - createdMs))?.p95Ms ?? 0;
}

/** The extra minute allows for varying durations. */
const MAX_HOURLY_INTERVAL_MS = 61 * 60_000;

/** Returns when the result of the run after this one is overdue. Undefined unless the work has succeeded before, and runs at least hourly. */
export function nextRunOverdueMs(
  run: FinishedRun,
  record: RecordOfRuns,
  facts: CronJobFacts | undefined,
): number | undefined {
  const intervalMs = facts ? intervalBySchedule(facts, run.createdMs) : record.usualIntervalMs();
  if (intervalMs > MAX_HOURLY_INTERVAL_MS || !(facts ?? record.lastSuccess)) return undefined;
  return Math.max(run.createdMs + intervalMs, run.endMs) + slowAfterMs(usualDurationMs(record));
}

/** A failure counts for at least this long. */
export const INFO_AFTER_MS: number = 24 * 60 * 60_000;

/**
 * Returns how long a failure counts if no schedule promises another run: a day, or until the next run of regular work is
 * well overdue. A generated name that comes up again by chance doesn't do so at equal intervals.
 */
export function expectedWithinMs(job: DeepReadonly<Job> | undefined, { recent }: RecordOfRuns): number {
  const [first = Number.NaN, second = Number.NaN, third = Number.NaN] = recent.slice(-3).map((run) => run.createdMs);
  const intervalMs = third - second;
  const isRegular = Math.abs(second - first - intervalMs) <= 0.02 * intervalMs;
  return isRegular && !(job && isRunOfCronJob(job)) ? Math.max(INFO_AFTER_MS, 1.5 * intervalMs) : INFO_AFTER_MS;
}

/** Whether the runs in a record are frequent enough that a single failure may raise no alert. */
export function isFrequent(record: RecordOfRuns): boolean {
  return chooseGrace(record.usualIntervalMs()) !== undefined;
}

/** Returns the grace of runs that aren't Jobs, such as Backups. */
export function graceOfRuns(record: RecordOfRuns): number | undefined {
  return record.lastSuccess && chooseGrace(record.usualIntervalMs());
}
