import { type DeepReadonly, keyOf, type KubeObject, type ObjectRef } from "../kube/index.ts";
import type { Lister, Owner } from "./api.ts";
import type { Index } from "./indexes.ts";
import type { Store } from "./store.ts";
import type { WriteResults } from "./write-results.ts";

type Objects<T extends KubeObject> = readonly DeepReadonly<T>[];

/**
 * Reads a cache together with this process's pending writes.
 *
 * Suppose that a reconcile moves a Job to another label value, and then asks for both values. The cache still files the
 * Job under the old one, so that result loses it, and the pending writes add it to the other. With nothing pending, each
 * method returns the store's own result.
 */
export class Overlay<T extends KubeObject> implements Lister<T> {
  readonly #store: Store<T>;
  readonly #pending: WriteResults<T>;
  readonly #onCorrected: (() => void) | undefined;

  /** `onCorrected` is called for each read whose result differs from the store's. */
  constructor(store: Store<T>, pending: WriteResults<T>, onCorrected?: () => void) {
    this.#store = store;
    this.#pending = pending;
    this.#onCorrected = onCorrected;
  }

  get(ref: ObjectRef | string): DeepReadonly<T> | undefined {
    const cached = this.#store.get(ref);
    if (this.#pending.isEmpty) return cached;
    const shown = this.#pending.resolve(keyIn(ref), cached);
    if (shown !== cached) this.#onCorrected?.();
    return shown;
  }

  list(namespace?: string): Objects<T> {
    const cached = this.#store.list(namespace);
    return this.#pending.isEmpty ? cached : this.#merge(cached, this.#pending.objects.list(namespace));
  }

  ownedBy(owner: Owner | string): Objects<T> {
    const cached = this.#store.ownedBy(owner);
    return this.#pending.isEmpty ? cached : this.#merge(cached, this.#pending.objects.ownedBy(owner));
  }

  byLabel(label: string, value: string): Objects<T> {
    const cached = this.#store.byLabel(label, value);
    return this.#pending.isEmpty ? cached : this.#merge(cached, this.#pending.objects.byLabel(label, value));
  }

  byIndex(index: Index<T>, value: string, namespace?: string): Objects<T> {
    const cached = this.#store.byIndex(index, value, namespace);
    return this.#pending.isEmpty ? cached : this.#merge(cached, this.#pending.objects.byIndex(index, value, namespace));
  }

  undecodable(ref: ObjectRef | string): string | undefined {
    if (this.#pending.isEmpty) return this.#store.undecodable(ref);
    const cached = this.#store.get(ref);
    const isCached = this.#pending.resolve(keyIn(ref), cached) === cached;
    return (isCached ? this.#store : this.#pending.objects).undecodable(ref);
  }

  listUndecodable(): ReturnType<Store<T>["listUndecodable"]> {
    const cached = this.#store.listUndecodable();
    if (this.#pending.isEmpty) return cached;
    const isShown = (object: DeepReadonly<KubeObject>): boolean =>
      this.#pending.resolve(keyOf(object.metadata), object as DeepReadonly<T>) === object;
    return [...cached.filter(({ object }) => isShown(object)), ...this.#pending.objects.listUndecodable()];
  }

  /** Both arguments are results of the same query. A changed object keeps its place, and new ones come last, as in the store. */
  #merge(cached: Objects<T>, written: Objects<T>): Objects<T> {
    const added = new Set(written);
    const merged: DeepReadonly<T>[] = [];
    for (const object of cached) {
      const shown = this.#pending.resolve(keyOf(object.metadata), object);
      if (shown && (shown === object || added.delete(shown))) merged.push(shown);
    }
    if (written.length === 0 && merged.length === cached.length) return cached;
    this.#onCorrected?.();
    for (const object of added) merged.push(object);
    return merged;
  }
}

function keyIn(ref: ObjectRef | string): string {
  return typeof ref === "string" ? ref : keyOf(ref);
}
