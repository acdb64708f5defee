// The embedded cluster's garbage collector and namespace controller.
//
// When a test deletes a CronJob, its Jobs disappear on the next timer tick, and their pods after that, so that clients
// see the same intermediate states as in a real cluster. We find them through an index of dependents by owner, which
// follows every change and is rebuilt after a rollback.
import type { Clock, Timer } from "../../library/base/index.ts";
import { keyOf, type OwnerReference } from "../../library/kube/index.ts";
import { FOREGROUND, type ObjectDeleter, ORPHAN } from "./object-deleter.ts";
import type { ObjectWriter } from "./object-writer.ts";
import {
  NAMESPACES,
  type ResourceRegistry,
  type ServedResource,
  type StoredMeta,
  type StoredObject,
} from "./served-resource.ts";
import type { Change, Store } from "./store.ts";

export interface Storage {
  readonly clock: Clock;
  readonly store: Store;
  readonly resources: ResourceRegistry;
  readonly writer: ObjectWriter;
  readonly deleter: ObjectDeleter;
}

/** Identifies an object that may have been deleted. */
interface Item {
  readonly resource: ServedResource;
  readonly key: string;
}

const BY: { fieldManager: string; trusted: true } = { fieldManager: "garbage-collector", trusted: true };

/**
 * Deletes dependents whose owners no longer exist, and completes foreground and orphan deletions, as the garbage collector of
 * kube-controller-manager does (https://kubernetes.io/docs/concepts/architecture/garbage-collection/). Runs in a timer after each change.
 * Assumes that owners of unknown resource types exist.
 */
export function collectGarbage(services: Storage): void {
  void new GarbageCollector(services);
}

class GarbageCollector {
  readonly #services: Storage;
  /** Dependents by the UID of their owner. */
  readonly #dependents: Map<string, Map<string, Item>> = new Map();
  /** The objects to examine in the next round of work. */
  readonly #waiting: Map<string, Item> = new Map();
  readonly #scheduleWork: () => void;

  constructor(services: Storage) {
    this.#services = services;
    this.#scheduleWork = deferred(services.clock, () => this.#work());
    services.store.onChange((change) => this.#notice(change));
    services.store.onRollback(() => this.#index());
  }

  #index(): void {
    this.#dependents.clear();
    for (const resource of this.#services.resources.all()) {
      for (const object of this.#services.store.table(resource).sorted()) {
        this.#addDependent({ resource, key: keyOf(object.metadata) }, object);
      }
    }
  }

  #addDependent(item: Item, { metadata }: StoredObject): void {
    for (const { uid } of metadata.ownerReferences ?? []) {
      this.#dependents.getOrInsertComputed(uid, () => new Map()).set(idOf(item), item);
    }
  }

