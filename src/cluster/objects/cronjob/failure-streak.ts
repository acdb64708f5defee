// Counts how many runs in a row have failed, and since when.
//
// By default, a CronJob keeps only one failed Job. If an hourly one last succeeded seven runs ago, we want to say "7
// runs" although six of the Jobs are gone. `failureStreak` infers those from the schedule, when deleted-runs.ts finds
// that plausible. `recordedStreak` counts only the runs that we saw ourselves.
import { type Since, sinceOf } from "../../findings/index.ts";
import { type CronJobFacts, forbidsOverlap } from "./cronjob.ts";
import { type CronJobRun, latestMs, scheduledMs } from "./cronjob-run.ts";
import { mayFollowDeletedRuns } from "./deleted-runs.ts";
import { historyOf } from "../job/run-history.ts";
import type { FinishedRun } from "../job/finished-run.ts";
import type { RecordOfRuns } from "../job/run-record.ts";

/** Two or more runs in a row without a success. */
export interface FailureStreak {
  /** When the first one failed or, if its Job no longer exists, was due. */
  readonly since: Since;
  /** Runs whose Jobs no longer exist are counted from the schedule, if the remaining Jobs agree with it. */
  readonly count: number;
  /** Such as "7 runs", "at least 2 runs" or "over 100 runs". */
  readonly runs: string;
  /** Wall time in milliseconds. -Infinity if no run has succeeded. */
  readonly lastSuccessMs: number;
}

/** Returns the streak of a CronJob that ends with this failed run, including deleted runs. Undefined if this is the first failure. */
export function failureStreak(own: CronJobRun, facts: CronJobFacts): FailureStreak | undefined {
  const { cronJob, schedule } = facts;
  const { failures: existing, lastSuccessMs } = historyOf(facts.runs(), cronJob);
  // Its TTL may have removed the Job.
  const failures = [...existing.filter((run) => run.job !== own.job), own];
  const [first = own] = failures;
  const fromMs = Math.max(lastSuccessMs, latestMs([cronJob.metadata.creationTimestamp]));
  const untilMs = Math.min(latestMs([own.createdAt]), latestMs([cronJob.status.lastScheduleTime]));
  const isCountable = schedule && Number.isFinite(fromMs) && mayFollowDeletedRuns(first, facts);
  const { times, more } = isCountable ? schedule.missed(fromMs, untilMs) : { times: [], more: false };
  const [dueMs = Number.NaN] = times;
  const firstDueMs = first.manual ? latestMs([first.createdAt]) : scheduledMs(first.job, cronJob);
  const hasDeletedRuns = dueMs < firstDueMs;
  if (!hasDeletedRuns) {
    const since = sinceOf(first.finishedAt ?? undefined, "condition Failed of the first failed run");
    const count = failures.length;
    return since && count > 1 ? { since, count, runs: `${count} runs`, lastSuccessMs } : undefined;
  }
  const source = fromMs === lastSuccessMs ? "last success" : "CronJob metadata.creationTimestamp";
  const since = { sinceMs: dueMs, sinceSource: `${source} + spec.schedule` };
  if (failures.some((run) => hasBlockedNextRun(run, facts))) {
    const count = failures.length + 1;
    return { since, count, runs: `at least ${count} runs`, lastSuccessMs };
  }
  const count = Math.max(failures.length, times.length + failures.filter(({ manual }) => manual).length);
  if (count < 2) return undefined;
  return { since, count, runs: `${more ? `over ${times.length}` : count} runs`, lastSuccessMs };
}

/** Whether a run was still active, under Forbid, when the next was due. If so, the schedule overcounts the runs. */
function hasBlockedNextRun(
  { createdAt, finishedAt, manual }: CronJobRun,
  { cronJob, schedule }: CronJobFacts,
): boolean {
  if (manual || createdAt === null || !forbidsOverlap(cronJob)) return false;
  const nextMs = schedule?.next(Date.parse(createdAt));
  return nextMs !== undefined && nextMs < latestMs([finishedAt]);
}

/** Returns the streak that ends with this failed run, as far as the record has seen it. Undefined if this is the first failure. */
export function recordedStreak(own: FinishedRun, record: RecordOfRuns): FailureStreak | undefined {
  const { first, count, isLonger } = record.streakUntil(own);
  if (count < 2) return undefined;
  return {
    since: { sinceMs: first.endMs, sinceSource: "condition Failed of the first failed run" },
    count,
    runs: `${isLonger ? `over ${count - 1}` : count} runs`,
    lastSuccessMs: record.lastSuccess?.endMs ?? Number.NEGATIVE_INFINITY,
  };
}
