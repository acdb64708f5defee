import {
  controllerOf,
  type DeepReadonly,
  isFinishedPod,
  type Job,
  type KubeObject,
  type Pod,
} from "../../../library/kube/index.ts";
import { annotationNames } from "../cluster/annotations.ts";
import { type ClusterView, lookupResources, type KueueWorkload } from "../cluster/cluster-view.ts";
import { bySince, type Since } from "../../findings/index.ts";
import { byOldest, conditionOf, isDeleting, isRunOfCronJob, isSuspended, startedSince, suspendedSince } from "./job.ts";
import { byPodName, podCreated } from "../pod/pod.ts";

/** Label of a Job, its owner or a pod with its Kueue LocalQueue. */
const QUEUE_LABEL = "kueue.x-k8s.io/queue-name";

/** Label of a Workload with the UID of the object that it represents, whatever its kind. */
const JOB_UID_LABEL = "kueue.x-k8s.io/job-uid";

/** Kueue cannot suspend a pod, so it holds it with this scheduling gate. */
export const ADMISSION_GATE = "kueue.x-k8s.io/admission";

/** Value of spec.managedBy for Jobs that run in another cluster. */
export const MULTIKUEUE = "kueue.x-k8s.io/multikueue";

/** Kueue starts an admitted Job within seconds, so its Workload is not worth a lookup before. */
const LOOKUP_AFTER_MS = 5 * 60_000;

/** Kueue may also manage Jobs without its queue label. Their Workload is looked up only when the Job would be reported as suspended. */
const LOOKUP_UNLABELED_AFTER_MS = 24 * 60 * 60_000;

/** A TrainJob owns a JobSet, which owns Jobs. */
const MAX_ANCESTORS = 3;

/** A Job that Kueue may hold back. */
export interface KueueWait extends Since {
  /** What Kueue holds: the suspended Job, an owner such as a JobSet, or a gated pod. */
  readonly held: "job" | "owner" | "pod";
  /** The LocalQueue. Not safe to print. */
  readonly queue: string | undefined;
  /** Null if there is none, undefined if that is not known. */
  readonly workload: DeepReadonly<KueueWorkload> | null | undefined;
}

/** Returns the wait of a Job that is suspended or has a pod behind Kueue's gate. Its Workload is looked up only after `lookupAfterMs`. */
export function kueueWaitOf(
  job: DeepReadonly<Job>,
  cluster: ClusterView,
  now: number,
  lookupAfterMs: number = LOOKUP_AFTER_MS,
): KueueWait | undefined {
  const start = waitStart(job, cluster, lookupAfterMs);
  if (!start) return undefined;
  const { since, pod, lookupMs } = start;
  const object = pod ?? job;
  const own = now < lookupMs ? undefined : workloadOf(object, cluster);
  const ownerWorkload = own === null && !pod ? workloadOfOwner(job, cluster) : undefined;
  const workload = ownerWorkload ?? own;
  const label = [object, ...ancestorsOf(job, cluster)].map(queueOf).find((name) => name !== undefined);
  const queue = workload?.spec.queueName ?? label;
  if (pod) return { ...since, held: "pod", queue, workload };
  const isOwnerHeld = workload ? workload === ownerWorkload : label !== queueOf(job);
  return { ...since, held: isOwnerHeld ? "owner" : "job", queue, workload };
}

/** Returns when to look up the Workload. */
export function workloadFrom(job: DeepReadonly<Job>, cluster: ClusterView): number | undefined {
  return waitStart(job, cluster, LOOKUP_AFTER_MS)?.lookupMs;
}

/** Whether Kueue should create a Workload for this Job itself, and not for an owner. */
export function needsOwnWorkload(job: DeepReadonly<Job>): boolean {
  return (
    queueOf(job) !== undefined &&
    !mayWaitWithOwner(job) &&
    kueueName(job, annotationNames.prebuiltWorkload) === undefined
  );
}

export function hasAdmissionGate(pod: DeepReadonly<Pod>): boolean {
  const isGated = pod.spec.schedulingGates?.some(({ name }) => name === ADMISSION_GATE) === true;
  return isGated && !isFinishedPod(pod) && !isDeleting(pod);
}

