import {
  ApiError,
  compareVersions,
  identitiesOf,
  isComparableVersion,
  isExpired,
  isTooManyRequests,
  isVersionTooLarge,
  probeVersion,
} from "../kube/index.ts";
import {
  type AuditedCache,
  compare,
  type Comparison,
  type Listing,
  type Snapshot,
  takeSnapshot,
} from "./differences.ts";

/** How many objects one cache may make the API server read per audit interval, on average. That is ten ordinary pages. */
export const OBJECTS_PER_INTERVAL = 5_000;
export const AUDIT_EVERY_MS = 600_000;
/** A quiet cache is checked far more often than it's audited, so that check reads only this many objects. */
const CHECKED_OBJECTS = 100;
/** Assumed for a type that we may not count, as when a node's permissions end at its own Pods. */
const UNCOUNTED_OBJECTS = 50_000;

export interface Reading extends Comparison {
  /** How many objects count toward the pace of audits: those that etcd had to read, or else those that were returned. */
  readonly cost: number;
}

/**
 * Chooses the cheapest list that gives an audit what it needs.
 *
 * Take an agent that caches the 100 Pods of its node, out of 20,000. The API server's watch cache finds them by an
 * index, but etcd can't apply selectors, and would return all 20,000. So audits read the watch cache. The one thing
 * that it can't show is that it's stuck itself, which looks like a quiet cache from here. For a quiet cache we
 * therefore compare the watch cache's version with etcd's, and go to etcd only if it's behind. Before Kubernetes 1.31
 * that is normal for an idle type, so those reads are rationed too.
 */
export class AuditReads {
  /** Set by the first bookmark. A type without a watch cache, such as Events, never gets one, and all of its lists come from etcd. */
  hasWatchCache = false;
  readonly #cache: AuditedCache;
  readonly #signal: AbortSignal;
  /** True if etcd has to read more objects than the list returns. */
  readonly #isFiltered: boolean;
  /** The monotonic time at which the last filtered read from etcd has been paid off. */
  #etcdAllowedAt = Number.NEGATIVE_INFINITY;

  constructor(cache: AuditedCache, signal: AbortSignal) {
    this.#cache = cache;
    this.#signal = signal;
    this.#isFiltered = scansOtherObjects(cache);
  }

  get requestsPerSample(): number {
    return this.#isFiltered ? 3 : 1;
  }

  /** Compares every object. */
  async readAll(isQuiet: boolean): Promise<Reading> {
    if (!isQuiet) return this.#read({ from: "watch_cache" });
    const { head, isWatchCacheCurrent } = await this.#readVersions();
    if (compareVersions(head.listVersion, head.cacheVersion) === -1) return head;
    return this.#read({ from: isWatchCacheCurrent || !this.#mayReadEtcd ? "watch_cache" : "latest" });
  }

