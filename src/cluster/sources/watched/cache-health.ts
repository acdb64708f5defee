import { formatDuration } from "../../../library/base/index.ts";
import type { Informer, WatchFailure } from "../../../library/cache/index.ts";
import { resourceName } from "../../../library/kube/index.ts";
import type { LagStatus } from "../../../lag/index.ts";
import type { UnreadParts } from "../unread.ts";

/** Whether one of Stalewatch's own informer caches can be trusted: it has synced, its watch works, and it does not lag. */
export interface CacheHealth {
  readonly synced: boolean;
  /** Why its resource type cannot be listed or watched now. Its watch may still be open. */
  readonly failure: WatchFailure | undefined;
  readonly lag: LagStatus;
  /** Why changes may not reach it, although it has no error and is not known to be stale. */
  readonly silence: string | undefined;
}

/** Adds to `unread` what a cache lacks: its first list, recent changes, or objects that cannot be decoded. */
export function addUnread(unread: UnreadParts, informer: Informer, { failure, lag, silence }: CacheHealth): void {
  const { resource, scope, lister } = informer;
  const { synced, lastError } = informer.status();
  const problem = listProblem(informer);
  const cache = `the cache of ${resourceName(resource)}`;
  const stale = lastError ?? staleness(lag) ?? silence;
  const isRefused = failure?.reason === "forbidden";
  if (problem !== undefined && failure?.reason === "not_found") unread.addNotServed(resource, problem);
  else if (!synced) unread.addType(resource, scope.namespace, problem ?? `${cache} has not synced yet`, isRefused);
  else if (stale !== undefined)
    unread.addType(resource, scope.namespace, `${cache} is not up to date: ${stale}`, isRefused);
  for (const object of lister.listUndecodable?.() ?? []) unread.addObject(resource, object);
}

/** Returns why the first list of a cache fails. Undefined if it has synced, or has had no error. */
export function listProblem(informer: Pick<Informer, "status" | "resource">): string | undefined {
  const { synced, lastError } = informer.status();
  return !synced && lastError !== undefined
    ? `cannot list ${resourceName(informer.resource)}: ${lastError}`
    : undefined;
}

const STALE: ReadonlySet<string> = new Set(["lagging", "stalled", "rewind"]);

/** Describes the lag of a cache, such as "stalled for at least 2m". Undefined unless the cache is known to be stale. */
export function staleness({ state, lowerBoundMs }: LagStatus): string | undefined {
  if (!STALE.has(state)) return undefined;
  return lowerBoundMs === undefined ? state : `${state} for at least ${formatDuration(lowerBoundMs)}`;
}
