import {
  compareVersions,
  type DeepReadonly,
  keyOf,
  type KubeObject,
  refOf,
  type RemovedObject,
  type Resource,
} from "../kube/index.ts";
import {
  type WriteArrival,
  deletionOf,
  type Holder,
  type Metadata,
  type OwnWrite,
  type WriteOutcome,
} from "./own-write.ts";
import { type CacheSelection, isBound, selectionOf } from "./write-responses.ts";
import { MAX_PENDING_WRITES, type ReadObject, WriteResults, type WriteResultsOptions } from "./write-results.ts";

const NO_ARRIVAL: WriteArrival = { version: "", isCertain: false };
const NONE: readonly OwnWrite[] = [];

/**
 * The table of this process's writes that one cache doesn't contain yet. own-write.ts has the states of a row.
 *
 * Suppose that a reconcile creates a Job, and the response has version 110 while the cache is at 100. The write is now
 * `shown`, because reads find its result in `results`. The gate looks it up by the reconciled object, and the age of
 * the oldest row is the cache's lag. Once the cache reaches 110, the write is `seen` and leaves the table.
 *
 * An etcd restore empties the table. If it's full, it only takes writes that the gate has to wait for, which can only
 * understate the lag.
 */
export class PendingWrites<T extends KubeObject> {
  readonly results: WriteResults<T>;
  /** Called after each batch of changes, with the writes that have arrived in order. */
  onSettled: ((seen: readonly OwnWrite[]) => void) | undefined;
  readonly #options: WriteResultsOptions<T>;
  readonly #sent: Set<OwnWrite> = new Set();
  /** All rows that are past `sent`, oldest first. The next three are indexes. */
  readonly #rows: Set<OwnWrite> = new Set();
  readonly #answered: Set<OwnWrite> = new Set();
  readonly #byHolder: Map<string, Set<OwnWrite>> = new Map();
  readonly #latestByKey: Map<string | undefined, OwnWrite> = new Map();
  #selection: CacheSelection | undefined;

  constructor(options: WriteResultsOptions<T>) {
    this.#options = options;
    this.results = new WriteResults(options);
  }

