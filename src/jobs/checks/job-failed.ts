import { formatDuration, pluralize } from "../../base/index.ts";
import {
  type Condition,
  controllerOf,
  type CronJob,
  type DeepReadonly,
  isFinishedJob,
  type Job,
} from "../../kube/index.ts";
import type { Check } from "../check.ts";
import type { ClusterView } from "../cluster-view.ts";
import type { RawFinding } from "../finding.ts";
import type { Since } from "../since.ts";
import { describeExit, stepsAfterExit } from "../state/container-exit.ts";
import { conditionOf, createdMs, finishedSince, isRunOfCronJob, startedSince } from "../state/job.ts";
import { type ContainerFailure, failureOf, laterFailure, type PodFailure } from "../state/pod-failure.ts";
import { nameOf, quoted, readEvents } from "../text.ts";
import { warningAfter } from "../thresholds.ts";

const INFO_AFTER_MS = 24 * 60 * 60_000;

export const jobFailed: Check<Job> = {
  id: "job-failed",
  title: "Job has failed",
  description: "The newest finished run of an owner has failed, or a Job without an owner has.",
  detects: "The Job has the condition `Failed`, and no Job that its owner created later has finished.",
  healthyCase: "A pod has failed and its retry has succeeded, or a later run has succeeded.",
  explanation:
    "Kubernetes does not retry a failed Job, so its work is not done. The finding remains while the next run is in progress. It ends when that run finishes, or when the Job is deleted.",
  remedy: [
    "Read the log of the failed container: `stalewatch jobs --logs`.",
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
    const failed = conditionOf(job, "Failed");
    const since = failed && (finishedSince(job) ?? startedSince(job));
    if (!failed || !since || hasLaterRun(job, since.sinceMs, cluster)) return undefined;
    return {
      ...describeFailure(job, failed, cluster),
      ...since,
      state: "failed",
      infoFromMs: since.sinceMs + INFO_AFTER_MS,
    };
  },
};

function describeFailure(
  job: DeepReadonly<Job>,
  failed: DeepReadonly<Condition>,
  cluster: ClusterView,
): Omit<RawFinding, keyof Since> {
  const { uid } = job.metadata;
  const pods = cluster.podsOf(uid);
  const failure = pods.map(failureOf).reduce(laterFailure, cluster.lastFailureOf(uid));
  const pod = pods.find(({ metadata }) => metadata.name === failure?.pod);
  // An earlier attempt does not explain a deadline.
  const container = failed.reason === "DeadlineExceeded" ? undefined : failure?.container;
  const log = pod && container && { pod: pod.metadata.name, container: container.name, previous: container.previous };
  return {
    ...whyFailed(job, failed, failure),
    evidence: [
      `${nameOf("Job", job)}: ${conditionText(failed)}`,
      ...(failure ? [`Pod ${failure.pod}${pod ? "" : " (deleted)"}: ${whyPodFailed(failure).message}`] : []),
    ],
    next: log
      ? stepsAfterExit(pod, container.name, container, container.previous)
      : [pod ? readEvents("Pod", pod) : readEvents("Job", job)],
    ...(log && { log }),
    ...(container?.terminationMessage && { terminationMessage: container.terminationMessage }),
  };
}

/** Whether a later run of the Job's owner has finished. */
function hasLaterRun(job: DeepReadonly<Job>, failedMs: number, cluster: ClusterView): boolean {
  const owner = controllerOf(job);
  if (!owner) return false;
  // Other owners may create several Jobs for one run, so only those after the failure count.
  const created = isRunOfCronJob(job) ? createdMs(job) : Math.max(createdMs(job), failedMs - 1);
  if (cluster.jobsOf(owner.uid).findLast((run) => isFinishedJob(run) && createdMs(run) > created)) return true;
  // A CronJob may keep its failed Jobs longer than its successful ones.
  const cronJob = isRunOfCronJob(job) ? (cluster.ownerOf(job) as DeepReadonly<CronJob> | undefined) : undefined;
  const succeededAt = cronJob?.status.lastSuccessfulTime ?? "";
  const isEarlierRun = cluster.jobsOf(owner.uid).some(({ status }) => status.completionTime === succeededAt);
  return Date.parse(succeededAt) > failedMs && !isEarlierRun;
}

type Why = Pick<RawFinding, "reason" | "message">;

function whyFailed(
  { spec, status }: DeepReadonly<Job>,
  failed: DeepReadonly<Condition>,
  failure: PodFailure | undefined,
): Why {
  const { reason } = failed;
  if (reason === "DeadlineExceeded") {
    const { activeDeadlineSeconds: seconds } = spec;
    return {
      reason,
      message: `The Job exceeded its deadline${seconds ? ` of ${formatDuration(seconds * 1_000)}` : ""}`,
    };
  }
  if (failure) return whyPodFailed(failure);
  if (reason !== "BackoffLimitExceeded")
    return { reason: "Failed", message: `The Job has failed with ${conditionText(failed)}` };
  const pods = pluralize(status.failed ?? 0, "failed pod");
  return { reason, message: `The Job reached its backoff limit with ${pods}; no pod shows the exit code` };
}

function conditionText({ reason, message }: DeepReadonly<Condition>): string {
  return `${quoted(reason) || "no reason"}${message ? `: ${quoted(message)}` : ""}`;
}

function whyPodFailed({ stopped, container }: PodFailure): Why {
  if (container && !stopped) return whyContainerFailed(container);
  const { reason = "", message = "" } = stopped ?? {};
  if (reason === "DeadlineExceeded") return { reason, message: "The pod exceeded its own activeDeadlineSeconds" };
  const details = message && `: ${message}`;
  if (reason.startsWith("Evict")) return { reason: "Evicted", message: `The pod was evicted${details}` };
  return { reason: "PodFailed", message: `The pod failed with ${reason}${details}` };
}

function whyContainerFailed(container: ContainerFailure): Why {
  const reason = container.reason === "OOMKilled" ? container.reason : "Error";
  return { reason, message: `Container ${container.name} ${describeExit(container)}` };
}
