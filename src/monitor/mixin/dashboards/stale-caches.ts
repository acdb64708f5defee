// Panels about stale caches. The state of a cache comes from the sidecar, or else from its own program.
import {
  BUDGET_SECONDS,
  LATE_WRITE,
  LONGEST_WAIT,
  MISSING_WRITE,
  OWN_STATE,
  withoutLateWrites,
} from "../own-staleness.ts";
import { withLabel } from "../promql.ts";
import {
  CLUSTER,
  CONTROLLER,
  durationGraph,
  exceptSidecar,
  type PanelSpec,
  problemCount,
  PROCESS,
  SIDECAR,
} from "./panels.ts";

const CACHE = "cluster, target, group, resource";
const STALE = `stalewatch_cache_state{${CLUSTER}, state=~"lagging|stalled|rewind|never_synced"} == 1`;
const LOWER_BOUND = `stalewatch_cache_lag_lower_bound_seconds{${CLUSTER}}`;
/** Omits caches in the state `following` (probably healthy), whose upper bound is only the age of the sidecar's last read. */
const UPPER_BOUND = `stalewatch_cache_lag_upper_bound_seconds{${CLUSTER}} unless ignoring (state) stalewatch_cache_state{${CLUSTER}, state="following"} == 1`;

const WAITS = `${LONGEST_WAIT}{${PROCESS}}`;
const ENDED_WAITS = "stale_sync_wait_seconds";
const READS = "controller_runtime_client_consistency_wait_duration_seconds";

function asTarget(series: string): string {
  return `label_replace(${series}, "target", "$1", "job", "(.*)")`;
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

const MISSING = `${MISSING_WRITE}{${PROCESS}}`;
const OWN_STALE = `${OWN_STATE}{${PROCESS}, state!="ok"} == 1`;
/** A library up to 0.5.0 exports no state. */
const LATE = `${LATE_WRITE}{${PROCESS}} > 0`;

/** Joins the stale caches of the sidecar and of programs. A target may have any name, so a stale cache of the same type counts once. */
function ofSidecarOrPrograms(ofSidecar: string, ofPrograms: string): string {
  return `${ofSidecar} or on (cluster, group, resource) ${asTarget(ofPrograms)}`;
}

/** Who can show that no cache is stale: a sidecar, or the programs themselves unless a sidecar has stopped within the last day. */
const OBSERVERS = `${SIDECAR} or ((${OWN_STATE}{${PROCESS}} or ${WAITS}) unless on (cluster) last_over_time(${SIDECAR}[1d]))`;

export const staleCacheCount: PanelSpec = {
  title: "Stale caches",
  description: `Caches that exceed --lag-budget, receive no changes or have never synced. Without the sidecar, only caches of the library or the Go package that receive the writes of their program over ${BUDGET_SECONDS} s late, whose watches keep falling silent, or that have never synced.`,
  ...problemCount(`group by (${CACHE}) (${ofSidecarOrPrograms(STALE, `${OWN_STALE} or ${LATE}`)})`, OBSERVERS),
};

/** Gives each stale cache its lag, or 0 if it has none, as after a restore of etcd (state `rewind`). */
function withLag(stale: string, lags: string): string {
  return `(${stale}) * ignoring (state) group_left () (${lags}) or 0 * (${stale})`;
}

const LAG_OF_STALE = ofSidecarOrPrograms(
  withLag(STALE, `${LOWER_BOUND} or stalewatch_cache_unsynced_seconds{${CLUSTER}}`),
  `${withLag(OWN_STALE, MISSING)} or ignoring (state) ${withLabel("state", "lagging", LATE)}`,
);

export const staleCaches: PanelSpec = {
  type: "table",
  title: "Caches that are stale now",
  description:
    "The target self is the sidecar. A program that reports its own caches has the name of its scrape job. For details, run: stalewatch lag",
  unit: "s",
  queries: [{ name: "Lag at least", expr: `max by (${CACHE}, state) (${LAG_OF_STALE})` }],
};

export const lag: PanelSpec = {
  type: "graph",
  title: "Lag",
  description:
    "The lag of each target's worst cache is between these bounds. A lower bound that grows steadily means that a watch is dead. Without the sidecar, the lower bound is the time for which a cache has lacked a write of its own program. The upper bound needs the sidecar, and omits caches in the state following, which miss no change but are probed rarely.",
  unit: "s",
  queries: [
    {
      name: "at least",
      expr: `max by (cluster, target) (${LOWER_BOUND} or ${asTarget(`${MISSING} or ${withoutLateWrites(WAITS, PROCESS)}`)})`,
    },
    { name: "at most", expr: `max by (cluster, target) (${UPPER_BOUND})` },
  ],
};

function readsIncrease(part: "sum" | "count"): string {
  return increaseOf(`${READS}_${part}`, "cluster, job", "$__rate_interval");
}

const endedWaits = durationGraph(ENDED_WAITS, CONTROLLER, "job, controller, resource", exceptSidecar);

export const waitForCache: PanelSpec = {
  title: "Wait for a stale cache",
  description:
    "Time from the first skipped reconcile of an object until the cache contains the controller's writes. With controller-runtime's read-your-writes, reads wait instead: slow reads are those that took over 10 s.",
  ...endedWaits,
  queries: [
    ...endedWaits.queries,
    { name: "slow reads", expr: slowReads("$__rate_interval") },
    { name: "mean of all reads", expr: `${readsIncrease("sum")} / ${readsIncrease("count")}` },
  ],
};
