import type { Json } from "../library/base/index.ts";
import { type DeepReadonly, keyOf, type KubeObject, type ObjectRef, refOf } from "../library/kube/index.ts";
import type { DeleteOptions, ObjectDeleter } from "./storage/object-deleter.ts";
import type { ObjectWriter, WriteOptions } from "./storage/object-writer.ts";
import {
  NAMESPACES,
  type ResourceRef,
  type ResourceRegistry,
  type ServedResource,
  type StoredObject,
} from "./storage/served-resource.ts";
import type { ChangeType, Store } from "./storage/store.ts";
import { copyJson, mergePatch } from "./storage/values.ts";

/** Names a resource type and carries the TypeScript type of its objects. Every `Resource<T>` is one. */
export type TypedResourceRef<T extends KubeObject> = ResourceRef & { readonly shape?: { readonly phantom?: T } };

/** An object to create. The server fills in missing metadata. */
export type ObjectDraft = {
  readonly metadata: { name?: string; generateName?: string; namespace?: string; [key: string]: unknown };
} & {
  readonly [field: string]: unknown;
};

export interface ObjectChange<T> {
  readonly type: ChangeType;
  readonly object: T;
}

export const TRUSTED: WriteOptions = { trusted: true, fieldManager: "test" };

/**
 * Reads and writes the cluster's objects directly, so that a test can set up a state or play another controller.
 *
 * Writes reach watches like those of any client. They skip validation, may change spec and status together, and create missing namespaces.
 * All methods return copies.
 */
export class ClusterObjects {
  readonly #store: Store;
  readonly #kinds: ResourceRegistry;
  readonly #writer: ObjectWriter;
  readonly #deleter: ObjectDeleter;

  constructor(services: { store: Store; resources: ResourceRegistry; writer: ObjectWriter; deleter: ObjectDeleter }) {
    this.#store = services.store;
    this.#kinds = services.resources;
    this.#writer = services.writer;
    this.#deleter = services.deleter;
  }

  /** The namespace defaults to `default`. */
  create<T extends KubeObject>(resource: TypedResourceRef<T>, draft: ObjectDraft): T {
    const served = this.#kinds.require(resource);
    const own = copyJson(draft) as Json;
    delete own["apiVersion"];
    delete own["kind"];
    const namespace = served.namespaced ? (draft.metadata.namespace ?? "default") : undefined;
    if (namespace !== undefined) this.#ensureNamespace(namespace);
    return copyOf(this.#writer.create(served, namespace, own, TRUSTED)) as T;
  }

  get<T extends KubeObject>(resource: TypedResourceRef<T>, ref: ObjectRef | string): T | undefined {
    const served = this.#kinds.require(resource);
    const object = this.#store.table(served).get(keyOf(refIn(served, ref)));
    return object && (copyOf(object) as T);
  }

  /** Calls `listener` synchronously for each write, with copies. Returns a function that removes the listener. */
  onChange<T extends KubeObject>(
    resource: TypedResourceRef<T>,
    listener: (change: ObjectChange<T>) => void,
  ): () => void {
    const served = this.#kinds.require(resource);
    return this.#store.onChange((change) => {
      if (change.resource === served) listener({ type: change.type, object: copyOf(change.object) as T });
    });
  }

  /** Sorted by key. */
  list<T extends KubeObject>(resource: TypedResourceRef<T>, namespace?: string): T[] {
    return this.where(resource, ({ metadata }) => namespace === undefined || metadata.namespace === namespace);
  }

  /** Returns matching objects, sorted by key. `matches` receives the stored objects and must not keep or change them. */
  where<T extends KubeObject>(resource: TypedResourceRef<T>, matches: (object: DeepReadonly<T>) => boolean): T[] {
    const all = this.#store.table(this.#kinds.require(resource)).sorted();
    return all.filter((object) => matches(object as unknown as DeepReadonly<T>)).map((object) => copyOf(object) as T);
  }

  /** `change` modifies a copy of the object or returns another one. Throws a `StatusError` with code 404 if the object does not exist. */
  update<T extends KubeObject>(
    resource: TypedResourceRef<T>,
    ref: ObjectRef | string,
    change: (object: T) => T | void,
  ): T {
    const served = this.#kinds.require(resource);
    const make = (current: StoredObject): StoredObject => {
      const own = copyOf(current) as T;
      return copyJson(change(own) ?? own) as unknown as StoredObject;
    };
    return copyOf(this.#writer.update(served, refIn(served, ref), make, TRUSTED)) as T;
  }

  /** Merges into spec, status and metadata; null deletes a field. Throws a `StatusError` with code 404 if the object does not exist. */
  patch<T extends KubeObject>(resource: TypedResourceRef<T>, ref: ObjectRef | string, patch: object): T {
    return this.update<T>(resource, ref, (object) => mergePatch(object as Json, patch as Json) as T);
  }

  /**
   * Deletes an object. Finalizers and grace periods apply. The propagation policy defaults to Background. Throws a `StatusError` with code
   * 404 if the object does not exist.
   */
  delete(resource: ResourceRef, ref: ObjectRef | string, options: DeleteOptions = {}): void {
    const served = this.#kinds.require(resource);
    this.#deleter.delete(served, refIn(served, ref), { propagationPolicy: "Background", ...options });
  }

  #ensureNamespace(name: string): void {
    const namespaces = this.#kinds.require(NAMESPACES);
    if (!this.#store.table(namespaces).get(name)) {
      this.#writer.create(namespaces, undefined, { metadata: { name } }, TRUSTED);
    }
  }
}

/** Copies an object, so that callers may change it. Its type is a promise of the caller: the server stores any fields. */
function copyOf(object: StoredObject): KubeObject {
  return copyJson(object);
}

/** A name without a namespace means the namespace `default`. */
function refIn(served: ServedResource, ref: ObjectRef | string): ObjectRef {
  const { name, namespace } = typeof ref === "string" ? refOf(ref) : ref;
  return served.namespaced ? { name, namespace: namespace ?? "default" } : { name };
}
