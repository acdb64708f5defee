import type { ListerWatcher, Resource, Scope } from "../kube/index.ts";
import type { WatchSource } from "./watch-evidence.ts";

/** A client that serves the objects of other informers, whatever scope a cache asks for. */
export interface RelayingClient extends ListerWatcher {
  /** Returns the scope of the informer behind a type, or undefined if that is unknown. */
  relayedScope(resource: Resource): Scope | undefined;
  relayedWatches(resource: Resource): WatchSource;
}

/** Returns the scope of the objects that a cache receives from its client, or undefined if that is unknown. */
export function servedScope(
  client: ListerWatcher | RelayingClient,
  resource: Resource,
  asked: Scope,
): Scope | undefined {
  if ("relayedScope" in client) return client.relayedScope(resource);
  const { namespace: _, ...selectors } = asked;
  return resource.namespaced ? asked : selectors;
}
