import {
  controllerOf,
  type DeepReadonly,
  type Event,
  isUndecodable,
  type Job,
  keyOf,
  type KubeObject,
  type ObjectRef,
  type Pod,
  type Resource,
  resourceName,
  resources,
} from "../../../library/kube/index.ts";
import { type ReadGap, type LabelRef, lookupResources, type NodeSummary, type ObjectReader } from "./cluster-view.ts";
import { listKeyOf } from "../job/workload.ts";
import { stemOf, stemOfEvent } from "../job/run-events.ts";

type ResourceId = Pick<Resource, "group" | "version" | "resource">;

/**
 * An indexed store of the objects of a dump, a recording or a test, which checks read in place of a cluster. An object that was not added
 * does not exist, unless its type is unknown. A type becomes known with its first object, or with `declare`.
 */
export class ClusterSnapshot implements ObjectReader {
  readonly #types: Map<string, Map<string, DeepReadonly<KubeObject>>> = new Map();
  readonly #byUid: Map<string, DeepReadonly<KubeObject>> = new Map();
  readonly #byOwner: ObjectIndex = new ObjectIndex();
  readonly #eventsAbout: ObjectIndex = new ObjectIndex();
  readonly #eventsByStem: ObjectIndex = new ObjectIndex();
  /** By type, then by label. A label is indexed when it is first asked for. */
  readonly #byLabel: Map<string, Map<string, ObjectIndex>> = new Map();
  /** Number of objects that could not be parsed. While it is 0, no list is searched for them. */
  #undecodable = 0;

  get knownTypes(): number {
    return this.#types.size;
  }

  knows(resource: ResourceId): boolean {
    return this.#types.has(resourceName(resource));
  }

  /** Makes the type known without adding an object. */
  declare(resource: ResourceId): void {
    this.#objectsOf(resource);
  }

