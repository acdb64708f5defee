import { countLeading } from "../../library/base/index.ts";
import type { StoredObject } from "./served-resource.ts";

/** The objects at the time of the last list, and their keys. Both are sorted by key. */
interface Listing {
  readonly keys: readonly string[];
  readonly objects: readonly StoredObject[];
}

/** The objects of one resource type by `namespace/name`. Lists are sorted by key, as in etcd. */
export class ObjectTable {
  #objects: Map<string, StoredObject> = new Map();
  #listing: Listing | undefined;
  /** The keys that were written since `#listing`. Sorting only these is much faster than sorting 100,000 pods for each list. */
  #written: Set<string> = new Set();

  get(key: string): StoredObject | undefined {
    return this.#objects.get(key);
  }

  set(key: string, object: StoredObject | undefined): void {
    if (object) this.#objects.set(key, object);
    else this.#objects.delete(key);
    if (!this.#listing) return;
    this.#written.add(key);
    // Without further lists, the keys of deleted objects would pile up.
    if (this.#written.size > this.#objects.size) this.#replaceListing(undefined);
  }

  /** Returns all objects. The array is immutable. */
  sorted(): readonly StoredObject[] {
    if (this.#listing && this.#written.size === 0) return this.#listing.objects;
    const written = this.#listing ? this.#written : this.#objects.keys();
    const listing = this.#updated(this.#listing ?? { keys: [], objects: [] }, [...written].toSorted());
    this.#replaceListing(listing);
    return listing.objects;
  }

  copy(): ObjectTable {
    const copy = new ObjectTable();
    copy.#objects = new Map(this.#objects);
    copy.#listing = this.#listing;
    copy.#written = new Set(this.#written);
    return copy;
  }

  #replaceListing(listing: Listing | undefined): void {
    this.#listing = listing;
    this.#written.clear();
  }

  /** Returns `old` with the current objects of the sorted keys in `written`. */
  #updated(old: Listing, written: readonly string[]): Listing {
    const keys: string[] = [];
    const objects: StoredObject[] = [];
    let next = 0;
    const keepUpTo = (end: number): void => {
      for (; next < end; next += 1) {
        keys.push(old.keys[next] as string);
        objects.push(old.objects[next] as StoredObject);
      }
    };
    for (const key of written) {
      keepUpTo(countLeading(old.keys, (other) => other < key));
      if (old.keys[next] === key) next += 1;
      const object = this.#objects.get(key);
      if (!object) continue;
      keys.push(key);
      objects.push(object);
    }
    keepUpTo(old.keys.length);
    return { keys, objects };
  }
}
