// Lists which checks run on each kind of object, and in which order.
//
// Several checks often match at once. A Job whose pod can't pull its image is also making no progress, but `image-pull`
// comes first, because it names the cause. So put a new check before any vaguer one that would match the same Job. A
// check only gets into the `checks` list if it's in one of these orders. `CheckStage` explains the flags.
import { compareText } from "../library/base/index.ts";
import {
  controllerOf,
  type CronJob,
  type DeepReadonly,
  isFinishedJob,
  type Job,
  type Lease,
  type Pod,
  resources,
} from "../library/kube/index.ts";
import {
  captfOwners,
  type ClusterView,
  hasAdmissionGate,
  hasUnfinishedPods,
  hasUnreadPods,
  isDeleting,
  isFinishing,
  isManagedElsewhere,
  isRemovedByTtl,
  isRunningNormally,
  isRunOfCronJob,
  isSuspended,
  isTracked,
  lacksSomePods,
  type OwnerObject,
  type OwnerRules,
  type KueueWorkload,
} from "../cluster/objects/index.ts";
import { jobNotCreated } from "./owners/job-not-created.ts";
import { indexFailed } from "./running/index-failed.ts";
import { jobRecreated } from "./running/job-recreated.ts";
import { admissionDenied } from "./without-pods/admission-denied.ts";
import { containerConfig } from "./starting/container-config.ts";
import { noAnswer, objectFailing, writeLoop } from "./controller-checks.ts";
import { crashLoop } from "./running/crash-loop.ts";
import { cronJobSuspended } from "./cronjobs/cronjob-suspended.ts";
import { deadlineIgnored } from "./running/deadline-ignored.ts";
import type { CheckInfo, CheckStage } from "./definition.ts";
import { evictionLoop } from "./running/eviction-loop.ts";
import { failureNotRecorded } from "./ending/failure-not-recorded.ts";
import { imagePull } from "./starting/image-pull.ts";
import { indexesBlocked } from "./without-pods/indexes-blocked.ts";
import { initContainer } from "./starting/init-container.ts";
import { jobDeletionBlocked } from "./ending/job-deletion-blocked.ts";
import { jobFailed } from "./ending/job-failed.ts";
import { jobIgnored } from "./without-pods/job-ignored.ts";
import { kueueInadmissible } from "./suspended/kueue-inadmissible.ts";
import { kueueQuotaLeak } from "./suspended/kueue-quota-leak.ts";
import { kueueSuspended } from "./suspended/kueue-suspended.ts";
import { longRunning, longRunningFirstRun, longRunningPastThreshold } from "./running/long-running.ts";
import { managerInactive } from "./without-pods/manager-inactive.ts";
import { missedRuns } from "./cronjobs/missed-runs.ts";
import { missingJob } from "./owners/missing-job.ts";
import { multikueueSync } from "./suspended/multikueue-sync.ts";
import { nameConflict } from "./owners/name-conflict.ts";
import { noPods } from "./without-pods/no-pods.ts";
import { noProgress } from "./no-progress.ts";
import { noSuccess } from "./cronjobs/no-success.ts";
import { orphanFinalizer } from "./ending/orphan-finalizer.ts";
import { ownerDeletionBlocked } from "./owners/owner-deletion-blocked.ts";
import { ownerStatus } from "./owners/owner-status.ts";
import { podNotTerminatingOrphanPod, podNotTerminating } from "./ending/pod-not-terminating.ts";
import { podReplacement } from "./ending/pod-replacement.ts";
import { queuedOwner, queued } from "./suspended/queued.ts";
import { quotaExceeded } from "./without-pods/quota-exceeded.ts";
import { runBlocked, runBlockedJob } from "./cronjobs/run-blocked.ts";
import { runOverdue, runOverdueOwner } from "./cronjobs/run-overdue.ts";
import { serviceAccountMissing } from "./without-pods/service-account-missing.ts";
import { sidecarNotExiting } from "./running/sidecar-not-exiting.ts";
import { staleActiveJobs } from "./cronjobs/stale-active-jobs.ts";
import { staleLock, staleLockOwner } from "./owners/stale-lock.ts";
import { staleStatus } from "./running/stale-status.ts";
import { successNotRecorded } from "./ending/success-not-recorded.ts";
import { successOverdue } from "./cronjobs/success-overdue.ts";
import { suspended } from "./suspended/suspended.ts";
import { tooManyJobs } from "./cronjobs/too-many-jobs.ts";
import { tooManyPods } from "./running/too-many-pods.ts";
import { trackingFinalizerOrphanPod, trackingFinalizer } from "./ending/tracking-finalizer.ts";
import { ttlIgnored } from "./ending/ttl-ignored.ts";
import { uncountedPods } from "./running/uncounted-pods.ts";
import { unkillableProcessOrphanPod, unkillableProcess } from "./ending/unkillable-process.ts";
import { unschedulable } from "./starting/unschedulable.ts";
import { volumeMount } from "./starting/volume-mount.ts";

