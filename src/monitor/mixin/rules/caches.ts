import { LAG_BUDGET_MS } from "../../../runtime/controller/index.ts";
import { WATCH_CACHE } from "../../../runtime/status/index.ts";
import { INSTANCE, PROGRAM } from "../definitions.ts";
import { relabel } from "../promql.ts";
import { API_SERVER_UNREACHABLE, LAGGING_API_SERVER } from "./api-server.ts";
import { listTemplate, type RuleGroup } from "./definition.ts";
import { perProgram, PROGRAM_NAME, targetsOf } from "./identity.ts";
import { pagedWithReason } from "./own-caches.ts";
import { firing, NOT_ANSWERING, WATCH_LAGGING, WATCH_STALLED } from "./programs.ts";

const TARGET = '{{ reReplaceAll "^self$" "Stalewatch" $labels.target }}';
const LAG = "stalewatch_cache_lag_lower_bound_seconds";
const LAGGING = `stalewatch_cache_state{name!="${WATCH_CACHE.name}", state="lagging"}`;
const HAS_LAG = "target:stalewatch_cache_lagging:max";
const RECURRING_LAG = "target:stalewatch_recurring_lag_seconds:max";
const HIGH_LAG = "target:stalewatch_high_lag_seconds:max";
const STALLED = "cache:stalewatch_stalled:group";
/** The highest lag of 5 minutes, because the lower bound falls with each change that arrives, however late it is. */
const RECENT_LAG = `floor(max_over_time(${LAG}[5m]))`;

/** Lists the types that were in one of these states within the range, because a cache may be fresh again by now. */
function ofCaches(states: string, range: string): string {
  const recent = `max_over_time(stalewatch_cache_state{cluster=%q, target=%q, state=~"${states}"}[${range}])`;
  return listTemplate(`group by (resource) (${recent} == 1)`, "resource", { before: " of " });
}

const PAGED = firing(WATCH_STALLED, "critical");

/** Selects the targets that do not answer with such a severity, or that report a stale cache themselves. */
function reportedTargets(severity: "critical" | "warning|critical"): string {
  const silent = relabel(firing(NOT_ANSWERING, severity), ["target", "$1", "program", "(.+)"]);
  const own = severity === "critical" ? PAGED : `(\n  ${PAGED}\n  or ${firing(WATCH_LAGGING, severity)}\n)`;
  return `(${silent}\nor ${targetsOf(own)})`;
}

