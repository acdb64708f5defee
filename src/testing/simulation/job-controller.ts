// A small Job controller for the embedded cluster, which writes the same kind of statuses and Events as the real one.
//
// Suppose that a Job's pod fails. We count it, wait 10 s, and create another. Once the failures exceed `backoffLimit`,
// we set FailureTarget, delete the remaining pods, and set Failed only after they've terminated. Everything is derived
// from the Job and its pods, so nothing is remembered here. pod-runner.ts runs the pods.
import { formatTime } from "../../library/base/index.ts";
import {
  type Condition,
  controllerOf,
  isFinishedJob,
  isFinishedPod,
  type Job,
  type JobStatus,
  type Pod,
  resources,
} from "../../library/kube/index.ts";
import type { EmbeddedCluster } from "../embedded-cluster.ts";
import type { PodOutcome } from "./pod-outcome.ts";
import { type EventText, recordEvent } from "./record-event.ts";

const CONTROLLER = "kubernetes.io/job-controller";

/**
 * Reconciles one Job as the Job controller does: counts finished pods, checks whether the Job is finished, creates or deletes pods, and
 * updates the status. Returns the delay until the next reconcile in milliseconds.
 */
export function syncJob(cluster: EmbeddedCluster, key: string, outcomeOf: (job: Job) => PodOutcome): number {
  const job = cluster.objects.get(resources.jobs, key);
  if (!job || job.metadata.deletionTimestamp || (job.spec.managedBy ?? CONTROLLER) !== CONTROLLER) return NEVER;
  const pods = podsOf(cluster, job);
  const now = cluster.clock.now();
  if (isFinishedJob(job)) {
    for (const pod of pods) releasePod(cluster, pod);
    return NEVER;
  }
  const started = start(cluster, job, now);
  const count = countPods(pods);
  const counted = countFinished(cluster, started, count);
  const decision = decide(counted, count.active.length, now);
  if (decision) return finish(cluster, counted, count, decision);
  return managePods(cluster, counted, count, outcomeOf(counted));
}

const NEVER = Number.POSITIVE_INFINITY;

function hasCondition({ conditions = [] }: Pick<JobStatus, "conditions">, type: string): boolean {
  return conditions.some((condition) => condition.type === type && condition.status === "True");
}

function podsOf(cluster: EmbeddedCluster, { metadata: { uid } }: Job): Pod[] {
  return cluster.objects.where(resources.pods, (pod) => controllerOf(pod)?.uid === uid);
}

/** Sets the start time and the Suspended condition. */
function start(cluster: EmbeddedCluster, job: Job, now: number): Job {
  const { suspend = false } = job.spec;
  const isSuspended = hasCondition(job.status, "Suspended");
  if (suspend && !isSuspended) {
    record(cluster, job, "Normal", "Suspended", "Job suspended");
    const conditions = withCondition(job.status, ["Suspended", "True", "JobSuspended", "Job suspended"], now);
    return setStatus(cluster, job, { conditions, startTime: null });
  }
  if (!suspend && isSuspended) {
    record(cluster, job, "Normal", "Resumed", "Job resumed");
    const conditions = withCondition(job.status, ["Suspended", "False", "JobResumed", "Job resumed"], now);
    return setStatus(cluster, job, { conditions, startTime: formatTime(now) });
  }
  if (suspend || job.status.startTime) return job;
  return setStatus(cluster, job, { startTime: formatTime(now) });
}

/**
 * Counts finished pods in the real controller's three steps: list them in `uncountedTerminatedPods`, remove their
 * finalizers, and add them to the totals. That order keeps a crash from counting a pod twice.
 */
function countFinished(cluster: EmbeddedCluster, job: Job, { uncounted }: PodCount): Job {
  if (uncounted.length === 0) return job;
  // Pods that a suspension stopped do not count as failed.
  const evaluated = uncounted.filter((pod) => !(job.spec.suspend && pod.metadata.deletionTimestamp));
  const uids = (phase: string): string[] =>
    evaluated.filter((pod) => pod.status.phase === phase).map((pod) => pod.metadata.uid);
  const [succeeded, failed] = [uids("Succeeded"), uids("Failed")];
  const named = setStatus(cluster, job, { uncountedTerminatedPods: { succeeded, failed } });
  for (const pod of uncounted) releasePod(cluster, pod);
  return setStatus(cluster, named, {
    uncountedTerminatedPods: { succeeded: null, failed: null },
    ...(succeeded.length > 0 && { succeeded: (job.status.succeeded ?? 0) + succeeded.length }),
    ...(failed.length > 0 && { failed: (job.status.failed ?? 0) + failed.length }),
  });
}