  /** Looks for signs that a quiet cache is stuck. Without audits, it compares at most one object. */
  async readSample(isAudited: boolean): Promise<Reading> {
    const firstPage = isAudited ? CHECKED_OBJECTS : 1;
    if (!this.#isFiltered) return this.#read({ from: "latest", firstPage });
    const { head, isWatchCacheCurrent } = await this.#readVersions();
    if (compareVersions(head.listVersion, head.cacheVersion) === -1) return head;
    if (isWatchCacheCurrent && this.hasWatchCache) {
      const isSmall = Iterator.from(this.#cache.contents().objects).drop(firstPage).next().done === true;
      return isSmall ? this.#read({ from: "watch_cache" }) : head;
    }
    if (!this.#mayReadEtcd) return head;
    // etcd may read every object to fill one page, so we might as well compare them all.
    return this.#read({ from: "latest", ...(!isAudited && { firstPage }) });
  }

  /** Compares one object, as exactly as the API server allows. */
  async readOne(snapshot: Snapshot, key: string): Promise<Comparison> {
    const attempt = (listing: Listing): Promise<Comparison> => compare(this.#cache, snapshot, listing, this.#signal);
    const orElse = (listing: Listing) => (thrown: unknown) => {
      if (!refusesListing(thrown)) throw thrown;
      return attempt(listing);
    };
    const first = isComparableVersion(snapshot.version)
      ? attempt({ from: "exact", key }).catch(orElse({ from: "latest", key }))
      : attempt({ from: "latest", key });
    return first.catch(orElse({ from: "watch_cache" }));
  }

  get #mayReadEtcd(): boolean {
    return this.#cache.env.clock.monotonic() >= this.#etcdAllowedAt;
  }

  async #read(listing: Listing): Promise<Reading> {
    const scansEtcd = this.#isFiltered && (listing.from !== "watch_cache" || !this.hasWatchCache);
    // Paid in advance, because a list that times out has cost just as much.
    const scanned = scansEtcd ? await this.#payForScan() : 0;
    const found = await compare(this.#cache, takeSnapshot(this.#cache), listing, this.#signal);
    return { ...found, cost: Math.max(scanned, found.returned) };
  }

  /** Postpones the next filtered read from etcd: by 40 minutes for a type with 20,000 objects. Returns their number. */
  async #payForScan(): Promise<number> {
    const scanned = await this.#countWithoutSelectors();
    this.#etcdAllowedAt = this.#cache.env.clock.monotonic() + (AUDIT_EVERY_MS * scanned) / OBJECTS_PER_INTERVAL;
    return scanned;
  }

  /** Reads one object, because the API server then reports how many more there are. */
  async #countWithoutSelectors(): Promise<number> {
    const { client, resource, scope } = this.#cache;
    const { namespace } = scope;
    const options = { ...(namespace && { namespace }), limit: 1, isFinal: () => true, signal: this.#signal };
    try {
      for await (const page of client.list(identitiesOf(resource), options))
        return page.last ? page.items.length : (page.remainingItemCount ?? UNCOUNTED_OBJECTS) + 1;
    } catch (thrown) {
      const isRefused = thrown instanceof ApiError && thrown.status >= 400 && thrown.status < 500;
      if (!isRefused || isTooManyRequests(thrown)) throw thrown;
    }
    return UNCOUNTED_OBJECTS;
  }

  /** Neither request reads an object. Since Kubernetes 1.31, the first one also makes a healthy watch cache catch up with etcd. */
  async #readVersions(): Promise<{ head: Reading; isWatchCacheCurrent: boolean }> {
    const { client, resource, scope } = this.#cache;
    const options = { isFinal: () => true, signal: this.#signal };
    const cacheVersion = this.#cache.contents().version;
    const listVersion = await probeVersion(client, identitiesOf(resource), scope, options);
    const inMemory = await probeVersion(client, identitiesOf(resource), scope, { ...options, resourceVersion: "0" });
    const nothing = {
      differences: [],
      isListBehind: false,
      returned: 0,
      cost: 0,
      isComplete: false,
      hasOtherCount: false,
    };
    return {
      head: { ...nothing, cacheVersion, listVersion, isLatest: true },
      isWatchCacheCurrent: compareVersions(inMemory, listVersion) !== -1,
    };
  }
}

/** etcd can't apply selectors, unless they name a single object. */
function scansOtherObjects({ resource, scope }: AuditedCache): boolean {
  const { namespace, labelSelector, fieldSelector = "" } = scope;
  const namesOne = /(?:^|,)\s*metadata\.name\s*=/.test(fieldSelector) && (Boolean(namespace) || !resource.namespaced);
  return Boolean(labelSelector || fieldSelector) && !namesOne;
}

/** The version has expired or lies in the future, or an aggregated API doesn't support exact lists or selectors. */
function refusesListing(thrown: unknown): boolean {
  return (
    isExpired(thrown) || isVersionTooLarge(thrown) || (thrown instanceof ApiError && [400, 422].includes(thrown.status))
  );
}