  #notice({ resource, key, type, object, previous }: Change): void {
    const item = { resource, key };
    const id = idOf(item);
    for (const { uid } of previous?.metadata.ownerReferences ?? []) this.#dependents.get(uid)?.delete(id);
    const owners = object.metadata.ownerReferences ?? [];
    if (type === "DELETED") {
      for (const dependent of this.#dependents.get(object.metadata.uid)?.values() ?? []) this.#enqueue(dependent);
      // The owner may have been waiting for this dependent.
      for (const owner of owners.flatMap((reference) => this.#ownerOf(reference, object) ?? [])) {
        if (this.#get(owner)) this.#enqueue(owner);
      }
      return;
    }
    this.#addDependent(item, object);
    if (owners.length > 0 || awaitsCollector(object)) this.#enqueue(item);
  }

  #enqueue(item: Item): void {
    this.#waiting.set(idOf(item), item);
    this.#scheduleWork();
  }

  #work(): void {
    const items = [...this.#waiting.values()];
    this.#waiting.clear();
    for (const item of items) {
      const object = this.#get(item);
      if (!object) continue;
      if (awaitsCollector(object)) this.#finishOwner(item, object);
      else if (!object.metadata.deletionTimestamp) this.#checkDependent(item, object);
    }
  }

  /** Orphans the dependents of a deleted owner, or deletes those that block it. */
  #finishOwner(item: Item, owner: StoredObject): void {
    const { uid, finalizers = [] } = owner.metadata;
    const dependents = [...(this.#dependents.get(uid)?.values() ?? [])];
    if (finalizers.includes(ORPHAN)) {
      for (const dependent of dependents) this.#dropOwners(dependent, (reference) => reference.uid === uid);
      this.#dropFinalizer(item, ORPHAN);
      return;
    }
    const blocking = dependents.filter((dependent) => this.#blocks(dependent, uid));
    for (const dependent of blocking) this.#enqueue(dependent);
    if (blocking.length === 0) this.#dropFinalizer(item, FOREGROUND);
  }

  /**
   * Deletes a dependent if all of its owners are gone or waiting for it. Otherwise, only removes the references to
   * those that are.
   */
  #checkDependent(item: Item, object: StoredObject): void {
    const references = object.metadata.ownerReferences ?? [];
    if (references.length === 0) return;
    const states = new Map(references.map((reference) => [reference.uid, this.#classifyOwner(reference, object)]));
    const all = [...states.values()];
    if (all.includes("exists")) {
      if (all.some((state) => state !== "exists")) {
        this.#dropOwners(item, (reference) => states.get(reference.uid) !== "exists");
      }
      return;
    }
    const waits = all.includes("waiting");
    const hasDependents = (this.#dependents.get(object.metadata.uid)?.size ?? 0) > 0;
    const propagationPolicy = waits && hasDependents ? "Foreground" : "Background";
    this.#services.deleter.delete(item.resource, object.metadata, { propagationPolicy });
  }

  #classifyOwner(reference: OwnerReference, dependent: StoredObject): "exists" | "gone" | "waiting" {
    const owner = this.#ownerOf(reference, dependent);
    if (!owner) return "exists";
    const object = this.#get(owner);
    if (object?.metadata.uid !== reference.uid) return "gone";
    return object.metadata.deletionTimestamp && object.metadata.finalizers?.includes(FOREGROUND) ? "waiting" : "exists";
  }

  /** Returns undefined for an owner of an unknown resource type. */
  #ownerOf({ apiVersion, kind, name }: OwnerReference, dependent: StoredObject): Item | undefined {
    const resource = this.#services.resources.byKind(apiVersion, kind);
    const namespace = resource?.namespaced ? dependent.metadata.namespace : undefined;
    return resource && { resource, key: keyOf({ namespace, name }) };
  }

  #get({ resource, key }: Item): StoredObject | undefined {
    return this.#services.store.table(resource).get(key);
  }

  #blocks(item: Item, ownerUid: string): boolean {
    const references = this.#get(item)?.metadata.ownerReferences ?? [];
    return references.some(({ uid, blockOwnerDeletion }) => uid === ownerUid && blockOwnerDeletion === true);
  }

  #dropOwners(item: Item, drop: (reference: OwnerReference) => boolean): void {
    this.#update(item, ({ ownerReferences = [] }) => ({
      ownerReferences: ownerReferences.filter((reference) => !drop(reference)),
    }));
  }

  #dropFinalizer(item: Item, finalizer: string): void {
    this.#update(item, ({ finalizers = [] }) => ({ finalizers: finalizers.filter((other) => other !== finalizer) }));
  }

  /** Changes the metadata of an object, if it still exists. */
  #update(item: Item, change: (metadata: StoredMeta) => Partial<StoredMeta>): void {
    const object = this.#get(item);
    if (!object) return;
    const metadata = { ...object.metadata, ...change(object.metadata) };
    this.#services.writer.update(item.resource, metadata, () => ({ ...object, metadata }), BY);
  }
}

/** Returns a function that starts `work` in a timer. Calls before the timer fires share it. */
function deferred(clock: Clock, work: () => void): () => void {
  let timer: Timer | undefined;
  const run = (): void => {
    timer = undefined;
    work();
  };
  return () => void (timer ??= clock.setTimer(run, 0, { unref: true }));
}

function idOf({ resource, key }: Item): string {
  return `${resource.id} ${key}`;
}

function awaitsCollector({ metadata }: StoredObject): boolean {
  const { deletionTimestamp, finalizers = [] } = metadata;
  return deletionTimestamp !== undefined && (finalizers.includes(ORPHAN) || finalizers.includes(FOREGROUND));
}

/**
 * Deletes the objects in a terminating namespace and then the namespace, as the namespace controller does. Runs in a timer after each
 * change.
 */
export function cleanNamespaces(services: Storage): void {
  const { clock, resources, store } = services;
  const namespaces = resources.require(NAMESPACES);
  const terminating = new Set<string>();
  const scheduleWork = deferred(clock, () => {
    for (const name of terminating) {
      if (!emptyNamespace(services, name)) continue;
      const namespace = store.table(namespaces).get(name);
      terminating.delete(name);
      if (namespace) store.remove(namespaces, namespace);
    }
  });
  store.onChange(({ resource, type, object }) => {
    const { name, namespace, deletionTimestamp } = object.metadata;
    if (resource === namespaces && deletionTimestamp && type !== "DELETED") terminating.add(name);
    else if (!namespace || !terminating.has(namespace)) return;
    scheduleWork();
  });
}

/** Deletes the remaining objects. Returns true if none is left. */
function emptyNamespace({ resources, store, deleter }: Storage, namespace: string): boolean {
  let left = 0;
  for (const resource of resources.all()) {
    if (!resource.namespaced) continue;
    for (const { metadata } of store.table(resource).sorted()) {
      if (metadata.namespace !== namespace) continue;
      if (metadata.deletionTimestamp) left += 1;
      else if (!deleter.delete(resource, metadata, { propagationPolicy: "Background" }).gone) left += 1;
    }
  }
  return left === 0;
}
