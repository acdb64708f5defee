// Alerts for controllers that skip reconciles or delay reads until their cache contains their own writes. Each alert reads two ranges.
// The short one finds a lasting lag within minutes, and forgets a burst before `for` has passed. The long one finds recurring waits.
import { SKIPPING_CONTROLLERS } from "../../targets/index.ts";
import { BUDGET_SECONDS, LATE_WRITE, LONGEST_WAIT, withoutLateWrites } from "../own-staleness.ts";
import { promql, relabel, withLabel } from "../promql.ts";
import { ofResource, type RuleGroup } from "./definition.ts";
import { orNative } from "./histograms.ts";
import { SUSPECT, SUSPECT_MINUTES, watchLagging } from "./own-caches.ts";
import {
  ALERTED,
  CONTROLLER,
  increaseOf,
  jobAsProgram,
  queueAsController,
  PROCESS,
  RECONCILES,
  REPORTED,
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
const RECENT_READ_WAIT = "job:consistency_wait_seconds:usual3m";
const EARLIER_SKIPS = "controller:stale_sync_skips:offset1m";
const LASTING_SKIPS = "controller:stale_sync_skips:lasting";
const SKIP_WAIT = "cache:stale_sync_wait_seconds:max3m";
const CAUSE_PENDING = "job:stalewatch_cause_pending:group";
const FRESH = 'max_over_time(stalewatch_cache_state{state="fresh"}[5m])';
const CACHE = `${PROCESS}, instance, group, resource`;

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
  ].join("\nor ");
}

/** Returns the share of skipped reconciles. `growth` returns how much a counter has grown, and `newSkips` is that for the skips. */
function skippedShare(newSkips: string, growth: (counter: string) => string): string {
  const skips = `sum by (${CONTROLLER}) (${newSkips})`;
  const adds = `sum by (${CONTROLLER}) (\n  ${queueAsController(growth("workqueue_adds_total"))}\n)`;
  const reconciles = `sum by (${CONTROLLER}) (${growth(RECONCILES)})`;
  return promql`(${skips} > 0)\n/ ((\n  ${adds}\n  or ${reconciles}\n) > 0)`;
}

/** Divides rates, because in VictoriaMetrics the increase of a recorded series lacks the last interval. */
function skippedShareIn(range: string): string {
  const rate = (counter: string): string => `rate(${counter}[${range}])`;
  return skippedShare(rate(SKIPS), rate);
}

function readWaits(suffix: "_sum" | "_count" | "", range: string): string {
  return `sum by (${PROCESS}) (increase(${READ_WAITS}${suffix}[${range}]))`;
}

const RECENT_MEAN = `(${readWaits("_sum", SHORT)} > ${BUDGET_SECONDS})\n/ (${readWaits("_count", SHORT)} > 0)`;

/** Joins the expressions of the two ranges. */
function eitherRange(recent: string, lasting: string): string {
  return promql`round(
  ${recent}
  unless on (${PROCESS}) ${CAUSE_PENDING}
  or ${lasting},
  0.01
)`;
}

function aboveThresholdFor(recorded: string, minutes: number): string {
  return `count_over_time((${recorded} > $threshold)[${minutes}m:1m]) >= ${minutes}`;
}

