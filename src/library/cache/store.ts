import { StalewatchError } from "../base/index.ts";
import {
  compareVersions,
  controllerOf,
  type DeepReadonly,
  keyOf,
  type KubeObject,
  type ObjectRef,
  refOf,
} from "../kube/index.ts";
import type { Lister, Owner } from "./api.ts";
import { isEqualJson } from "./equal-json.ts";
import { type Index, IndexedObjects, type IndexFailed } from "./indexes.ts";

/** Held events (see held-events.ts), which a read must apply to the store first. */
interface HeldChanges {
  release(ref: ObjectRef): void;
  releaseOwnedBy(uid: string): void;
  releaseAll(): void;
}

/**
 * The cached objects of one resource type, with indexes by owner and label, and the resourceVersion of the last change.
 *
 * The version is never ahead of the objects. After a resourceVersion regression on the API server, it decreases as well.
 */
export class Store<T extends KubeObject> implements Lister<T> {
  held: HeldChanges | undefined;
  // By namespace and then by name: both strings are part of every object, while keys would need another string per object.
  #namespaces: Map<string, NamespaceObjects<T>> = new Map();
  /** Grows with each label that a reader asks for. */
  #indexedLabels: Set<string>;
  /** Keys of objects of which only the metadata could be decoded, with the reason. */
  #undecodable: Map<string, string> = new Map();
  /** The indexes that readers have asked for since the last list, by name. */
  #indexes: Map<string, IndexedObjects<T>> | undefined;
  readonly #onIndexError: IndexFailed | undefined;
  #size = 0;
  #version = "";

  constructor(indexedLabels: Iterable<string> = [], onIndexError?: IndexFailed) {
    this.#onIndexError = onIndexError;
    this.#indexedLabels = new Set(indexedLabels);
  }

  /** "" before the first list. */
  get version(): string {
    return this.#version;
  }

  get size(): number {
    return this.#size;
  }

  /** Returns true if the store contains a write of `version`, or if the versions are not comparable. */
  hasReached(version: string): boolean {
    return this.#version !== "" && compareVersions(this.#version, version) !== -1;
  }

  get(ref: ObjectRef | string): DeepReadonly<T> | undefined {
    const named = toRef(ref);
    this.held?.release(named);
    return this.peek(named);
  }

  /** Like `get`, but without the changes that are held. */
  peek({ namespace = "", name }: ObjectRef): DeepReadonly<T> | undefined {
    return this.#namespaces.get(namespace)?.get(name);
  }

