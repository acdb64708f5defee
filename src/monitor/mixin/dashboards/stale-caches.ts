// Queries and graphs about stale caches. The state of a cache comes from the sidecar, or else from its own program.
import { INSTANCE, PROGRAM } from "../definitions.ts";
import {
  BUDGET_SECONDS,
  LATE_WRITE,
  LONGEST_WAIT,
  MISSING_WRITE,
  OWN_STATE,
  STALE_INFO,
  withoutLateWrites,
} from "../own-staleness.ts";
import { withLabel } from "../promql.ts";
import { CLUSTER, CONTROLLER, needsSidecar, type PanelSpec, PER_MINUTE, PROCESS } from "./panels.ts";
import { wordsFor } from "./problem-words.ts";
import { exceptForeign, highestOf, labeled, peakOf, quantileOf, withProgram } from "./programs.ts";

/** Each is 1 while its cache is in that state. */
export const STALE_STATES: string = `stalewatch_cache_state{${CLUSTER}, state=~"lagging|stalled|rewind|never_synced"}`;
export const OWN_STALE_STATES: string = `${OWN_STATE}{${PROCESS}, state!="ok"}`;

const LOWER_BOUND = `stalewatch_cache_lag_lower_bound_seconds{${CLUSTER}}`;
/** Omits caches in the state `following` (probably healthy), whose upper bound is only the age of the sidecar's last read. */
const UPPER_BOUND = `${peakOf(`stalewatch_cache_lag_upper_bound_seconds{${CLUSTER}}`)} unless ignoring (state) stalewatch_cache_state{${CLUSTER}, state="following"} == 1`;

const WAITS = `${LONGEST_WAIT}{${PROCESS}}`;
const READS = "controller_runtime_client_consistency_wait_duration_seconds";

const MISSING = `${MISSING_WRITE}{${CLUSTER}}`;
const LATE = `${LATE_WRITE}{${PROCESS}}`;

/** A library up to 0.5.0 exports no state. The value is the delay of its last write. */
export const LATE_WITHOUT_STATE: string = withLabel(
  "state",
  "lagging",
  `${LATE} > 0 unless ignoring (state) ${OWN_STALE_STATES} == 1`,
);

/** Adds the label `program` to series about a program's own caches. A standby has caches, but may have no queue. */
export function ofOwnCaches(series: string): string {
  return withProgram(series, `${OWN_STALE_STATES} or ${LATE}`);
}

export const OWN_STALE: string = ofOwnCaches(`${OWN_STALE_STATES} == 1 or ${LATE} > 0`);

export function programAsTarget(series: string): string {
  return `label_replace(${series}, "target", "$1", "program", "(.+)")`;
}

const OWN_CACHES = `group by (cluster, namespace, target, resource) (${programAsTarget(OWN_STALE)})`;

/** One series per stale cache. One that the sidecar and a program of the same name report counts once. */
export const STALE_CACHES: string = `${OWN_CACHES} or group by (cluster, target, resource) (${STALE_STATES} == 1) unless on (cluster, target, resource) ${OWN_CACHES}`;

/** The programs that would report a stale cache of their own. */
export const CACHE_OBSERVERS: string = `${OWN_STATE}{${PROCESS}} or ${WAITS}`;

/** The sidecar calls its own caches those of the target `self`. */
export function withSidecarNamed(caches: string): string {
  return `label_replace(${caches}, "target", "sidecar", "target", "self")`;
}

/** A program's stale caches, with the label `reason` if their library exports it. */
export const WITH_REASON: string = `${STALE_INFO}{${CLUSTER}} or ${OWN_STALE_STATES} == 1 unless ignoring (reason) ${STALE_INFO}{${CLUSTER}}`;

function recentMax(gauge: string): string {
  return `max_over_time(${gauge}[$__rate_interval])`;
}

/** A missing write is as old as the lag only just before it arrives, which a scrape rarely sees. So its whole delay counts too. */
const OWN_LAG = `${LATE} > ${recentMax(MISSING)} or ${recentMax(MISSING)}`;

/** Gives each stale cache its lag, or -1 if none is known, as after a restore of etcd or before the first write. */
function withLag(states: string, lags: string): string {
  return `(${states} == 1) * ignoring (state) group_left () ((${lags}) > 0) or -(${states} == 1)`;
}

export const staleCaches: PanelSpec = {
  type: "table",
  title: "All stale caches",
  description: "The lag is a lower bound, and the highest of the last 5 minutes. The sidecar's rows have no namespace.",
  unit: "suffix:s",
  height: 6,
  noValue: "No cache is reported as stale",
  queries: [
    `max by (cluster, namespace, target, resource, state) (${programAsTarget(ofOwnCaches(`${withLag(OWN_STALE_STATES, OWN_LAG)} or ${LATE_WITHOUT_STATE}`))})`,
    `max by (cluster, target, resource, state) (${withSidecarNamed(withLag(STALE_STATES, recentMax(LOWER_BOUND)))})`,
  ].map((expr) => ({ name: "Lag", expr })),
  columns: [
    {
      heading: "State",
      label: "state",
      width: 150,
      verdicts: wordsFor(["lagging", "stalled", "rewind", "never_synced"]),
    },
    { heading: "Program", label: "target", width: 200, grows: true },
    { heading: "Namespace", label: "namespace", width: 200, grows: true },
    { heading: "Cache", label: "resource", width: 200, grows: true },
    { heading: "Lag", width: 110, verdicts: { "-1": { color: "text", text: "–" } } },
  ],
  sortBy: { Lag: "descending" },
};

