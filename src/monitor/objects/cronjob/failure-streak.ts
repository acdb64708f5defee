import type { Job, DeepReadonly } from "../../../runtime/kube/index.ts";
import { type Since, sinceOf } from "../../findings/index.ts";
import { CONTROLLER_GRACE_MS, type CronJobFacts, isUnchanged } from "./cronjob.ts";
import { type CronJobRun, latestMs, toRun, scheduledMs } from "./cronjob-run.ts";
import type { ClusterView } from "../cluster/cluster-view.ts";
import { ListMemo } from "../job/list-memo.ts";
import { historyAround, historyOf } from "../job/run-history.ts";
import { hasOnlyRandomName } from "../job/series.ts";

/** Two or more runs in a row without a success. */
export interface FailureStreak {
  /** When the first one failed or, if its Job no longer exists, was due. */
  readonly since: Since;
  /** Runs whose Jobs no longer exist are counted from the schedule. */
  readonly count: number;
  /** Such as "7 runs", or "over 100 runs". */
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
  const isCountable = schedule && Number.isFinite(fromMs) && !mayFollowSuspension(first, facts);
  const { times, more } = isCountable ? schedule.missed(fromMs, untilMs) : { times: [], more: false };
  const [dueMs = Number.NaN] = times;
  const firstDueMs = first.manual ? latestMs([first.createdAt]) : scheduledMs(first.job, cronJob);
  const hasDeletedRuns = dueMs < firstDueMs;
  const since = hasDeletedRuns
    ? {
        sinceMs: dueMs,
        sinceSource: `${fromMs === lastSuccessMs ? "last success" : "CronJob metadata.creationTimestamp"} + spec.schedule`,
      }
    : sinceOf(first.finishedAt ?? undefined, "condition Failed of the first failed run");
  const count = Math.max(
    failures.length,
    hasDeletedRuns ? times.length + failures.filter(({ manual }) => manual).length : 0,
  );
  if (!since || count < 2) return undefined;
  return { since, count, runs: `${more && hasDeletedRuns ? `over ${times.length}` : count} runs`, lastSuccessMs };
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

/** After a suspension, the controller starts the last missed run immediately. The runs before it were never due. */
function mayFollowSuspension({ job, createdAt, manual }: CronJobRun, { cronJob }: CronJobFacts): boolean {
  if (isUnchanged(cronJob)) return false;
  if (manual) return cronJob.spec.suspend === true;
  // A Job's name has only the minute in which it was due.
  return latestMs([createdAt]) > scheduledMs(job, cronJob) + 60_000 + CONTROLLER_GRACE_MS;
}