  list(namespace?: string): readonly DeepReadonly<T>[] {
    this.held?.releaseAll();
    if (namespace !== undefined) return [...(this.#namespaces.get(namespace)?.values() ?? [])];
    const all: DeepReadonly<T>[] = [];
    for (const objects of this.#namespaces.values()) for (const object of objects.values()) all.push(object);
    return all;
  }

  *values(): Generator<DeepReadonly<T>, void, void> {
    for (const objects of this.#namespaces.values()) yield* objects.values();
  }

  /** Returns the objects that exist now. Keeps only their names until they are read, which needs a tenth of the memory of their keys. */
  refs(): Iterator<ObjectRef> {
    return Array.from(this.#namespaces, ([namespace, objects]) => ({ namespace, names: objects.names() }))
      .values()
      .flatMap(({ namespace, names }) => names.values().map((name) => ({ namespace, name })));
  }

  ownedBy(owner: Owner | string): readonly DeepReadonly<T>[] {
    const { uid, namespace } = typeof owner === "string" ? { uid: owner } : owner.metadata;
    this.held?.releaseOwnedBy(uid);
    if (namespace) return this.#namespaces.get(namespace)?.ownedBy(uid) ?? [];
    // A cluster-scoped owner can control objects in every namespace.
    return [...this.#namespaces.values()].flatMap((objects) => objects.ownedBy(uid));
  }

  byLabel(label: string, value: string): readonly DeepReadonly<T>[] {
    this.held?.releaseAll();
    if (!this.#indexedLabels.has(label)) {
      this.#indexedLabels.add(label);
      for (const objects of this.#namespaces.values()) objects.indexLabel(label);
    }
    return [...this.#namespaces.values()].flatMap((objects) => objects.byLabel(label, value));
  }

  byIndex(index: Index<T>, value: string, namespace?: string): readonly DeepReadonly<T>[] {
    this.held?.releaseAll();
    this.#indexes ??= new Map();
    const indexed = this.#indexes.get(index.name) ?? new IndexedObjects(index, this.values(), this.#onIndexError);
    this.#indexes.set(index.name, indexed);
    if (indexed.index === index) return indexed.find(value, namespace);
    const remedy = "call defineIndex once, outside of reconcile and map, or rename one of them";
    throw new StalewatchError("BAD_ARGUMENTS", `two indexes of one cache have the name ${index.name}`, remedy);
  }

  undecodable(ref: ObjectRef | string): string | undefined {
    return this.#undecodable.size === 0 ? undefined : this.#undecodable.get(keyOf(toRef(ref)));
  }

  listUndecodable(): readonly { readonly object: DeepReadonly<KubeObject>; readonly why: string }[] {
    return [...this.#undecodable].flatMap(([key, why]) => {
      const object = this.get(key);
      return object ? [{ object, why }] : [];
    });
  }

  unreadable(ref: ObjectRef | string): string | undefined {
    return this.undecodable(ref);
  }

  /** Returns the previous state. `undecodable` is the reason if `object` has only its metadata. */
  put(object: DeepReadonly<T>, undecodable?: string): DeepReadonly<T> | undefined {
    const { metadata } = object;
    const old = this.#namespace(metadata.namespace ?? "").set(object);
    if (old === undefined) this.#size += 1;
    this.#reindex(old, object);
    if (undecodable !== undefined) this.#undecodable.set(keyOf(metadata), undecodable);
    else if (this.#undecodable.size > 0) this.#undecodable.delete(keyOf(metadata));
    this.advanceTo(metadata.resourceVersion);
    return old;
  }

  /** Returns the last state. `version` is the resourceVersion of the deletion. */
  remove(ref: ObjectRef, version: string): DeepReadonly<T> | undefined {
    this.advanceTo(version);
    const { namespace = "", name } = ref;
    const objects = this.#namespaces.get(namespace);
    const old = objects?.delete(name);
    if (old === undefined) return undefined;
    this.#size -= 1;
    this.#reindex(old, undefined);
    if (objects?.size === 0) this.#namespaces.delete(namespace);
    if (this.#undecodable.size > 0) this.#undecodable.delete(keyOf(ref));
    return old;
  }

  /** Ignores "": objects without a version say nothing about the store. */
  advanceTo(version: string): void {
    if (version) this.#version = version;
  }

  /** Returns an empty store with the same indexes. A list fills it while readers still see the old objects. */
  draft(): Store<T> {
    return new Store(this.#indexedLabels);
  }

  /** Exchanges the objects of both stores in one step, so that readers see either all old or all new objects. */
  swap(draft: Store<T>, version: string): void {
    [this.#namespaces, draft.#namespaces] = [draft.#namespaces, this.#namespaces];
    [this.#indexedLabels, draft.#indexedLabels] = [draft.#indexedLabels, this.#indexedLabels];
    [this.#undecodable, draft.#undecodable] = [draft.#undecodable, this.#undecodable];
    [this.#size, draft.#size] = [draft.#size, this.#size];
    this.#indexes = undefined;
    this.advanceTo(version);
  }

  #reindex(old: DeepReadonly<T> | undefined, object: DeepReadonly<T> | undefined): void {
    if (!this.#indexes) return;
    for (const indexed of this.#indexes.values()) {
      if (old) indexed.remove(old);
      if (object) indexed.add(object);
    }
  }

  #namespace(name: string): NamespaceObjects<T> {
    const known = this.#namespaces.get(name);
    if (known) return known;
    const created = new NamespaceObjects<T>(this.#indexedLabels);
    this.#namespaces.set(name, created);
    return created;
  }
}

/** The objects of one namespace by name, with their indexes. */
class NamespaceObjects<T extends KubeObject> {
  readonly #objects: Map<string, DeepReadonly<T>> = new Map();
  readonly #byOwner: NameIndex = new NameIndex();
  readonly #byLabel: Map<string, NameIndex> = new Map();

  constructor(labels: Iterable<string>) {
    for (const label of labels) this.#byLabel.set(label, new NameIndex());
  }

  get size(): number {
    return this.#objects.size;
  }

  get(name: string): DeepReadonly<T> | undefined {
    return this.#objects.get(name);
  }

  names(): readonly string[] {
    return [...this.#objects.keys()];
  }

  values(): MapIterator<DeepReadonly<T>> {
    return this.#objects.values();
  }

  /** Returns the previous state. */
  set(object: DeepReadonly<T>): DeepReadonly<T> | undefined {
    const { name } = object.metadata;
    const old = this.#objects.get(name);
    if (old) keepUnchangedParts(object.metadata, old.metadata);
    this.#objects.set(name, object);
    this.#index(name, old, object);
    return old;
  }

  delete(name: string): DeepReadonly<T> | undefined {
    const old = this.#objects.get(name);
    if (old === undefined) return undefined;
    this.#objects.delete(name);
    this.#index(name, old, undefined);
    return old;
  }

  ownedBy(uid: string): DeepReadonly<T>[] {
    return this.#pick(this.#byOwner.names(uid));
  }

  byLabel(label: string, value: string): DeepReadonly<T>[] {
    return this.#pick(this.#byLabel.get(label)?.names(value) ?? []);
  }

  indexLabel(label: string): void {
    const index = new NameIndex();
    for (const [name, object] of this.#objects) index.move(name, undefined, object.metadata.labels?.[label]);
    this.#byLabel.set(label, index);
  }

  #index(name: string, from: DeepReadonly<T> | undefined, to: DeepReadonly<T> | undefined): void {
    this.#byOwner.move(name, ownerUid(from), ownerUid(to));
    for (const [label, index] of this.#byLabel) {
      index.move(name, from?.metadata.labels?.[label], to?.metadata.labels?.[label]);
    }
  }

  #pick(names: Iterable<string>): DeepReadonly<T>[] {
    const picked: DeepReadonly<T>[] = [];
    for (const name of names) {
      const object = this.#objects.get(name);
      if (object) picked.push(object);
    }
    return picked;
  }
}

/** Up to this size, an array is searched as fast as a set and needs a fifth of its memory. */
const MAX_ARRAY = 8;

/** Names of objects by an indexed value. Most values have few names, such as the pods of a Job. */
class NameIndex {
  readonly #names: Map<string, readonly string[] | Set<string>> = new Map();

  names(value: string): Iterable<string> {
    return this.#names.get(value) ?? [];
  }

  /** Moves `name` from one indexed value to another. Undefined stands for no value. */
  move(name: string, from: string | undefined, to: string | undefined): void {
    if (from === to) return;
    if (from !== undefined) this.#remove(name, from);
    if (to !== undefined) this.#add(name, to);
  }

  #add(name: string, value: string): void {
    const names = this.#names.get(value) ?? [];
    if (names instanceof Set) names.add(name);
    // A new array, because `push` and a spread reserve space for 16 more names.
    else this.#names.set(value, names.length < MAX_ARRAY ? names.concat(name) : new Set(names).add(name));
  }

  #remove(name: string, value: string): void {
    const names = this.#names.get(value) ?? [];
    if (names instanceof Set) {
      names.delete(name);
      if (names.size === 0) this.#names.delete(value);
    } else if (names.length > 1) {
      this.#names.set(value, names.toSpliced(names.indexOf(name), 1));
    } else {
      this.#names.delete(value);
    }
  }
}

/**
 * Makes new metadata share the parts that are equal in the old. The freshly decoded copies are then cheap to collect,
 * whereas freeing the long-lived originals would make the garbage collector visit the whole cache.
 */
function keepUnchangedParts(metadata: Metadata, old: Metadata): void {
  if (metadata.uid !== old.uid || !Object.isExtensible(metadata)) return;
  const writable: { -readonly [K in keyof Metadata]: Metadata[K] } = metadata;
  const { labels, annotations, ownerReferences, finalizers } = old;
  writable.name = old.name;
  writable.uid = old.uid;
  if (labels && isEqualJson(metadata.labels, labels)) writable.labels = labels;
  if (annotations && isEqualJson(metadata.annotations, annotations)) writable.annotations = annotations;
  if (ownerReferences && isEqualJson(metadata.ownerReferences, ownerReferences))
    writable.ownerReferences = ownerReferences;
  if (finalizers && isEqualJson(metadata.finalizers, finalizers)) writable.finalizers = finalizers;
}

type Metadata = DeepReadonly<KubeObject>["metadata"];

function ownerUid(object: DeepReadonly<KubeObject> | undefined): string | undefined {
  return object?.metadata.ownerReferences === undefined ? undefined : controllerOf(object)?.uid;
}

function toRef(ref: ObjectRef | string): ObjectRef {
  return typeof ref === "string" ? refOf(ref) : ref;
}