  /** The oldest write that the cache must receive. */
  get oldest(): OwnWrite | undefined {
    for (const write of this.#rows) if (write.arrival.isCertain) return write;
    return undefined;
  }

  /** The writes that the cache must receive: all of them, or only those that reads don't show. */
  missing({ withShown }: { withShown: boolean }): readonly OwnWrite[] {
    const rows = withShown ? this.#rows : this.#answered;
    return rows.size === 0 ? NONE : [...rows].filter(({ arrival }) => arrival.isCertain);
  }

  /** Without a `uid`, this covers every object that has had the holder's key. */
  heldBy(id: string, uid?: string): readonly OwnWrite[] {
    const rows = this.#byHolder.size > 0 && this.#byHolder.get(id);
    if (!rows) return NONE;
    const isHolder = (holder: Holder): boolean => holder.id === id && (uid ?? holder.uid) === holder.uid;
    return [...rows].filter(({ holders }) => holders.some(isHolder));
  }

  /** Call this when the holder has been deleted. */
  release(id: string, uid?: string): void {
    for (const write of this.heldBy(id, uid)) {
      this.#unhold(write, id);
      write.holders = write.holders.filter((holder) => holder.id !== id);
      if (write.state === "unknown" && write.holders.length === 0) this.#end(write);
    }
  }

  /** Whether the cache contains the write. It's then `seen`. */
  hasArrived(write: OwnWrite): boolean {
    if ((write.state === "answered" || write.state === "shown") && this.#contains(write)) this.#end(write);
    return write.state === "seen";
  }

  /** Call this right before a request is sent, and `finish` after it, however it has ended. */
  send(controller: string, key: string | undefined): OwnWrite {
    const shownUid = key === undefined ? undefined : this.results.resolve(key, this.#cached(key))?.metadata.uid;
    const write: OwnWrite = { state: "sent", controller, key, at: 0, arrival: NO_ARRIVAL, holders: [], shownUid };
    this.#sent.add(write);
    return write;
  }

  finish(write: OwnWrite): void {
    this.#sent.delete(write);
    write.deleted = undefined;
  }

  /** Returns one row for each object that the request has changed in this cache. Some may be `seen` already. */
  answer(write: OwnWrite, outcome: WriteOutcome, holders: readonly Holder[]): readonly OwnWrite[] {
    write.at = this.#options.clock.monotonic();
    write.holders = holders;
    switch (outcome.type) {
      case "stored":
        return this.#stored(write, outcome.resource, outcome.object);
      case "versioned":
        return this.#ignores(outcome.metadata) ? NONE : this.#changed(write, outcome.metadata);
      case "scaled":
        return this.#changed(write, outcome.metadata);
      case "removed":
        return this.#removed(write, outcome.removed);
      case "absent":
        return write.shownUid ? this.#removed(write, {}) : NONE;
      case "evicted":
        return this.#add(write, write.shownUid ? deletionOf(write.shownUid, "terminating") : neverShown());
      case "bound":
        return this.#add(write, write.shownUid ? bindingOf(write.shownUid) : neverShown());
      case "collection":
        return outcome.deleted.flatMap((metadata) => this.#deletedInCollection(write, metadata));
      default:
        return this.#unknown(write);
    }
  }

  /** Takes the version of a consistent read after an `unknown` write. A cache that has reached it has the write, if there was one. */
  confirm(write: OwnWrite, version: string): void {
    if (write.state !== "unknown") return;
    write.arrival = { version, isCertain: false };
    this.#setState(write, "answered");
  }

  /** Takes what a consistent list at `version` has under the key of an `answered` write. `list` is the row of that request. */
  readBack(write: OwnWrite, list: OwnWrite, found: ReadObject<T> | undefined, version: string): void {
    const { key = "" } = write;
    if (!this.results.read(list, key, found, version) || write.state !== "answered") return;
    // If the list lacks a scaled object that the cache never had, the selectors exclude it, and no event will come.
    const before = write.arrival.isCertain || write.arrival.isShownBy ? write.arrival : NO_ARRIVAL;
    // Unlike the response, the list tells exactly which event the cache is missing.
    write.arrival = found
      ? { version: found.object.metadata.resourceVersion, isCertain: true }
      : { ...before, isShownBy: (cached) => !cached || isAfter(cached.metadata.resourceVersion, version) };
    this.#setState(write, "shown");
  }

  /** Call this if a read-back has failed. A write that the watch can't confirm either is as good as `unknown`. */
  cannotReadBack(write: OwnWrite): void {
    if (write.state !== "answered" || write.arrival.isCertain) return;
    if (write.holders.length > 0) this.#setState(write, "unknown");
    else this.#end(write);
  }

  /** Call this when a watch event has changed the store, before any handler runs. */
  applied(metadata: Metadata, isDeleted: boolean): void {
    if (this.results.isEmpty && this.#sent.size === 0) return;
    const key = keyOf(metadata);
    this.results.applied(key, metadata, isDeleted);
    if (!isDeleted) return;
    for (const write of this.#sent) if ((write.key ?? key) === key) (write.deleted ??= new Map()).set(key, metadata);
  }

  /** Call this when a list has replaced the contents of the store. `rewind` means that etcd was restored. */
  listed(rewind: boolean): void {
    this.results.listed(rewind);
    if (!rewind) return;
    for (const write of this.#sent) write.deleted = undefined;
    for (const write of this.#rows) this.#end(write);
  }

  /** Call this after each batch of changes. Events arrive in order, so it stops at the first one that's still missing. */
  settle(): void {
    if (!this.onSettled && this.#rows.size === 0) return;
    const seen: OwnWrite[] = [];
    for (const write of this.#rows) {
      if (this.hasArrived(write)) seen.push(write);
      else if (write.arrival.isCertain) break;
    }
    this.onSettled?.(seen);
  }

  get #selected(): CacheSelection {
    return (this.#selection ??= selectionOf(this.#options.resource, this.#options.scope));
  }

  #cached(key: string): DeepReadonly<T> | undefined {
    return this.#options.store.peek(refOf(key));
  }

  #contains({ key = "", arrival: { version, isShownBy } }: OwnWrite): boolean {
    return !isAfter(version, this.#options.store.version) && (isShownBy?.(this.#cached(key)) ?? true);
  }

  #stored(write: OwnWrite, resource: Resource, object: KubeObject): readonly OwnWrite[] {
    const { metadata } = object;
    const key = (write.key = keyOf(metadata));
    const effect = this.#selected.effectOf(resource, object);
    const isShown = this.results.stored(write, key, effect, object);
    if ((effect === "unselected" && !this.#mayHold(key)) || this.#ignores(metadata)) return NONE;
    const isSelected = effect === "stored" || (effect !== "unselected" && !this.#options.scope.fieldSelector);
    const change = this.#changeOf(metadata, isSelected);
    // If the write has removed the last finalizer and so the object, the response has the old resourceVersion before 1.38.
    const isFinalized = metadata.deletionTimestamp !== undefined && !metadata.finalizers?.length;
    const arrival = isFinalized
      ? deletionOf(metadata.uid, "finalized", change.isCertain ? change.version : "")
      : change;
    return this.#add(write, arrival, isShown);
  }

  /** Whatever the selectors are, an object that the cache has is either updated or removed. */
  #changeOf(metadata: Metadata, isSelected: boolean): WriteArrival {
    const { resourceVersion: version } = metadata;
    if (isSelected || !this.#cached(keyOf(metadata))) return { version, isCertain: isSelected };
    // An earlier event may remove it, and then this write has none.
    const isShownBy = (cached: DeepReadonly<KubeObject> | undefined): boolean =>
      !cached || !isAfter(version, this.#options.store.version);
    return { version: "", isShownBy, isCertain: true };
  }

  #changed(write: OwnWrite, metadata: Metadata): readonly OwnWrite[] {
    write.key = keyOf(metadata);
    return this.#add(write, this.#changeOf(metadata, this.#selected.holdsAll));
  }

  /** Whether the cache gets no event for this state of an object. */
  #ignores(metadata: Metadata): boolean {
    return this.#selected.excludes(metadata) && !this.#mayHold(keyOf(metadata));
  }

  #mayHold(key: string): boolean {
    return this.#latestByKey.has(key) || this.#cached(key) !== undefined;
  }

  #removed(write: OwnWrite, removed: Partial<RemovedObject>): readonly OwnWrite[] {
    const uid = write.shownUid ?? removed.uid;
    if (!uid) return this.#unknown(write);
    const isShown = this.results.removed(write, write.key ?? "", { ...removed, uid: removed.uid ?? uid });
    return this.#add(write, deletionOf(uid, "gone"), isShown);
  }

  #deletedInCollection(request: OwnWrite, metadata: Metadata): readonly OwnWrite[] {
    const key = keyOf(metadata);
    if (this.#ignores(metadata)) return NONE;
    // The absence of an object proves its deletion only in a cache that has seen the object.
    const arrival = deletionOf(metadata.uid, "terminating", metadata.resourceVersion);
    const isCertain = this.#selected.holdsAll || this.#cached(key) !== undefined;
    return this.#add({ ...request, key, deleted: undefined }, { ...arrival, isCertain });
  }

  #unknown(write: OwnWrite): readonly OwnWrite[] {
    if (write.holders.length === 0) return NONE;
    write.state = "unknown";
    this.#insert(write);
    return [write];
  }

  #add(write: OwnWrite, arrival: WriteArrival, isShown: boolean = false): readonly OwnWrite[] {
    // Until the cache has an object that we've just created, its absence proves nothing.
    const earlier = this.#latestByKey.get(write.key)?.arrival;
    const follows = earlier?.isCertain && earlier.version && !arrival.version;
    write.arrival = follows ? { ...arrival, version: earlier.version } : arrival;
    if (this.#contains(write)) return [Object.assign(write, { state: "seen" })];
    const isNeeded = !isShown && write.holders.length > 0;
    if (!isNeeded && this.#rows.size >= 2 * MAX_PENDING_WRITES) return NONE;
    this.#setState(write, isShown ? "shown" : "answered");
    this.#insert(write);
    this.#latestByKey.set(write.key, write);
    return [write];
  }

  #insert(write: OwnWrite): void {
    this.#rows.add(write);
    for (const { id } of write.holders) this.#byHolder.getOrInsertComputed(id, () => new Set()).add(write);
  }

  #setState(write: OwnWrite, state: OwnWrite["state"]): void {
    write.state = state;
    if (state === "answered") this.#answered.add(write);
    else this.#answered.delete(write);
  }

  #end(write: OwnWrite): void {
    this.#setState(write, "seen");
    this.#rows.delete(write);
    for (const { id } of write.holders) this.#unhold(write, id);
    if (this.#latestByKey.get(write.key) === write) this.#latestByKey.delete(write.key);
  }

  #unhold(write: OwnWrite, id: string): void {
    const rows = this.#byHolder.get(id);
    if (rows?.delete(write) && rows.size === 0) this.#byHolder.delete(id);
  }
}

/** A scheduler's cache often has only the pods without a node, so a binding may also take the pod out of it. */
function bindingOf(uid: string): WriteArrival {
  return { ...NO_ARRIVAL, isShownBy: (cached) => cached?.metadata.uid !== uid || isBound(cached) };
}

/** For a write to an object that reads don't show yet, if the response has neither its UID nor a version. */
function neverShown(): WriteArrival {
  return { ...NO_ARRIVAL, isShownBy: () => false };
}

/** False if the versions can't be compared. */
function isAfter(version: string, other: string): boolean {
  return compareVersions(version, other) === 1;
}
