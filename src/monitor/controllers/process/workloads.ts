import { getOrCreate } from "../../../runtime/base/index.ts";
import type { Digest } from "../../profiles/index.ts";
import { isNamed } from "./names.ts";

/** A Deployment or StatefulSet. */
export interface Workload {
  readonly kind: string;
  readonly object: Digest;
  readonly isDeleted: boolean;
}

interface Search {
  readonly matches: (object: Digest) => boolean;
  /** By UID. */
  readonly found: Map<string, Workload>;
  /** The last one. */
  deleted?: Workload;
}

/** Holders of Leases come and go. */
const MAX_SEARCHES = 2_000;

/** The workloads that may run controllers. It keeps the result of each search current, because a cluster can have very many. */
export class Workloads {
  readonly #all: () => Iterable<readonly [kind: string, objects: Iterable<Digest>]>;
  readonly #searches: Map<string, Search> = new Map();

  constructor(all: () => Iterable<readonly [kind: string, objects: Iterable<Digest>]>) {
    this.#all = all;
  }

  set(kind: string, object: Digest, isNew: boolean): void {
    const { uid } = object.metadata;
    for (const { matches, found } of this.#searches.values())
      if (isNew ? matches(object) : found.has(uid)) found.set(uid, workloadOf(kind, object));
  }

  remove(kind: string, object: Digest): void {
    for (const search of this.#searches.values())
      if (search.found.delete(object.metadata.uid)) search.deleted = { kind, object, isDeleted: true };
  }

  /** `matches` may read only the name and the namespace, and must be the same for the same key. */
  search(key: string, matches: Search["matches"]): readonly Workload[] {
    if (this.#searches.size > MAX_SEARCHES) this.#searches.clear();
    const { found, deleted } = getOrCreate(this.#searches, key, () => {
      const search: Search = { matches, found: new Map() };
      for (const [kind, objects] of this.#all())
        for (const object of objects)
          if (matches(object)) search.found.set(object.metadata.uid, workloadOf(kind, object));
      return search;
    });
    return [...found.values(), ...(deleted ? [deleted] : [])];
  }

  /** Whether some search has found a workload without a ready pod. */
  hasFoundDown(): boolean {
    return this.#searches
      .values()
      .some(({ found }) => found.values().some(({ object }) => object.downSince !== undefined));
  }

  /** `pattern` is NAME or NAMESPACE/NAME. */
  named(pattern: string | undefined): readonly Workload[] {
    return pattern === undefined ? [] : this.search(pattern, isNamed(pattern));
  }
}

function workloadOf(kind: string, object: Digest): Workload {
  return { kind, object, isDeleted: object.deletedAt !== undefined };
}
