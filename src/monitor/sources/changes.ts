import { isDeepStrictEqual } from "node:util";
import type { InformerHandler } from "../../runtime/cache/index.ts";
import {
  type DeepReadonly,
  isUndecodable,
  type Job,
  type KubeObject,
  type Pod,
  type Resource,
  resources,
} from "../../runtime/kube/index.ts";
import { isRunningNormally } from "../objects/index.ts";

/** Keeps the undecodable states of Jobs, CronJobs or pods from a handler, except in deletions. */
export function skipUndecodable<T extends KubeObject>(handler: InformerHandler<T>): InformerHandler<T> {
  return (event) => {
    if (event.type !== "delete" && isUndecodable(event.object)) return;
    handler(event.type === "update" && isUndecodable(event.old) ? { ...event, old: event.object } : event);
  };
}

/**
 * Whether an update can change the findings of other objects. False for a Job or a pod that was running and still is: their counts, probes
 * and addresses change often, and no check of another object reads those.
 */
export function affectsOthers(
  resource: Resource,
  object: DeepReadonly<KubeObject>,
  old: DeepReadonly<KubeObject>,
): boolean {
  if (isUndecodable(object) || isUndecodable(old)) return true;
  const keepsRunning =
    resource === resources.jobs
      ? jobKeepsRunning(object as DeepReadonly<Job>, old as DeepReadonly<Job>)
      : resource === resources.pods &&
        isRunningNormally(object as DeepReadonly<Pod>) &&
        isRunningNormally(old as DeepReadonly<Pod>);
  return !keepsRunning || !hasSameMetadata(object, old);
}

function jobKeepsRunning({ status: a }: DeepReadonly<Job>, { status: b }: DeepReadonly<Job>): boolean {
  return Boolean(a.ready && b.ready) && a.startTime === b.startTime && a.conditions === b.conditions;
}

/**
 * Whether an update of a Job changes only how many of its pods are ready, and some are before and after it. Checks quote that number, but
 * decide only by whether it is zero, unless the Job has a manual selector.
 */
export function changesOnlyReadyCount(job: DeepReadonly<Job>, old: DeepReadonly<Job>): boolean {
  if (affectsOthers(resources.jobs, job, old) || job.spec.manualSelector) return false;
  return isSameExceptReady(job.status, old.status) && isSameExceptReady(old.status, job.status);
}

function isSameExceptReady(a: DeepReadonly<Job>["status"], b: DeepReadonly<Job>["status"]): boolean {
  let field: keyof typeof a;
  for (field in a)
    if (field !== "ready" && a[field] !== b[field] && !isDeepStrictEqual(a[field], b[field])) return false;
  return true;
}

/** Ignores the resourceVersion. The generation covers the spec. Caches keep unchanged parts, so equal ones are identical. */
function hasSameMetadata(
  { metadata: a }: DeepReadonly<KubeObject>,
  { metadata: b }: DeepReadonly<KubeObject>,
): boolean {
  return (
    a.uid === b.uid &&
    a.generation === b.generation &&
    a.deletionTimestamp === b.deletionTimestamp &&
    a.labels === b.labels &&
    a.annotations === b.annotations &&
    a.ownerReferences === b.ownerReferences &&
    a.finalizers === b.finalizers
  );
}
