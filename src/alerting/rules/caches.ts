import { LAG_BUDGET_MS } from "../../library/controller/index.ts";
import { WATCH_CACHE } from "../../library/status/index.ts";
import { promql } from "../promql.ts";
import { LAGGING_API_SERVER } from "./api-server.ts";
import { CLUSTER_BEHIND, LAG_BEGINNING, SIDECAR_CUT_OFF } from "./api-server-faults.ts";
import { FRESH_CACHES } from "./cache-waits.ts";
import { type AlertRule, listTemplate, type RuleGroup } from "./definition.ts";
import { fromSidecar, last } from "./lost-scrapes.ts";
import { TARGET_IDS, withProgramId } from "./program-ids.ts";

const TARGET = '{{ reReplaceAll "^self$" "Stalewatch" $labels.target }}';
const LAG = "stalewatch_cache_lag_lower_bound_seconds";
const LAGGING = `stalewatch_cache_state{name!="${WATCH_CACHE.name}", state="lagging"}`;
const HAS_LAG = "target:stalewatch_cache_lagging:max";
const HIGH_LAG = "target:stalewatch_high_lag_seconds:max";
const STALLED = "cache:stalewatch_stalled:group";
const STALE = 'stalewatch_cache_state{state=~"lagging|stalled"}';
const UPPER_BOUND = "stalewatch_cache_lag_upper_bound_seconds";
const CACHE = "cluster, target, group, resource";
const SEEN_STALE = "cache:stalewatch_internal_stale:group";
const MEASURED = "cache:stalewatch_internal_measured_stale:max";
const UNMEASURED = "target:stalewatch_internal_unmeasured:group";

const KEPT: AlertRule["kept"] = {
  labels: "cluster, target, program_id",
  needsSidecar: true,
  whileUnknown: { on: "cluster, target", series: UNMEASURED },
};

/** Adds `program_id` to an operand with the labels of a target. */
function ofTarget(operand: string): string {
  return withProgramId(operand, "target", last("stalewatch_cache_state"));
}

/** Lists the types that were in one of these states within the range, because a cache may be fresh again by now. */
function ofCaches(states: string, range: string): string {
  const recent = `max_over_time(stalewatch_cache_state{cluster=%q, target=%q, state=~"${states}"}[${range}])`;
  return listTemplate(`group by (resource) (${recent} == 1)`, "resource", { before: " of " });
}

