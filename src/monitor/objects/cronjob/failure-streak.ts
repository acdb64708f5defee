import type { Job, DeepReadonly } from "../../../runtime/kube/index.ts";
import { type Since, sinceOf } from "../../findings/index.ts";
import { type CronJobFacts, forbidsOverlap } from "./cronjob.ts";
import { type CronJobRun, latestMs, toRun, scheduledMs } from "./cronjob-run.ts";
import { mayFollowDeletedRuns } from "./deleted-runs.ts";
import type { ClusterView } from "../cluster/cluster-view.ts";
import { ListMemo } from "../job/list-memo.ts";
import { historyAround, historyOf } from "../job/run-history.ts";
import { hasOnlyRandomName } from "../job/series.ts";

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

/** If runs take that long, fewer have started than were due. */
function hasBlockedNextRun(
  { createdAt, finishedAt, manual }: CronJobRun,
  { cronJob, schedule }: CronJobFacts,
): boolean {
  if (manual || createdAt === null || !forbidsOverlap(cronJob)) return false;
  const nextMs = schedule?.next(Date.parse(createdAt));
  return nextMs !== undefined && nextMs < latestMs([finishedAt]);
}

/** The failed runs with their end times, the newest first. Many Jobs that have failed concurrently need the same list. */
const ends: ListMemo<CronJobRun, readonly (readonly [CronJobRun, number])[]> = new ListMemo();
const withEnd = (run: CronJobRun): readonly [CronJobRun, number] => [run, latestMs([run.finishedAt])];

/** Like `failureStreak`, for a series without a schedule. Jobs that have run concurrently count as one run. */
export function ownerFailureStreak(job: DeepReadonly<Job>, cluster: ClusterView): FailureStreak | undefined {
  const { failures, lastSuccessMs } = historyAround(job, cluster);
  let first = toRun(job);
  let createdMs = latestMs([first.createdAt]);
  let count = 1;
  for (const [run, endMs] of ends.get(failures, () => failures.map(withEnd).toReversed())) {
    if (endMs > createdMs || run.job === first.job) continue;
    first = run;
    createdMs = latestMs([run.createdAt]);
    count += 1;
  }
  const since = sinceOf(first.finishedAt ?? undefined, "condition Failed of the first failed run");
  return since && count > 1 && !hasOnlyRandomName(job)
    ? { since, count, runs: `${count} runs`, lastSuccessMs }
    : undefined;
}
