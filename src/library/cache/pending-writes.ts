import type { Clock } from "../base/index.ts";
import {
  compareVersions,
  type DeepReadonly,
  isComparableVersion,
  JsonObjects,
  keyOf,
  type KubeObject,
  type ObjectRef,
  refOf,
  type RemovedObject,
  type Resource,
  type Scope,
  type WatchEvent,
} from "../kube/index.ts";
import { Store } from "./store.ts";
import { effectsOn } from "./write-responses.ts";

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

export interface PendingWritesOptions<T extends KubeObject> {
  readonly store: Store<T>;
  readonly resource: Resource<T>;
  readonly scope: Scope;
  /** Applies the cache's transform. */
  readonly validate: (event: WatchEvent<T>) => WatchEvent<T> | undefined;
  readonly clock: Clock;
}

/** A write that has been sent. Report its response, if it succeeds, and dispose of it in any case. */
export interface SentWrite extends Disposable {
  /** `resource` is what was written, which may be another version of the cached type, or a subresource. */
  stored(resource: Resource, response: KubeObject): void;
  removed(ref: ObjectRef, removed: RemovedObject): void;
}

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

/** An event can arrive before the response to its write, and a deletion leaves nothing in the store to compare with. */
interface Flight {
  /** Undefined if the API server generates the name. */
  readonly key: string | undefined;
  /** The UID that reads showed under that key when the write was sent. */
  readonly shownUid: string | undefined;
  /** The deletions that the cache has applied since, by key. */
  readonly deleted: Map<string, DeepReadonly<KubeObject>["metadata"]>;
}

/**
 * Keeps the responses to this process's writes until one cache contains them. overlay.ts combines both for readers.
 *
 * Suppose that we create a Job, and the response has version 110 while the cache is at 100. The Job gets an entry, which
 * ends with an event for its key or a list at version 110 or later. If the cache passes 110 without either, the event
 * was lost, so the entry stays until a relist or an audit settles the matter (see `review`).
 *
 * The response to a delete usually has no version, so it leaves a tombstone with the object's UID. That hides no other
 * object with the same name, and ends with the deletion's event.
 *
 * An etcd restore ends everything. Beyond the limits, or if a response doesn't say what the cache will hold, nothing is
 * kept, and `shows` tells the caller to wait for the cache instead.
 */
export class PendingWrites<T extends KubeObject> {
  /** The objects of the entries, with the same indexes as a cache. */
  readonly objects: Store<T> = new Store();
  readonly #options: PendingWritesOptions<T>;
  readonly #entries: Map<string, Entry<T>> = new Map();
  /** By UID, oldest first. */
  readonly #tombstones: Map<string, Tombstone> = new Map();
  readonly #flights: Set<Flight> = new Set();
  #effectOf: ReturnType<typeof effectsOn> | undefined;
  #bytes = 0;
  #listedVersion = "";

