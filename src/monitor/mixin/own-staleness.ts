// Queries for stale caches of the library that need no sidecar. A resourceVersion that does not change proves nothing, because
// the cluster may be quiet. Only what must arrive does: the controller's own writes, and bookmarks.

/** The series of one cache of one controller. The sidecar has none. */
export const LONGEST_WAIT = "stalewatch_longest_stale_sync_wait_seconds";

/** Counts the watches of each cache that were replaced in 15 minutes because their bookmarks had stopped. That takes 200 s each time. */
export function silentWatches(matchers?: string): string {
  const all = [...(matchers ? [matchers] : []), 'purpose="cache"', 'reason="idle_timeout"'].join(", ");
  return `increase(stalewatch_watch_restarts_total{${all}}[15m])`;
}

/** Selects the series of `waits` whose cache has had three such watches, so that a new watch does not help. */
export function withSilentWatches(waits: string, matchers?: string): string {
  return `${waits} and on (cluster, job, instance, group, resource) ${silentWatches(matchers)} > 2.5`;
}
