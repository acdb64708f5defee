import { immediateResult, StalewatchError } from "../base/index.ts";
import type { DeepReadonly, KubeObject } from "../kube/index.ts";

/** Finds cached objects by a value that is computed from them. Created by `defineIndex`. */
export interface Index<T extends KubeObject> {
  readonly name: string;
  valuesOf(object: DeepReadonly<T>): string | readonly string[] | undefined;
}

/**
 * Defines an index for `Lister.byIndex`. Call it once, outside of `reconcile`. `valuesOf` must be fast and depend only on the object. If it
 * throws, the error is logged and the index omits that object.
 */
export function defineIndex<T extends KubeObject>(name: string, valuesOf: Index<T>["valuesOf"]): Index<T> {
  return { name, valuesOf };
}

export type IndexFailed = (index: string, object: DeepReadonly<KubeObject>, thrown: unknown) => void;

/** The content of one index in one cache. */
export class IndexedObjects<T extends KubeObject> {
  readonly index: Index<T>;
  readonly #onError: IndexFailed | undefined;
  readonly #objects: Map<string, Set<DeepReadonly<T>>> = new Map();
  /**
   * The values under which each object was filed, so that we can remove it without calling the user's function again.
   */
  readonly #values: Map<DeepReadonly<T>, readonly string[]> = new Map();

  constructor(index: Index<T>, objects: Iterable<DeepReadonly<T>>, onError: IndexFailed | undefined) {
    this.index = index;
    this.#onError = onError;
    for (const object of objects) this.add(object);
  }

  find(value: string, namespace: string | undefined): readonly DeepReadonly<T>[] {
    const found = [...(this.#objects.get(value) ?? [])];
    return namespace === undefined ? found : found.filter(({ metadata }) => metadata.namespace === namespace);
  }

  add(object: DeepReadonly<T>): void {
    const values = this.#valuesOf(object);
    if (values.length > 0) this.#values.set(object, values);
    for (const value of values) {
      this.#objects.set(value, (this.#objects.get(value) ?? new Set<DeepReadonly<T>>()).add(object));
    }
  }

  remove(object: DeepReadonly<T>): void {
    for (const value of this.#values.get(object) ?? []) {
      const objects = this.#objects.get(value);
      objects?.delete(object);
      if (objects?.size === 0) this.#objects.delete(value);
    }
    this.#values.delete(object);
  }

  #valuesOf(object: DeepReadonly<T>): readonly string[] {
    try {
      const values = [immediateResult(this.index.valuesOf(object)) ?? []].flat();
      if (values.every((value) => typeof value === "string")) return values;
      throw new StalewatchError("BAD_RESULT", "the function returned a value that is not a string", "convert it");
    } catch (thrown) {
      this.#onError?.(this.index.name, object, thrown);
      return [];
    }
  }
}