/** Removes the tracking finalizer, if the pod still exists. */
export function releasePod(cluster: EmbeddedCluster, pod: Pod): void {
  const current = cluster.objects.get(resources.pods, pod.metadata);
  const finalizers = current?.metadata.finalizers ?? [];
  if (!finalizers.includes(TRACKING_FINALIZER)) return;
  const kept = finalizers.filter((finalizer) => finalizer !== TRACKING_FINALIZER);
  cluster.objects.patch(resources.pods, pod.metadata, { metadata: { finalizers: kept } });
}

/** Sets the interim condition first, and the final one after all pods have terminated. */
function finish(cluster: EmbeddedCluster, job: Job, count: PodCount, decision: Decision): number {
  const now = cluster.clock.now();
  const { interim, final, reason, message } = decision;
  for (const pod of count.active) deletePod(cluster, job, pod);
  const terminating = count.terminating + count.active.length;
  if (!hasCondition(job.status, interim) || terminating > 0) {
    const conditions = withCondition(job.status, [interim, "True", reason, message], now);
    setStatus(cluster, job, { conditions, active: null, ready: 0, terminating });
    return terminating > 0 ? NEVER : 0;
  }
  const conditions = withCondition(job.status, [final, "True", reason, message], now);
  const completionTime = final === "Complete" ? { completionTime: formatTime(now) } : {};
  setStatus(cluster, job, { conditions, ...completionTime, active: null, ready: 0, terminating: 0 });
  if (final === "Complete") record(cluster, job, "Normal", "Completed", "Job completed");
  else record(cluster, job, "Warning", reason, message);
  return NEVER;
}

/** Creates or deletes pods until the number of active pods is right. */
function managePods(cluster: EmbeddedCluster, job: Job, count: PodCount, outcome: PodOutcome): number {
  const now = cluster.clock.now();
  const { active, ready, terminating } = count;
  const missing = countWantedPods(job) - active.length;
  const surplus = missing < 0 ? active.slice(missing) : [];
  for (const pod of surplus) deletePod(cluster, job, pod);
  const waitMs = failureBackoffMs(job.status.failed ?? 0) - (now - lastFailure(cluster, job));
  const rejected = missing > 0 && waitMs <= 0 && outcome.end === "over-quota";
  if (rejected) rejectPod(cluster, job);
  const made = rejected || waitMs > 0 ? 0 : Math.max(missing, 0);
  for (let index = 0; index < made; index += 1) createPod(cluster, job);
  setStatus(cluster, job, {
    active: active.length + made - surplus.length || null,
    ready,
    terminating: terminating + surplus.length,
    uncountedTerminatedPods: {},
  });
  const again = rejected ? QUOTA_RETRY_MS : missing > 0 && waitMs > 0 ? waitMs : NEVER;
  return Math.min(again, deadlineLeftMs(job, now));
}

/** How soon we try again to create a pod that the simulated quota rejected. */
const QUOTA_RETRY_MS = 60_000;

function rejectPod(cluster: EmbeddedCluster, job: Job): void {
  const quota = "exceeded quota: compute, requested: pods=1, used: pods=10, limited: pods=10";
  const message = `Error creating: pods "${job.metadata.name}-" is forbidden: ${quota}`;
  record(cluster, job, "Warning", "FailedCreate", message);
}

/** Returns the time of the last pod failure, or 0. */
function lastFailure(cluster: EmbeddedCluster, job: Job): number {
  const ends = podsOf(cluster, job)
    .filter((pod) => pod.status.phase === "Failed")
    .map((pod) => Date.parse(pod.status.containerStatuses?.[0]?.state?.terminated?.finishedAt ?? ""));
  return Math.max(0, ...ends.filter((end) => !Number.isNaN(end)));
}

function createPod(cluster: EmbeddedCluster, job: Job): void {
  const template = (job.spec as { template?: { metadata?: object; spec?: object } }).template ?? {};
  const { name, namespace = "default", uid } = job.metadata;
  const owner = { apiVersion: "batch/v1", kind: "Job", name, uid, controller: true, blockOwnerDeletion: true };
  const pod = cluster.objects.create(resources.pods, {
    metadata: {
      ...template.metadata,
      generateName: `${name}-`,
      namespace,
      finalizers: [TRACKING_FINALIZER],
      ownerReferences: [owner],
    },
    spec: template.spec,
  });
  record(cluster, job, "Normal", "SuccessfulCreate", `Created pod: ${pod.metadata.name}`);
}

