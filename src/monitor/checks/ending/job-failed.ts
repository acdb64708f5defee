import { controllerOf, type DeepReadonly, isFinishedJob, type Job, type Pod } from "../../../runtime/kube/index.ts";
import { rfc3339, warningAfter } from "../../findings/index.ts";
import {
  type ClusterView,
  conditionOf,
  createdMs,
  cronJobOf,
  describeFailure,
  EVENTS_SETTLE_MS,
  failureStreak,
  finishedSince,
  hasIndexIn,
  hasOnlyRandomName,
  historyAround,
  historyOf,
  indexOfPod,
  isRunOfCronJob,
  lastFailureIn,
  needsEvents,
  ownerByPrefix,
  ownerFailureStreak,
  type PodFailure,
  presentFacts,
  runsOf,
  seriesOf,
  startedSince,
  toRun,
} from "../../objects/index.ts";
import type { Check } from "../definition.ts";

/** A failure of this age becomes `info`, unless the Job is a run of a CronJob that is not suspended. */
export const INFO_AFTER_MS: number = 24 * 60 * 60_000;

export const jobFailed: Check<Job> = {
  id: "job-failed",
  title: "Job has failed",
  description: "A Job has failed, and no later run has finished.",
  detects:
    "The Job has the `Failed` condition, and no later run has finished. A later run is a newer Job with the same " +
    "owner. Jobs without an owner count as runs of the same work if their labels differ only in versions, and " +
    "their names differ only in a timestamp or in a suffix from `generateName` or Helm. A suffix that only looks " +
    "random is not enough.",
  healthyCase: "A pod failed but its retry succeeded, or a later run succeeded.",
  explanation:
    "Kubernetes does not retry a failed Job, so its work is not done. The finding remains while the next run is in " +
    "progress. It clears when that run finishes, or when a user deletes the Job. If the next run fails too, the new " +
    "finding counts the runs since the last success, and its age is measured from the first of them. The " +
    "sidecar remembers a failed Job that is deleted by `ttlSecondsAfterFinished`, or by a tool within 20 seconds of the failure. It " +
    "keeps the finding until a later run finishes or the namespace is deleted. If " +
    "it can't read an owner for the Job, it keeps the finding for 24 hours. It remembers up to 2,000 deleted Jobs. If the " +
    "Job failed in the last three hours and no pod shows why, Stalewatch takes the reason from events. If the Job exceeded its deadline, " +
    "the sidecar also reports the Job's last finding. There is one limitation for " +
    "owners other than CronJobs: if the owner itself deletes a successful Job, without a TTL, Stalewatch " +
    "reports an older failed Job again.",
  remedy: [
    "If a container exited with an error, read its log: `stalewatch jobs --logs`. A sidecar with `--keep-logs` keeps the log even after the pod is deleted.",
    "Fix the cause. After an OOM kill, increase the memory limit. If the Job exceeded its deadline, check whether it was slow or never started.",
    "Run the Job again. For a CronJob, use `kubectl create job NAME --from=cronjob/CRONJOB`. Delete the failed Job if it no longer matters.",
  ],
  alertState: "has failed",
  thresholds: warningAfter(0),
  severity: "warning immediately. Info after 24h, unless the Job is a run of a CronJob that is not suspended",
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
    BackoffLimitExceeded: "its pods failed too many times",
    Failed: "its controller stopped it",
  },
  kubectlReasons: ["PodFailurePolicy", "FailedIndexes", "StartError"],
  evaluate(job, cluster, now) {
    const condition = conditionOf(job, "Failed");
    const since = condition && (finishedSince(job) ?? startedSince(job));
    if (!condition || !since || hasLaterRun(job, since.sinceMs, cluster)) return undefined;
    const pods = cluster.podsOf(job.metadata.uid);
    const failure = firstCause(job, pods, lastFailureIn(pods, cluster.lastFailureOf(job.metadata.uid)));
    const pod = pods.find(({ metadata }) => metadata.name === failure?.pod);
    const readsEvents = needsEvents({ condition, failure });
    const words = readsEvents ? cluster.failureEventOf(job) : undefined;
    const cronJob = cronJobOf(job, cluster);
    const laterPods = (): readonly DeepReadonly<Pod>[] =>
      (cronJob ? cluster.jobsOf(cronJob.metadata.uid) : [])
        .filter((run) => !isFinishedJob(run) && createdMs(run) > createdMs(job))
        .flatMap((run) => cluster.podsOf(run.metadata.uid));
    const described = describeFailure({ job, condition, failure, pod, words, laterPods });
    const streak = cronJob
      ? failureStreak(toRun(job), presentFacts(cronJob, cluster, now))
      : ownerFailureStreak(job, cluster);
    const awaitsSuccess = isRunOfCronJob(job) && cronJob?.spec.suspend !== true;
    return {
      ...described,
      ...since,
      ...(streak && {
        ...streak.since,
        failedInARow: streak.count,
        sharedText: described.message,
        message: `No success in ${streak.runs}: ${described.message}`,
        evidence: [
          ...described.evidence,
          `last success: ${Number.isFinite(streak.lastSuccessMs) ? rfc3339(streak.lastSuccessMs) : "none"}`,
        ],
      }),
      state: "failed",
      ...(!awaitsSuccess && { infoFromMs: since.sinceMs + INFO_AFTER_MS }),
      ...(readsEvents && { untilMs: since.sinceMs + EVENTS_SETTLE_MS }),
      ...ownerByPrefix(job),
    };
  },
};

/** Indexes that wait for one that has failed for good run into their deadline, so the crash of that index is the cause. */
function firstCause(
  { status: { failedIndexes } }: DeepReadonly<Job>,
  pods: readonly DeepReadonly<Pod>[],
  last: PodFailure | undefined,
): PodFailure | undefined {
  if (!failedIndexes || last?.stopped?.reason !== "DeadlineExceeded") return last;
  const byIndex = Map.groupBy(
    pods.filter((pod) => hasIndexIn(pod, failedIndexes)),
    indexOfPod,
  );
  const ends = [...byIndex.values()].flatMap((ofIndex) => lastFailureIn(ofIndex) ?? []);
  const [first] = ends.toSorted((a, b) => a.atMs - b.atMs);
  return first && !first.stopped ? first : last;
}

/** Whether a later run of the same series has finished. */
function hasLaterRun(job: DeepReadonly<Job>, failedMs: number, cluster: ClusterView): boolean {
  const series = seriesOf(job);
  if (series === undefined || hasOnlyRandomName(job)) return false;
  // Only a CronJob creates one Job per run. For other series, only Jobs created after the failure are later runs.
  const created = isRunOfCronJob(job) ? createdMs(job) : Math.max(createdMs(job), failedMs - 1);
  if ((cluster.newestRunOf(series) ?? 0) > created) return true;
  if (!controllerOf(job)) return false;
  const own = historyAround(job, cluster);
  if (own.newestFinishedMs > created) return true;
  // A CronJob may keep its failed Jobs longer than its successful ones.
  const { lastSuccessMs } = historyOf(runsOf(cluster.jobsOf(series)), cronJobOf(job, cluster));
  return lastSuccessMs > Math.max(failedMs, own.lastSuccessMs);
}