/** Also those that have ended within a step, because a restart often ends a stall. */
const WRITERS = `${recentMax(`${MISSING_WRITE}{${PROCESS}}`)} or ${WAITS}`;

export const lag: PanelSpec = {
  type: "graph",
  title: "Lag, at least",
  description:
    "The lag of each program's worst cache: the highest of the last 4 minutes, or of a longer step. If it grows steadily, a watch is dead. Without the sidecar, it is the time for which a cache has lacked a write of its own program. The legend omits programs that stay within a second.",
  unit: "s",
  softMax: BUDGET_SECONDS,
  quietUpTo: 1,
  showsAlerts: true,
  noValue: "Needs the sidecar, or a write of a controller with Stalewatch",
  queries: [
    {
      expr: `max by (cluster, namespace, target) (${programAsTarget(withProgram(`${OWN_LAG} or ${withoutLateWrites(WAITS, CLUSTER)}`, WRITERS))} or max by (cluster, target) (${withSidecarNamed(recentMax(LOWER_BOUND))}))`,
    },
  ],
};

const VERSIONS = ["store_resource_version", "informer_store_resource_version"].map((name) => `${name}{${CLUSTER}}`);
const TYPE = "cluster, group, resource";

/** The processes that export versions, except the sidecar and the API server. */
const WITH_VERSIONS = exceptForeign(
  `(store_resource_version{${PROCESS}} or informer_store_resource_version{${PROCESS}})`,
);

/** A cache that has not synced has the version 0, and its first list is not progress. */
const GROWTH = VERSIONS.map(
  (version) => `deriv(${version}[$__rate_interval]) and min_over_time(${version}[$__rate_interval]) > 0`,
).join(" or ");

export const cacheVersions: PanelSpec = {
  type: "graph",
  title: "Progress of cache versions",
  description:
    "Increase of the resourceVersion of each cache, in the slowest replica. At 0, the cache does not move: if its objects change, it has lost its watch.",
  unit: PER_MINUTE,
  noValue: "Needs a program that exports store_resource_version",
  queries: [{ expr: `60 * min by (${PROGRAM}, resource) (${withProgram(GROWTH, WITH_VERSIONS)})` }],
};

const BEHIND = `-((${VERSIONS.join(" or ")}) > 0) + on (${TYPE}) group_left () max by (${TYPE}) (stalewatch_head_resource_version{${CLUSTER}})`;

export const versionsBehind: PanelSpec = needsSidecar({
  type: "graph",
  title: "Versions behind the head",
  description: "Peaks are normal, but a cache that does not return to 0 is stale, or watches only some objects.",
  unit: "short",
  ranksLegend: true,
  queries: [{ expr: `clamp_min(${highestOf(BEHIND, "resource", WITH_VERSIONS)}, 0)` }],
});

/** Only ratios of these are shown, so a second scrape changes nothing. */
function increaseOf(suffix: string, matchers: string = CLUSTER): string {
  return `sum by (${INSTANCE}) (increase(${READS}${suffix}{${matchers}}[$__rate_interval]))`;
}

/** Prometheus 3 stores the bound 10 as 10.0. */
function readsUpTo(bound: number): string {
  return increaseOf(
    "_bucket",
    `${CLUSTER}, ${Number.isInteger(bound) ? `le=~"${bound}|${bound}.0"` : `le="${bound}"`}`,
  );
}

/** `increase` extrapolates, so a fraction is not a read. */
const SLOW_READS = `(${increaseOf("_count")} - ${readsUpTo(10)} > 0.5)`;

/**
 * The classic buckets of controller-runtime's reads end at 10 s, and the many reads that do not wait dilute the mean. So this takes the most
 * that the other reads can have waited from the sum: 10 s for each, less 9 s for those up to 1 s, less 0.995 s for those up to 5 ms.
 */
const MEAN_OF_SLOW_READS = `(${increaseOf("_sum")} - 10 * ${readsUpTo(10)} + 9 * ${readsUpTo(1)} + 0.995 * ${readsUpTo(0.005)}) / ${SLOW_READS}`;

const WAITS_OF_READS = labeled("line", {
  "slow reads": `clamp_min(${MEAN_OF_SLOW_READS}, 10)`,
  "slowest of the reads": `histogram_quantile(1, ${increaseOf("")}) > 10`,
  "mean of all reads": `${increaseOf("_sum")} / ${increaseOf("_count")}`,
});

export const waitForCache: PanelSpec = {
  type: "graph",
  title: "Wait for a stale cache",
  description:
    "Time from the first skipped reconcile of an object until the cache contains the controller's writes: p99 of the waits that have ended, and the longest running one. With controller-runtime's read-your-writes, reads wait instead: slow reads are those that took over 10 s. The sidecar adds an upper bound of the lag of each program.",
  unit: "s",
  ranksLegend: true,
  noValue: "No controller exports its waits",
  queries: [
    {
      name: "p99",
      expr: highestOf(quantileOf(0.99, "stale_sync_wait_seconds", CONTROLLER), "controller, resource"),
      exemplars: true,
    },
    { name: "running", expr: highestOf(peakOf(`${LONGEST_WAIT}{${CONTROLLER}}`), "controller, resource") },
    { name: "lag at most", expr: `max by (cluster, target) (${withSidecarNamed(UPPER_BOUND)})` },
    { expr: highestOf(WAITS_OF_READS, "line") },
  ],
};
