import { StalewatchError } from "../../base/index.ts";
import type { Lister, VersionedStore } from "../../cache/index.ts";
import {
  compareVersions,
  type DeepReadonly,
  keyOf,
  type KubeObject,
  type ObjectMeta,
  type ObjectRef,
} from "../../kube/index.ts";
import type { CachedResource } from "../caches.ts";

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
 * compared. It knows nothing about deletes and about writes without a response.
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

/** The reconciled object that a write belongs to. */
export interface OwnerKey {
  readonly key: string;
  readonly uid: string;
}

/** A deleted object that its cache may still contain. */
export interface PendingDelete {
  readonly cached: CachedResource;
  readonly uid: string;
  /** Whether the cache no longer contains the object, or shows the stage that its deletion has reached. */
  readonly isObserved: () => boolean;
}

/** What is known about a deleted object. `terminating`: it has a deletionTimestamp. `finalized`: it also has no finalizers. */
export type DeletionStage = "terminating" | "finalized" | "gone";

function hasReached({ deletionTimestamp, finalizers }: DeepReadonly<ObjectMeta>, stage: DeletionStage): boolean {
  if (deletionTimestamp === undefined || stage === "gone") return false;
  return stage === "terminating" || !finalizers?.length;
}

/** Whether a lister no longer has the object with this UID, or shows it at that stage. */
export function showsDeletion(lister: Lister<KubeObject>, key: string, uid: string, stage: DeletionStage): boolean {
  const metadata = lister.get(key)?.metadata;
  return metadata?.uid !== uid || hasReached(metadata, stage);
}

const NONE: readonly PendingDelete[] = [];

/**
 * Remembers deleted objects until the caches reflect the deletion, so that the next reconcile doesn't act on a Job that
 * it has just deleted. The response to a delete has no resourceVersion to wait for, so we wait until the cache no
 * longer has that UID, or shows it as being deleted.
 */
export class PendingDeletes {
  readonly #owners: Map<string, { readonly uid: string; readonly byUid: Map<string, PendingDelete> }> = new Map();

  add(owner: OwnerKey, cached: CachedResource, ref: ObjectRef, uid: string, stage: DeletionStage): void {
    const known = this.#owners.get(owner.key);
    const deletes = known?.uid === owner.uid ? known : { uid: owner.uid, byUid: new Map<string, PendingDelete>() };
    this.#owners.set(owner.key, deletes);
    const key = keyOf(ref);
    const isObserved = (): boolean => showsDeletion(cached.cache.lister, key, uid, stage);
    deletes.byUid.set(uid, { cached, uid, isObserved });
  }

  /** Returns the deletes that the caches do not reflect yet. With `forget`, forgets the others. */
  pending(ownerKey: string, { forget }: { forget: boolean }): readonly PendingDelete[] {
    const deletes = this.#owners.get(ownerKey);
    if (!deletes) return NONE;
    if (!forget) return [...deletes.byUid.values()].filter(({ isObserved }) => !isObserved());
    for (const [uid, pending] of deletes.byUid) if (pending.isObserved()) deletes.byUid.delete(uid);
    if (deletes.byUid.size === 0) this.#owners.delete(ownerKey);
    return [...deletes.byUid.values()];
  }

  /** Forgets a deleted owner. An empty `uid` matches any. */
  clear(ownerKey: string, uid: string): void {
    if (uid === "" || this.#owners.get(ownerKey)?.uid === uid) this.#owners.delete(ownerKey);
  }

  clearAll(): void {
    this.#owners.clear();
  }
}

/**
 * Remembers writes that got no response, such as a create that timed out. The API server may or may not have executed
 * them. Before the key's next reconcile, `resolve` makes a consistent read, and replaces the record with that read's
 * version: a cache that has reached it contains the write, if there was one.
 *
 * This doesn't help if the API server executes the write only after that read.
 */
export class UnconfirmedWrites {
  readonly #owners: Map<string, { readonly uid: string; readonly caches: Set<CachedResource> }> = new Map();
  #regressions = 0;

  add(owner: OwnerKey, cached: CachedResource): void {
    const known = this.#owners.get(owner.key);
    if (known?.uid === owner.uid) known.caches.add(cached);
    else this.#owners.set(owner.key, { uid: owner.uid, caches: new Set([cached]) });
  }

  has(key: string): boolean {
    return this.#owners.has(key);
  }

  /** Records the current version of each affected resource type as a write. If a read fails, the rest stays unconfirmed. */
  async resolve(key: string, writes: ConsistencyStore, signal: AbortSignal): Promise<void> {
    const owner = this.#owners.get(key);
    if (!owner) return;
    const regressions = this.#regressions;
    for (const cached of owner.caches) {
      const version = await cached.cache.readVersion(signal);
      // After a resourceVersion regression, the write is lost or the version no longer means anything.
      if (regressions !== this.#regressions) return;
      writes.wroteAt(key, owner.uid, cached.groupResource, version);
      owner.caches.delete(cached);
    }
    this.#owners.delete(key);
  }

  /** Forgets a deleted owner. An empty `uid` matches any. */
  clear(key: string, uid: string): void {
    if (uid === "" || this.#owners.get(key)?.uid === uid) this.#owners.delete(key);
  }

  clearAll(): void {
    this.#regressions += 1;
    this.#owners.clear();
  }
}
