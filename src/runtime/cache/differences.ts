import { pause } from "../base/index.ts";
import { compareVersions, keyOf, type KubeObject, type ListPage, metadataOf } from "../kube/index.ts";
import type { ListSource } from "./list.ts";

/** Spreads the pages of a large list. */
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
  readonly differences: readonly Difference[];
  readonly pages: number;
  /** False if there are more pages. */
  readonly isComplete: boolean;
  /** For a first page: the API server's count of all objects differs. That may be only an estimate. */
  readonly hasOtherCount: boolean;
}

export interface ComparisonOptions {
  /** Lists at the cache's own version, where neither lag nor later changes make a difference. Otherwise lists the latest state. */
  readonly isExact?: boolean;
  /** Reads only one page of this size. */
  readonly firstPage?: number;
  readonly signal: AbortSignal;
}

/** Compares the keys and versions in a cache with a metadata list. Rejects with the errors of that list. */
export async function compare(cache: AuditedCache, options: ComparisonOptions): Promise<Comparison> {
  const { client, resource, scope, env } = cache;
  const { isExact, firstPage, signal } = options;
  const { version: cacheVersion, objects } = cache.contents();
  const unlisted = new Map(Array.from(objects, ({ metadata }) => [keyOf(metadata), metadata.resourceVersion]));
  const list = client.list(metadataOf(resource), {
    ...scope,
    ...(isExact && { resourceVersion: cacheVersion, resourceVersionMatch: "Exact" }),
    ...(firstPage && { limit: firstPage }),
    isFinal: () => true,
    signal,
  });
  const differences: Difference[] = [];
  let listVersion = "";
  let pages = 0;
  const { size } = unlisted;
  for await (const page of list) {
    listVersion = page.resourceVersion;
    pages += 1;
    const identities = identitiesOf(page);
    for (const identity of identities) {
      const key = keyOf(identity);
      const listed = identity.resourceVersion;
      const cached = unlisted.get(key);
      unlisted.delete(key);
      if (cached !== undefined && compareVersions(cached, listed) !== -1) continue;
      differences.push({ key, cached, listed, isLost: compareVersions(listed, cacheVersion) !== 1 });
    }
    if (page.last) break;
    if (firstPage) {
      const { remainingItemCount } = page;
      const hasOtherCount = remainingItemCount !== undefined && identities.length + remainingItemCount !== size;
      return { cacheVersion, listVersion, differences, pages, isComplete: false, hasOtherCount };
    }
    await pause(env.clock, PAGE_PAUSE_MS, signal);
  }
  // A newer list doesn't show when an object was deleted. An aggregated API may send one although we asked for an exact version.
  const isLost = listVersion === cacheVersion;
  for (const [key, cached] of unlisted) differences.push({ key, cached, listed: undefined, isLost });
  return { cacheVersion, listVersion, differences, pages, isComplete: true, hasOtherCount: false };
}

function identitiesOf({ items, undecodable = [] }: ListPage<KubeObject>): Readonly<Identity>[] {
  return [...items, ...undecodable.flatMap(({ object }) => object ?? [])].map(({ metadata }) => metadata);
}
