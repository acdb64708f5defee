// Summarizes a workload's runs from the Jobs that still exist: how long a success usually takes, and which runs have
// failed in a row. That's how a check knows that an hour is unusual for a backup that normally takes five minutes. For
// runs whose Jobs have been deleted, see run-record.ts.
import { compareText } from "../../../library/base/index.ts";
import { controllerOf, type CronJob, type DeepReadonly, isFinishedJob, type Job } from "../../../library/kube/index.ts";
import type { ClusterView } from "../cluster/cluster-view.ts";
import { type CronJobRun, latestMs, toRun } from "../cronjob/cronjob-run.ts";
import { isRunOfCronJob } from "./job.ts";
import { ListMemo } from "./list-memo.ts";
import { isGuessedWorkload, listKeyOf, workloadOf } from "./workload.ts";

/** How long the successful runs took, in milliseconds. */
interface RunDurations {
  readonly runs: number;
  /** The median. */
  readonly usualMs: number;
  readonly p95Ms: number;
  readonly longestMs: number;
}

/** Results and durations of the runs whose Jobs exist. Times are wall time in milliseconds, or -Infinity for never. */
export interface RunHistory {
  /** Undefined if no run has succeeded. */
  readonly durations: RunDurations | undefined;
  /** When a run last succeeded. */
  readonly lastSuccessMs: number;
  /** The successful run that was created last. */
  readonly newestSuccess: CronJobRun | undefined;
  /** The runs that have failed in a row, up to the newest finished one. The oldest first. */
  readonly failures: readonly CronJobRun[];
}

/** Siblings are all evaluated with the same list of Jobs until the `ClusterView` changes, so compute once per list. */
const knownRuns: ListMemo<DeepReadonly<Job>, readonly CronJobRun[]> = new ListMemo();
const histories: ListMemo<CronJobRun | DeepReadonly<Job>, RunHistory> = new ListMemo();

export function runsOf(jobs: readonly DeepReadonly<Job>[]): readonly CronJobRun[] {
  return knownRuns.get(jobs, () => jobs.map(toRun));
}

/**
 * Returns the Jobs with the same owner or, if there's no owner, the same workload. Includes this Job if it still
 * exists. Empty for a one-off Job.
 */
export function siblingsOf(job: DeepReadonly<Job>, cluster: Pick<ClusterView, "jobsOf">): readonly DeepReadonly<Job>[] {
  const key = listKeyOf(job);
  return key === undefined ? [] : cluster.jobsOf(key);
}

const byWorkload: ListMemo<DeepReadonly<Job>, Map<string, readonly DeepReadonly<Job>[]>> = new ListMemo();

/** Returns the siblings that do the same work as this Job. An operator may own Jobs for several workloads. */
export function jobsOfWorkload(
  job: DeepReadonly<Job>,
  cluster: Pick<ClusterView, "jobsOf">,
): readonly DeepReadonly<Job>[] {
  const siblings = siblingsOf(job, cluster);
  if (!controllerOf(job) || isRunOfCronJob(job)) return siblings;
  const groups = byWorkload.get(siblings, () => Map.groupBy(siblings, (sibling) => workloadOf(sibling).key));
  return groups.get(workloadOf(job).key) ?? [];
}

/** The history of the workload that the Job belongs to. */
export function historyAround(job: DeepReadonly<Job>, cluster: Pick<ClusterView, "jobsOf">): RunHistory {
  return historyOfJobs(jobsOfWorkload(job, cluster));
}

export function historyOfSiblings(job: DeepReadonly<Job>, cluster: Pick<ClusterView, "jobsOf">): RunHistory {
  return historyOfJobs(siblingsOf(job, cluster));
}

function historyOfJobs(jobs: readonly DeepReadonly<Job>[]): RunHistory {
  return histories.get(jobs, () => summarize(jobs.filter(isFinishedJob).map(toRun)));
}

/**
 * Returns the durations to compare a Job with, normally those of its own workload. If the Job has no owner and we only
 * guessed its workload, the images must match too. An owner that replaces its Jobs keeps no earlier runs, so we fall
 * back on its other Jobs, such as those for other nodes.
 */
export function comparableDurations(
  job: DeepReadonly<Job>,
  cluster: Pick<ClusterView, "jobsOf" | "podsOf">,
): RunDurations | undefined {
  if (controllerOf(job) || !isGuessedWorkload(job))
    return historyAround(job, cluster).durations ?? historyOfSiblings(job, cluster).durations;
  const imagesOf = ({ metadata }: DeepReadonly<Job>): string | undefined =>
    cluster
      .podsOf(metadata.uid)[0]
      ?.spec.containers?.map(({ image }) => image)
      .join(" ");
  const images = imagesOf(job);
  const finished = images === undefined ? [] : siblingsOf(job, cluster).filter(isFinishedJob);
  return summarize(finished.filter((other) => imagesOf(other) === images).map(toRun)).durations;
}

/** Summarizes runs in any order. The status of their CronJob may add a success whose Job was deleted. */
export function historyOf(runs: readonly CronJobRun[], cronJob?: DeepReadonly<CronJob>): RunHistory {
  const history = histories.get(runs, () => summarize(runs));
  const successMs = latestMs([cronJob?.status.lastSuccessfulTime]);
  if (successMs <= history.lastSuccessMs) return history;
  const failures = history.failures.filter(({ finishedAt }) => latestMs([finishedAt]) >= successMs);
  return { ...history, lastSuccessMs: successMs, failures };
}

/** Orders runs by creation, so that an earlier run's success doesn't clear a failure just by finishing later. */
function summarize(runs: readonly CronJobRun[]): RunHistory {
  const finished = runs
    .filter(({ result }) => result === "succeeded" || result === "failed")
    .sort((a, b) => compareText(a.createdAt ?? "", b.createdAt ?? "") || compareText(a.job, b.job));
  const successes = finished.filter(({ result }) => result === "succeeded");
  const durations = successes.flatMap(({ durationSeconds }) =>
    durationSeconds === null ? [] : durationSeconds * 1_000,
  );
  return {
    durations: durationsOf(durations),
    lastSuccessMs: latestMs(successes.map(({ finishedAt }) => finishedAt)),
    newestSuccess: successes.at(-1),
    failures: finished.slice(finished.findLastIndex(({ result }) => result === "succeeded") + 1),
  };
}

export function durationsOf(values: readonly number[]): RunDurations | undefined {
  const sorted = values.toSorted((a, b) => a - b);
  const at = (share: number): number => sorted[Math.ceil(sorted.length * share) - 1] ?? 0;
  return sorted.length > 0 ? { runs: sorted.length, usualMs: at(0.5), p95Ms: at(0.95), longestMs: at(1) } : undefined;
}