/** Whether the Workload is missing, unknown, or neither admitted nor finished. */
export function isUnadmitted({ workload }: KueueWait): boolean {
  return !workload || !conditionOf(workload, "Admitted", "Finished");
}

/** Whether Kueue has written nothing to the status of the Workload, although it is active. */
export function lacksStatus({ spec, status }: DeepReadonly<KueueWorkload>): boolean {
  return spec.active !== false && !status.conditions?.length && !status.admissionChecks?.length;
}

interface KueueWaitStart {
  readonly since: Since;
  /** The oldest gated pod. */
  readonly pod?: DeepReadonly<Pod>;
  readonly lookupMs: number;
}

function waitStart(job: DeepReadonly<Job>, cluster: ClusterView, lookupAfterMs: number): KueueWaitStart | undefined {
  if (isSuspended(job)) {
    const since = suspendedSince(job);
    const mayBeQueued = queueOf(job) !== undefined || job.spec.managedBy === MULTIKUEUE || mayWaitWithOwner(job);
    return since && { since, lookupMs: since.sinceMs + (mayBeQueued ? lookupAfterMs : LOOKUP_UNLABELED_AFTER_MS) };
  }
  const starts = cluster
    .podsOf(job.metadata.uid)
    .filter(hasAdmissionGate)
    .flatMap((pod) => {
      const since = podCreated(pod) ?? startedSince(job);
      return since ? { since, pod, lookupMs: since.sinceMs + lookupAfterMs } : [];
    });
  return starts.sort((a, b) => bySince(a.since, b.since) || byPodName(a.pod, b.pod))[0];
}

function queueOf({ metadata }: DeepReadonly<KubeObject>): string | undefined {
  return metadata.labels?.[QUEUE_LABEL];
}

/** Kueue queues each run of a CronJob, never the CronJob. */
function mayWaitWithOwner(job: DeepReadonly<Job>): boolean {
  return controllerOf(job) !== undefined && !isRunOfCronJob(job);
}

/** The owners that are cached, the nearest first. */
function ancestorsOf(job: DeepReadonly<Job>, cluster: ClusterView): readonly DeepReadonly<KubeObject>[] {
  const ancestors: DeepReadonly<KubeObject>[] = [];
  let owner = mayWaitWithOwner(job) ? cluster.ownerOf(job) : undefined;
  for (; owner && ancestors.length < MAX_ANCESTORS; owner = cluster.ownerOf(owner)) ancestors.push(owner);
  return ancestors;
}

/** Kueue reads the annotation first. */
function kueueName({ metadata }: DeepReadonly<KubeObject>, key: string): string | undefined {
  return metadata.annotations?.[key] || metadata.labels?.[key];
}

function workloadOf(object: DeepReadonly<KubeObject>, cluster: ClusterView): KueueWait["workload"] {
  const { namespace = "", uid } = object.metadata;
  const name = kueueName(object, annotationNames.podGroup);
  if (name === undefined) return workloadFor(uid, namespace, cluster);
  return cluster.find(lookupResources.workloads, { namespace, name });
}

/** Returns the Workload of the nearest owner that has one. The Jobs of such an owner have none of their own. */
function workloadOfOwner(job: DeepReadonly<Job>, cluster: ClusterView): DeepReadonly<KueueWorkload> | undefined {
  for (const child of mayWaitWithOwner(job) ? [job, ...ancestorsOf(job, cluster)] : []) {
    const owner = controllerOf(child);
    const workload = owner && workloadFor(owner.uid, job.metadata.namespace ?? "", cluster);
    if (workload) return workload;
  }
  return undefined;
}

function workloadFor(uid: string, namespace: string, cluster: ClusterView): KueueWait["workload"] {
  const workloads = cluster.byLabel(lookupResources.workloads, { namespace, label: JOB_UID_LABEL, value: uid });
  // After a change of its spec, a Job has two Workloads for a while.
  return workloads && (workloads.toSorted(byOldest).at(-1) ?? null);
}
