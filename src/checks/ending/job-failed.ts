// Reports a failed Job until a later run of the same work has finished.
//
// Suppose that a CronJob fails at 09:00, 09:10 and 09:20. Only the last Job gets a finding, which says that three runs
// failed and dates from the first failure. Work that runs this often gets some time to succeed before it alerts
// (`judgeByRhythm`). This file keeps no state: the history comes from the remaining Jobs, the CronJob's status and
// `cluster.recordOf`.
import {
  type Condition,
  controllerOf,
  type DeepReadonly,
  isFinishedJob,
  type Job,
  type Pod,
} from "../../library/kube/index.ts";
import { type RawFinding, rfc3339, warningAfter } from "../../cluster/findings/index.ts";
import {
  type ClusterView,
  conditionOf,
  createdMs,
  type CronJobFacts,
  cronJobOf,
  describeFailure,
  EVENTS_SETTLE_MS,
  expectedWithinMs,
  type FailureStreak,
  failureStreak,
  type FinishedRun,
  finishedSince,
  graceByRecord,
  graceBySchedule,
  hasIndexIn,
  historyAround,
  indexOfPod,
  isHook,
  isRunOfCronJob,
  lastFailureIn,
  latestMs,
  needsEvents,
  nextRunOverdueMs,
  ownerByPattern,
  type PodFailure,
  presentFacts,
  recordedStreak,
  type RecordOfRuns,
  startedSince,
  toFinishedRun,
  toRun,
  wasDisrupted,
  workloadOf,
} from "../../cluster/objects/index.ts";
import type { Check } from "../definition.ts";
import { describeLasting, findLasting, recordOfWork } from "./lasting-failure.ts";

export const jobFailed: Check<Job> = {
  id: "job-failed",
  title: "Job has failed",
  description: "A Job has failed, and no later run has finished.",
  detects:
    "The Job has the `Failed` condition, and no later run has finished. A later run is a newer Job of the same " +
    "workload. If the names of the two Jobs only look generated, the later one's success ends the alert, but the finding remains.",
  healthyCase: "A pod failed but its retry succeeded, or a later run succeeded.",
  explanation:
    "Kubernetes does not retry a failed Job, so its work is not done. The finding remains while the next run is in " +
    "progress. It clears when that run finishes, or when a user deletes the Job. If the next run fails too, the new " +
    "finding counts the runs since the last success, and its age is measured from the first of them. The " +
    "sidecar remembers a failed Job that is deleted by `ttlSecondsAfterFinished`, or by a tool within 20 seconds of the failure. A failed " +
    "hook, and work that keeps failing, are remembered whoever deletes the Job. It " +
    "keeps the finding until a later run finishes or the namespace is deleted. If " +
    "it can't read an owner for the Job, it keeps the finding for 24 hours, or until the usual next run is overdue. It remembers up to 2,000 deleted Jobs. If the " +
    "Job failed in the last three hours and no pod shows why, Stalewatch takes the reason from events. If the Job exceeded its deadline, " +
    "the sidecar also reports the Job's last finding. Work that usually runs again within half an hour only raises an " +
    "alert once it has gone 25 minutes without a success, unless you set a threshold. Work that runs at least hourly, and " +
    "loses one run to an eviction, a preemption or a node's shutdown, waits until its next run fails or is overdue. If half of its recent runs fail, or " +
    "Jobs with the same input keep failing while their neighbors succeed, a success does not clear the finding.",
  remedy: [
    "If a container exited with an error, read its log: `stalewatch jobs --logs`. A sidecar with `--keep-logs` keeps the log even after the pod is deleted.",
    "Fix the cause. After an OOM kill, increase the memory limit. If the Job exceeded its deadline, check whether it was slow or never started.",
    "Run the Job again. For a CronJob, use `kubectl create job NAME --from=cronjob/CRONJOB`. Delete the failed Job if it no longer matters.",
  ],
  alertState: "has failed",
  thresholds: warningAfter(0),
  severity: "warning immediately. Info after 24h, unless another run is still expected",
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
    if (!condition || !since) return undefined;
    const run = toFinishedRun(job);
    const record = cluster.recordOf(job, workloadOf(job).provenKey);
    const lasting = run && findLasting(job, run, cluster, now);
    if (!lasting && hasLaterRun(job, run, record, cluster)) return undefined;
    const { described, readsEvents, isDisrupted } = findCause(job, condition, cluster);
    const cronJob = cronJobOf(job, cluster);
    const awaitsSuccess = isRunOfCronJob(job) && cronJob?.spec.suspend !== true;
    const failure: RawFinding = {
      ...described,
      ...since,
      state: "failed",
      ...deadlineField(job),
      ...(!awaitsSuccess && { infoFromMs: since.sinceMs + expectedWithinMs(job, recordOfWork(job, cluster)) }),
      ...(readsEvents && { untilMs: since.sinceMs + EVENTS_SETTLE_MS }),
      ...ownerByPattern(job),
    };
    if (lasting) return { ...failure, ...describeLasting(lasting, described) };
    return { ...failure, ...judgeStreak(job, { ...described, isDisrupted }, cluster, now) };
  },
};

