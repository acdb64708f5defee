// Decides whether we may count runs from a CronJob's schedule when their Jobs don't exist.
//
// Suppose that an hourly CronJob last succeeded on Monday, and has one failed Job from Friday. It may have failed all
// week, with the history limit deleting the evidence. But it may also have been suspended, or on a weekly schedule
// until Friday, and then "failing since Monday" would be wrong.
import { CONTROLLER_GRACE_MS, type CronJobFacts, DEFAULT_HISTORY_LIMITS, isUnchanged } from "./cronjob.ts";
import { type CronJobRun, latestMs, scheduledMs } from "./cronjob-run.ts";
import { ttlOf } from "./unsuccessful-runs.ts";

/** Whether runs may have started on schedule and been deleted between the last success and `first`, the oldest known failure since. */
export function mayFollowDeletedRuns(first: CronJobRun, facts: CronJobFacts): boolean {
  if (!mayHaveDeletedBefore(first, facts)) return false;
  return isUnchanged(facts.cronJob) || !(mayFollowSuspension(first, facts) || showsOtherSchedule(facts));
}

/** A TTL and a history limit delete the oldest Job first, so an older one that remains shows that they have deleted none since. */
function mayHaveDeletedBefore(first: CronJobRun, { cronJob, runs }: CronJobFacts): boolean {
  const { concurrencyPolicy, failedJobsHistoryLimit = DEFAULT_HISTORY_LIMITS.failed } = cronJob.spec;
  if (concurrencyPolicy === "Replace") return true;
  const others = runs().filter(({ job, result }) => job !== first.job && result !== "running");
  const isOlder = ({ createdAt }: CronJobRun): boolean => latestMs([createdAt]) < latestMs([first.createdAt]);
  if (ttlOf(cronJob) !== undefined && !others.some(isOlder)) return true;
  const failed = [first, ...others.filter(({ result }) => result === "failed")];
  return failed.length >= failedJobsHistoryLimit && !failed.some(isOlder);
}

/** After a suspension, the controller starts the last missed run immediately. The runs before it were never due. */
function mayFollowSuspension({ job, createdAt, manual }: CronJobRun, { cronJob }: CronJobFacts): boolean {
  if (manual) return cronJob.spec.suspend === true;
  // A Job's name has only the minute in which it was due.
  return latestMs([createdAt]) > scheduledMs(job, cronJob) + 60_000 + CONTROLLER_GRACE_MS;
}

/**
 * Whether the schedule seems to have changed: today's schedule would have started a run in every gap between the
 * remaining successes. If only some gaps are like that, they may just be deleted failures.
 */
function showsOtherSchedule({ schedule, runs }: CronJobFacts): boolean {
  const starts = runs()
    .filter(({ result, manual }) => result === "succeeded" && !manual)
    .flatMap(({ createdAt }) => (createdAt === null ? [] : Date.parse(createdAt)))
    .toSorted((a, b) => a - b);
  const gaps = starts.slice(1).map((untilMs, index) => schedule?.missed(starts[index] as number, untilMs).times ?? []);
  // The later success accounts for one start.
  return gaps.length > 0 && gaps.every((times) => times.length > 1);
}
