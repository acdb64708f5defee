// The state of each cache comes from the sidecar. Where it has none, a wait of a program for its own write is a lower bound of the lag.
import { LONGEST_WAIT, withSilentWatches } from "../own-staleness.ts";
import { CLUSTER, CONTROLLER, durations, ofPrograms, type PanelSpec, problems, PROCESS, SIDECAR } from "./panels.ts";

/** The default of --lag-budget in seconds, which is also a bucket of stale_sync_wait_seconds. */
const BUDGET = 30;
/** A wait starts from 0 with each write, so a cache stays lagging for this long. */
const HOLD = "2m";

const CACHE = "cluster, target, group, resource";
const STALE = `stalewatch_cache_state{${CLUSTER}, state=~"lagging|stalled|rewind|never_synced"} == 1`;
const LOWER_BOUND = `stalewatch_cache_lag_lower_bound_seconds{${CLUSTER}}`;
/** The upper bound of a following cache is only the age of the last probe. */
const UPPER_BOUND = `stalewatch_cache_lag_upper_bound_seconds{${CLUSTER}} unless ignoring (state) stalewatch_cache_state{${CLUSTER}, state="following"} == 1`;

const WAITS = `${LONGEST_WAIT}{${PROCESS}}`;
const ENDED_WAITS = "stale_sync_wait_seconds";
const READS = "controller_runtime_client_consistency_wait_duration_seconds";

function asTarget(series: string): string {
  return `label_replace(${series}, "target", "$1", "job", "(.*)")`;
}

function inState(state: string, series: string): string {
  return `label_replace(${series}, "state", "${state}", "", "")`;
}

function increaseOf(metric: string, by: string, range: string, matchers: string = PROCESS): string {
  return `sum by (${by}) (increase(${metric}{${matchers}}[${range}]))`;
}

/** Counts the observations up to a bound. Prometheus 3 stores the bound 10 as 10.0. */
function countUpTo(bound: number, histogram: string, by: string, range: string): string {
  const le = Number.isInteger(bound) ? `le=~"${bound}|${bound}.0"` : `le="${bound}"`;
  return increaseOf(`${histogram}_bucket`, by, range, `${PROCESS}, ${le}`);
}

/** Counts the observations above a bound, if there are any. `increase` extrapolates, so a fraction is not one. */
function countAbove(bound: number, histogram: string, by: string, range: string): string {
  return `(${increaseOf(`${histogram}_count`, by, range)} - ${countUpTo(bound, histogram, by, range)} > 0.5)`;
}

/**
 * The wait of controller-runtime's slow reads. Its classic buckets end at 10 s, and the many reads that do not wait dilute the mean. So
 * this takes the most that the reads of up to 10 s can have waited from the sum, and divides the rest by the number of the others.
 */
function slowReads(range: string): string {
  const by = "cluster, job";
  const upTo = (bound: number): string => countUpTo(bound, READS, by, range);
  const ofFastReads = `0.005 * ${upTo(0.005)} + (${upTo(1)} - ${upTo(0.005)}) + 10 * (${upTo(10)} - ${upTo(1)})`;
  const classic = `(${increaseOf(`${READS}_sum`, by, range)} - (${ofFastReads})) / ${countAbove(10, READS, by, range)}`;
  return `(clamp_min(${classic}, 10) or histogram_quantile(1, ${increaseOf(READS, by, range)}) > 10)`;
}

const SILENT = withSilentWatches(WAITS, PROCESS);
const OF_PROGRAM = "cluster, job, group, resource";
/** The histogram has the waits whose last seconds fell between two scrapes. */
const LONG_WAITS = `max by (${OF_PROGRAM}) (max_over_time(${WAITS}[${HOLD}])) > ${BUDGET} or 0 * ${countAbove(BUDGET, ENDED_WAITS, OF_PROGRAM, HOLD)} + ${BUDGET}`;
const OF_LIBRARY = `${inState("stalled", SILENT)} or ${inState("lagging", `(${LONG_WAITS}) unless on (${OF_PROGRAM}) (${SILENT})`)}`;

