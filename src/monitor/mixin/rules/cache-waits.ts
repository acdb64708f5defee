// Controllers that wait for their caches. Each alert reads two ranges. The short one finds a lag that lasts, within minutes, and forgets
// a burst before `for` has passed. The long one finds a controller that waits now and then, but again and again.
import { SKIPPING_CONTROLLERS } from "../../targets/index.ts";
import { BUDGET_SECONDS, LATE_WRITE, LONGEST_WAIT, withoutLateWrites } from "../own-staleness.ts";
import { type AlertRule, lookUp, worstCache } from "./definition.ts";
import { orNative } from "./histograms.ts";
import {
  ALERTED,
  CONTROLLER,
  increaseOf,
  ofQueues,
  PROCESS,
  RECONCILES,
  unlessReported,
  WATCH_STALLED,
} from "./programs.ts";

/** Has at least two samples at Prometheus' default interval of a minute. */
const SHORT = "3m";
/** Longer than the short range and a burst of 2 minutes. A scrape, an evaluation and `group_wait` still fit into 10 minutes. */
const FOR = "6m";

const SKIPS = "controller:stale_sync_skips:total";
const SKIPPED_SHARE = "controller:stale_sync_skips:ratio15m";
const SKIP_WAITS = "stale_sync_wait_seconds";
const READ_WAITS = "controller_runtime_client_consistency_wait_duration_seconds";
const USUAL_READ_WAIT = "job:consistency_wait_seconds:usual15m";

const ALERTED_CONTROLLER = `${ALERTED}, controller=%q`;

const MANAGER_SKIPS = Object.entries(SKIPPING_CONTROLLERS).map(([queue, metric]) => {
  return `label_replace(${metric}, "controller", "${queue}", "", "")`;
});

/** Fewer skips say nothing about a share. */
const MANY_SKIPS = `${increaseOf(SKIPS)} > 10`;

function reconciles(range: string): string {
  const adds = ofQueues(`increase(workqueue_adds_total[${range}])`);
  return `(sum by (${CONTROLLER}) (${adds}) or ${increaseOf(RECONCILES, range)})`;
}

const RECENT_SHARE = `(${increaseOf(SKIPS, SHORT)} > 0) / (${reconciles(SHORT)} > 0)`;

/** Scrapes miss the end of a wait, and the mean includes short waits. */
function longestWait(matchers: string): string {
  const ended = (part: string): string => `increase(${recentOf(`${SKIP_WAITS}_${part}`, matchers)})`;
  const longest = `max_over_time(${recentOf(LONGEST_WAIT, matchers)})`;
  return `${ended("sum")} / (${ended("count")} > 0) > ${longest} or ${longest}`;
}

/** Returns how late writes reach each cache for which a controller of the library skips. The skips keep a held state from prolonging a burst. */
function lateWrites(ofProcess: string = "", ofController: string = ""): string {
  const cache = `${PROCESS}, instance, group, resource`;
  const skips = `increase(${recentOf("stale_sync_skips_total", ofController)}) > 0`;
  const late = `max by (${cache}) (max_over_time(${recentOf(LATE_WRITE, ofProcess)}))`;
  return `${withoutLateWrites(longestWait(ofController), ofProcess)} or 0 * (${skips}) + on (${cache}) group_left () ${late}`;
}

function recentOf(metric: string, matchers: string): string {
  return `${metric}${matchers && `{${matchers}}`}[${SHORT}]`;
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
 * Joins the two ranges. `recent` yields to the alerts that are about to name the cause, because they start later and would be a second
 * notification. Like the inhibition, that does not depend on the name of a target. `recorded` must exceed the threshold for `minutes`.
 */
function eitherRange(recent: string, recorded: string, minutes: number): string {
  return `round(
  (${recent})
  unless on (cluster) ${pending("StalewatchCacheLagging")}
  unless on (${PROCESS}) ${pending(WATCH_STALLED)}
  or
  ${recorded} > $threshold and count_over_time((${recorded} > $threshold)[${minutes}m:1m]) >= ${minutes},
  0.01
)`;
}

export const waitRecords: Readonly<Record<string, string>> = {
  // kube-controller-manager has the controller in the name of the metric. `rate` would drop that name, so this records the counters.
  [SKIPS]: `stale_sync_skips_total
or
label_replace(capi_reconcile_stale_cache_skips_total, "resource", "$1", "cached_kind", "(.+)")
or
${MANAGER_SKIPS.join("\nor\n")}`,
  [SKIPPED_SHARE]: `(${MANY_SKIPS})\n/\n${reconciles("15m")}`,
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
    // Some skips are normal. Skips for a cache that lags are not, whatever their share.
    expr: unlessReported(
      "StalewatchStaleSkips",
      "warning",
      eitherRange(
        `${RECENT_SHARE} > $threshold and ${MANY_SKIPS}
  or
  ${RECENT_SHARE} and max by (${CONTROLLER}) (${lateWrites()}) > ${BUDGET_SECONDS}`,
        SKIPPED_SHARE,
        15,
      ),
    ),
    threshold: { value: 0.2, unit: "share" },
    for: FOR,
    when: `a larger share of reconciles than the threshold is skipped, or reconciles are skipped for a cache that receives the program's writes over ${BUDGET_SECONDS} s late`,
    summary: `{{ $labels.job }} keeps waiting for its stale cache of ${worstCache(`sum by (resource) (increase(${SKIPS}{${ALERTED_CONTROLLER}}[15m]))`)}`,
    description: [
      `{{ with ${lookUp(`floor(max(${lateWrites(ALERTED, ALERTED_CONTROLLER)})) > 0`)} }}`,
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
      eitherRange(`(${RECENT_READ_WAIT}) > $threshold`, USUAL_READ_WAIT, 11),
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