function deletePod(cluster: EmbeddedCluster, job: Job, pod: Pod): void {
  cluster.objects.delete(resources.pods, pod.metadata);
  record(cluster, job, "Normal", "SuccessfulDelete", `Deleted pod: ${pod.metadata.name}`);
}

function record(cluster: EmbeddedCluster, job: Job, type: EventText["type"], reason: string, message: string): void {
  recordEvent(cluster, "job-controller", "Job", job, { type, reason, message });
}

type NewCondition = readonly [type: string, status: string, reason: string, message: string];

function withCondition(
  { conditions = [] }: JobStatus,
  [type, status, reason, message]: NewCondition,
  now: number,
): Condition[] {
  if (conditions.some((condition) => condition.type === type && condition.status === status)) return conditions;
  const at = formatTime(now);
  const added = { type, status, lastProbeTime: at, lastTransitionTime: at, reason, message };
  return [...conditions.filter((condition) => condition.type !== type), added];
}

/** Null deletes a field. An unchanged status is not written. */
function setStatus(cluster: EmbeddedCluster, job: Job, status: Record<string, unknown>): Job {
  return cluster.objects.patch(resources.jobs, job.metadata, { status });
}

/** The pods of a Job by state. */
interface PodCount {
  readonly active: readonly Pod[];
  readonly terminating: number;
  readonly ready: number;
  /** Finished pods that the status does not count yet. */
  readonly uncounted: readonly Pod[];
}

function countPods(pods: readonly Pod[]): PodCount {
  const active = pods.filter((pod) => !isFinishedPod(pod) && !pod.metadata.deletionTimestamp);
  return {
    active,
    terminating: pods.filter((pod) => !isFinishedPod(pod) && pod.metadata.deletionTimestamp).length,
    ready: active.filter((pod) => hasCondition(pod.status, "Ready")).length,
    uncounted: pods.filter((pod) => isFinishedPod(pod) && pod.metadata.finalizers?.includes(TRACKING_FINALIZER)),
  };
}

/** Keeps a finished pod until the Job has counted it (KEP-2307). */
const TRACKING_FINALIZER = "batch.kubernetes.io/job-tracking";

interface Decision {
  readonly interim: "SuccessCriteriaMet" | "FailureTarget";
  readonly final: "Complete" | "Failed";
  readonly reason: string;
  readonly message: string;
}

const completed: Decision = {
  interim: "SuccessCriteriaMet",
  final: "Complete",
  reason: "CompletionsReached",
  message: "Reached expected number of succeeded pods",
};
const overBackoffLimit: Decision = {
  interim: "FailureTarget",
  final: "Failed",
  reason: "BackoffLimitExceeded",
  message: "Job has reached the specified backoff limit",
};
const overDeadline: Decision = {
  interim: "FailureTarget",
  final: "Failed",
  reason: "DeadlineExceeded",
  message: "Job was active longer than specified deadline",
};

/** Returns how the Job ends, or undefined if it continues. As in the real Job controller, failure takes precedence. */
function decide(job: Job, active: number, now: number): Decision | undefined {
  const { succeeded = 0, failed = 0 } = job.status;
  const { completions, backoffLimit = 6 } = job.spec;
  if (failed > backoffLimit) return overBackoffLimit;
  if (deadlineLeftMs(job, now) <= 0) return overDeadline;
  const enough = completions === undefined ? succeeded > 0 && active === 0 : succeeded >= completions;
  return enough ? completed : undefined;
}

/** Milliseconds until activeDeadlineSeconds expires. Infinite if it is not set or the Job is suspended. */
function deadlineLeftMs(job: Job, now: number): number {
  const { activeDeadlineSeconds, suspend } = job.spec;
  const { startTime } = job.status;
  if (activeDeadlineSeconds === undefined || suspend || !startTime) return Number.POSITIVE_INFINITY;
  return Date.parse(startTime) + activeDeadlineSeconds * 1_000 - now;
}

/** Returns the number of pods that should be active now. */
function countWantedPods(job: Job): number {
  const { suspend, parallelism = 1, completions } = job.spec;
  if (suspend) return 0;
  const { succeeded = 0 } = job.status;
  if (completions === undefined) return succeeded > 0 ? 0 : parallelism;
  return Math.min(parallelism, completions - succeeded);
}

/** Delay before the next pod after `failures` failed ones: 10 s, doubling up to 10 min. */
function failureBackoffMs(failures: number): number {
  return failures === 0 ? 0 : Math.min(10_000 * 2 ** (failures - 1), 600_000);
}
