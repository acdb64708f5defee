// Queries and graphs about stale caches. The state of a cache comes from the sidecar, or else from its own program.
import { LATE_WRITE, LONGEST_WAIT, MISSING_WRITE, OWN_STATE, STALE_INFO, withoutLateWrites } from "../own-staleness.ts";
import { withLabel } from "../promql.ts";
import { CLUSTER, CONTROLLER, exceptSidecar, type PanelSpec, PROCESS, quantileOf } from "./panels.ts";
import { MEAN_QUEUE_WAIT } from "./queues.ts";

const STALE = `stalewatch_cache_state{${CLUSTER}, state=~"lagging|stalled|rewind|never_synced"} == 1`;
const LOWER_BOUND = `stalewatch_cache_lag_lower_bound_seconds{${CLUSTER}}`;
/** Omits caches in the state `following` (probably healthy), whose upper bound is only the age of the sidecar's last read. */
const UPPER_BOUND = `stalewatch_cache_lag_upper_bound_seconds{${CLUSTER}} unless ignoring (state) stalewatch_cache_state{${CLUSTER}, state="following"} == 1`;

const WAITS = `${LONGEST_WAIT}{${PROCESS}}`;
const READS = "controller_runtime_client_consistency_wait_duration_seconds";

const MISSING = `${MISSING_WRITE}{${PROCESS}}`;
const OWN_STALE = `${OWN_STATE}{${PROCESS}, state!="ok"} == 1`;
/** A library up to 0.5.0 exports no state. */
const LATE = `${LATE_WRITE}{${PROCESS}} > 0`;

/** A target may have any name, so a stale cache of the same type counts once. */
function unlessInSidecar(caches: string): string {
  return `(${caches}) unless on (cluster, group, resource) ${STALE}`;
}

/** One series per stale cache. */
export const STALE_CACHES: string = `group by (cluster, target, resource) (${STALE}) or group by (cluster, job, resource) (${unlessInSidecar(`${OWN_STALE} or ${LATE}`)})`;

/** The programs that would report a stale cache of their own. */
export const CACHE_OBSERVERS: string = `${OWN_STATE}{${PROCESS}} or ${WAITS}`;

/** The sidecar calls its own caches those of the target `self`. */
function withSidecarNamed(caches: string): string {
  return `label_replace(${caches}, "target", "sidecar", "target", "self")`;
}

/** Gives each stale cache its lag, or 0 if it has none, as after a restore of etcd (state `rewind`). */
function withLag(stale: string, lags: string): string {
  return `(${stale}) * ignoring (state) group_left () (${lags}) or 0 * (${stale})`;
}

export const LAG_IN_SIDECAR: string = withSidecarNamed(
  withLag(STALE, `${LOWER_BOUND} or stalewatch_cache_unsynced_seconds{${CLUSTER}}`),
);

/** A program's stale caches, with the label `reason` if their library exports it. */
const WITH_REASON = `${STALE_INFO}{${PROCESS}} or ${OWN_STALE} unless ignoring (reason) ${STALE_INFO}{${CLUSTER}}`;

/** A cache has no missing write until its program writes the type. */
const MISSING_OR_ZERO = `${MISSING_WRITE}{${CLUSTER}} or 0 * group without (state) (${OWN_STATE}{${CLUSTER}})`;

export const LAG_IN_PROGRAMS: string = unlessInSidecar(
  `(${WITH_REASON}) * ignoring (state, reason) group_left () (${MISSING_OR_ZERO}) or ${withLabel("state", "lagging", `${LATE} unless ignoring (state) ${OWN_STATE}{${CLUSTER}, state!="ok"} == 1`)}`,
);

export const lag: PanelSpec = {
  type: "graph",
  title: "Lag",
  description:
    "A lower bound of the lag of each program's worst cache. If it grows steadily, a watch is dead. Without the sidecar, the lag is the time for which a cache has lacked a write of its own program. If nothing measures caches, it shows only the mean wait in each queue.",
  unit: "s",
  noValue: "Needs the sidecar, or a write of a controller with Stalewatch",
  queries: [
    {
      name: "at least",
      expr: `max by (cluster, target) (${withSidecarNamed(LOWER_BOUND)} or label_replace(${MISSING} or ${withoutLateWrites(WAITS, PROCESS)}, "target", "$1", "job", "(.*)"))`,
    },
    {
      legend: "queue of {{name}}",
      expr: `${MEAN_QUEUE_WAIT} unless on (cluster) (${LOWER_BOUND} or ${WAITS})`,
    },
  ],
};

