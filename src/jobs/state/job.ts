import {
  apiVersionOf,
  type Condition,
  controllerOf,
  type DeepReadonly,
  type Job,
  type KubeObject,
  resources,
} from "../../kube/index.ts";
import { type ClusterView, lookupResources, type Workload } from "../cluster-view.ts";
import { type Since, sinceOf } from "../since.ts";

/** Returns the condition of one of these types whose status is True. */
export function conditionOf(
  { status }: DeepReadonly<{ status: { conditions?: Condition[] } }>,
  ...types: readonly string[]
): DeepReadonly<Condition> | undefined {
  return status.conditions?.find((condition) => condition.status === "True" && types.includes(condition.type));
}

export function isDeleting(object: DeepReadonly<KubeObject>): boolean {
  return object.metadata.deletionTimestamp !== undefined;
}

/** The Job has succeeded or failed, but becomes Complete or Failed only after all its pods have terminated and are counted. */
export function isFinishing(job: DeepReadonly<Job>): boolean {
  return conditionOf(job, "SuccessCriteriaMet", "FailureTarget") !== undefined;
}

/** A suspended Job has no pods, and its deadline does not run. */
export function isSuspended(job: DeepReadonly<Job>): boolean {
  return job.spec.suspend === true;
}

/** The Job controller waits no longer than this after a pod has failed. */
export const MAX_BACKOFF_MS: number = 10 * 60_000;

/** Value of spec.managedBy for the built-in Job controller (KEP-4368). */
const BUILT_IN_CONTROLLER = "kubernetes.io/job-controller";

/** The built-in Job controller ignores the Job. */
export function isManagedElsewhere(job: DeepReadonly<Job>): boolean {
  return job.spec.managedBy !== undefined && job.spec.managedBy !== BUILT_IN_CONTROLLER;
}

/** No controller has updated the status. The API server creates it empty. */
export function hasEmptyStatus(job: DeepReadonly<Job>): boolean {
  return Object.values(job.status).every((value: unknown) => Array.isArray(value) && value.length === 0);
}

export function isRunOfCronJob(job: DeepReadonly<Job>): boolean {
  const owner = controllerOf(job);
  return owner?.kind === resources.cronJobs.kind && owner.apiVersion === apiVersionOf(resources.cronJobs);
}

/** Returns NaN if the time is missing or invalid. */
export function createdMs({ metadata }: DeepReadonly<Job>): number {
  return Date.parse(metadata.creationTimestamp ?? "");
}

/** When the Job became Complete or Failed. */
export function finishedSince(job: DeepReadonly<Job>): Since | undefined {
  const finished = conditionOf(job, "Complete", "Failed");
  return sinceOf(finished?.lastTransitionTime, `Job condition ${finished?.type}`);
}

/** When the Job was suspended. If it was created suspended, the condition may be missing. */
export function suspendedSince(job: DeepReadonly<Job>): Since | undefined {
  const suspended = conditionOf(job, "Suspended");
  return (
    sinceOf(suspended?.lastTransitionTime, "Job condition Suspended") ??
    sinceOf(job.metadata.creationTimestamp, "Job metadata.creationTimestamp")
  );
}

/** When the Job started or resumed, or else when it was created. */
export function startedSince(job: DeepReadonly<Job>): Since | undefined {
  return (
    sinceOf(job.status.startTime, "Job status.startTime") ??
    sinceOf(job.metadata.creationTimestamp, "Job metadata.creationTimestamp")
  );
}

/** Returns how long a successful Job ran, in milliseconds. Undefined for all others. */
export function runDuration(job: DeepReadonly<Job>): number | undefined {
  const { startTime = "", completionTime = "" } = job.status;
  const ms = Date.parse(completionTime) - Date.parse(startTime);
  return conditionOf(job, "Complete") && ms >= 0 ? ms : undefined;
}

/** Label of a Job with its Kueue LocalQueue. */
const QUEUE_LABEL = "kueue.x-k8s.io/queue-name";

/** Label of a Kueue Workload with the UID of its Job. */
const JOB_UID_LABEL = "kueue.x-k8s.io/job-uid";

/** Value of spec.managedBy for Jobs that run in another cluster. */
export const MULTIKUEUE = "kueue.x-k8s.io/multikueue";

/** Returns the LocalQueue that the Job's label names. */
export function queueOf({ metadata }: DeepReadonly<KubeObject>): string | undefined {
  return metadata.labels?.[QUEUE_LABEL];
}

/** Kueue starts an admitted Job within seconds, so its Workload is not worth a lookup before. */
const LOOKUP_AFTER_MS = 5 * 60_000;

/** Kueue may also manage Jobs without the label. Their Workload matters when the Job would be reported as suspended. */
const LOOKUP_UNLABELED_AFTER_MS = 24 * 60 * 60_000;

/** Returns when to look up the Workload of a suspended Job. */
export function workloadFrom(job: DeepReadonly<Job>): number | undefined {
  const since = suspendedSince(job)?.sinceMs;
  const isKueues = queueOf(job) !== undefined || job.spec.managedBy === MULTIKUEUE;
  return since && since + (isKueues ? LOOKUP_AFTER_MS : LOOKUP_UNLABELED_AFTER_MS);
}

/** Returns the Workload of a suspended Job, null if it has none, or undefined if that is not known. */
export function workloadOf(
  job: DeepReadonly<Job>,
  cluster: ClusterView,
  now: number,
): DeepReadonly<Workload> | null | undefined {
  const from = workloadFrom(job);
  if (from === undefined || now < from) return undefined;
  const { namespace = "", uid } = job.metadata;
  const workloads = cluster.byLabel(lookupResources.workloads, namespace, JOB_UID_LABEL, uid);
  return workloads && (workloads.toSorted(newestFirst)[0] ?? null);
}

/** After a change of the Job's spec, the Job has two Workloads for a while. */
function newestFirst({ metadata: a }: DeepReadonly<Workload>, { metadata: b }: DeepReadonly<Workload>): number {
  const key = ({ creationTimestamp = "", name }: typeof a): string => `${creationTimestamp} ${name}`;
  return key(a) < key(b) ? 1 : -1;
}
