// Gives the checks their view of the cluster, and records everything that they read through it.
//
// Suppose that a check looks up a Job's ConfigMap, and finds that it's missing. The view records the ConfigMap as a
// dependency, so that the Job is evaluated again when it appears. Reads that can't be served are collected in `gaps`. A
// view lasts for one evaluation of one object. If you add a method that reads other objects, record a dependency there
// too, or findings will go stale.
import {
  controllerOf,
  type DeepReadonly,
  type Event,
  type Job,
  type KubeObject,
  type ObjectRef,
  type Pod,
  type Resource,
  resources,
} from "../../library/kube/index.ts";
import { observedAt, type Since } from "../../cluster/findings/index.ts";
import {
  type ClusterView,
  type ReadGap,
  isExplainedByStatus,
  jobsOfWorkload,
  type JobWorkload,
  type LabelRef,
  type FailureEvent,
  lookupResources,
  type NodeSummary,
  type ObjectReader,
  type PodFailure,
  podLabelOf,
  type RecordOfRuns,
  stemOf,
  typeOfOwner,
} from "../../cluster/objects/index.ts";
import {
  byLabel,
  nameDependency,
  byOwner,
  byType,
  type Dependency,
  eventsAbout,
  eventsByStem,
} from "./dependencies.ts";
import { newestTimeIn, type ObservedStates, type StateObservation } from "./observed-states.ts";
import type { RememberedEvents } from "./remembered-events.ts";
import type { RunMemory } from "./run-memory.ts";
import type { WorkloadRecords } from "./workloads.ts";

interface ViewParts {
  readonly cronTimeZone: string | undefined;
  readonly objects: ObjectReader;
  readonly runs: RunMemory;
  readonly workloads: WorkloadRecords;
  readonly events: RememberedEvents;
  /** When the newest run of any CronJob was due, wall time in milliseconds. */
  readonly lastScheduledMs?: number;
  /** Undefined if the object is evaluated only once. */
  readonly states?: StateObservation | undefined;
  /** Wall time in milliseconds. */
  readonly now: number;
}

/** The cluster as the checks see it during one evaluation. Records what the finding depends on. */
export class EvaluationView implements ClusterView {
  readonly gaps: ReadGap[] = [];
  readonly cronTimeZone: string | undefined;
  readonly isOnce: boolean;
  readonly #object: DeepReadonly<KubeObject>;
  readonly #parts: ViewParts;
  readonly #dependencies: Set<Dependency> = new Set();
  /** Dependencies on the other Jobs of the same owner or workload, and on their pods. */
  readonly #siblings: Set<Dependency> = new Set();
  #pods: OwnedList<Pod> | undefined;
  #jobs: OwnedList<Job> | undefined;
  #knowsPods: boolean;

  constructor(object: DeepReadonly<KubeObject>, parts: ViewParts) {
    this.cronTimeZone = parts.cronTimeZone;
    this.isOnce = parts.states === undefined;
    this.#object = object;
    this.#parts = parts;
    this.#knowsPods = parts.objects.lacksPods !== true;
  }