  /** Adds or replaces an object. An undecodable object has only its metadata. */
  set<T extends KubeObject>(resource: Resource<T>, object: DeepReadonly<T>): void {
    this.delete(resource, object.metadata);
    if (isUndecodable(object)) this.#undecodable += 1;
    const key = keyOf(object.metadata);
    this.#objectsOf(resource).set(key, object);
    this.#byUid.set(object.metadata.uid, object);
    for (const [index, group] of this.#indexesOf(resource, object)) index.add(group, key, object);
  }

  delete(resource: Resource, ref: ObjectRef): void {
    const key = keyOf(ref);
    const objects = this.#objectsOf(resource);
    const object = objects.get(key);
    if (!object) return;
    objects.delete(key);
    if (isUndecodable(object)) this.#undecodable -= 1;
    if (this.#byUid.get(object.metadata.uid) === object) this.#byUid.delete(object.metadata.uid);
    for (const [index, group] of this.#indexesOf(resource, object)) index.delete(group, key);
  }

  list<T extends KubeObject>(resource: Resource<T>): Iterable<DeepReadonly<T>> {
    return (this.#types.get(resourceName(resource))?.values() ?? []) as Iterable<DeepReadonly<T>>;
  }

  listDecodable<T extends KubeObject>(resource: Resource<T>): readonly DeepReadonly<T>[] {
    return this.#decodable([...this.list(resource)]) as readonly DeepReadonly<T>[];
  }

  podsOf(uid: string): readonly DeepReadonly<Pod>[] {
    return this.#decodable(this.#byOwner.list(ownerGroup(resources.pods, uid))) as readonly DeepReadonly<Pod>[];
  }

  hasUndecodablePods(uid: string): boolean {
    return this.#undecodable > 0 && this.#hasUndecodable(this.#byOwner.list(ownerGroup(resources.pods, uid)));
  }

  jobsOf(uid: string): readonly DeepReadonly<Job>[] {
    return this.#decodable(this.#byOwner.list(ownerGroup(resources.jobs, uid))) as readonly DeepReadonly<Job>[];
  }

  hasUndecodableJobs(uid: string): boolean {
    return this.#undecodable > 0 && this.#hasUndecodable(this.#byOwner.list(ownerGroup(resources.jobs, uid)));
  }

  find<T extends KubeObject>(
    resource: Resource<T>,
    ref: ObjectRef,
    gaps?: ReadGap[],
  ): DeepReadonly<T> | null | undefined {
    const objects = this.#types.get(resourceName(resource));
    if (!objects) return undefined;
    const object = objects.get(keyOf(ref)) as DeepReadonly<T> | undefined;
    if (!object) return null;
    if (!isUndecodable(object)) return object;
    gaps?.push({});
    return undefined;
  }

  byLabel<T extends KubeObject>(resource: Resource<T>, ref: LabelRef): readonly DeepReadonly<T>[] | undefined {
    if (!this.knows(resource)) return undefined;
    const objects = this.#labelIndex(resource, ref.label).list(`${ref.namespace} ${ref.value}`);
    return this.#hasUndecodable(objects) ? undefined : (objects as readonly DeepReadonly<T>[]);
  }

  nodes(): readonly DeepReadonly<NodeSummary>[] | undefined {
    return this.knows(lookupResources.nodes) ? this.listDecodable(lookupResources.nodes) : undefined;
  }

  eventsAbout({ metadata }: DeepReadonly<KubeObject>): readonly DeepReadonly<Event>[] | undefined {
    if (!this.knows(resources.events)) return undefined;
    return this.#eventsAbout.list(metadata.uid);
  }

  eventsOfRun({ metadata }: DeepReadonly<Job>): readonly DeepReadonly<Event>[] | undefined {
    if (!this.knows(resources.events)) return undefined;
    return this.#eventsByStem.list(`${metadata.namespace ?? ""} ${stemOf(metadata.name)}`);
  }

  ownerOf(object: DeepReadonly<KubeObject>): DeepReadonly<KubeObject> | undefined {
    return this.#byUid.get(controllerOf(object)?.uid ?? "");
  }

  /** The length of the longest list that the object is in, or that belongs to it, such as the pods of a Job. */
  longestListAround(resource: Resource, object: DeepReadonly<KubeObject>): number {
    const { uid } = object.metadata;
    return Math.max(
      ...this.#indexesOf(resource, object).map(([index, group]) => index.sizeOf(group)),
      ...[resources.pods, resources.jobs].map((owned) => this.#byOwner.sizeOf(ownerGroup(owned, uid))),
      this.#eventsAbout.sizeOf(uid),
    );
  }

  #hasUndecodable(objects: readonly DeepReadonly<KubeObject>[]): boolean {
    return this.#undecodable > 0 && objects.some((object) => isUndecodable(object));
  }

  /** Leaves out undecodable objects, because checks need more than metadata. */
  #decodable(objects: readonly DeepReadonly<KubeObject>[]): readonly DeepReadonly<KubeObject>[] {
    return this.#hasUndecodable(objects) ? objects.filter((object) => !isUndecodable(object)) : objects;
  }

  /** Every index that has the object, and the group in which it does. */
  *#indexesOf(resource: Resource, object: DeepReadonly<KubeObject>): Generator<readonly [ObjectIndex, string]> {
    const isJob = resource.kind === resources.jobs.kind && resource.group === resources.jobs.group;
    const owner = isJob ? listKeyOf(object as DeepReadonly<Job>) : controllerOf(object)?.uid;
    if (owner !== undefined) yield [this.#byOwner, ownerGroup(resource, owner)];
    const about = (object as DeepReadonly<Event>).involvedObject?.uid;
    if (about !== undefined && resource.kind === resources.events.kind) yield [this.#eventsAbout, about];
    const stem = resource.kind === resources.events.kind ? stemOfEvent(object) : undefined;
    if (stem !== undefined) yield [this.#eventsByStem, `${object.metadata.namespace ?? ""} ${stem}`];
    for (const [label, index] of this.#byLabel.get(resourceName(resource)) ?? []) {
      const group = labelGroup(object, label);
      if (group !== undefined) yield [index, group];
    }
  }

  #labelIndex(resource: Resource, label: string): ObjectIndex {
    const indexes = this.#byLabel.getOrInsertComputed(resourceName(resource), () => new Map());
    return indexes.getOrInsertComputed(label, () => {
      const index = new ObjectIndex();
      for (const [key, object] of this.#objectsOf(resource)) {
        const group = labelGroup(object, label);
        if (group !== undefined) index.add(group, key, object);
      }
      return index;
    });
  }

  #objectsOf(resource: ResourceId): Map<string, DeepReadonly<KubeObject>> {
    return this.#types.getOrInsertComputed(resourceName(resource), () => new Map());
  }
}

function ownerGroup(resource: ResourceId, uid: string): string {
  return `${resourceName(resource)} ${uid}`;
}

function labelGroup({ metadata }: DeepReadonly<KubeObject>, label: string): string | undefined {
  const value = metadata.labels?.[label];
  return value === undefined ? undefined : `${metadata.namespace ?? ""} ${value}`;
}

interface IndexBucket {
  readonly objects: Map<string, DeepReadonly<KubeObject>>;
  list: readonly DeepReadonly<KubeObject>[] | undefined;
}

/** Objects by group, such as the UID of their owner. An empty group needs no memory. */
class ObjectIndex {
  readonly #groups: Map<string, IndexBucket> = new Map();

  add(group: string, key: string, object: DeepReadonly<KubeObject>): void {
    const known = this.#groups.getOrInsertComputed(group, () => ({ objects: new Map(), list: undefined }));
    known.objects.set(key, object);
    known.list = undefined;
  }

  delete(group: string, key: string): void {
    const known = this.#groups.get(group);
    if (!known) return;
    known.objects.delete(key);
    known.list = undefined;
    if (known.objects.size === 0) this.#groups.delete(group);
  }

  sizeOf(group: string): number {
    return this.#groups.get(group)?.objects.size ?? 0;
  }

  /** Returns the same array until the group changes, so that callers can remember what they computed from it. */
  list(group: string): readonly DeepReadonly<KubeObject>[] {
    const known = this.#groups.get(group);
    if (!known) return [];
    known.list ??= [...known.objects.values()];
    return known.list;
  }
}