const abnormalPods: Pick<CheckStage<Job>, "stage" | "applies"> = {
  stage: "has pods that are not running normally",
  applies: (job, cluster) => !cluster.podsOf(job.metadata.uid).every(isRunningNormally),
};

/** Reports failed Jobs. A TTL does not undo a failure, so this stage also runs after the stage "being deleted". */
const result: CheckStage<Job> = {
  stage: "finished",
  applies: (job) => isFinishedJob(job) && (!isDeleting(job) || isRemovedByTtl(job)),
  checks: [jobFailed],
  final: true,
  general: true,
};

/** The checks for a failed Job that has been deleted, and is still remembered. */
export const removedJobOrder: readonly CheckStage<Job>[] = [{ ...result, applies: isFinishedJob }];

/**
 * The checks for a Job, from the most certain explanation to the least certain one. `evaluateObject` reports the first finding that is
 * old enough, together with a second problem of other pods.
 */
export const jobOrder: readonly CheckStage<Job>[] = [
  { stage: "being deleted", applies: isDeleting, checks: [orphanFinalizer, jobDeletionBlocked], final: true },
  { stage: "finished", applies: isFinishedJob, checks: [ttlIgnored, trackingFinalizer], final: false },
  result,
  { stage: "has pods that were not read", applies: hasUnreadPods, checks: [longRunning], final: true },
  {
    stage: "finishing",
    applies: isFinishing,
    checks: [failureNotRecorded, successNotRecorded],
    final: true,
  },
  { stage: "has uncounted pods", applies: hasUncountedPods, checks: [uncountedPods], final: false },
  { stage: "has terminating pods", applies: hasTerminatingPods, checks: [podReplacement], final: false },
  {
    stage: "suspended",
    applies: isSuspended,
    checks: [multikueueSync, kueueSuspended, kueueInadmissible, queued, suspended],
    final: true,
  },
  {
    stage: "managed by another controller",
    applies: isManagedElsewhere,
    checks: [managerInactive],
    final: true,
  },
  { stage: "has pods", applies: hasPods, checks: [tooManyPods], final: false },
  {
    stage: "has no unfinished pods",
    applies: (job, cluster) => !hasUnfinishedPods(job, cluster),
    checks: [quotaExceeded, serviceAccountMissing, admissionDenied, indexesBlocked, jobIgnored, noPods],
    final: false,
  },
  {
    stage: "has only some of its pods",
    applies: lacksSomePods,
    checks: [quotaExceeded, serviceAccountMissing, admissionDenied],
    final: false,
    partial: true,
  },
  { stage: "any", applies: () => true, checks: [jobRecreated], final: false },
  { ...abnormalPods, checks: [unkillableProcess, podNotTerminating], final: false },
  { ...abnormalPods, checks: [imagePull], final: false, partial: true },
  { ...abnormalPods, checks: [containerConfig], final: false, partial: true },
  { ...abnormalPods, checks: [volumeMount], final: false, partial: true },
  { ...abnormalPods, checks: [unschedulable], final: false, partial: true },
  { ...abnormalPods, checks: [initContainer], final: false, partial: true },
  { ...abnormalPods, checks: [sidecarNotExiting], final: false },
  { stage: "any", applies: () => true, checks: [staleStatus], final: false },
  { stage: "any", applies: () => true, checks: [deadlineIgnored], final: false },
  { stage: "any", applies: () => true, checks: [indexFailed], final: false, partial: true },
  { stage: "any", applies: () => true, checks: [crashLoop], final: false, partial: true },
  { stage: "any", applies: () => true, checks: [longRunning], final: false },
  { stage: "waits for its next step", applies: isWaiting, checks: [noProgress], final: true, general: true },
  {
    stage: "has pods behind Kueue's admission gate",
    applies: hasQueuedPods,
    checks: [kueueSuspended, kueueInadmissible, queued],
    final: true,
    general: true,
  },
  // Last, because their findings are `info` and must hide no other.
  {
    stage: "has a pod failure policy",
    applies: mayIgnoreEvictions,
    checks: [evictionLoop],
    final: true,
    general: true,
  },
  {
    stage: "is a running Job of a CronJob",
    applies: (job) => isRunOfCronJob(job) && (job.status.active ?? 0) > 0 && !isFinishedJob(job) && !isDeleting(job),
    checks: [runBlockedJob],
    final: true,
    general: true,
    stateless: true,
  },
  {
    stage: "has a ready pod",
    applies: (job) => Boolean(job.status.ready) && !isFinishing(job) && isUnderWay(job),
    checks: [longRunningFirstRun, longRunningPastThreshold],
    final: true,
    general: true,
    stateless: true,
  },
];

function isUnderWay(job: DeepReadonly<Job>): boolean {
  return !isFinishedJob(job) && !isDeleting(job) && !isSuspended(job);
}