  /**
   * Returns what the checks have read, except the evaluated object's own children, which always trigger an evaluation.
   * `withSiblings` adds the other Jobs of its owner or workload. They affect how severe a finding is, but a healthy Job
   * doesn't need another evaluation when they change.
   */
  dependencies(withSiblings: boolean): ReadonlySet<Dependency> {
    return withSiblings && this.#siblings.size > 0
      ? new Set([...this.#dependencies, ...this.#siblings])
      : this.#dependencies;
  }

  observed(isWhole: boolean): ObservedStates | undefined {
    return this.#parts.states?.result(isWhole && this.gaps.length === 0);
  }

  podsOf(uid: string): readonly DeepReadonly<Pod>[] {
    if (uid !== this.#object.metadata.uid) {
      (this.#siblings.size > 0 ? this.#siblings : this.#dependencies).add(byOwner(resources.pods, uid));
    }
    // Nearly every check asks for its Job's pods, so keep the last result.
    if (this.#pods?.owner !== uid) {
      const cached = this.#parts.objects.podsOf(uid, this.#object.metadata.namespace);
      const isUncached = cached.length === 0 && uid === this.#object.metadata.uid;
      this.#pods = { owner: uid, list: isUncached ? this.#uncachedPods() : cached };
    }
    return this.#pods.list;
  }

  knowsPodsOf(uid: string): boolean {
    return this.podsOf(uid).length > 0 || this.#knowsPods;
  }

  #uncachedPods(): readonly DeepReadonly<Pod>[] {
    // Only a Job has this field, so the cast below is safe.
    const isManual = (this.#object as Partial<DeepReadonly<Job>>).spec?.manualSelector;
    if (!isManual || !this.#parts.objects.uncachedPods) return [];
    const job = this.#object as DeepReadonly<Job>;
    const { namespace = "", uid } = job.metadata;
    const label = isExplainedByStatus(job) ? undefined : podLabelOf(job);
    const ref = label && { namespace, label: label[0], value: label[1] };
    if (ref) this.#dependencies.add(byLabel(resources.pods, ref));
    const pods = ref && this.#parts.objects.uncachedPods(ref, this.gaps);
    this.#knowsPods = pods !== undefined;
    return pods?.filter((pod) => controllerOf(pod)?.uid === uid) ?? [];
  }

  lastFailureOf(uid: string): PodFailure | undefined {
    return this.#parts.runs.lastFailureOf(uid);
  }

  failureEventOf(job: DeepReadonly<Job>): FailureEvent | undefined {
    const { runs, objects, now } = this.#parts;
    const read = runs.failureEventFor(job, now, () => objects.eventsOfRun(job, this.gaps));
    // Don't depend on a failed lookup, which may be an expensive list. The next evaluation will retry it anyway.
    const hasFailed = this.gaps.some(({ note }) => note !== undefined);
    if (!read?.isFinal && !hasFailed) this.#dependencies.add(runEventsOf(job));
    return runs.causeOf(job, read?.words);
  }

  workloadOf(job: DeepReadonly<Job>): JobWorkload {
    return this.#parts.workloads.workloadOf(job);
  }

  recordOf(job: DeepReadonly<Job>, key: string): RecordOfRuns {
    const own = this.workloadOf(job);
    (key === own.provenKey ? this.#dependencies : this.#siblings).add(byOwner(resources.jobs, key));
    return this.#parts.workloads.completeRunsOf(key, () => {
      // A name without a generated part belongs to this Job alone.
      const isAlone = key !== own.key && !key.includes("*");
      const others = isAlone ? [] : jobsOfWorkload(job, this);
      return [job, ...others.filter((other) => this.workloadOf(other)[key === own.key ? "key" : "provenKey"] === key)];
    });
  }

  hasScheduledAfter(ms: number): boolean {
    if ((this.#parts.lastScheduledMs ?? ms) > ms) return true;
    this.#dependencies.add(byType(resources.cronJobs));
    return false;
  }

  jobsOf(uid: string): readonly DeepReadonly<Job>[] {
    if (uid !== this.#object.metadata.uid) this.#siblings.add(byOwner(resources.jobs, uid));
    if (this.#jobs?.owner !== uid) {
      this.#jobs = { owner: uid, list: this.#parts.objects.jobsOf(uid, this.#object.metadata.namespace) };
    }
    return this.#jobs.list;
  }

  knowsJobsOf(uid: string): boolean {
    if (uid !== this.#object.metadata.uid) this.#siblings.add(byOwner(resources.jobs, uid));
    return !this.#parts.objects.hasUndecodableJobs(uid, this.#object.metadata.namespace);
  }

  find<T extends KubeObject>(resource: Resource<T>, ref: ObjectRef): DeepReadonly<T> | null | undefined {
    this.#dependencies.add(nameDependency(resource, ref));
    return this.#parts.objects.find(resource, ref, this.gaps);
  }

  byLabel<T extends KubeObject>(resource: Resource<T>, ref: LabelRef): readonly DeepReadonly<T>[] | undefined {
    this.#dependencies.add(byLabel(resource, ref));
    return this.#parts.objects.byLabel(resource, ref, this.gaps);
  }

  nodes(): readonly DeepReadonly<NodeSummary>[] | undefined {
    this.#dependencies.add(byType(lookupResources.nodes));
    return this.#parts.objects.nodes(this.gaps);
  }

  mayBeRecreated(job: DeepReadonly<Job>): boolean {
    return this.isOnce || this.#parts.workloads.isRecreated(job);
  }

  eventsAbout(object: DeepReadonly<KubeObject>): readonly DeepReadonly<Event>[] | undefined {
    this.#dependencies.add(eventsAbout(object.metadata.uid));
    return this.#parts.events.complete(object.metadata.uid, this.#parts.objects.eventsAbout(object, this.gaps));
  }

  eventsOfRun(job: DeepReadonly<Job>): readonly DeepReadonly<Event>[] | undefined {
    this.#dependencies.add(runEventsOf(job));
    return this.#parts.objects.eventsOfRun(job, this.gaps);
  }

  ownerOf(object: DeepReadonly<KubeObject>): DeepReadonly<KubeObject> | undefined {
    const owner = controllerOf(object);
    if (!owner) return undefined;
    const { namespace } = object.metadata;
    const found = this.#parts.objects.ownerOf(object);
    // The owner may be cluster-scoped.
    if (!found?.metadata.namespace) this.#dependencies.add(nameDependency(typeOfOwner(owner), { name: owner.name }));
    if (namespace) this.#dependencies.add(nameDependency(typeOfOwner(owner), { namespace, name: owner.name }));
    return found;
  }

  unchangedSince(object: DeepReadonly<KubeObject>, what: string, token: string, now: number): Since {
    if (this.#parts.states) return observedAt(this.#parts.states.unchangedSince(what, token));
    // With a single read, all we know is that the state has lasted since the object or its pods last changed.
    return observedAt(newestTimeIn([object, this.podsOf(object.metadata.uid)], now));
  }

  seenSince(_object: DeepReadonly<KubeObject>, what: string, token: string, now: number): number {
    return this.#parts.states?.unchangedSince(what, token) ?? now;
  }
}

function runEventsOf({ metadata: { namespace = "", name } }: DeepReadonly<Job>): Dependency {
  return eventsByStem(namespace, stemOf(name));
}

interface OwnedList<T> {
  readonly owner: string;
  readonly list: readonly DeepReadonly<T>[];
}
