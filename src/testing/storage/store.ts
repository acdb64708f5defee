// The embedded cluster's etcd: the current objects, and a log of the changes that led to them.
//
// Suppose that the store is at revision 50, and a lagging replica is still at 47. A read from that replica starts with
// the current objects, and undoes the last three changes. Watches replay the same log. Old entries are compacted away
// once there are 25% more than `historySize`, and a watch from before that point gets a 410.
import { type Clock, countLeading } from "../../library/base/index.ts";
import { keyOf, type ObjectRef } from "../../library/kube/index.ts";
import { notFound } from "../errors.ts";
import { ObjectTable } from "./object-table.ts";
import type { ServedResource, StoredObject } from "./served-resource.ts";

/**
 * Stores all objects and the log of changes, with one revision counter for all resource types, as in etcd. Does not validate objects; see
 * `ObjectWriter`.
 */
export class Store {
  readonly scale: VersionScale;
  readonly #clock: Clock;
  readonly #historySize: number;
  readonly #tables: Map<string, ObjectTable> = new Map();
  readonly #listeners: Set<(change: Change) => void> = new Set();
  readonly #rollbackListeners: Set<() => void> = new Set();
  /** `#log[0]` has the revision `#compacted` + 1. */
  #log: Change[] = [];
  #compacted = 0;

  /** Keeps `historySize` changes. `baseVersion` is the resourceVersion before the first write. */
  constructor(clock: Clock, historySize: number, baseVersion: bigint) {
    this.#clock = clock;
    this.#historySize = historySize;
    this.scale = new VersionScale(baseVersion);
  }

  /** The revision of the last write. */
  get revision(): number {
    return this.#compacted + this.#log.length;
  }

  /** Changes up to this revision have been discarded, so watches and reads can't start before it. */
  get compacted(): number {
    return this.#compacted;
  }

  table(resource: ServedResource): ObjectTable {
    return this.#tables.getOrInsertComputed(resource.id, () => new ObjectTable());
  }

  /** Throws 404 if the object does not exist. */
  require(resource: ServedResource, ref: ObjectRef): StoredObject {
    const object = this.table(resource).get(keyOf(ref));
    if (!object) throw notFound(resource, ref.name);
    return object;
  }

  /** Stores `object` and sets its resourceVersion. */
  put(resource: ServedResource, object: StoredObject): StoredObject {
    const key = keyOf(object.metadata);
    const previous = this.table(resource).get(key);
    object.metadata.resourceVersion = this.scale.text(this.revision + 1);
    this.#commit({ type: previous ? "MODIFIED" : "ADDED", resource, key, object, previous });
    return object;
  }

  /** Removes the object. Returns its last state, with the resourceVersion of the delete. */
  remove(resource: ServedResource, last: StoredObject): StoredObject {
    const key = keyOf(last.metadata);
    const metadata = { ...last.metadata, resourceVersion: this.scale.text(this.revision + 1) };
    const object = { ...last, metadata };
    this.#commit({ type: "DELETED", resource, key, object, previous: this.table(resource).get(key) });
    return object;
  }

  /** Returns the changes after a revision, oldest first, except those that were compacted. */
  changesSince(after: number): readonly Change[] {
    return this.#log.slice(Math.max(after - this.#compacted, 0));
  }

  /** Returns the objects as of `revision`, sorted by key. */
  read(resource: ServedResource, revision: number): readonly StoredObject[] {
    const undone = this.#undo(resource, revision);
    if (undone.size === 0) return this.table(resource).sorted();
    const earlier = this.table(resource).copy();
    for (const [key, object] of undone) earlier.set(key, object);
    return earlier.sorted();
  }

  get(resource: ServedResource, key: string, revision: number): StoredObject | undefined {
    const undone = this.#undo(resource, revision);
    return undone.has(key) ? undone.get(key) : this.table(resource).get(key);
  }

  /** Returns the latest revision at a monotonic time. */
  revisionAt(monotonicMs: number): number {
    return this.#compacted + countLeading(this.#log, ({ monotonicAt }) => monotonicAt <= monotonicMs);
  }

  /** Returns the revision of the last change to the resource type, at most `upTo`. 0 if unknown. */
  lastChange(resource: ServedResource, upTo: number): number {
    for (let index = Math.min(upTo, this.revision) - this.#compacted - 1; index >= 0; index -= 1) {
      if (this.#log[index]?.resource === resource) return this.#compacted + index + 1;
    }
    return 0;
  }

  /** Deletes the changes up to `revision`. */
  compact(revision: number): void {
    const count = Math.min(revision, this.revision) - this.#compacted;
    if (count <= 0) return;
    this.#log.splice(0, count);
    this.#compacted += count;
  }

  /** Restores the state of `revision`, as an etcd restore does. Later revisions will be assigned again. */
  rollback(revision: number): void {
    while (this.#log.length > 0 && this.revision > revision) {
      const change = this.#log.pop() as Change;
      this.table(change.resource).set(change.key, change.previous);
    }
    for (const listener of this.#rollbackListeners) listener();
  }

  /** Calls `listener` after each rollback, which invalidates anything derived from earlier changes. */
  onRollback(listener: () => void): void {
    this.#rollbackListeners.add(listener);
  }

  /** Calls `listener` synchronously for each write. Returns a function that removes the listener. */
  onChange(listener: (change: Change) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  #commit(write: Omit<Change, "revision" | "at" | "monotonicAt" | "lost">): void {
    const at = this.#clock.now();
    const monotonicAt = this.#clock.monotonic();
    const change: Change = { ...write, revision: this.revision + 1, at, monotonicAt, lost: false };
    this.#log.push(change);
    this.table(write.resource).set(write.key, write.type === "DELETED" ? undefined : write.object);
    if (this.#log.length > this.#historySize * 1.25) this.compact(this.revision - this.#historySize);
    for (const listener of this.#listeners) listener(change);
  }

  /** Returns the earlier state of each key that changed after `revision`. */
  #undo(resource: ServedResource, revision: number): Map<string, StoredObject | undefined> {
    const undone = new Map<string, StoredObject | undefined>();
    for (const change of this.changesSince(revision).toReversed()) {
      if (change.resource === resource) undone.set(change.key, change.previous);
    }
    return undone;
  }
}

export type ChangeType = "ADDED" | "MODIFIED" | "DELETED";

/** One write. Revisions have no gaps: each write to any resource type gets the next one. */
export interface Change {
  readonly revision: number;
  readonly type: ChangeType;
  readonly resource: ServedResource;
  readonly key: string;
  /** The new state, or the last state of a deleted object. */
  readonly object: StoredObject;
  readonly previous: StoredObject | undefined;
  /** Wall time of the commit in milliseconds. */
  readonly at: number;
  /** Monotonic time of the commit in milliseconds. */
  readonly monotonicAt: number;
  /** Set by a fault: no watch delivers this change. */
  lost: boolean;
}

/** Converts revisions, which count from 1, to resourceVersions, which are decimal strings above `base`. */
export class VersionScale {
  readonly #base: bigint;

  constructor(base: bigint) {
    this.#base = base;
  }

  text(revision: number): string {
    return this.#base === 0n ? String(revision) : String(this.#base + BigInt(revision));
  }

  /** Returns the revision of a resourceVersion, which may be out of range. Undefined if the version is not a decimal number. */
  revision(version: string): number | undefined {
    if (!/^[0-9]{1,39}$/.test(version)) return undefined;
    return this.#base === 0n ? Number(version) : Number(BigInt(version) - this.#base);
  }
}