  constructor(options: PendingWritesOptions<T>) {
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

  /** Whether reads reflect the write that returned this metadata. */
  shows(written: DeepReadonly<KubeObject>["metadata"]): boolean {
    const { uid, resourceVersion } = written;
    if (this.#tombstones.has(uid) || this.#options.store.hasReached(resourceVersion)) return true;
    return isAtLeast(this.#entries.get(keyOf(written))?.version, resourceVersion);
  }

  /** Call this right before a write is sent. */
  send(key: string | undefined): SentWrite {
    const shown = key === undefined ? undefined : this.resolve(key, this.#options.store.peek(refOf(key)));
    const flight: Flight = { key, shownUid: shown?.metadata.uid, deleted: new Map() };
    this.#flights.add(flight);
    return {
      stored: (resource, response) => this.#stored(flight, resource, response),
      removed: (ref, removed) => this.#removed(flight, keyOf(ref), removed),
      [Symbol.dispose]: () => void this.#flights.delete(flight),
    };
  }

  /** Call this when a watch event has changed the store, before any handler runs. */
  applied(metadata: DeepReadonly<KubeObject>["metadata"], isDeleted: boolean): void {
    if (this.isEmpty && this.#flights.size === 0) return;
    const key = keyOf(metadata);
    const entry = this.#entries.get(key);
    if (entry && isAtLeast(metadata.resourceVersion, entry.version)) this.#drop(key);
    if (!isDeleted) return;
    if (!this.#hasSelectors) this.#tombstones.delete(metadata.uid);
    for (const flight of this.#flights) if ((flight.key ?? key) === key) flight.deleted.set(key, metadata);
  }

  /** Call this when a list has replaced the contents of the store. `rewind` means that etcd was restored. */
  listed(rewind: boolean): void {
    this.#listedVersion = this.#options.store.version;
    for (const [key, { version }] of this.#entries)
      if (rewind || compareVersions(this.#listedVersion, version) !== -1) this.#drop(key);
    if (!rewind) return;
    this.#tombstones.clear();
    for (const { deleted } of this.#flights) deleted.clear();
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

  #stored(flight: Flight, resource: Resource, response: KubeObject): void {
    const { metadata } = response;
    const key = keyOf(metadata);
    this.#effectOf ??= effectsOn(this.#options.resource, this.#options.scope);
    const effect = this.#effectOf(resource, response);
    if (effect === "removed") return this.#removed(flight, key, metadata);
    if (effect === "unknown" || !this.#isNews(flight, key, metadata.resourceVersion)) return;
    if (effect === "unselected" || this.#tombstones.has(metadata.uid)) return this.#hide(key, metadata.resourceVersion);
    // This also copies the response, which the caller may change.
    const json = JSON.stringify(response);
    if (!this.#hasRoom(key, json.length)) return;
    const event = this.#decode(json);
    if (!event || event.type === "BOOKMARK" || !event.object) return;
    const object = deepFreeze(event.object) as DeepReadonly<T>;
    this.#set(key, { version: metadata.resourceVersion, object, bytes: json.length });
    this.objects.put(object, event.type === "UNDECODABLE" ? event.why : undefined);
  }

  /** Returns the event that the watch will deliver for this object. */
  #decode(json: string): WatchEvent<T> | undefined {
    const { resource, validate } = this.#options;
    const read = (decoder ??= new JsonObjects()).read(resource, JSON.parse(json));
    return validate("why" in read ? { type: "UNDECODABLE", change: "ADDED", ...read } : { type: "ADDED", ...read });
  }

  #removed(flight: Flight, key: string, { uid, resourceVersion = "" }: RemovedObject): void {
    const { store } = this.#options;
    if (store.version !== "" && !isComparableVersion(store.version)) return;
    if (this.#isNews(flight, key, resourceVersion)) this.#hide(key, resourceVersion);
    const reported = this.#hasSelectors ? undefined : flight.deleted.get(key)?.uid;
    // If the name belonged to another object before the request, that one is gone too.
    for (const gone of new Set([uid, flight.shownUid])) if (gone && gone !== reported) this.#bury(key, gone);
  }

  #bury(key: string, uid: string): void {
    const [oldest] = this.#tombstones;
    if (oldest && this.#tombstones.size >= MAX_PENDING_WRITES) {
      if (this.#isNeeded(...oldest)) return;
      this.#tombstones.delete(oldest[0]);
    }
    if (!this.#tombstones.has(uid)) this.#tombstones.set(uid, { key, at: this.#options.clock.now() });
    const entry = this.#entries.get(key);
    if (entry?.object?.metadata.uid === uid) this.#set(key, { version: entry.version, object: undefined, bytes: 0 });
  }

  #hide(key: string, version: string): void {
    const { store } = this.#options;
    if (store.hasReached(version) && !store.peek(refOf(key))) this.#drop(key);
    else if (this.#hasRoom(key, 0)) this.#set(key, { version, object: undefined, bytes: 0 });
  }

  /** Whether the state at this version is newer than anything that we know about the key. False if versions have no order. */
  #isNews({ deleted }: Flight, key: string, version: string): boolean {
    const known = [
      this.#listedVersion,
      this.#options.store.peek(refOf(key))?.metadata.resourceVersion,
      deleted.get(key)?.resourceVersion,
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
