import { compareText } from "../../../library/base/index.ts";
import {
  type Condition,
  type DeepReadonly,
  isFinishedPod,
  type Job,
  type Pod,
  type PodContainer,
} from "../../../library/kube/index.ts";
import type { ClusterView } from "../cluster/cluster-view.ts";
import { bySinceAndPod, latestOf, type Since, sinceOf } from "../../findings/index.ts";
import { conditionOf, isDeleting } from "../job/job.ts";

/** The Job controller removes this finalizer from a pod after it has counted the pod in the Job's status. */
export const TRACKING_FINALIZER = "batch.kubernetes.io/job-tracking";

/** Sorts pods by name, because a `ClusterView` returns them in no particular order. */
export function byPodName({ metadata: a }: DeepReadonly<Pod>, { metadata: b }: DeepReadonly<Pod>): number {
  return compareText(a.name, b.name);
}

export function isTracked({ metadata }: DeepReadonly<Pod>): boolean {
  return metadata.finalizers?.includes(TRACKING_FINALIZER) === true;
}

/** Whether a pod of the Job runs, may still start, or is terminating. */
export function hasUnfinishedPods(job: DeepReadonly<Job>, cluster: ClusterView): boolean {
  return cluster.podsOf(job.metadata.uid).some((pod) => !isFinishedPod(pod));
}

/** Whether all containers run and have never restarted, so nothing about the pod can explain a stuck Job. */
export function isRunningNormally(pod: DeepReadonly<Pod>): boolean {
  const { phase, reason, containerStatuses, initContainerStatuses } = pod.status;
  if (phase !== "Running" || reason !== undefined || isDeleting(pod) || !containerStatuses) return false;
  return (
    containerStatuses.every(({ state, restartCount }) => state?.running && !restartCount) &&
    !initContainerStatuses?.some(({ state, restartCount }) => state?.waiting ?? restartCount) &&
    !isMarkedNotReady(pod)
  );
}

/** Whether the node controller has set Ready to False. The kubelet would give a reason, and mark the containers as not ready too. */
export function isMarkedNotReady({ status: { conditions, containerStatuses } }: DeepReadonly<Pod>): boolean {
  const ready = conditions?.find(({ type }) => type === "Ready");
  if (ready?.status !== "False" || (ready.reason ?? "NodeNotReady") !== "NodeNotReady") return false;
  return Boolean(containerStatuses?.length && containerStatuses.every((container) => container.ready));
}

/** Whether this init container keeps running next to the main containers. */
export function isNativeSidecar({ spec }: DeepReadonly<Pod>, name: string): boolean {
  return spec.initContainers?.find((container) => container.name === name)?.restartPolicy === "Always";
}

export function containerOf({ spec }: DeepReadonly<Pod>, name: string): DeepReadonly<PodContainer> | undefined {
  return [...(spec.initContainers ?? []), ...(spec.containers ?? [])].find((container) => container.name === name);
}

/** Whether a deletion is about to end the pod's problems. Not so after an eviction by a taint: on a lost node, the pod stays as it is. */
export function isLeaving(pod: DeepReadonly<Pod>): boolean {
  return isDeleting(pod) && !isEvictedByTaint(pod);
}

export function isEvictedByTaint(pod: DeepReadonly<Pod>): boolean {
  return conditionOf(pod, "DisruptionTarget")?.reason === "DeletionByTaintManager";
}

export function podCreated({ metadata }: DeepReadonly<Pod>): Since | undefined {
  return sinceOf(metadata.creationTimestamp, "pod metadata.creationTimestamp");
}

/** When the kubelet accepted the pod, or else when the pod was created. */
export function podStart(pod: DeepReadonly<Pod>): Since | undefined {
  return sinceOf(pod.status.startTime, "pod status.startTime") ?? podCreated(pod);
}

/** When the last container of a finished pod terminated. For a pod without one, such as an evicted pod, its last condition change. */
export function endOf(pod: DeepReadonly<Pod>): Since | undefined {
  const { status } = pod;
  const statuses = [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])];
  const ended = statuses.map(({ state }) =>
    sinceOf(state?.terminated?.finishedAt, "pod status: end of its containers"),
  );
  const changed = status.conditions?.map(({ lastTransitionTime }) => sinceOf(lastTransitionTime, "pod conditions"));
  return latestOf(...ended) ?? latestOf(...(changed ?? [])) ?? podCreated(pod);
}

/**
 * Returns finished pods that the Job's status does not mention. Pods without the finalizer come from old clusters or from dumps. Such
 * pods are returned only if there are more of them than the status counts. A podFailurePolicy may ignore any number of failures.
 */
export function unnoticedPods(job: DeepReadonly<Job>, cluster: ClusterView): readonly DeepReadonly<Pod>[] {
  const { uncountedTerminatedPods: uncounted, succeeded = 0, failed = 0 } = job.status;
  const listed = new Set([...(uncounted?.succeeded ?? []), ...(uncounted?.failed ?? [])]);
  const finished = cluster
    .podsOf(job.metadata.uid)
    .filter((pod) => isFinishedPod(pod) && !listed.has(pod.metadata.uid));
  const tracked = finished.filter(isTracked);
  if (tracked.length > 0) return tracked;
  const mayIgnore = job.spec.podFailurePolicy !== undefined;
  const countable = mayIgnore ? finished.filter(({ status }) => status.phase === "Succeeded") : finished;
  return countable.length > succeeded + (mayIgnore ? 0 : failed) ? countable : [];
}

/** Whether a failed pod may have been deleted. The Job controller then waits in a backoff whose start no object shows. */
export function mayHaveLostFailure(job: DeepReadonly<Job>, cluster: ClusterView): boolean {
  const failed = cluster.podsOf(job.metadata.uid).filter(({ status }) => status.phase === "Failed");
  return job.spec.podFailurePolicy !== undefined || failed.length < (job.status.failed ?? 0);
}

interface UnschedulablePod extends Since {
  readonly pod: DeepReadonly<Pod>;
  readonly condition: DeepReadonly<Condition>;
}

/** Returns the Job's pods that fit no node or wait for a volume, the oldest first. */
export function unschedulablePods(job: DeepReadonly<Job>, cluster: ClusterView): readonly UnschedulablePod[] {
  return cluster
    .podsOf(job.metadata.uid)
    .flatMap((pod) => {
      const condition = pod.status.conditions?.find(({ type }) => type === "PodScheduled");
      const since = sinceOf(condition?.lastTransitionTime, "pod condition PodScheduled");
      if (condition?.status !== "False" || !since || isDeleting(pod)) return [];
      // The scheduler gives up with an error if a volume is not provisioned in time.
      const awaitsVolume = condition.reason === "SchedulerError" && claimProblem(condition) !== undefined;
      if (condition.reason !== "Unschedulable" && !awaitsVolume) return [];
      return { pod, condition, ...since };
    })
    .toSorted(bySinceAndPod);
}

/**
 * Returns the problem with a volume claim that the scheduler reports. A claim that waits for its first consumer is not a problem: the
 * scheduler assigns the pod to a node, and the claim is bound there.
 */
export function claimProblem({
  message = "",
}: DeepReadonly<Condition>): "VolumeClaimNotBound" | "VolumeClaimNotFound" | undefined {
  if (/unbound immediate PersistentVolumeClaims|binding volumes: /.test(message)) return "VolumeClaimNotBound";
  return /persistentvolumeclaim "[^"]*" (?:not found|is being deleted|bound to non-existent)/.test(message)
    ? "VolumeClaimNotFound"
    : undefined;
}
