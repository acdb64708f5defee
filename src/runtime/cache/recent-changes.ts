import {
  controllerOf,
  type DeepReadonly,
  isUndecodable,
  type KubeObject,
  type Routine,
  type Span,
} from "../kube/index.ts";
import type { Store } from "./store.ts";

/** A change of an object, whether it has waited or not. Times are monotonic milliseconds. */
export interface Change<T> {
  readonly at: number;
  /** The bytes of `before` are not older. */
  readonly firstAt: number;
  readonly object: DeepReadonly<T>;
  /** Undefined for a new object. */
  readonly before: DeepReadonly<T> | Span | undefined;
  /** Only if it has waited. */
  readonly decode: Routine<T>["decode"] | undefined;
}

/** The changes of a cache in the last seconds. They show since when a state has lasted that began with a held event. */
export class RecentChanges<T extends KubeObject> {
  readonly #store: Store<T>;
  #changes: Change<T>[] = [];

  constructor(store: Store<T>) {
    this.#store = store;
  }

  get isEmpty(): boolean {
    return this.#changes.length === 0;
  }

  add(change: Change<T>): void {
    this.#changes.push(change);
  }

  /** Forgets those that may refer to bytes from before this time. */
  forgetBefore(time: number): void {
    this.#changes = this.#changes.filter(({ firstAt }) => firstAt >= time);
  }

  /** Those of the object with this UID, and of the objects that it controls. The oldest first. */
  of(uid: string): readonly Change<T>[] {
    return this.#changes.filter(({ object }) => object.metadata.uid === uid || controllerOf(object)?.uid === uid);
  }

  /** Puts the earlier state into the store. Returns a function that restores the present one. */
  undo({ object: { metadata }, before, decode }: Change<T>): () => void {
    const store = this.#store;
    const { version } = store;
    const restore = (object: DeepReadonly<KubeObject> | undefined, why: string | undefined): void => {
      if (object) store.put(object as DeepReadonly<T>, isUndecodable(object) ? (why ?? "") : undefined);
      else store.remove(metadata, version);
      store.advanceTo(version);
    };
    const present = store.peek(metadata);
    const why = store.undecodable(metadata);
    const event = before && "bytes" in before && decode?.("MODIFIED", before);
    restore(event && event.type !== "BOOKMARK" ? event.object : (before as DeepReadonly<T> | undefined), undefined);
    return () => restore(present, why);
  }
}