/** A cache that has not synced has the version 0. */
const VERSIONS = `(store_resource_version{${PROCESS}} or informer_store_resource_version{${PROCESS}}) > 0`;
const TYPE = "cluster, group, resource";
const CACHE = "cluster, job, group, resource";
const HEAD = `stalewatch_head_resource_version{${CLUSTER}}`;

function growthOf(version: string): string {
  return `deriv(${version}{${PROCESS}}[$__rate_interval])`;
}

export const cacheVersions: PanelSpec = {
  type: "graph",
  title: "Cache versions",
  description:
    "With the sidecar, how far the resourceVersion of each cache is behind the head. Peaks are normal, but a cache that does not return to 0 is stale, or watches only some objects. For other types, its increase per minute: a cache that stays at 0 while its objects change has lost its watch.",
  unit: "short",
  noValue: "Needs a program that exports store_resource_version",
  queries: [
    {
      legend: "behind: {{job}} {{resource}}",
      expr: `clamp_min(-min by (${CACHE}) (${exceptSidecar(VERSIONS)}) + on (${TYPE}) group_left () max by (${TYPE}) (${HEAD}), 0)`,
    },
    {
      legend: "per minute: {{job}} {{resource}}",
      expr: `60 * max by (${CACHE}) (${exceptSidecar(`(${growthOf("store_resource_version")} or ${growthOf("informer_store_resource_version")})`)}) unless on (${TYPE}) last_over_time(${HEAD}[15m])`,
    },
  ],
};

function increaseOf(suffix: string, matchers: string = PROCESS): string {
  return `sum by (cluster, job) (increase(${READS}${suffix}{${matchers}}[$__rate_interval]))`;
}

/** Prometheus 3 stores the bound 10 as 10.0. */
function readsUpTo(bound: number): string {
  return increaseOf(
    "_bucket",
    `${CLUSTER}, ${Number.isInteger(bound) ? `le=~"${bound}|${bound}.0"` : `le="${bound}"`}`,
  );
}

/** `increase` extrapolates, so a fraction is not a read. */
const SLOW_READS = `(${increaseOf("_count", CLUSTER)} - ${readsUpTo(10)} > 0.5)`;

/**
 * The classic buckets of controller-runtime's reads end at 10 s, and the many reads that do not wait dilute the mean. So this takes the most
 * that the other reads can have waited from the sum: 10 s for each, less 9 s for those up to 1 s, less 0.995 s for those up to 5 ms.
 */
const MEAN_OF_SLOW_READS = `(${increaseOf("_sum")} - 10 * ${readsUpTo(10)} + 9 * ${readsUpTo(1)} + 0.995 * ${readsUpTo(0.005)}) / ${SLOW_READS}`;

export const waitForCache: PanelSpec = {
  type: "graph",
  title: "Wait for a stale cache",
  description:
    "Time from the first skipped reconcile of an object until the cache contains the controller's writes. With controller-runtime's read-your-writes, reads wait instead: slow reads are those that took over 10 s. The sidecar adds an upper bound of the lag of each program.",
  unit: "s",
  ranksLegend: true,
  noValue: "No wait has ended, or no controller exports its waits",
  queries: [
    {
      ...quantileOf(0.99, "stale_sync_wait_seconds", CONTROLLER, "job, controller, resource"),
      exemplars: true,
    },
    { name: "lag at most", expr: `max by (cluster, target) (${withSidecarNamed(UPPER_BOUND)})` },
    { name: "slow reads", expr: `clamp_min(${MEAN_OF_SLOW_READS}, 10)` },
    { name: "slowest of the reads", expr: `histogram_quantile(1, ${increaseOf("")}) > 10` },
    { name: "mean of all reads", expr: `${increaseOf("_sum")} / ${increaseOf("_count", CLUSTER)}` },
  ],
};
