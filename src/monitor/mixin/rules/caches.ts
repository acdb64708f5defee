import { LAG_BUDGET_MS } from "../../../runtime/controller/index.ts";
import { WATCH_CACHE } from "../../../runtime/status/index.ts";
import { API_SERVER_UNREACHABLE, LAGGING_API_SERVER } from "./api-server.ts";
import { listTemplate, lookUp, type RuleGroup } from "./definition.ts";
import { firing, unlessNotAnswering } from "./programs.ts";

const TARGET = '{{ if eq $labels.target "self" }}Stalewatch{{ else }}{{ $labels.target }}{{ end }}';

/** Selects the resource types of the target whose caches are in one of these states. */
function cachesThatAre(states: string): string {
  return `group by (resource) (stalewatch_cache_state{cluster=%q, target=%q, state=~"${states}"} == 1)`;
}

/** The stalled types for the summary, or the one with the highest lag: with a high `--lag-budget`, it may be in none of the states. */
const STALLED = `${cachesThatAre("lagging|stalled|rewind")} or group by (resource) (topk(1, stalewatch_cache_lag_lower_bound_seconds{cluster=%q, target=%q} > ${LAG_BUDGET_MS / 1_000}))`;

const LAGGING = `stalewatch_cache_state{name!="${WATCH_CACHE.name}", state="lagging"}`;
const HAS_LAG = "target:stalewatch_cache_lagging:max";
/** The highest lag of 5 minutes, because the lower bound falls with each change that arrives, however late it is. */
const RECENT_LAG = "floor(max_over_time(stalewatch_cache_lag_lower_bound_seconds[5m]))";
/** Lists the types that were stale in the last 5 minutes, because a cache that flaps may be fresh at the moment. */
const RECENTLY_STALE = listTemplate(
  'group by (resource) (max_over_time(stalewatch_cache_state{cluster=%q, target=%q, state=~"lagging|stalled"}[5m]) == 1)',
  "resource",
);
const IS_REWOUND = lookUp('stalewatch_cache_state{cluster=%q, target=%q, state="rewind"} == 1');

/** Alerts for stale caches and failing watches. One alert covers all caches of a process, because they share their connection. */
export const cacheRules: RuleGroup = {
  name: "stalewatch.caches",
  records: { [HAS_LAG]: `max by (cluster, target) (${LAGGING})` },
  alerts: [
    {
      name: "StalewatchCacheLagging",
      severity: "warning",
      // After a lag has returned twice, pauses of up to 5 minutes do not restart `for`. Once it fires, `keep_firing_for` bridges them.
      expr: unlessNotAnswering(
        "StalewatchCacheLagging",
        "warning",
        `max by (cluster, target) (
  ${RECENT_LAG} and ignoring (state) ${LAGGING} == 1
  or
  ${RECENT_LAG}
  and on (cluster, target)
  (max_over_time(${HAS_LAG}[5m]) == 1 and resets(${HAS_LAG}[30m] offset 5m) > 1)
  unless on (cluster, target)
  ${firing("StalewatchCacheLagging")}
)`,
      ),
      // Longer than a dead watch needs to raise StalewatchCacheStalled. The notification still arrives within 10 minutes.
      for: "6m",
      when: "the lag of a cache exceeds `--lag-budget`, all the time or again and again",
      summary: `${TARGET} has a stale cache of ${RECENTLY_STALE}`,
      description:
        "Changes arrive at least {{ $value | humanizeDuration }} late. The controllers of this process act on old objects, so they may create a Job twice or do nothing.",
      dashboard: "controllers",
      page: "show=caches",
    },
    {
      name: "StalewatchCacheStalled",
      severity: "critical",
      // A cache in the state `rewind` has no lag. Stalewatch relists its own caches in that state.
      expr: unlessNotAnswering(
        "StalewatchCacheStalled",
        "critical",
        `max by (cluster, target) (
  stalewatch_cache_lag_lower_bound_seconds > $threshold unless on (cluster) ${LAGGING_API_SERVER}
  or
  stalewatch_cache_lag_lower_bound_seconds and ignoring (state) stalewatch_cache_state{state="stalled"} == 1
  or
  stalewatch_cache_state{target!="self", state="rewind"} == 1
)`,
      ),
      threshold: { value: 300, unit: "seconds" },
      for: "1m",
      // After a restart, the sidecar measures the lag from 0.
      keepFiringFor: "15m",
      when: "a cache receives no changes, lags by more than the threshold, or is from before a restore of etcd",
      summary: `${TARGET} has a stalled cache of ${listTemplate(STALLED, "resource")}`,
      // Without a known scope, the changes that a cache has missed may be outside its filter, so its lower bound is 0.
      description: `{{ if ${IS_REWOUND} }}The cache may still contain changes that a restore of etcd has removed.{{ else if gt $value 0.0 }}The cache has missed all changes for at least {{ $value | humanizeDuration }}.{{ else }}The version of the cache has stopped moving, although objects of this type have changed.{{ end }} The controllers act on old objects, usually until the process restarts.`,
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
      summary: `{{ $labels.target }} has never synced its cache of ${listTemplate(cachesThatAre("never_synced"), "resource")}`,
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
)
unless on (cluster)
${firing(API_SERVER_UNREACHABLE, "critical")}`,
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
        'A relist found {{ $value | printf "%.0f" }} changes that an open watch had not delivered. The cache is correct again. Other controllers may have lost events too, without noticing.',
      dashboard: "controllers",
    },
  ],
};