/** A group of its own, because Mimir allows 20 rules in one. It reads the other groups only to leave something out. */
export const waitRules: RuleGroup = {
  name: "stalewatch.waits",
  records: {
    [SKIPS]: `# The skipped reconciles of all known programs. kube-controller-manager has the controller in the name of the
# metric, which rate() would drop, so this records the counters.
${skipsOfAllPrograms((counter) => counter)}`,
    [EARLIER_SKIPS]: `# The same a minute ago. It reads the scraped counters, because vmalert stores a recorded one too late.
${skipsOfAllPrograms((counter) => `${counter} offset 1m`)}`,
    [SKIPPED_SHARE]: `# The share of skipped reconciles in 15 minutes. Up to 10 skips say nothing about a share.
${skippedShareIn("15m")}\nand ${increaseOf(SKIPS)} > 10`,
    [RECENT_SHARE]: `# The share in 3 minutes, which finds a lasting lag soon and forgets a burst before the alert fires.
${skippedShareIn(SHORT)}`,
    [LAST_MINUTE_SHARE]: `# The share in the last minute, which starts "for" while the range of 3 minutes still fills.
${skippedShare(`${SKIPS} - ${EARLIER_SKIPS}`, (counter) => `${counter} - ${counter} offset 1m`)}`,
    [SKIP_WAIT]: `# How long a controller waits for a cache: the higher of the mean and the longest scraped wait. Scrapes miss the
# end of a wait, and the mean includes short ones.
increase(${SKIP_WAITS}_sum[${SHORT}]) / (increase(${SKIP_WAITS}_count[${SHORT}]) > 0)
  > max_over_time(${LONGEST_WAIT}[${SHORT}])
or max_over_time(${LONGEST_WAIT}[${SHORT}])`,
    [WRITE_DELAY]: promql`# How late the program's own writes reach a cache for which it skips, or else how long it waits. It needs
# skips, because the last delay outlasts a burst.
max by (${CONTROLLER}) (
  ${withoutLateWrites(SKIP_WAIT).replaceAll(" unless", "\n  unless")}
  or 0 * (increase(stale_sync_skips_total[${SHORT}]) > 0)
    + on (${CACHE}) group_left ()
    max by (${CACHE}) (max_over_time(${LATE_WRITE}[${SHORT}]))
)`,
    [IS_FRESH]: promql`# 1 if the sidecar has found a cache fresh, in a range that bridges its restart. The program has the name of
# the target, or of the informer as in kube-controller-manager.
max by (cluster, program, resource) (
  ${["target", "name"].map((label) => relabel(FRESH, ["program", "$1", label, "(.+)"])).join("\nor ")}
)`,
    [UNMEASURED]: promql`# The controllers with a cache that neither the sidecar calls fresh nor the library times. The state of the
# whole program counts if it has no cache of that name, because Cluster API names kinds instead of resources.
group by (${CONTROLLER}) (
  ${jobAsProgram(SKIPS)}
    unless on (cluster, program) ${IS_FRESH} == 1
  or ${jobAsProgram(SKIPS)}
    and on (cluster, program, resource) ${IS_FRESH} == 0
)
unless on (${CONTROLLER}) ${LONGEST_WAIT}`,
    [USUAL_READ_WAIT]: `# The mean wait of more than 10 reads of controller-runtime for its cache. With a native histogram, the median
# replaces the mean, and the number of reconciles that of the reads.
${orNative(
  `${readWaits("_sum", "15m")}\n/ (${readWaits("_count", "15m")} > 10)`,
  `histogram_quantile(0.5, ${readWaits("", "15m")})\n  and sum by (${PROCESS}) (increase(${RECONCILES}[15m])) > 10`,
)}`,
    [RECENT_READ_WAIT]: `# The processes whose reads have waited for ${BUDGET_SECONDS} s in 3 minutes, with the median of a native histogram. It is 0
# for a classic one, whose mean the alert computes itself.
${orNative(
  `0 * ${RECENT_MEAN}`,
  `histogram_quantile(0.5, ${readWaits("", SHORT)})\n  and histogram_quantile(1, ${readWaits("", SHORT)}) > ${BUDGET_SECONDS}`,
)}`,
    [CAUSE_PENDING]: `# The waiting processes for which an alert that names the cause is pending. That one fires later, and would be a
# second notification.
group by (${PROCESS}) (
  (${RECENT_SHARE} or ${RECENT_READ_WAIT})
    and on (cluster) ALERTS{alertname="StalewatchCacheLagging", alertstate="pending"}
  or ALERTS{alertname="${WATCH_STALLED}", alertstate="pending"}
  or ${SUSPECT} unless ${SUSPECT} offset ${SUSPECT_MINUTES}m
)`,
  },
  alerts: [
    {
      name: "StalewatchStaleSkips",
      severity: "warning",
      needsNoSidecar: true,
      records: {
        [LASTING_SKIPS]: `# The controllers without a measured cache whose share has been high for 15 minutes. This finds recurring waits.
${aboveThresholdFor(SKIPPED_SHARE, 15)}\nand ${UNMEASURED}`,
      },
      expr: eitherRange(
        `${RECENT_SHARE} and (
  ${WRITE_DELAY} > ${BUDGET_SECONDS}
  or (${RECENT_SHARE} > $threshold or ${LAST_MINUTE_SHARE} > $threshold)
  and ${SKIPPED_SHARE} and ${UNMEASURED}
)`,
        `${SKIPPED_SHARE} > $threshold and ${LASTING_SKIPS}`,
      ),
      coveredBy: [REPORTED, CONTROLLER],
      // docs/evidence.md has the shares of kube-controller-manager, with a healthy and with a stale cache.
      threshold: { value: 0.55, unit: "share" },
      for: FOR,
      when: `reconciles are skipped for a cache that receives the program's writes over ${BUDGET_SECONDS} s late or, if nothing measures the cache, a larger share of them than the threshold`,
      why: "A healthy controller also skips whenever an event overtakes its own write, so time is the better sign.",
      summary: `{{ $labels.job }} keeps waiting for its stale cache${ofResource(`topk(1, sum by (resource) (increase(${SKIPS}{${ALERTED}, controller=%q}[15m])))`)}`,
      description:
        "Its own writes reach the cache late. Controller {{ $labels.controller }} skips {{ if $value }}{{ $value | humanizePercentage }}{{ else }}some{{ end }} of its reconciles to wait for them, so its work is delayed.",
    },
    {
      name: "StalewatchStaleReads",
      severity: "warning",
      // It reads the classic histogram itself, because vmalert stores the recorded wait an interval later.
      expr: eitherRange(
        `(${RECENT_MEAN}\nor ${RECENT_READ_WAIT}) > $threshold`,
        `${USUAL_READ_WAIT} > $threshold\nand ${aboveThresholdFor(USUAL_READ_WAIT, 11)}`,
      ),
      coveredBy: [REPORTED, PROCESS],
      threshold: { value: 0.25, unit: "seconds" },
      for: FOR,
      when: "reads of controller-runtime wait longer for their cache than the threshold, on average",
      why: "The long range needs 16 minutes: longer than one slow moment lasts in it, but before StalewatchReconcileErrors.",
      summary: "Reads of {{ $labels.job }} keep waiting for a stale cache",
      description:
        "A read waits {{ $value | humanizeDuration }} on average until the cache contains the program's latest writes. Its work is delayed.",
    },
    watchLagging,
  ],
};
