import type { HoldPolicy, Informer } from "../../../runtime/cache/index.ts";
import {
  controllerOf,
  type DeepReadonly,
  isFinishedJob,
  type Job,
  type KubeObject,
  type Lease,
  type Pod,
  type Resource,
  resources,
  type Step,
} from "../../../runtime/kube/index.ts";
import type { ThresholdRules } from "../../findings/index.ts";
import { conditionOf, hasFixedName, leaseClassOf } from "../../objects/index.ts";

/** No step of a healthy run starts a shorter default threshold. */
const MIN_THRESHOLD_MS = 60_000;

export interface HoldingOptions {
  readonly thresholds: ThresholdRules;
  /** Whether an object that a change of this one affects has a finding, or may be about to get one. */
  readonly affectsSuspect: (resource: Resource, object: DeepReadonly<KubeObject>) => boolean;
  readonly jobs: () => Informer | undefined;
}

/** Returns which routine events of a type may wait without changing when a warning starts or ends. Undefined if none may. */
export function holdPolicyOf(resource: Resource, options: HoldingOptions): HoldPolicy<KubeObject> | undefined {
  const isShort = options.thresholds.some(({ ages }) => Object.values(ages).some((ms) => ms < MIN_THRESHOLD_MS));
  const continues = isShort ? undefined : continuationOf(resource, options);
  return (
    continues &&
    ((object, step, isFirst) => continues(object, step) && !(isFirst && options.affectsSuspect(resource, object)))
  );
}

type Continuation = (known: DeepReadonly<KubeObject>, step: Step) => boolean;

function continuationOf(resource: Resource, { jobs }: HoldingOptions): Continuation | undefined {
  // The objects of each type have its fields.
  if (resource === resources.pods) return (pod, step) => podContinues(pod as DeepReadonly<Pod>, step, jobs);
  if (resource === resources.jobs) return (job, step) => jobContinues(job as DeepReadonly<Job>, step);
  if (resource === resources.leases) return (lease, step) => isRenewal(lease as DeepReadonly<Lease>, step);
  return resource === resources.cronJobs ? () => true : undefined;
}

function podContinues(pod: DeepReadonly<Pod>, { isDeletion }: Step, jobs: HoldingOptions["jobs"]): boolean {
  const owner = controllerOf(pod);
  if (!owner || !isDeletion) return owner !== undefined;
  const cache = jobs();
  const ref = { namespace: pod.metadata.namespace ?? "", name: owner.name };
  const job = cache?.held?.peek(ref);
  // The delay of a Job's completion is measured by its pods, so the Job comes first.
  if (!job || !isFinishedJob(job as DeepReadonly<Job>)) cache?.held?.release(ref);
  return pod.status.phase === "Succeeded";
}

function jobContinues(job: DeepReadonly<Job>, { isDeletion, resourceVersion }: Step): boolean {
  if (isDeletion) return conditionOf(job, "Complete") !== undefined;
  // Such a Job may be the next of many that were created again.
  if (hasFixedName(job) && resourceVersion === job.metadata.resourceVersion) return false;
  // Evaluations find the series of a Job without an owner by an index, which would release all Jobs.
  return controllerOf(job) !== undefined;
}

function isRenewal(lease: DeepReadonly<Lease>, { holder }: Step): boolean {
  return lease.spec.holderIdentity === holder && leaseClassOf(lease) !== "lock";
}
