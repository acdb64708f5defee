// Alerts for controllers that skip reconciles or delay reads until their cache contains their own writes. Each alert reads two ranges.
// The short one finds a lasting lag within minutes, and forgets a burst before `for` has passed. The long one finds recurring waits.
import { SKIPPING_CONTROLLERS } from "../../targets/index.ts";
import { BUDGET_SECONDS, LATE_WRITE, LONGEST_WAIT, withoutLateWrites } from "../own-staleness.ts";
import { withLabel } from "../promql.ts";
import { type AlertRule, lookUp, worstCache } from "./definition.ts";
import { orNative } from "./histograms.ts";
import {
  ALERTED,
  CONTROLLER,
  increaseOf,
  jobAsProgram,
  queueAsController,
  PROCESS,
  RECONCILES,
  unlessReported,
  WATCH_STALLED,
} from "./programs.ts";

/** The short range. It has at least two samples at Prometheus' default interval of a minute. */
const SHORT = "3m";
/** The alerts' `for`: longer than the short range plus a burst of 2 minutes. With scrape, evaluation and `group_wait`, under 10 minutes. */
const FOR = "6m";

const SKIPS = "controller:stale_sync_skips:total";
const SKIPPED_SHARE = "controller:stale_sync_skips:ratio15m";
const RECENT_SHARE = "controller:stale_sync_skips:ratio3m";
const LAST_MINUTE_SHARE = "controller:stale_sync_skips:ratio1m";
const WRITE_DELAY = "controller:stalewatch_write_delay_seconds:max3m";
const IS_FRESH = "program:stalewatch_cache_fresh:max5m";
const UNMEASURED = "controller:stalewatch_lag_unmeasured:group";
const SKIP_WAITS = "stale_sync_wait_seconds";
const READ_WAITS = "controller_runtime_client_consistency_wait_duration_seconds";
const USUAL_READ_WAIT = "job:consistency_wait_seconds:usual15m";

const ALERTED_CONTROLLER = `${ALERTED}, controller=%q`;

/** Joins the counters of skips of all known programs, with the labels of the library. `read` returns the expression for one counter. */
function skipsOfAllPrograms(read: (counter: string) => string): string {
  const ofClusterApi = read("capi_reconcile_stale_cache_skips_total");
  const ofManager = Object.entries(SKIPPING_CONTROLLERS).map(([queue, counter]) =>
    withLabel("controller", queue, read(counter)),
  );
  return [
    read("stale_sync_skips_total"),
    `label_replace(${ofClusterApi}, "resource", "$1", "cached_kind", "(.+)")`,
    ...ofManager,
  ].join("\nor\n");
}

/** Returns the share of skipped reconciles. `growth` returns how much a counter has grown, and `newSkips` is that for the skips. */
function skippedShare(newSkips: string, growth: (counter: string) => string): string {
  const skips = `sum by (${CONTROLLER}) (${newSkips})`;
  const adds = `sum by (${CONTROLLER}) (${queueAsController(growth("workqueue_adds_total"))})`;
  const reconciles = `sum by (${CONTROLLER}) (${growth(RECONCILES)})`;
  return `(${skips} > 0)\n/\n((${adds} or ${reconciles}) > 0)`;
}

/** Divides rates, because in VictoriaMetrics the increase of a recorded series lacks the last interval. */
function skippedShareIn(range: string): string {
  const rate = (counter: string): string => `rate(${counter}[${range}])`;
  return skippedShare(rate(SKIPS), rate);
}

function growthInLastMinute(counter: string): string {
  return `${counter} - ${counter} offset 1m`;
}

/** The program of a cache has the name of its target or of its informer, which kube-controller-manager names after itself. */
const FRESH_BY_PROGRAM = ["target", "name"].map((label) => {
  return `label_replace(max_over_time(stalewatch_cache_state{state="fresh"}[5m]), "program", "$1", "${label}", "(.+)")`;
});

/** Returns the higher of the longest scraped wait and the mean: scrapes miss the end of a wait, and the mean includes short waits. */
function longestWait(): string {
  const ended = (part: string): string => `increase(${SKIP_WAITS}_${part}[${SHORT}])`;
  const longest = `max_over_time(${LONGEST_WAIT}[${SHORT}])`;
  return `${ended("sum")} / (${ended("count")} > 0) > ${longest} or ${longest}`;
}

/** Returns how late writes reach each cache for which the library skips. It needs skips, because `LATE_WRITE` outlasts a burst. */
function lateWrites(): string {
  const cache = `${PROCESS}, instance, group, resource`;
  const skips = `increase(stale_sync_skips_total[${SHORT}]) > 0`;
  const late = `max by (${cache}) (max_over_time(${LATE_WRITE}[${SHORT}]))`;
  return `${withoutLateWrites(longestWait())}\n  or\n  0 * (${skips}) + on (${cache}) group_left () ${late}`;
}

function readWaits(suffix: "_sum" | "_count" | "", range: string): string {
  return `sum by (${PROCESS}) (increase(${READ_WAITS}${suffix}[${range}]))`;
}

/** One read that has waited for the whole budget is enough, so the number of reads does not matter. */
const RECENT_READ_WAIT = orNative(
  `(${readWaits("_sum", SHORT)} > ${BUDGET_SECONDS}) / (${readWaits("_count", SHORT)} > 0)`,
  `histogram_quantile(0.5, ${readWaits("", SHORT)}) and histogram_quantile(1, ${readWaits("", SHORT)}) > ${BUDGET_SECONDS}`,
);

function pending(alert: AlertRule["name"]): string {
  return `ALERTS{alertname="${alert}", alertstate="pending"}`;
}