/** Returns what the failures in a row add to a finding. */
function judgeStreak(
  job: DeepReadonly<Job>,
  last: Pick<RawFinding, "message" | "evidence"> & Pick<FailureContext, "isDisrupted">,
  cluster: ClusterView,
  now: number,
): Partial<RawFinding> {
  const run = toFinishedRun(job);
  const cronJob = cronJobOf(job, cluster);
  const facts = cronJob && presentFacts(cronJob, cluster, now);
  const recorded = run && recordedStreak(run, cluster.recordOf(job, workloadOf(job).provenKey));
  const streak = findStreak(job, recorded, facts);
  return {
    ...(streak && describeStreak(streak, last)),
    ...(run && judgeByRhythm(job, run, { streak, facts, cluster, isDisrupted: last.isDisrupted })),
  };
}

function findCause(
  job: DeepReadonly<Job>,
  condition: DeepReadonly<Condition>,
  cluster: ClusterView,
): {
  readonly described: ReturnType<typeof describeFailure>;
  readonly readsEvents: boolean;
  readonly isDisrupted: boolean;
} {
  const pods = cluster.podsOf(job.metadata.uid);
  const failure = pickRootFailure(job, pods, lastFailureIn(pods, cluster.lastFailureOf(job.metadata.uid)));
  const pod = pods.find(({ metadata }) => metadata.name === failure?.pod);
  const readsEvents = needsEvents({ condition, failure });
  const words = readsEvents ? cluster.failureEventOf(job) : undefined;
  const cronJob = cronJobOf(job, cluster);
  const laterPods = (): readonly DeepReadonly<Pod>[] =>
    (cronJob ? cluster.jobsOf(cronJob.metadata.uid) : [])
      .filter((other) => !isFinishedJob(other) && createdMs(other) > createdMs(job))
      .flatMap((other) => cluster.podsOf(other.metadata.uid));
  const described = describeFailure({ job, condition, failure, pod, words, laterPods });
  return { described, readsEvents, isDisrupted: wasDisrupted({ condition, failure, words }) };
}

function describeStreak(streak: FailureStreak, last: Pick<RawFinding, "message" | "evidence">): Partial<RawFinding> {
  const lastSuccess = Number.isFinite(streak.lastSuccessMs) ? rfc3339(streak.lastSuccessMs) : "none";
  return {
    ...streak.since,
    failedInARow: streak.count,
    sharedText: last.message,
    message: `No success in ${streak.runs}: ${last.message}`,
    evidence: [...last.evidence, `last success: ${lastSuccess}`],
  };
}

/**
 * Checks both conditions for the deadline. The pod that it kills may also use up the `backoffLimit`, which then becomes
 * the reason of the final condition.
 */
function deadlineField(job: DeepReadonly<Job>): Pick<RawFinding, "hitDeadline"> {
  const hasHit = ["Failed", "FailureTarget"].some((type) => conditionOf(job, type)?.reason === "DeadlineExceeded");
  return hasHit ? { hitDeadline: true } : {};
}

