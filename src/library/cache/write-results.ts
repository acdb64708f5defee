import type { Clock } from "../base/index.ts";
import {
  compareVersions,
  type DeepReadonly,
  isComparableVersion,
  JsonObjects,
  type KubeObject,
  refOf,
  type RemovedObject,
  type Resource,
  type Scope,
  type WatchEvent,
} from "../kube/index.ts";
import type { Metadata, OwnWrite } from "./own-write.ts";
import { Store } from "./store.ts";
import type { WriteEffect } from "./write-responses.ts";

/** Limits entries and tombstones separately. At 100 writes a second, a stalled cache relists before it gets there. */
export const MAX_PENDING_WRITES = 10_000;
/** The total length of the responses as JSON. An object may have over a megabyte. */
export const MAX_PENDING_BYTES: number = 32 * 1024 * 1024;
/** A late watch may still add a deleted object to the cache. One that is later than this counts as stalled. */
const TOMBSTONE_MS = 120_000;
/** How long we contradict a cache that has moved on, if no audit or list says which of us is right. */
const MAX_DISPUTE_MS = 600_000;

/** Its string tables take half a megabyte, so all caches share it, and a process that never writes has none. */
let decoder: JsonObjects | undefined;

export interface WriteResultsOptions<T extends KubeObject> {
  readonly store: Store<T>;
  readonly resource: Resource<T>;
  readonly scope: Scope;
  /** Applies the cache's transform. */
  readonly validate: (event: WatchEvent<T>) => WatchEvent<T> | undefined;
  readonly clock: Clock;
}

/** An object from a response, before the cache's transform. */
export type ReadObject<T extends KubeObject> =
  | { readonly object: DeepReadonly<T> }
  | { readonly object: DeepReadonly<KubeObject>; readonly why: string };

/** What is under a key at a version that the cache hasn't shown yet. */
interface Entry<T extends KubeObject> {
  readonly version: string;
  /** Undefined if the cache will have no object there. */
  readonly object: DeepReadonly<T> | undefined;
  readonly bytes: number;
  /** The wall time at which we noticed that the cache had passed this version without its event. */
  disputedAt?: number;
}

interface Tombstone {
  readonly key: string;
  /** The wall time of the response. */
  readonly at: number;
  /** The cache's version when it should have dropped the object long ago. */
  overdueVersion?: string;
}

/**
 * Keeps the results of the `shown` writes in pending-writes.ts, merged by key. overlay.ts lays them over the cache.
 *
 * Suppose that we create a Job, and the response has version 110 while the cache is at 100. The Job gets an entry, which
 * ends with an event for its key or a list at version 110 or later. If the cache passes 110 without either, the event
 * was lost, so the entry stays until a relist or an audit settles the matter (see `review`).
 *
 * The response to a delete usually has no version, so it leaves a tombstone with the object's UID. That hides no other
 * object with the same name, and ends with the deletion's event.
 *
 * An etcd restore ends everything. Beyond the limits, or if a response doesn't say what the cache will hold, nothing is
 * kept. Each method that takes a result returns whether reads show it.
 */
export class WriteResults<T extends KubeObject> {
  /** The objects of the entries, with the same indexes as a cache. */
  readonly objects: Store<T> = new Store();
  readonly #options: WriteResultsOptions<T>;
  readonly #entries: Map<string, Entry<T>> = new Map();
  /** By UID, oldest first. */
  readonly #tombstones: Map<string, Tombstone> = new Map();
  #bytes = 0;
  #listedVersion = "";

  constructor(options: WriteResultsOptions<T>) {
    this.#options = options;
  }

  get isEmpty(): boolean {
    return this.#entries.size === 0 && this.#tombstones.size === 0;
  }

  /** The newest version of an entry, or "". */
  get newestVersion(): string {
    return this.#entries.values().reduce((newest, { version }) => (isAtLeast(newest, version) ? newest : version), "");
  }