/** Alerts for the caches that the sidecar measures. One alert covers all caches of a process, because they share their connection. */
export const cacheRules: RuleGroup = {
  name: "stalewatch.caches",
  records: {
    [FRESH_CACHES]: `# 1 if the sidecar has recently found a program's cache fresh, and otherwise 0. StalewatchStaleSkips reads it.
max by (cluster, program_id, resource) (
  max_over_time(stalewatch_cache_state{state="fresh"}[5m])
    * on (cluster, target) group_left (program_id) topk by (cluster, target) (1, ${TARGET_IDS})
)`,
    [HAS_LAG]: `# 1 while any cache of a target lags, and otherwise 0.
max by (cluster, target) ${fromSidecar(LAGGING)}`,
    [SEEN_STALE]: `# The caches that have been stale for 2 minutes.
group by (${CACHE}) (min_over_time(${STALE}[2m]) == 1)`,
    [MEASURED]: `# 1 while such a cache is stale, and 0 once it has recovered. Only those of the past day are recorded, because the next rule reads
# a whole day. Caches without an upper bound on their lag, such as those of a forbidden type, can never be shown to have recovered.
max by (${CACHE}) (
  ${STALE} and ignoring (state) ${UPPER_BOUND}
  and on (${CACHE}) last_over_time(${SEEN_STALE}[1d])
)`,
    [UNMEASURED]: `# The targets with a cache that was stale when last measured, and whose lag has no upper bound now. A new sidecar has none until the
# cache has caught up with its start. Their alerts keep firing. If the target doesn't answer, StalewatchTargetDown takes over.
group by (cluster, target) (
  stalewatch_cache_state{state=~"unknown|lagging"} == 1
  and on (${CACHE}) last_over_time(${MEASURED}[1d]) == 1
  unless on (${CACHE}) ${UPPER_BOUND}
  unless on (cluster, target) max_over_time(stalewatch_target_up[15m]) == 0
)`,
  },
  alerts: [
    {
      name: "StalewatchCacheLagging",
      severity: "warning",
      // The highest lag of 5 minutes, because the lower bound falls with each change that arrives, however late it is.
      expr: `${withProgramId(`max by (cluster, target) (floor(max_over_time(${LAG}[5m])))`, "target", HAS_LAG)}
and on (cluster, target) (
  ${HAS_LAG} == 1
  or max_over_time(${HAS_LAG}[5m]) == 1
    and on (cluster, target) resets(${HAS_LAG}[30m] offset 5m) > 1
)`,
      // Longer than a dead watch needs to raise StalewatchCacheStalled. The notification still arrives within 10 minutes.
      for: "6m",
      heldBy: [SIDECAR_CUT_OFF, CLUSTER_BEHIND],
      kept: KEPT,
      when: "a cache's lag exceeds `--lag-budget`, continuously or repeatedly",
      why: "Once the lag has recurred twice, recoveries of up to 5 minutes no longer reset the alert's timer.",
      summary: `${TARGET} has a stale cache${ofCaches("lagging|stalled", "5m")}`,
      description:
        "Changes arrive at least {{ $value | humanizeDuration }} late. Its controllers are acting on stale objects, and may create a Job twice.",
      page: "show=caches",
    },
    {
      name: "StalewatchCacheStalled",
      severity: "critical",
      records: {
        [HIGH_LAG]: `# A lag above the threshold of StalewatchCacheStalled, unless the API server itself is the cause.
max by (cluster, target) ${fromSidecar(LAG)} > $threshold
unless on (cluster) ${LAGGING_API_SERVER}`,
        [STALLED]: `# The caches that the summary of the next alert names. With a high --lag-budget, the worst may still be fresh.
group by (cluster, target, resource) (
  max_over_time(stalewatch_cache_state{state=~"lagging|stalled|rewind"}[2m]) == 1
  or topk by (cluster, target) (1, ${LAG} > ${LAG_BUDGET_MS / 1_000})
)`,
      },
      // Stalewatch relists its own caches in the state `rewind`.
      expr: ofTarget(promql`max by (cluster, target) (
  ${HIGH_LAG}
  or ${last(LAG)} and ignoring (state) ${fromSidecar('stalewatch_cache_state{state="stalled"}')} == 1
  or -(${fromSidecar('stalewatch_cache_state{target!="self", state="rewind"}')} == 1)
)`),
      threshold: { value: 300, unit: "seconds" },
      for: "1m",
      heldBy: [SIDECAR_CUT_OFF, CLUSTER_BEHIND, LAG_BEGINNING],
      kept: KEPT,
      when: "a cache stops receiving changes, lags by more than the threshold, or predates an etcd restore",
      why: "Its value is the lag, or -1 after a restore.",
      summary: `${TARGET} has a stalled cache${listTemplate(`${STALLED}{cluster=%q, target=%q}`, "resource", { before: " of " })}`,
      // Without a known scope, the changes that a cache has missed may be outside its filter, so its lower bound is 0.
      description:
        "It {{ if lt $value 0.0 }}predates an etcd restore{{ else if $value }}has missed all changes for at least {{ $value | humanizeDuration }}{{ else }}has stopped moving{{ end }}. Controllers will act on stale objects, usually until they are restarted.",
      page: "show=caches",
    },
    {
      name: "StalewatchCacheNeverSynced",
      severity: "critical",
      expr: ofTarget(
        `group by (cluster, target) (${fromSidecar('stalewatch_cache_state{target!="self", state="never_synced"}')} == 1)`,
      ),
      for: "5m",
      heldBy: [SIDECAR_CUT_OFF, CLUSTER_BEHIND],
      kept: { labels: "cluster, target, program_id", needsSidecar: true },
      when: "a cache cannot complete its first list",
      why: "StalewatchWatchFailing covers the sidecar's own caches instead.",
      summary: `{{ $labels.target }} has never synced its cache${ofCaches("never_synced", "2m")}`,
      description: "Controllers that need the cache do nothing, often without an error.",
      next: "stalewatch doctor",
      page: "show=caches",
    },
  ],
};
