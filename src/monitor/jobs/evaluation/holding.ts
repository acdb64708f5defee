import type { Clock } from "../../../runtime/base/index.ts";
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
} from "../../../runtime/kube/index.ts";
import { jobFailed, type RoutineEvent, scanRoutineEvent, statusDigest } from "../../checks/index.ts";
import type { ThresholdRules } from "../../findings/index.ts";
import { conditionOf, hasFixedName, leaseClassOf } from "../../objects/index.ts";

/** No step of a healthy run starts a shorter default threshold. */
const MIN_THRESHOLD_MS = 60_000;
/** An older step has arrived late, or a clock is wrong. This and the ten seconds that an event waits are less than `MIN_THRESHOLD_MS`. */
const MAX_AGE_MS = 15_000;

export interface HoldingOptions {
  readonly thresholds: ThresholdRules;
  /** Whether an object that a change of this one affects has a finding, or may be about to get one. */
  readonly affectsSuspect: (resource: Resource, object: DeepReadonly<KubeObject>) => boolean;
  /** Returns the cache of Jobs. */
  readonly jobs: () => Informer | undefined;
  readonly clock: Clock;
}

/**
 * Returns the policy that lets routine events of a type (checks/routine-events.ts) wait in its cache, so that a healthy run is evaluated
 * once instead of at each step. An event waits only if it continues a state in which nothing looks wrong. Undefined if none may wait.
 */
export function holdPolicyOf(
  resource: Resource,
  options: HoldingOptions,
): HoldPolicy<KubeObject, RoutineEvent> | undefined {
  const { thresholds, affectsSuspect, clock } = options;
  // A failure is never a routine event.
  const stepThresholds = thresholds.filter(({ check }) => check !== jobFailed.id);
  const isShort = stepThresholds.some(({ ages }) => Object.values(ages).some((ms) => ms < MIN_THRESHOLD_MS));
  const continues = continuationOf(resource, options);
  if (isShort || !continues) return undefined;
  return {
    scan: (type, object) => scanRoutineEvent(resource, type, object),
    mayHold(object, event, previous) {
      if (event.at < clock.now() - MAX_AGE_MS) return false;
      // An update that leaves the status alone has changed the spec or the metadata.
      if (event.isUpdate && event.statusDigest === (previous?.statusDigest ?? statusDigest(resource, object)))
        return false;
      return continues(object, event) && (previous !== undefined || !affectsSuspect(resource, object));
    },
  };
}

/** Whether an event is a step that a healthy object takes from the state that is known. */
type RoutineTest = (known: DeepReadonly<KubeObject>, event: RoutineEvent) => boolean;

function continuationOf(resource: Resource, { jobs }: HoldingOptions): RoutineTest | undefined {
  // The objects of each type have its fields.
  if (resource === resources.pods) return (pod, event) => podContinues(pod as DeepReadonly<Pod>, event, jobs);
  if (resource === resources.jobs) return (job, event) => jobContinues(job as DeepReadonly<Job>, event);
  if (resource === resources.leases) return (lease, event) => isRenewal(lease as DeepReadonly<Lease>, event);
  return resource === resources.cronJobs ? () => true : undefined;
}

function podContinues(pod: DeepReadonly<Pod>, { isDeletion }: RoutineEvent, jobs: HoldingOptions["jobs"]): boolean {
  const owner = controllerOf(pod);
  if (!owner || !isDeletion) return owner !== undefined;
  const cache = jobs();
  const ref = { namespace: pod.metadata.namespace ?? "", name: owner.name };
  const job = cache?.held?.peek(ref);
  // The delay of a Job's completion is measured by its pods, so the Job comes first.
  if (!job || !isFinishedJob(job as DeepReadonly<Job>)) cache?.held?.release(ref);
  return pod.status.phase === "Succeeded";
}

function jobContinues(job: DeepReadonly<Job>, { isDeletion, resourceVersion }: RoutineEvent): boolean {
  if (isDeletion) return conditionOf(job, "Complete") !== undefined;
  // Such a Job may be the next of many that were created again.
  if (hasFixedName(job) && resourceVersion === job.metadata.resourceVersion) return false;
  // Evaluations find the workload of a Job without an owner by an index, which would release all Jobs.
  return controllerOf(job) !== undefined;
}

function isRenewal(lease: DeepReadonly<Lease>, { holder }: RoutineEvent): boolean {
  return lease.spec.holderIdentity === holder && leaseClassOf(lease) !== "lock";
}