function mayIgnoreEvictions(job: DeepReadonly<Job>): boolean {
  return job.spec.podFailurePolicy !== undefined && isUnderWay(job);
}

function hasQueuedPods(job: DeepReadonly<Job>, cluster: ClusterView): boolean {
  return cluster.podsOf(job.metadata.uid).some(hasAdmissionGate) && isWaiting(job, cluster) && !isFinishing(job);
}

function isWaiting(job: DeepReadonly<Job>, cluster: ClusterView): boolean {
  if (!isUnderWay(job)) return false;
  return isFinishing(job) || !hasPods(job, cluster) || abnormalPods.applies(job, cluster);
}

function hasPods(job: DeepReadonly<Job>, cluster: ClusterView): boolean {
  return cluster.podsOf(job.metadata.uid).length > 0;
}

function hasTerminatingPods(job: DeepReadonly<Job>): boolean {
  return (job.status.terminating ?? 0) > 0;
}

function hasUncountedPods(job: DeepReadonly<Job>): boolean {
  return job.status.uncountedTerminatedPods !== undefined;
}

/** The checks for pods whose Job no longer exists. Problems of all other pods are reported for their Job. */
export const podOrder: readonly CheckStage<Pod>[] = [
  {
    stage: "being deleted, and its Job no longer exists",
    applies: (pod, cluster) => isDeleting(pod) && isOrphan(pod, cluster),
    checks: [trackingFinalizerOrphanPod, unkillableProcessOrphanPod, podNotTerminatingOrphanPod],
    final: true,
  },
];

function isOrphan(pod: DeepReadonly<Pod>, cluster: ClusterView): boolean {
  const owner = controllerOf(pod);
  if (!owner) return isTracked(pod);
  const { namespace = "" } = pod.metadata;
  if (owner.kind !== "Job") return false;
  const job = cluster.find(resources.jobs, { namespace, name: owner.name });
  return job === null || (job !== undefined && job.metadata.uid !== owner.uid);
}

/** The checks for CronJobs. A stale status or an active run explains why no run starts, so those come before `run-overdue`. */
export const cronJobOrder: readonly CheckStage<CronJob>[] = [
  { stage: "being deleted", applies: isDeleting, checks: [], final: true },
  { stage: "any", applies: () => true, checks: [staleActiveJobs], final: false },
  { stage: "any", applies: () => true, checks: [tooManyJobs], final: false },
  { stage: "any", applies: () => true, checks: [runBlocked, missedRuns, runOverdue], final: false },
  { stage: "any", applies: () => true, checks: [noSuccess], final: false },
  { stage: "any", applies: () => true, checks: [successOverdue, cronJobSuspended], final: false, stateless: true },
];

export const leaseOrder: readonly CheckStage<Lease>[] = [
  { stage: "being deleted", applies: isDeleting, checks: [], final: true },
  { stage: "any", applies: () => true, checks: [staleLock], final: false },
];

/** The checks for owners of the type that the rules describe. */
export function ownerOrder(rules: OwnerRules): readonly CheckStage<OwnerObject>[] {
  return [
    { stage: "any", applies: () => true, checks: [staleLockOwner(rules)], final: false },
    { stage: "being deleted", applies: isDeleting, checks: [ownerDeletionBlocked(rules)], final: true },
    { stage: "any", applies: () => true, checks: [missingJob(rules)], final: false },
    { stage: "any", applies: () => true, checks: [nameConflict(rules)], final: false },
    { stage: "any", applies: () => true, checks: [jobNotCreated(rules)], final: false },
    { stage: "any", applies: () => true, checks: [ownerStatus(rules)], final: false },
    { stage: "any", applies: () => true, checks: [runOverdueOwner(rules)], final: false },
    { stage: "any", applies: () => true, checks: [queuedOwner(rules)], final: false },
  ];
}

/** The checks for Workloads of Kueue. */
export const workloadOrder: readonly CheckStage<KueueWorkload>[] = [
  { stage: "any", applies: () => true, checks: [kueueQuotaLeak], final: true },
];

const all: readonly CheckInfo[] = [
  ...jobOrder,
  ...podOrder,
  ...workloadOrder,
  ...cronJobOrder,
  ...leaseOrder,
  // The rules do not change the description of a check.
  ...captfOwners.slice(0, 1).flatMap(ownerOrder),
].flatMap<CheckInfo>((stage) => stage.checks);

/** Describes every check once, although some apply to several resource types. Sorted by id. */
export const checks: readonly CheckInfo[] = [...new Map(all.map((check) => [check.id, check])).values()].toSorted(
  (a, b) => compareText(a.id, b.id),
);

/** `checks` and the two checks of controllers. Thresholds and silences can name each of them. */
export const allChecks: readonly CheckInfo[] = [...checks, noAnswer, objectFailing, writeLoop].toSorted((a, b) =>
  compareText(a.id, b.id),
);
