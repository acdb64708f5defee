import { WATCH_CACHE } from "../../../runtime/status/index.ts";
import { LAGGING_API_SERVER } from "./api-server.ts";
import { listOf, type RuleGroup } from "./definition.ts";
import { unlessNotAnswering } from "./programs.ts";

const TARGET = '{{ if eq $labels.target "self" }}Stalewatch{{ else }}{{ $labels.target }}{{ end }}';

/** Lists the resource types of the target whose caches are in one of these states. */
function cachesThatAre(states: string): string {
  return listOf(
    `group by (resource) (stalewatch_cache_state{cluster=%q, target=%q, state=~"${states}"} == 1)`,
    "resource",
  );
}

const STALE = cachesThatAre("lagging|stalled");

/** Stale caches. One alert covers all caches of a process, because they share their connection. */
export const cacheRules: RuleGroup = {
  name: "stalewatch.caches",
  alerts: [
    {
      name: "StalewatchCacheLagging",
      severity: "warning",
      expr: unlessNotAnswering(
        "StalewatchCacheLagging",
        "warning",
        `max by (cluster, target) (
  stalewatch_cache_lag_lower_bound_seconds and ignoring (state) stalewatch_cache_state{name!="${WATCH_CACHE.name}", state="lagging"} == 1
)`,
      ),
      // Longer than a dead watch needs to raise StalewatchCacheStalled.
      for: "10m",
      when: "the lag of a cache exceeds `--lag-budget`",
      summary: `${TARGET} has a stale cache of ${STALE}`,
      description:
        "Changes arrive at least {{ $value | humanizeDuration }} late. Its controllers act on old objects: they may create a Job twice or do nothing.",
      dashboard: "controllers",
      page: "show=caches",
    },
    {
      name: "StalewatchCacheStalled",
      severity: "critical",
      expr: unlessNotAnswering(
        "StalewatchCacheStalled",
        "critical",
        `max by (cluster, target) (
  stalewatch_cache_lag_lower_bound_seconds > $threshold unless on (cluster) ${LAGGING_API_SERVER}
  or
  stalewatch_cache_lag_lower_bound_seconds and ignoring (state) stalewatch_cache_state{state="stalled"} == 1
)`,
      ),
      threshold: { value: 300, unit: "seconds" },
      for: "1m",
      // After a restart, the sidecar measures the lag from 0.
      keepFiringFor: "15m",
      when: "a cache receives no changes, or its lag exceeds the threshold",
      summary: `${TARGET} has a stalled cache of ${STALE}`,
      // Without a known scope, the changes that a cache has missed may be outside its filter, so its lower bound is 0.
      description:
        "{{ if gt $value 0.0 }}It has missed all changes of the last {{ $value | humanizeDuration }} or more.{{ else }}Its version has stopped moving, although objects of this type have changed.{{ end }} Its controllers act on old objects, usually until the process restarts.",
      dashboard: "controllers",
      page: "show=caches",
    },
    {
      name: "StalewatchCacheNeverSynced",
      severity: "critical",
      // StalewatchWatchFailing reports the caches of Stalewatch itself.
      expr: `group by (cluster, target) (stalewatch_cache_state{target!="self", state="never_synced"} == 1)`,
      for: "5m",
      when: "a cache cannot complete its first list",
      summary: `{{ $labels.target }} has never synced its cache of ${cachesThatAre("never_synced")}`,
      description: "Controllers that need the cache do nothing, often without an error.",
      next: "stalewatch doctor",
      dashboard: "controllers",
      page: "show=caches",
    },
    {
      name: "StalewatchWatchFailing",
      severity: "warning",
      expr: `max by (cluster, namespace, job) (
  sum without (reason) (increase(stalewatch_list_failures_total{purpose="cache"}[10m])) > $threshold
  or
  sum without (reason) (increase(stalewatch_watch_restarts_total{purpose="cache", reason!~"ended|relist"}[10m])) > $threshold
)`,
      threshold: { value: 5, unit: "count" },
      // Longer than the range, so that one restart of the API server raises no alert.
      for: "15m",
      when: "more lists or watches of a cache fail in 10 minutes than the threshold",
      summary: "{{ $labels.job }} cannot list or watch its resources",
      description:
        '{{ $value | printf "%.0f" }} requests of one cache have failed in 10 minutes. The cache is stale or empty. The log of the process has the error.',
      dashboard: "controllers",
    },
    {
      name: "StalewatchEventsLost",
      severity: "warning",
      expr: `sum by (cluster, namespace, job) (
  increase(stalewatch_missed_watch_events_total[1h]) > 0
  and ignoring (change, reason)
  increase(stalewatch_relists_total{reason="verification"}[1h]) > 0
)`,
      for: "1m",
      when: "a watch that looked healthy has missed changes",
      summary: "Watches of {{ $labels.job }} have lost events",
      description:
        'A relist found {{ $value | printf "%.0f" }} changes that an open watch had not delivered. The cache is correct again, but the same network problem may affect controllers that do not notice it.',
      dashboard: "controllers",
    },
  ],
};