  /** Returns what a read shows under a key, given what the store has there. */
  resolve(key: string, cached: DeepReadonly<T> | undefined): DeepReadonly<T> | undefined {
    const entry = this.#entries.get(key);
    if (entry) return entry.object;
    return cached && this.#tombstones.has(cached.metadata.uid) ? undefined : cached;
  }

  stored(write: OwnWrite, key: string, effect: WriteEffect, response: KubeObject): boolean {
    const { metadata } = response;
    const { uid, resourceVersion: version } = metadata;
    if (effect === "removed") return this.removed(write, key, metadata);
    if (effect !== "unknown" && this.#isNews(write, key, version)) {
      if (effect === "unselected" || this.#tombstones.has(uid)) this.#hide(key, version);
      else {
        // This also copies the response, which the caller may change.
        const json = JSON.stringify(response);
        const read = (decoder ??= new JsonObjects()).read(this.#options.resource, JSON.parse(json));
        if (read.object) this.#put(key, read as ReadObject<T>, json.length);
      }
    }
    return this.#tombstones.has(uid) || this.#shows(key, version);
  }

  removed(write: OwnWrite, key: string, { uid, resourceVersion = "" }: RemovedObject): boolean {
    const { store } = this.#options;
    if (store.version !== "" && !isComparableVersion(store.version)) return false;
    if (this.#isNews(write, key, resourceVersion)) this.#hide(key, resourceVersion);
    const reported = this.#hasSelectors ? undefined : write.deleted?.get(key)?.uid;
    // If the name belonged to another object before the request, that one is gone too.
    const gone = [uid, write.shownUid ?? uid].filter((each) => each !== reported);
    return gone.map((each) => this.#bury(key, each)).every(Boolean);
  }

  /** Takes what a consistent list at `listVersion` has under a key. */
  read(list: OwnWrite, key: string, found: ReadObject<T> | undefined, listVersion: string): boolean {
    const version = found?.object.metadata.resourceVersion ?? listVersion;
    if (this.#isNews(list, key, version)) {
      if (!found || this.#tombstones.has(found.object.metadata.uid)) this.#hide(key, version);
      else this.#put(key, found, JSON.stringify(found.object).length);
    }
    return isComparableVersion(version) && this.#shows(key, version);
  }

  applied(key: string, metadata: Metadata, isDeleted: boolean): void {
    const entry = this.#entries.get(key);
    if (entry && isAtLeast(metadata.resourceVersion, entry.version)) this.#drop(key);
    if (isDeleted && !this.#hasSelectors) this.#tombstones.delete(metadata.uid);
  }

  listed(rewind: boolean): void {
    this.#listedVersion = this.#options.store.version;
    for (const [key, { version }] of this.#entries)
      if (rewind || compareVersions(this.#listedVersion, version) !== -1) this.#drop(key);
    if (rewind) this.#tombstones.clear();
  }

  /**
   * Drops what no event will end. Call it every half minute. `verifiedAt` is the wall time of the last clean audit.
   * Returns true if the cache seems to have lost an event, which an audit should look into.
   */
  review(verifiedAt: number = Number.NEGATIVE_INFINITY): boolean {
    const now = this.#options.clock.now();
    return [this.#reviewEntries(now, verifiedAt), this.#reviewTombstones(now)].includes(true);
  }

  #reviewEntries(now: number, verifiedAt: number): boolean {
    const { store } = this.#options;
    let isDisputed = false;
    for (const [key, entry] of this.#entries) {
      if (!store.hasReached(entry.version)) continue;
      entry.disputedAt ??= now;
      const agrees = !entry.object && !store.peek(refOf(key));
      if (agrees || verifiedAt >= entry.disputedAt || now - entry.disputedAt >= MAX_DISPUTE_MS) this.#drop(key);
      else isDisputed = true;
    }
    return isDisputed;
  }

  #reviewTombstones(now: number): boolean {
    const { store } = this.#options;
    let isDisputed = false;
    for (const [uid, tombstone] of this.#tombstones) {
      if (now - tombstone.at < TOMBSTONE_MS) break;
      tombstone.overdueVersion ??= store.version;
      const hasMoved = tombstone.overdueVersion !== store.version;
      if (!this.#isNeeded(uid, tombstone) || (hasMoved && now - tombstone.at >= MAX_DISPUTE_MS))
        this.#tombstones.delete(uid);
      else isDisputed ||= hasMoved;
    }
    return isDisputed;
  }

  /** With a selector, a DELETED event may only mean that the object has left the selection, and a later one may add it again. */
  get #hasSelectors(): boolean {
    const { labelSelector, fieldSelector } = this.#options.scope;
    return Boolean(labelSelector || fieldSelector);
  }

  #isNeeded(uid: string, { key }: Tombstone): boolean {
    return this.#entries.has(key) || this.#options.store.peek(refOf(key))?.metadata.uid === uid;
  }

  #shows(key: string, version: string): boolean {
    return this.#options.store.hasReached(version) || isAtLeast(this.#entries.get(key)?.version, version);
  }

  #put(key: string, read: ReadObject<T>, bytes: number): void {
    if (!this.#hasRoom(key, bytes)) return;
    const event = this.#options.validate(
      "why" in read ? { type: "UNDECODABLE", change: "ADDED", ...read } : { type: "ADDED", ...read },
    );
    if (!event || event.type === "BOOKMARK" || !event.object) return;
    const object = deepFreeze(event.object) as DeepReadonly<T>;
    this.#set(key, { version: object.metadata.resourceVersion, object, bytes });
    this.objects.put(object, event.type === "UNDECODABLE" ? event.why : undefined);
  }

  #bury(key: string, uid: string): boolean {
    const [oldest] = this.#tombstones;
    if (oldest && this.#tombstones.size >= MAX_PENDING_WRITES) {
      if (this.#isNeeded(...oldest)) return false;
      this.#tombstones.delete(oldest[0]);
    }
    if (!this.#tombstones.has(uid)) this.#tombstones.set(uid, { key, at: this.#options.clock.now() });
    const entry = this.#entries.get(key);
    if (entry?.object?.metadata.uid === uid) this.#set(key, { version: entry.version, object: undefined, bytes: 0 });
    return true;
  }

  #hide(key: string, version: string): void {
    const { store } = this.#options;
    if (store.hasReached(version) && !store.peek(refOf(key))) this.#drop(key);
    else if (this.#hasRoom(key, 0)) this.#set(key, { version, object: undefined, bytes: 0 });
  }

  /** Whether the state at this version is newer than anything that we know about the key. False if versions have no order. */
  #isNews({ deleted }: OwnWrite, key: string, version: string): boolean {
    const known = [
      this.#listedVersion,
      this.#options.store.peek(refOf(key))?.metadata.resourceVersion,
      deleted?.get(key)?.resourceVersion,
      this.#entries.get(key)?.version,
    ];
    return isComparableVersion(version) && known.every((other) => !other || compareVersions(other, version) === -1);
  }

  #hasRoom(key: string, bytes: number): boolean {
    const replaced = this.#entries.get(key);
    if (!replaced && this.#entries.size >= MAX_PENDING_WRITES) return false;
    return this.#bytes - (replaced?.bytes ?? 0) + bytes <= MAX_PENDING_BYTES;
  }

  #set(key: string, entry: Entry<T>): void {
    this.#drop(key);
    this.#entries.set(key, entry);
    this.#bytes += entry.bytes;
  }

  #drop(key: string): void {
    const entry = this.#entries.get(key);
    if (!entry) return;
    this.#entries.delete(key);
    this.#bytes -= entry.bytes;
    if (entry.object) this.objects.remove(entry.object.metadata, "");
  }
}

function isAtLeast(version: string | undefined, other: string): boolean {
  const order = compareVersions(version ?? "", other);
  return order === 0 || order === 1;
}

/** All readers share a pending object, so none may change it. A copy for each read would make lists slow. */
function deepFreeze<V>(value: V): V {
  if (typeof value !== "object" || value === null || Object.isFrozen(value)) return value;
  for (const part of Object.values(value)) deepFreeze(part);
  return Object.freeze(value);
}