/** The caches whose state the sidecar knows, by scrape job. With --prometheus, a target has the name JOB/INSTANCE. */
const MEASURED = `label_replace(stalewatch_cache_state{${CLUSTER}, state!="unknown"} == 1, "target", "$1", "target", "(.+)/[^/]+")`;

/** The stale caches that only their programs report. A target may have any name, so a stale cache of the same type counts as the same. */
const OWN_STALE = [
  `(${asTarget(OF_LIBRARY)} unless on (${CACHE}) ${MEASURED} unless on (cluster, group, resource) ${STALE})`,
  // The histogram of reads has no label for the cache.
  `(${asTarget(inState("lagging", `${slowReads(HOLD)} > ${BUDGET}`))} unless on (cluster, target) ${MEASURED} unless on (cluster) ${STALE})`,
].join(" or ");

/** If a sidecar has stopped, programs cannot give the all-clear for the caches that it has watched. */
const OBSERVERS = `${SIDECAR} or ((${WAITS} or ${READS}_count{${PROCESS}}) unless on (cluster) last_over_time(${SIDECAR}[1d]))`;

export const staleCacheCount: PanelSpec = {
  title: "Stale caches",
  description: `Caches that exceed --lag-budget, receive no changes or have never synced. Without the sidecar, only caches for which a program has waited over ${BUDGET} s in the last ${HOLD}, or whose watches keep falling silent.`,
  ...problems(`group by (${CACHE}) (${STALE} or ${OWN_STALE})`, OBSERVERS),
};

/** A cache in the state `rewind` has no lag. */
const LAG_OF_STALE = `(${STALE}) * ignoring (state) group_left () (${LOWER_BOUND} or stalewatch_cache_unsynced_seconds{${CLUSTER}}) or 0 * (${STALE})`;

export const staleCaches: PanelSpec = {
  type: "table",
  title: "Caches that are stale now",
  description:
    "The target self is the sidecar. A program that reports its own waits has the name of its scrape job, and controller-runtime does not name the cache. For details, run: stalewatch lag",
  unit: "s",
  queries: [{ name: "Lag at least", expr: `max by (${CACHE}, state) (${LAG_OF_STALE} or ${OWN_STALE})` }],
};

export const lag: PanelSpec = {
  type: "graph",
  title: "Lag",
  description:
    "The lag of each target's worst cache is between these bounds. A lower bound that grows steadily means that a watch is dead. Without the sidecar, the lower bound is the time for which a program has waited for its own writes. The upper bound needs the sidecar, and omits caches in the state following, which miss no change but are probed rarely.",
  unit: "s",
  queries: [
    {
      name: "at least",
      expr: `max by (cluster, target) (${LOWER_BOUND} or ${asTarget(`${WAITS} or ${slowReads("$__rate_interval")}`)})`,
    },
    { name: "at most", expr: `max by (cluster, target) (${UPPER_BOUND})` },
  ],
};

function ofReads(part: "sum" | "count"): string {
  return increaseOf(`${READS}_${part}`, "cluster, job", "$__rate_interval");
}

const endedWaits = durations(ENDED_WAITS, CONTROLLER, "job, controller, resource", ofPrograms);

export const waitForCache: PanelSpec = {
  title: "Wait for a stale cache",
  description:
    "Time from the first skipped reconcile of an object until the cache contains the controller's writes. With controller-runtime's read-your-writes, reads wait instead: slow reads are those that took over 10 s.",
  ...endedWaits,
  queries: [
    ...endedWaits.queries,
    { name: "slow reads", expr: slowReads("$__rate_interval") },
    { name: "mean of all reads", expr: `${ofReads("sum")} / ${ofReads("count")}` },
  ],
};
