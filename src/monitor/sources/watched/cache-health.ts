import type { Informer } from "../../../runtime/cache/index.ts";
import type { UnreadParts } from "../../jobs/index.ts";
import { resourceName } from "../../../runtime/kube/index.ts";
import { staleness } from "../../sidecar/readiness.ts";
import type { CacheHealth } from "../../parts/definition.ts";

/** Adds what a cache lacks: its first list, recent changes, or objects that cannot be decoded. */
export function addUnread(unread: UnreadParts, informer: Informer, { failure, lag, silence }: CacheHealth): void {
  const { resource, scope, lister } = informer;
  const { synced, lastError } = informer.status();
  const problem = listProblem(informer);
  const cache = `the cache of ${resourceName(resource)}`;
  const stale = lastError ?? staleness(lag) ?? silence;
  if (problem !== undefined && failure?.reason === "not_found") unread.addNotServed(resource, problem);
  else if (!synced) unread.addType(resource, scope.namespace, problem ?? `${cache} has not synced yet`);
  else if (stale !== undefined) unread.addType(resource, scope.namespace, `${cache} is not up to date: ${stale}`);
  for (const object of lister.listUndecodable?.() ?? []) unread.addObject(resource, object);
}

/** Why a cache has never been filled. */
export function listProblem(informer: Informer): string | undefined {
  const { synced, lastError } = informer.status();
  return !synced && lastError !== undefined
    ? `cannot list ${resourceName(informer.resource)}: ${lastError}`
    : undefined;
}
