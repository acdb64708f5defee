import { StalewatchError } from "../../base/index.ts";
import type { VersionedStore } from "../../cache/index.ts";
import { compareVersions } from "../../kube/index.ts";

/** A cache that does not contain the latest write for an owner. */
export interface UnreadyCache {
  /** `group/resource`, such as `batch/jobs`, or `/pods` for the core group. */
  readonly groupResource: string;
  /** The cache's resourceVersion. */
  readonly readVersion: string;
  /** The resourceVersion of the write. */
  readonly wroteVersion: string;
}

/** A cache does not contain the latest write for an owner yet. */
export class ConsistencyError extends StalewatchError implements UnreadyCache {
  override readonly name: string = "ConsistencyError";
  readonly groupResource: string;
  readonly readVersion: string;
  readonly wroteVersion: string;

  constructor(owner: string, { groupResource, readVersion, wroteVersion }: UnreadyCache) {
    super(
      "CACHE_STALE",
      `the cache of ${groupResource} is at version ${readVersion}, but version ${wroteVersion} was written for ${owner}`,
      "wait until the cache has caught up",
    );
    this.groupResource = groupResource;
    this.readVersion = readVersion;
    this.wroteVersion = wroteVersion;
  }
}

export interface ConsistencyStoreOptions {
  /** The caches by `group/resource`. You can add more later. */
  stores: ReadonlyMap<string, Pick<VersionedStore, "lastStoreSyncResourceVersion">>;
}

/**
 * For each UID that an owner's name has had, the highest written version by `group/resource`. The last writer comes
 * last.
 */
type Written = Map<string, Map<string, string>>;

/**
 * Remembers the versions that were written for each owner, and checks whether the caches contain them. A reconcile that reads its own
 * writes does not repeat them (https://github.com/kubernetes/enhancements/issues/5647).
 *
 * Like upstream, it does not block an owner if the resource type has no cache, if the cache has not synced, or if versions cannot be
 * compared. It knows nothing about deletes and about writes without a response. It's for a program with its own workers, because a `Controller` has the gate.
 *
 * Call `unready` or `ensureReady` before each reconcile, `wroteAt` after each write, and `clear` when the owner was deleted.
 */
export class ConsistencyStore {
  readonly #stores: ConsistencyStoreOptions["stores"];
  readonly #owners: Map<string, Written> = new Map();

  constructor({ stores }: ConsistencyStoreOptions) {
    this.#stores = stores;
  }

  /** Number of owners with writes that `unready` has not yet found in the caches. */
  get size(): number {
    return this.#owners.size;
  }

  /**
   * Records a write for `owner` (`namespace/name`). Keeps the highest version of each resource type; if versions cannot be compared, the
   * last one.
   *
   * UIDs have no order, so a late write for a deleted object looks like one for a new owner. Upstream then forgets the writes for the new
   * object. This store keeps both, until `unready` receives the UID of the existing object.
   */
  wroteAt(owner: string, uid: string, groupResource: string, version: string): void {
    const written: Written = this.#owners.get(owner) ?? new Map();
    const versions = written.get(uid) ?? new Map<string, string>();
    const before = versions.get(groupResource);
    if (before === undefined || compareVersions(version, before) !== -1) versions.set(groupResource, version);
    written.delete(uid);
    written.set(uid, versions);
    this.#owners.set(owner, written);
  }

  /**
   * Returns the caches that do not contain the writes for `owner`, sorted by name. `uid` is the UID of the cached owner, and defaults to
   * that of the last writer. Forgets writes for other UIDs.
   */
  unready(owner: string, uid?: string): readonly UnreadyCache[] {
    const written = this.#owners.get(owner);
    if (!written) return [];
    const current = uid ?? [...written.keys()].at(-1) ?? "";
    for (const other of written.keys()) if (other !== current) written.delete(other);
    const unready = this.#unreadyCaches(written.get(current) ?? new Map<string, string>());
    if (unready.length === 0) this.#owners.delete(owner);
    return unready.sort((a, b) => (a.groupResource < b.groupResource ? -1 : 1));
  }

  /** Returns the first unready cache as an error, or undefined if the owner can be reconciled. */
  ensureReady(owner: string, uid?: string): ConsistencyError | undefined {
    const [first] = this.unready(owner, uid);
    return first && new ConsistencyError(owner, first);
  }

  /** Forgets the writes for a deleted owner: those for one UID, or all of them if `uid` is empty. */
  clear(owner: string, uid: string): void {
    const written = this.#owners.get(owner);
    if (uid !== "") written?.delete(uid);
    if (uid === "" || written?.size === 0) this.#owners.delete(owner);
  }

  /** Forgets all writes. Call this after a resourceVersion regression: the caches will never reach the old versions. */
  clearAll(): void {
    this.#owners.clear();
  }

  #unreadyCaches(versions: ReadonlyMap<string, string>): UnreadyCache[] {
    const unready: UnreadyCache[] = [];
    for (const [groupResource, wroteVersion] of versions) {
      const readVersion = this.#stores.get(groupResource)?.lastStoreSyncResourceVersion() ?? "";
      if (compareVersions(readVersion, wroteVersion) === -1) unready.push({ groupResource, readVersion, wroteVersion });
    }
    return unready;
  }
}
