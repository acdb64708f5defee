import type { Clock } from "../../library/base/index.ts";
import type { HoldPolicy, Informer } from "../../library/cache/index.ts";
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
} from "../../library/kube/index.ts";
import { jobFailed, type RoutineEvent, scanRoutineEvent, statusDigest } from "../../checks/index.ts";
import type { ThresholdRules } from "../../cluster/findings/index.ts";
import { conditionOf, hasFixedName, leaseClassOf } from "../../cluster/objects/index.ts";

/**
 * The shortest default threshold that a step of a healthy run can start. If the user sets a shorter one, nothing is
 * held.
 */
const MIN_THRESHOLD_MS = 60_000;
/**
 * An older event isn't held, because it arrived late or a clock is wrong. This age plus the ten seconds of holding must
 * stay below `MIN_THRESHOLD_MS`.
 */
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
 * Returns the policy that lets a type's routine events (see checks/routine-events.ts) wait in its cache, or undefined
 * if none may wait.
 *
 * A short, healthy Job and its pod cause many events within seconds, and each would trigger an evaluation that finds
 * nothing. Holding them means that the run is evaluated once. An event is only held if it continues a state in which
 * nothing looks wrong, so holding never delays a finding.
 */
export function createHoldPolicy(
  resource: Resource,
  options: HoldingOptions,
): HoldPolicy<KubeObject, RoutineEvent> | undefined {
  const { thresholds, affectsSuspect, clock } = options;
  // A failure is never a routine event.
  const stepThresholds = thresholds.filter(({ check }) => check !== jobFailed.id);
  const isShort = stepThresholds.some(({ ages }) => Object.values(ages).some((ms) => ms < MIN_THRESHOLD_MS));
  const continues = chooseRoutineTest(resource, options);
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

/** Whether an event is a step that a healthy object would take from its known state. */
type RoutineTest = (known: DeepReadonly<KubeObject>, event: RoutineEvent) => boolean;

function chooseRoutineTest(resource: Resource, { jobs }: HoldingOptions): RoutineTest | undefined {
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
  // Don't hold the creation of a Job with a fixed name, because it may be one in a series that's being recreated.
  if (hasFixedName(job) && resourceVersion === job.metadata.resourceVersion) return false;
  // A Job without an owner is matched to its workload through an index, and reading an index releases all held Jobs.
  return controllerOf(job) !== undefined;
}

function isRenewal(lease: DeepReadonly<Lease>, { holder }: RoutineEvent): boolean {
  return lease.spec.holderIdentity === holder && leaseClassOf(lease) !== "lock";
}
