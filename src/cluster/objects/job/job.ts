import { compareText } from "../../../library/base/index.ts";
import {
  type Condition,
  controllerOf,
  type DeepReadonly,
  isFinishedJob,
  type Job,
  type KubeObject,
  resources,
} from "../../../library/kube/index.ts";
import { afterSince, type Since, sinceOf } from "../../findings/index.ts";

/** Returns the condition of one of these types whose status is True. */
export function conditionOf(
  { status }: DeepReadonly<{ status: { conditions?: Condition[] } }>,
  ...types: readonly string[]
): DeepReadonly<Condition> | undefined {
  return status.conditions?.find((condition) => condition.status === "True" && types.includes(condition.type));
}

const KNOWN_CONDITIONS: ReadonlySet<string> = new Set([
  "Complete",
  "Failed",
  "FailureTarget",
  "SuccessCriteriaMet",
  "Suspended",
]);

/** Returns a true condition that no check knows, such as `SchedulingBlocked`, which Kubernetes 1.38 has added. */
export function unknownConditionOf({ status }: DeepReadonly<Job>): DeepReadonly<Condition> | undefined {
  return status.conditions?.find(({ type, status }) => status === "True" && !KNOWN_CONDITIONS.has(type));
}

export function isDeleting(object: DeepReadonly<KubeObject>): boolean {
  return object.metadata.deletionTimestamp !== undefined;
}

/** Whether the Job's result is decided. It becomes Complete or Failed only after all its pods have terminated and are counted. */
export function isFinishing(job: DeepReadonly<Job>): boolean {
  return conditionOf(job, "SuccessCriteriaMet", "FailureTarget") !== undefined;
}

export function isSuspended(job: DeepReadonly<Job>): boolean {
  return job.spec.suspend === true;
}

/** The longest time that the Job controller waits before it replaces a failed pod. */
export const MAX_BACKOFF_MS: number = 10 * 60_000;

/** Value of spec.managedBy for the built-in Job controller (KEP-4368). */
const BUILT_IN_CONTROLLER = "kubernetes.io/job-controller";

/** Whether `spec.managedBy` names another controller, so the built-in one ignores the Job. */
export function isManagedElsewhere(job: DeepReadonly<Job>): boolean {
  return job.spec.managedBy !== undefined && job.spec.managedBy !== BUILT_IN_CONTROLLER;
}

/** Whether no controller has updated the status. The API server creates it empty. */
export function hasEmptyStatus(job: DeepReadonly<Job>): boolean {
  return Object.values(job.status).every((value: unknown) => Array.isArray(value) && value.length === 0);
}

export function isRunOfCronJob(job: DeepReadonly<Job>): boolean {
  const owner = controllerOf(job);
  // Before Kubernetes 1.21, the controller wrote batch/v1beta1.
  return owner?.kind === resources.cronJobs.kind && owner.apiVersion.startsWith(`${resources.cronJobs.group}/`);
}

/** Returns the creation time in milliseconds, or NaN if it is missing or invalid. */
export function createdMs({ metadata }: DeepReadonly<KubeObject>): number {
  return Date.parse(metadata.creationTimestamp ?? "");
}

export function createdSince({ metadata }: DeepReadonly<Job>): Since | undefined {
  return sinceOf(metadata.creationTimestamp, "Job metadata.creationTimestamp");
}

/** When the Job became Complete or Failed. */
export function finishedSince(job: DeepReadonly<Job>): Since | undefined {
  const finished = conditionOf(job, "Complete", "Failed");
  return sinceOf(finished?.lastTransitionTime, `Job condition ${finished?.type}`);
}

export function ttlExpiry(job: DeepReadonly<Job>): Since | undefined {
  const { ttlSecondsAfterFinished } = job.spec;
  if (ttlSecondsAfterFinished === undefined) return undefined;
  return afterSince(finishedSince(job), ttlSecondsAfterFinished * 1_000, "spec.ttlSecondsAfterFinished");
}

/** The clocks of the API server, the TTL controller and this process may differ by this much. */
const TTL_SKEW_MS = 5_000;

/** Whether the Job's deletion began after its TTL had expired, so no user has asked for it. */
export function isRemovedByTtl(job: DeepReadonly<Job>): boolean {
  const expiryMs = ttlExpiry(job)?.sinceMs ?? Number.NaN;
  return Date.parse(job.metadata.deletionTimestamp ?? "") >= expiryMs - TTL_SKEW_MS;
}

/** When the Job was suspended. If it was created suspended, the condition may be missing. */
export function suspendedSince(job: DeepReadonly<Job>): Since | undefined {
  const suspended = conditionOf(job, "Suspended");
  return sinceOf(suspended?.lastTransitionTime, "Job condition Suspended") ?? createdSince(job);
}

/** When the Job started or resumed, or else when it was created. */
export function startedSince(job: DeepReadonly<Job>): Since | undefined {
  return sinceOf(job.status.startTime, "Job status.startTime") ?? createdSince(job);
}

/** Whether the Job has a ready pod, or has finished. */
export function hasStarted(job: DeepReadonly<Job>): boolean {
  return (job.status.ready ?? 0) > 0 || isFinishedJob(job);
}

/** Whether the Job's name is not generated, so its creator may use it again. */
export function hasFixedName(job: DeepReadonly<Job>): boolean {
  return job.metadata.generateName === undefined && !isRunOfCronJob(job);
}

/** Sorts the oldest first, and then by name. */
export function byOldest({ metadata: a }: DeepReadonly<KubeObject>, { metadata: b }: DeepReadonly<KubeObject>): number {
  return compareText(a.creationTimestamp ?? "", b.creationTimestamp ?? "") || compareText(a.name, b.name);
}