/**
 * Joins the expressions of the two ranges. `recent` is dropped while an alert that names the cause is pending, because that one starts
 * later and would be a second notification. Like the inhibition, this does not depend on the name of a target.
 */
function eitherRange(recent: string, lasting: string): string {
  return `round(
  (${recent})
  unless on (cluster) ${pending("StalewatchCacheLagging")}
  unless on (${PROCESS}) ${pending(WATCH_STALLED)}
  or
  ${lasting},
  0.01
)`;
}

function aboveThresholdFor(recorded: string, minutes: number): string {
  return `${recorded} > $threshold and count_over_time((${recorded} > $threshold)[${minutes}m:1m]) >= ${minutes}`;
}

export const waitRecords: Readonly<Record<string, string>> = {
  // kube-controller-manager has the controller in the name of the metric. `rate` would drop that name, so this records the counters.
  [SKIPS]: skipsOfAllPrograms((counter) => counter),
  // Fewer skips say nothing about a share.
  [SKIPPED_SHARE]: `${skippedShareIn("15m")}\nand\n${increaseOf(SKIPS)} > 10`,
  [RECENT_SHARE]: skippedShareIn(SHORT),
  // The short range takes minutes to fill. Meanwhile, the last minute starts `for`, although it may be too short for `rate`.
  // It reads the scraped counters, because the last minute of a recorded one is not yet stored in vmalert.
  [LAST_MINUTE_SHARE]: skippedShare(skipsOfAllPrograms(growthInLastMinute), growthInLastMinute),
  [WRITE_DELAY]: `max by (${CONTROLLER}) (\n  ${lateWrites()}\n)`,
  // The range bridges a restart of the sidecar.
  [IS_FRESH]: `max by (cluster, program, resource) (\n  ${FRESH_BY_PROGRAM.join("\n  or\n  ")}\n)`,
  // These controllers run, and have a cache that neither the sidecar calls fresh nor the library times. The state of the whole
  // program counts if it knows no cache of that name, because Cluster API names kinds instead of resources.
  [UNMEASURED]: `group by (${CONTROLLER}) (
  ${jobAsProgram(SKIPS)} unless on (cluster, program) ${IS_FRESH} == 1
  or
  ${jobAsProgram(SKIPS)} and on (cluster, program, resource) ${IS_FRESH} == 0
)
unless on (${CONTROLLER})
${LONGEST_WAIT}`,
  // With a native histogram, the median replaces the mean, and the number of reconciles that of the reads.
  [USUAL_READ_WAIT]: orNative(
    `${readWaits("_sum", "15m")}\n/\n(${readWaits("_count", "15m")} > 10)`,
    `histogram_quantile(0.5, ${readWaits("", "15m")}) and sum by (${PROCESS}) (increase(${RECONCILES}[15m])) > 10`,
  ),
};

export const waitAlerts: readonly AlertRule[] = [
  {
    name: "StalewatchStaleSkips",
    severity: "warning",
    needsNoSidecar: true,
    // A healthy controller skips whenever an event overtakes its own write, so the share counts only if nothing measures time.
    expr: unlessReported(
      "StalewatchStaleSkips",
      "warning",
      eitherRange(
        `${RECENT_SHARE} and ${WRITE_DELAY} > ${BUDGET_SECONDS}
  or
  ${RECENT_SHARE} and (${RECENT_SHARE} > $threshold or ${LAST_MINUTE_SHARE} > $threshold)
  and ${SKIPPED_SHARE} and ${UNMEASURED}`,
        `${aboveThresholdFor(SKIPPED_SHARE, 15)} and ${UNMEASURED}`,
      ),
    ),
    // docs/evidence.md has the shares of kube-controller-manager, with a healthy and with a stale cache.
    threshold: { value: 0.55, unit: "share" },
    for: FOR,
    when: `reconciles are skipped for a cache that receives the program's writes over ${BUDGET_SECONDS} s late or, if nothing measures the cache, a larger share of them than the threshold`,
    summary: `{{ $labels.job }} keeps waiting for its stale cache of ${worstCache(`sum by (resource) (increase(${SKIPS}{${ALERTED_CONTROLLER}}[15m]))`)}`,
    description: [
      `{{ with ${lookUp(`floor(${WRITE_DELAY}{${ALERTED_CONTROLLER}}) > 0`)} }}`,
      "Its own writes take {{ . | first | value | humanizeDuration }} or more to reach the cache. ",
      "{{ else }}Its own writes reach the cache late. {{ end }}",
      "Controller {{ $labels.controller }} skips {{ if gt $value 0.0 }}{{ $value | humanizePercentage }}{{ else }}some{{ end }} of its reconciles to wait for them, so its work is delayed.",
    ].join(""),
    dashboard: "controllers",
  },
  {
    name: "StalewatchStaleReads",
    severity: "warning",
    // With `for`, the long range needs 16 minutes: more than one slow moment lasts in it, and less than reads that time out need for
    // StalewatchReconcileErrors.
    expr: unlessReported(
      "StalewatchStaleReads",
      "warning",
      eitherRange(`(${RECENT_READ_WAIT}) > $threshold`, aboveThresholdFor(USUAL_READ_WAIT, 11)),
      PROCESS,
    ),
    threshold: { value: 0.25, unit: "seconds" },
    for: FOR,
    when: "reads of controller-runtime wait longer for their cache than the threshold, on average",
    summary: "Reads of {{ $labels.job }} keep waiting for a stale cache",
    description:
      "A read waits {{ $value | humanizeDuration }} on average until the cache contains the program's latest writes. Its work is delayed.",
    dashboard: "controllers",
  },
];
