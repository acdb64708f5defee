import { getOrCreate } from "../../runtime/base/index.ts";
import { controllerOf, type CronJob, type DeepReadonly, isFinishedJob, type Job } from "../../runtime/kube/index.ts";
import type { Check } from "./definition.ts";
import {
  type ClusterView,
  conditionOf,
  createdMs,
  describeFailure,
  EVENTS_SETTLE_MS,
  failureOf,
  finishedSince,
  isRunOfCronJob,
  laterFailure,
  namePrefixOf,
  needsEvents,
  seriesOf,
  startedSince,
} from "../objects/index.ts";
import { warningAfter } from "../findings/index.ts";

const INFO_AFTER_MS = 24 * 60 * 60_000;

export const jobFailed: Check<Job> = {
  id: "job-failed",
  title: "Job has failed",
  description: "A Job has failed, and no later run has finished.",
  detects:
    "The Job has the condition `Failed`, and no later run has finished. Runs are Jobs of the same owner. Jobs without an owner are runs of the same work if they have the same labels, apart from versions, and generated names with the same prefix.",
  healthyCase: "A pod has failed and its retry has succeeded, or a later run has succeeded.",
  explanation:
    "Kubernetes does not retry a failed Job, so its work is not done. The finding remains while the next run is in progress. It ends when that run finishes, or when a user deletes the Job. If a TTL removes the Job, a sidecar keeps the finding until a later run finishes, or for 24 hours if it cannot read an owner. It keeps up to 2,000 such Jobs. If no pod shows the reason of a failure in the last three hours, the reason comes from events. If an owner other than a CronJob deletes its successful Jobs without a TTL, an older failed Job is reported again.",
  remedy: [
    "If a container exited with an error, read its log: `stalewatch jobs --logs`.",
    "Fix the cause. After an OOM kill, increase the memory limit. After a deadline, check whether the Job was slow or never started.",
    "Run the Job again, for a CronJob with `kubectl create job NAME --from=cronjob/CRONJOB`. Delete the failed Job if it no longer matters.",
  ],
  thresholds: warningAfter(0),
  severity: "warning immediately, info after 24h",
  sources: [
    "https://github.com/kubernetes/kube-state-metrics/issues/947",
    "https://github.com/apache/airflow/issues/22693",
  ],
  reasons: {
    OOMKilled: "a container ran out of memory",
    Error: "a container exited with an error",
    DeadlineExceeded: "it did not finish before its deadline",
    Evicted: "its pod was evicted",
    PodFailed: "Kubernetes stopped or rejected its pod",
    BackoffLimitExceeded: "its pods failed too often",
    Failed: "its controller has stopped it",
  },
  kubectlReasons: ["PodFailurePolicy", "FailedIndexes", "StartError"],
  evaluate(job, cluster) {
    const condition = conditionOf(job, "Failed");
    const since = condition && (finishedSince(job) ?? startedSince(job));
    if (!condition || !since || hasLaterRun(job, since.sinceMs, cluster)) return undefined;
    const pods = cluster.podsOf(job.metadata.uid);
    const failure = pods.map(failureOf).reduce(laterFailure, cluster.lastFailureOf(job.metadata.uid));
    const pod = pods.find(({ metadata }) => metadata.name === failure?.pod);
    const readsEvents = needsEvents({ condition, failure });
    const words = readsEvents ? cluster.lastWordsAbout(job) : undefined;
    const prefix = namePrefixOf(job);
    return {
      ...describeFailure({ job, condition, failure, pod, words }),
      ...since,
      state: "failed",
      infoFromMs: since.sinceMs + INFO_AFTER_MS,
      ...(readsEvents && { untilMs: since.sinceMs + EVENTS_SETTLE_MS }),
      // Alerts go by the owner, which must not change with each run.
      ...(prefix !== undefined && { owner: { kind: "Job", name: `${prefix}*` } }),
    };
  },
};

/** Whether a later run of the same series has finished. */
function hasLaterRun(job: DeepReadonly<Job>, failedMs: number, cluster: ClusterView): boolean {
  const series = seriesOf(job);
  if (series === undefined) return false;
  // Only a CronJob creates one Job per run. Otherwise, only those after the failure count.
  const created = isRunOfCronJob(job) ? createdMs(job) : Math.max(createdMs(job), failedMs - 1);
  if ((cluster.newestRunOf(series) ?? 0) > created) return true;
  const owner = controllerOf(job);
  if (!owner) return false;
  const runs = cluster.jobsOf(owner.uid);
  if (getOrCreate(newestFinished, runs, () => newestFinishedIn(runs)) > created) return true;
  // A CronJob may keep its failed Jobs longer than its successful ones.
  const cronJob = isRunOfCronJob(job) ? (cluster.ownerOf(job) as DeepReadonly<CronJob> | undefined) : undefined;
  const succeededAt = cronJob?.status.lastSuccessfulTime ?? "";
  if (!(Date.parse(succeededAt) > failedMs)) return false;
  const isEarlierRun = runs.some(({ status }) => status.completionTime === succeededAt);
  return !isEarlierRun;
}

/** All failed runs of an owner ask about the same list. An entry lives only as long as its list. */
const newestFinished: WeakMap<readonly DeepReadonly<Job>[], number> = new WeakMap();

/** Returns when the newest finished run was created, or 0. */
function newestFinishedIn(runs: readonly DeepReadonly<Job>[]): number {
  return runs.reduce((ms, run) => (isFinishedJob(run) && createdMs(run) > ms ? createdMs(run) : ms), 0);
}