/** Alerts for stale caches and failing watches. One alert covers all caches of a process, because they share their connection. */
export const cacheRules: RuleGroup = {
  name: "stalewatch.caches",
  records: {
    [HAS_LAG]: `# 1 while any cache of a target lags, and otherwise 0. The next rule counts how often that ends.
max by (cluster, target) (${LAGGING})`,
    [RECURRING_LAG]: `# A lag that has returned twice, so that pauses of up to 5 minutes do not restart "for" of the next alert. Once
# that fires, it outlasts them by itself.
max by (cluster, target) (${RECENT_LAG})
and on (cluster, target) max_over_time(${HAS_LAG}[5m]) == 1
and on (cluster, target) resets(${HAS_LAG}[30m] offset 5m) > 1
unless on (cluster, target) ${firing("StalewatchCacheLagging")}`,
  },
  alerts: [
    {
      name: "StalewatchCacheLagging",
      severity: "warning",
      expr: `max by (cluster, target) (
  ${RECENT_LAG}
    and ignoring (state) ${LAGGING} == 1
  or ${RECURRING_LAG}
)`,
      coveredBy: [[reportedTargets("warning|critical"), "cluster, target"]],
      // Longer than a dead watch needs to raise StalewatchCacheStalled. The notification still arrives within 10 minutes.
      for: "6m",
      when: "the lag of a cache exceeds `--lag-budget`, all the time or again and again",
      why: "It stays silent if the program has first been reported for not answering, or for a late or stalled watch.",
      summary: `${TARGET} has a stale cache${ofCaches("lagging|stalled", "5m")}`,
      description:
        "Changes arrive at least {{ $value | humanizeDuration }} late. Its controllers act on old objects, and may create a Job twice.",
      page: "show=caches",
    },
    {
      name: "StalewatchCacheStalled",
      severity: "critical",
      records: {
        [HIGH_LAG]: `# A lag above the threshold of StalewatchCacheStalled, unless the API server itself is the cause.
max by (cluster, target) (${LAG} > $threshold)
unless on (cluster) ${LAGGING_API_SERVER}`,
        [STALLED]: `# The caches that the summary of the next alert names. With a high --lag-budget, the worst may still be fresh.
group by (cluster, target, resource) (
  max_over_time(stalewatch_cache_state{state=~"lagging|stalled|rewind"}[2m]) == 1
  or topk by (cluster, target) (1, ${LAG} > ${LAG_BUDGET_MS / 1_000})
)`,
      },
      // Stalewatch relists its own caches in the state `rewind`.
      expr: `max by (cluster, target) (
  ${HIGH_LAG}
  or ${LAG} and ignoring (state) stalewatch_cache_state{state="stalled"} == 1
  or -(stalewatch_cache_state{target!="self", state="rewind"} == 1)
)`,
      coveredBy: [[reportedTargets("critical"), "cluster, target"]],
      threshold: { value: 300, unit: "seconds" },
      for: "1m",
      // After a restart, the sidecar measures the lag from 0.
      keepFiringFor: "15m",
      when: "a cache receives no changes, lags by more than the threshold, or is from before a restore of etcd",
      why: "Its value is the lag, or -1 after a restore, and it stays silent if a critical alert has reported the program first.",
      summary: `${TARGET} has a stalled cache${listTemplate(`${STALLED}{cluster=%q, target=%q}`, "resource", { before: " of " })}`,
      // Without a known scope, the changes that a cache has missed may be outside its filter, so its lower bound is 0.
      description:
        "It {{ if lt $value 0.0 }}predates a restore of etcd{{ else if $value }}has missed all changes for at least {{ $value | humanizeDuration }}{{ else }}has stopped moving{{ end }}. Controllers act on old objects, usually until a restart.",
      page: "show=caches",
    },
    {
      name: "StalewatchCacheNeverSynced",
      severity: "critical",
      expr: `group by (cluster, target) (stalewatch_cache_state{target!="self", state="never_synced"} == 1)`,
      coveredBy: [[targetsOf(PAGED), "cluster, target"]],
      for: "5m",
      when: "a cache cannot complete its first list",
      why: "It leaves the caches of Stalewatch itself to StalewatchWatchFailing, and stays silent if StalewatchWatchStalled has fired first.",
      summary: `{{ $labels.target }} has never synced its cache${ofCaches("never_synced", "2m")}`,
      description: "Controllers that need the cache do nothing, often without an error.",
      next: "stalewatch doctor",
      page: "show=caches",
    },
    {
      name: "StalewatchWatchFailing",
      severity: "warning",
      expr: `${perProgram(
        "max",
        `(
  sum without (reason) (increase(stalewatch_list_failures_total{purpose="cache"}[10m])) > $threshold
  or sum without (reason) (increase(stalewatch_watch_restarts_total{purpose="cache", reason!~"ended|relist"}[10m])) > $threshold
)`,
      )}
unless on (cluster) ${firing(API_SERVER_UNREACHABLE, "critical")}
unless on (${PROGRAM}) ALERTS{alertname="StalewatchControllerDown", severity="critical"}
unless on (${PROGRAM}) ${pagedWithReason("10m")}`,
      threshold: { value: 5, unit: "count" },
      for: "15m",
      when: "more lists or watches of a cache fail in 10 minutes than the threshold",
      why: "It waits for longer than that range, so that one restart of the API server raises no alert, and does not repeat a reason that has paged.",
      summary: `${PROGRAM_NAME} cannot list or watch its resources`,
      description:
        '{{ $value | printf "%.0f" }} requests of one cache have failed in 10 minutes. The cache is stale or empty.',
      next: "Find the error in its log. If it is Forbidden, grant list and watch to its ServiceAccount.",
    },
    {
      name: "StalewatchEventsLost",
      severity: "warning",
      expr: `${perProgram(
        "sum",
        `max by (${INSTANCE}, group, version, resource, change) (
  increase(stalewatch_missed_watch_events_total[1h]) > 0
  and ignoring (change, reason) increase(stalewatch_relists_total{reason="verification"}[1h]) > 0
)`,
      )}
unless on (${PROGRAM}) ${pagedWithReason("1h")}`,
      for: "1m",
      when: "a watch that looked healthy has missed changes",
      why: "Only a relist for verification counts, because any other follows a known gap, and it does not repeat a reason that has paged.",
      summary: `Watches of ${PROGRAM_NAME} have lost events`,
      description:
        'A relist found {{ $value | printf "%.0f" }} changes that an open watch had not delivered. The cache is correct again. Other controllers may have lost events too, without noticing.',
      next: "Check the API server, and each proxy before it.",
    },
  ],
};
