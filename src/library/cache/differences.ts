// Compares a cache with a list from the API server. It returns facts, and audit.ts decides what to do about them.
//
// Suppose that the cache is at version 100, and has a Job at version 80. If the list has that Job at 105, its event may
// still be on the way. If the list has it at 90, the watch has already passed that point, so the event is lost.
import { pause } from "../base/index.ts";
import {
  compareVersions,
  identitiesOf,
  keyOf,
  type KubeObject,
  type ListOptions,
  type ListPage,
  refOf,
  type Scope,
} from "../kube/index.ts";
import type { ListSource } from "./list.ts";

/** The pause between the pages of a large list, which spreads out the load on the API server. */
const PAGE_PAUSE_MS = 200;

/** What a cache holds. It has all changes up to `version`, and no later one. */
export interface Contents {
  readonly version: string;
  readonly objects: Iterable<{ readonly metadata: Readonly<Identity> }>;
}

type Identity = Pick<KubeObject["metadata"], "name" | "namespace" | "resourceVersion">;

export interface AuditedCache<T extends KubeObject = KubeObject> extends Pick<
  ListSource<T>,
  "client" | "resource" | "scope" | "env"
> {
  readonly contents: () => Contents;
}

/** A copy of a cache's keys and resourceVersions, which stays as it is while the cache moves on. */
export interface Snapshot {
  readonly version: string;
  readonly objects: ReadonlyMap<string, string>;
}

/** An object on which the cache and a list disagree. A version is undefined if that side lacks the object. */
export interface Difference {
  readonly key: string;
  readonly cached: string | undefined;
  readonly listed: string | undefined;
  /** The cache is already past the change, so no watch will deliver it. */
  readonly isLost: boolean;
}

export interface Comparison {
  readonly cacheVersion: string;
  readonly listVersion: string;
  /** The list came from a consistent read, so an older `listVersion` means that etcd has gone back. */
  readonly isLatest: boolean;
  readonly differences: readonly Difference[];
  /** The list is missing changes that the cache has, so it can't vouch for the cache. */
  readonly isListBehind: boolean;
  /** How many objects the API server returned. */
  readonly returned: number;
  /** False if there are more pages. */
  readonly isComplete: boolean;
  /** For a first page: the API server's count of all objects differs. That may be only an estimate. */
  readonly hasOtherCount: boolean;
}

export interface Listing {
  /**
   * - `watch_cache` is whatever the API server has in memory, and comes in one response. A type without a watch cache comes in pages.
   * - `latest` is a consistent read. Its later pages come from etcd, and before Kubernetes 1.31 the first one does too.
   * - `exact` is the state at the snapshot's version, where neither lag nor later changes make a difference. It often comes from etcd.
   */
  readonly from: "watch_cache" | "latest" | "exact";
  /** Reads only one page of this size. */
  readonly firstPage?: number;
  /** Reads only the object with this key, which costs etcd a single lookup. */
  readonly key?: string;
}

export function takeSnapshot(cache: AuditedCache): Snapshot {
  const { version, objects } = cache.contents();
  return {
    version,
    objects: new Map(Array.from(objects, ({ metadata }) => [keyOf(metadata), metadata.resourceVersion])),
  };
}

/** Compares a snapshot with a metadata list. Rejects with the errors of that list. */
export async function compare(
  cache: Omit<AuditedCache, "contents">,
  snapshot: Snapshot,
  listing: Listing,
  signal: AbortSignal,
): Promise<Comparison> {
  const { version: cacheVersion, objects } = snapshot;
  const { from, firstPage, key: onlyKey } = listing;
  const isWanted = (key: string): boolean => onlyKey === undefined || key === onlyKey;
  const unlisted = new Set(objects.keys().filter(isWanted));
  const differences: Difference[] = [];
  const found = {
    cacheVersion,
    listVersion: "",
    isLatest: from === "latest",
    differences,
    isListBehind: false,
    returned: 0,
  };
  const options = { ...listOptions(cache.scope, listing, cacheVersion), signal };
  for await (const page of cache.client.list(identitiesOf(cache.resource), options)) {
    found.listVersion = page.resourceVersion;
    for (const identity of listedObjects(page)) {
      const key = keyOf(identity);
      const listed = identity.resourceVersion;
      const cached = objects.get(key);
      found.returned += 1;
      unlisted.delete(key);
      found.isListBehind ||= cached !== undefined && compareVersions(cached, listed) === 1;
      if (!isWanted(key) || (cached !== undefined && compareVersions(cached, listed) !== -1)) continue;
      differences.push({ key, cached, listed, isLost: compareVersions(listed, cacheVersion) !== 1 });
    }
    if (page.last) break;
    if (firstPage) {
      const { remainingItemCount } = page;
      const hasOtherCount = remainingItemCount !== undefined && found.returned + remainingItemCount !== objects.size;
      return { ...found, isComplete: false, hasOtherCount };
    }
    await pause(cache.env.clock, PAGE_PAUSE_MS, signal);
  }
  // A newer list doesn't show when an object was deleted, and an older one can't have the objects that were created since.
  const isLost = compareVersions(found.listVersion, cacheVersion) !== 1;
  for (const key of unlisted) {
    const cached = objects.get(key) ?? "";
    if (compareVersions(cached, found.listVersion) === 1) found.isListBehind = true;
    else differences.push({ key, cached, listed: undefined, isLost });
  }
  return { ...found, isComplete: true, hasOtherCount: false };
}

function listOptions(scope: Scope, { from, firstPage, key }: Listing, cacheVersion: string): ListOptions {
  return {
    ...(key === undefined ? scope : narrowTo(scope, key)),
    ...(from === "watch_cache" && { resourceVersion: "0" }),
    ...(from === "exact" && { resourceVersion: cacheVersion, resourceVersionMatch: "Exact" }),
    ...(firstPage && { limit: firstPage }),
    // The audit decides when to try again.
    isFinal: () => true,
  };
}

/** Keeps the selectors, because they decide whether the object belongs in the cache, and a permission can depend on them. */
function narrowTo(scope: Scope, key: string): Scope {
  const { namespace, name } = refOf(key);
  const byName = `metadata.name=${name.replaceAll(/[\\,=]/g, "\\$&")}`;
  const fieldSelector = scope.fieldSelector ? `${scope.fieldSelector},${byName}` : byName;
  return { ...scope, ...(namespace && { namespace }), fieldSelector };
}

function listedObjects({ items, undecodable = [] }: ListPage<KubeObject>): Readonly<Identity>[] {
  return [...items, ...undecodable.flatMap(({ object }) => object ?? [])].map(({ metadata }) => metadata);
}
