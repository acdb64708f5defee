import {
  controllerOf,
  type DeepReadonly,
  type Event,
  isFinishedJob,
  isUndecodable,
  type Job,
  keyOf,
  type KubeObject,
  type ObjectRef,
  refOf,
  type Resource,
  resources,
} from "../../library/kube/index.ts";
import {
  hasStarted,
  type LabelRef,
  listKeyOf,
  type SameWork,
  lookupResources,
  stemOfEvent,
  typeKey,
} from "../../cluster/objects/index.ts";

/**
 * A key for other objects that a check has read: those of one type with a name, an owner or a label, or the Events about one object. Equal
 * keys mean the same objects, whether they came from a cache or a lookup.
 */
export type Dependency = string;

type DependencyType = Pick<Resource, "group" | "kind">;

export function nameDependency(type: DependencyType, ref: ObjectRef): Dependency {
  return `${typeKey(type)} ${keyOf(ref)}`;
}

export function byOwner(type: DependencyType, uid: string): Dependency {
  return `${typeKey(type)} of ${uid}`;
}

export function byLabel(type: DependencyType, { namespace, label, value }: LabelRef): Dependency {
  return `${typeKey(type)} ${namespace} ${label}=${value}`;
}

export function byType(type: DependencyType): Dependency {
  return `${typeKey(type)} *`;
}

const EVENTS_ABOUT = `${typeKey(resources.events)} about `;

export function eventsAbout(uid: string): Dependency {
  return EVENTS_ABOUT + uid;
}

/** The events of the Jobs whose names have this stem, and of their pods. */
export function eventsByStem(namespace: string, stem: string): Dependency {
  return `${EVENTS_ABOUT}${namespace}/${stem}`;
}

const PODS = `${typeKey(resources.pods)} `;

/** Whether only an object that looks wrong has this dependency. Events and pods may change before that object has a finding. */
export function isAboutSuspect(dependency: Dependency): boolean {
  return dependency.startsWith(EVENTS_ABOUT) || dependency.startsWith(PODS);
}

type WorkAssigner = Pick<SameWork, "workloadOf">;

const JOB = typeKey(resources.jobs);

/** Returns the keys under which other Jobs read this one. A Job that hasn't started never changes their findings. */
function listSiblingKeys(job: DeepReadonly<Job>, workloads: WorkAssigner): readonly (string | undefined)[] {
  if (isUndecodable(job) || !hasStarted(job)) return [];
  const { key, provenKey } = workloads.workloadOf(job);
  return [...new Set([listKeyOf(job), ...(isFinishedJob(job) ? [key, provenKey] : [])])];
}

function listChangeKeys(
  resource: Resource,
  object: DeepReadonly<KubeObject>,
  withLabels: boolean,
  workloads: WorkAssigner,
): Dependency[] {
  const { namespace = "", labels = {} } = object.metadata;
  const all = [nameDependency(resource, object.metadata)];
  if (resource === lookupResources.nodes || resource === resources.cronJobs) all.push(byType(resource));
  const owners =
    typeKey(resource) === JOB ? listSiblingKeys(object as DeepReadonly<Job>, workloads) : [controllerOf(object)?.uid];
  for (const owner of owners) if (owner !== undefined) all.push(byOwner(resource, owner));
  if (withLabels)
    for (const [label, value] of Object.entries(labels)) all.push(byLabel(resource, { namespace, label, value }));
  const about = (object as DeepReadonly<Event>).involvedObject?.uid;
  if (about !== undefined) all.push(eventsAbout(about));
  const stem = stemOfEvent(object);
  if (stem !== undefined) all.push(eventsByStem(namespace, stem));
  return all;
}

/** Caches `typeKey`: each change needs it several times, and a new string must be hashed first. */
const typeKeys: WeakMap<Resource, string> = new WeakMap();

/**
 * Records which other objects each evaluation has read, so that a change to one of them triggers it again.
 *
 * For example, a CronJob's finding depends on its Jobs, so its evaluation records `byOwner(jobs, uid)`. When one of
 * those Jobs changes, `changedBy` returns that key, and `dependentsOf` leads back to the CronJob. Each evaluation
 * replaces the object's dependencies, and an empty set removes its entry.
 */
export class Dependencies {
  readonly #dependents: Map<Dependency, Set<string>> = new Map();
  readonly #dependencies: Map<string, readonly Dependency[]> = new Map();
  /** The number of dependencies on each type. Most changes are to a type that has none, and can be skipped at once. */
  readonly #types: Map<string, number> = new Map();
  /**
   * The number of dependencies that may be on a label. While it's 0, we don't build a key for each label of a changed
   * object.
   */
  #labels = 0;
  readonly #workloads: WorkAssigner;

  constructor(workloads: WorkAssigner) {
    this.#workloads = workloads;
  }

  /** Replaces the dependencies of the evaluated object with this key. */
  set(key: string, dependencies: ReadonlySet<Dependency>): void {
    const before = this.#dependencies.get(key) ?? [];
    if (before.length === dependencies.size && before.every((dependency) => dependencies.has(dependency))) return;
    for (const dependency of before) this.#remove(dependency, key);
    for (const dependency of dependencies) this.#add(dependency, key);
    if (dependencies.size > 0) this.#dependencies.set(key, [...dependencies]);
    else this.#dependencies.delete(key);
  }

  *dependentsOf(dependency: Dependency): Generator<ObjectRef> {
    for (const key of this.#dependents.get(dependency) ?? []) yield refOf(key);
  }

  /** Returns the recorded dependencies that a change of this object affects. */
  changedBy(resource: Resource, object: DeepReadonly<KubeObject>): readonly Dependency[] {
    if (this.#types.size === 0 || !this.#types.has(typeKeys.getOrInsertComputed(resource, () => typeKey(resource))))
      return [];
    return listChangeKeys(resource, object, this.#labels > 0, this.#workloads).filter((dependency) =>
      this.#dependents.has(dependency),
    );
  }

  #add(dependency: Dependency, key: string): void {
    const keys = this.#dependents.get(dependency);
    if (keys) return void keys.add(key);
    this.#dependents.set(dependency, new Set([key]));
    this.#count(dependency, 1);
  }

  #remove(dependency: Dependency, key: string): void {
    const keys = this.#dependents.get(dependency);
    keys?.delete(key);
    if (keys?.size !== 0) return;
    this.#dependents.delete(dependency);
    this.#count(dependency, -1);
  }

  #count(dependency: Dependency, by: 1 | -1): void {
    const type = dependency.slice(0, dependency.indexOf(" "));
    if (dependency.includes("=")) this.#labels += by;
    const count = (this.#types.get(type) ?? 0) + by;
    if (count > 0) this.#types.set(type, count);
    else this.#types.delete(type);
  }
}