/**
 * Picks the failure to report for an Indexed Job. If one index fails for good, the others may wait for it until they
 * hit their deadline. The first crash is then the cause, rather than the last failure.
 */
function pickRootFailure(
  { status: { failedIndexes } }: DeepReadonly<Job>,
  pods: readonly DeepReadonly<Pod>[],
  last: PodFailure | undefined,
): PodFailure | undefined {
  if (!failedIndexes || last?.stopped?.reason !== "DeadlineExceeded") return last;
  const byIndex = Map.groupBy(
    pods.filter((pod) => hasIndexIn(pod, failedIndexes)),
    indexOfPod,
  );
  const ends = [...byIndex.values()].flatMap((indexPods) => lastFailureIn(indexPods) ?? []);
  const [first] = ends.toSorted((a, b) => a.atMs - b.atMs);
  return first && !first.stopped ? first : last;
}

/** Whether a later run that certainly does the same work has finished. */
function hasLaterRun(
  job: DeepReadonly<Job>,
  run: FinishedRun | undefined,
  record: RecordOfRuns,
  cluster: ClusterView,
): boolean {
  if (!run) return false;
  if (record.successAfter(run) || record.hasRememberedFailureAfter(run)) return true;
  if (!controllerOf(job)) return false;
  const { failures, lastSuccessMs } = historyAround(job, cluster);
  if (latestMs([failures.at(-1)?.createdAt]) >= run.laterFromMs) return true;
  // A CronJob may keep its failed Jobs longer than its successful ones.
  return latestMs([cronJobOf(job, cluster)?.status.lastSuccessfulTime]) > Math.max(run.endMs, lastSuccessMs);
}

/**
 * Returns the current streak of failures, from our record or from the CronJob, whichever is longer. A CronJob's
 * schedule and status also reveal runs from before our record began, and successes that we missed.
 */
function findStreak(
  job: DeepReadonly<Job>,
  recorded: FailureStreak | undefined,
  facts: CronJobFacts | undefined,
): FailureStreak | undefined {
  if (!facts) return recorded;
  const scheduled = failureStreak(toRun(job), facts);
  const { metadata, status } = facts.cronJob;
  const lastSuccessMs = latestMs([status.lastSuccessfulTime]);
  const isCurrent =
    recorded && recorded.since.sinceMs >= Math.max(lastSuccessMs, latestMs([metadata.creationTimestamp]));
  if (!isCurrent || recorded.count <= (scheduled?.count ?? 1)) return scheduled;
  return { ...recorded, lastSuccessMs: Math.max(lastSuccessMs, recorded.lastSuccessMs) };
}

interface FailureContext {
  readonly streak: FailureStreak | undefined;
  readonly facts: CronJobFacts | undefined;
  readonly cluster: ClusterView;
  readonly isDisrupted: boolean;
}

/**
 * Decides whether and when the failure should alert. The finding is only cleared by a Job that certainly does the same
 * work, but the alert also takes into account Jobs that merely appear to, such as those with similar generated names.
 */
function judgeByRhythm(
  job: DeepReadonly<Job>,
  run: FinishedRun,
  { streak, facts, cluster, isDisrupted }: FailureContext,
): Pick<RawFinding, "laterSuccess" | "alertsFromMs"> {
  const record = recordOfWork(job, cluster);
  const success = record.successAfter(run);
  if (success) return { laterSuccess: success.job };
  const graceMs = facts ? graceBySchedule(facts, run.createdMs) : graceByRecord(job, record);
  const firstMs = Math.min((facts ? streak?.since.sinceMs : record.failingSinceMs(run)) ?? run.endMs, run.endMs);
  // An eviction or a node's shutdown says nothing about the work, so a first such failure waits for the next run.
  const isOneLostRun = isDisrupted && firstMs === run.endMs && !isHook(job);
  const overdueMs = isOneLostRun ? nextRunOverdueMs(run, record, facts) : undefined;
  if (overdueMs !== undefined) return { alertsFromMs: Math.max(overdueMs, firstMs + (graceMs ?? 0)) };
  return graceMs === undefined ? {} : { alertsFromMs: firstMs + graceMs };
}
