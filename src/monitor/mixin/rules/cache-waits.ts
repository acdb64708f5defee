// Alerts for controllers that skip reconciles or delay reads until their cache contains their own writes. Each alert reads two ranges.
// The short one finds a lasting lag within minutes, and forgets a burst before `for` has passed. The long one finds recurring waits.
import { SKIPPING_CONTROLLERS } from "../../targets/index.ts";
import { INSTANCE, PROGRAM, PROGRAM_IN_JOB, queueAsController, RECONCILES } from "../definitions.ts";
import { BUDGET_SECONDS, LATE_WRITE, LONGEST_WAIT, withoutLateWrites } from "../own-staleness.ts";
import { promql, recentIncrease, relabel, withLabel } from "../promql.ts";
import { ADVICE } from "../stale-reasons.ts";
import { ofResource, type RuleGroup } from "./definition.ts";
import { orNative } from "./histograms.ts";
import {
  CONTROLLER,
  controllerCovers,
  NAMES,
  ofAlerted,
  perProgram,
  PROGRAM_NAME,
  READ_WAITS,
  REPORTED,
  reported,
  UNIQUE_ALIASES,
  withProgram,
} from "./identity.ts";
import { STALLED, watchLagging } from "./own-caches.ts";
import { WATCH_STALLED } from "./programs.ts";

const SHORT_MINUTES = 3;
const SHORT = `${SHORT_MINUTES}m`;
/** The alerts' `for`: longer than the short range plus a burst of 2 minutes. With scrape, evaluation and `group_wait`, under 10 minutes. */
const FOR = "6m";

const SKIPS = "controller:stale_sync_skips:total";
const ATTEMPTS = "controller:stalewatch_internal_attempts:total";
const SHARE = "controller:stalewatch_internal_skipped:ratio";
const DELAY = "controller:stalewatch_internal_write_delay_seconds:max";
const READ_WAIT = "program:stalewatch_internal_read_wait_seconds:usual";
const SKIP_WAITS = "stale_sync_wait_seconds";
const CACHE = `${INSTANCE}, group, resource`;

/** The counters of skips of all known programs, with the labels of the library. */
const SKIP_COUNTERS = [
  "stale_sync_skips_total",
  'label_replace(capi_reconcile_stale_cache_skips_total, "resource", "$1", "cached_kind", "(.+)")',
  ...Object.entries(SKIPPING_CONTROLLERS).map(([queue, counter]) => withLabel("controller", queue, counter)),
];

/** Adds up the processes and caches of each controller, each once however often it is scraped. */
function perController(expr: string): string {
  return perProgram("sum", promql`max by (${CACHE}, controller, range) (\n  ${expr}\n)`, "controller", "range");
}

/** Uses rates, because in VictoriaMetrics the increase of a recorded series lacks the last interval. */
function ratesOf(counter: string): string {
  // rate() is too low for a counter that has just left 0, but in vmalert the range has too few samples for deriv().
  const latest = withLabel("range", "90s", `deriv(${counter}[90s]) > 0 or rate(${counter}[90s])`);
  const longer = [SHORT, "15m"].map((range) => withLabel("range", range, `rate(${counter}[${range}])`));
  return perController([latest, ...longer].join("\nor "));
}

/** Scrapes miss the end of a wait, and the mean includes short ones, so this is the higher of both. */
const SKIP_WAIT = `
  increase(${SKIP_WAITS}_sum[${SHORT}]) / (increase(${SKIP_WAITS}_count[${SHORT}]) > 0)
    > max_over_time(${LONGEST_WAIT}[${SHORT}])
  or max_over_time(${LONGEST_WAIT}[${SHORT}])
`;

/** The range bridges a restart of the sidecar. It knows a program by its target, or by its informers as in kube-controller-manager. */
const FRESH = 'max_over_time(stalewatch_cache_state{state="fresh"}[5m])';
const IS_FRESH = promql`max by (${PROGRAM}, resource) (
  max by (cluster, target, resource) (
    ${FRESH}
    or ${relabel(`max by (cluster, name, resource) (${FRESH})`, ["target", "$1", "name", "(.+)"])}
  ) * on (cluster, target) group_left (namespace, program) group by (${PROGRAM}, target) (
    ${UNIQUE_ALIASES}
  )
)`;

/** Adds up a part of the histogram of read waits for each program. */
function readWaits(increase: string): string {
  return perProgram("sum", promql`max by (${INSTANCE}, operation, result) (\n  ${increase}\n)`);
}

function nativeReadWait(quantile: number, range: string): string {
  return `histogram_quantile(${quantile}, sum by (${INSTANCE}) (increase(${READ_WAITS}[${range}])))`;
}

const RECENT_READ_WAIT = orNative(
  `(${readWaits(recentIncrease(`${READ_WAITS}_sum`, SHORT_MINUTES))} > ${BUDGET_SECONDS})
/ (${readWaits(recentIncrease(`${READ_WAITS}_count`, SHORT_MINUTES))} > 0)`,
  promql`max by (${PROGRAM_IN_JOB}) (\n  ${withProgram(nativeReadWait(0.5, SHORT))}\n  and on (${INSTANCE}) ${nativeReadWait(1, SHORT)} > ${BUDGET_SECONDS}\n)`,
);

const USUAL_READ_WAIT = orNative(
  `${readWaits(`increase(${READ_WAITS}_sum[15m])`)}\n/ (${readWaits(`increase(${READ_WAITS}_count[15m])`)} > 10)`,
  promql`max by (${PROGRAM_IN_JOB}) (\n  ${withProgram(nativeReadWait(0.5, "15m"))}\n  and on (${INSTANCE}) sum without (controller, result) (increase(${RECONCILES}[15m])) > 10\n)`,
);

/** Joins the expressions of the two ranges. The short one yields to an alert that is about to name the cause. */
function eitherRange(recent: string, lasting: string): string {
  return promql`round(
  ${recent}
  unless on (${PROGRAM}) (
    ${REPORTED}{alertname="StalewatchCacheLagging", alertstate="pending"}
    or ALERTS{alertname="${WATCH_STALLED}", alertstate="pending"}
    or ${NAMES} and on (${INSTANCE}) min_over_time(${STALLED}[270s]) == 1
  )
  or ${lasting},
  0.01
)`;
}

function aboveThresholdFor(recorded: string, minutes: number): string {
  return `${recorded} > $threshold\n  and count_over_time((${recorded} > $threshold)[${minutes}m:1m]) >= ${minutes}`;
}

const shareIn = (ranges: string): string =>
  `max by (${CONTROLLER}) (${SHARE}{range${ranges.includes("|") ? "=~" : "="}"${ranges}"})`;

export const waitRules: RuleGroup = {
  name: "stalewatch.waits",
  records: {
    [SKIPS]: `# The skipped reconciles of all known programs. kube-controller-manager has the controller in the name of the
# metric, which rate() would drop, so this records the counters.
${SKIP_COUNTERS.join("\nor ")}`,
    [ATTEMPTS]: `# Internal. The reconciles of each controller, skipped or not. Both counters are recorded, so their ratio does not
# depend on the scrape interval.
${queueAsController("workqueue_adds_total")}
or sum without (result) (${RECONCILES})
  unless on (${INSTANCE}, controller) ${queueAsController("workqueue_adds_total")}`,
    [SHARE]: `# Internal. The share of skipped reconciles in three ranges. The shortest starts "for" while the next still fills.
# Up to 10 skips in 15 minutes say nothing about a share.
(${ratesOf(SKIPS)} > 0)
/ (${ratesOf(ATTEMPTS)} > 0)
unless ${perController(withLabel("range", "15m", `increase(${SKIPS}[15m])`))} <= 10`,
    [DELAY]: `# Internal. How late a controller's writes reach a cache for which it skips, or else how long it waits. It is 0 if
# the sidecar finds the program's caches fresh, and absent if nothing measures them.
${perProgram(
  "max",
  promql`(
  ${withoutLateWrites(SKIP_WAIT).replaceAll(" unless", "\n  unless")}
  or 0 * (increase(${SKIPS}[${SHORT}]) > 0)
    + on (${CACHE}) group_left ()
    max by (${CACHE}) (max_over_time(${LATE_WRITE}[${SHORT}]))
  or 0 * ${LONGEST_WAIT}
)`,
  "controller",
)}
or 0 * ${perProgram("group", SKIPS, "controller")}
and on (${PROGRAM}) ${IS_FRESH} == 1
unless on (${CONTROLLER}) (${perProgram("group", SKIPS, "controller", "resource")}
and on (${PROGRAM}, resource) ${IS_FRESH} == 0)`,
    [`${READ_WAIT}3m`]: promql`# Internal. The mean wait of the reads of controller-runtime for its cache, if they have waited for ${BUDGET_SECONDS} s in 3
# minutes. With a native histogram, it is the median.
${RECENT_READ_WAIT}`,
    [`${READ_WAIT}15m`]: promql`# Internal. The same for more than 10 reads in 15 minutes. With a native histogram, it counts the reconciles.
${USUAL_READ_WAIT}`,
  },
  alerts: [
    {
      name: "StalewatchStaleSkips",
      severity: "warning",
      needsNoSidecar: true,
      // The ranges outlast a program that is gone.
      expr: eitherRange(
        `${shareIn(SHORT)} and (
  ${DELAY} > ${BUDGET_SECONDS}
  or ${shareIn(`90s|${SHORT}`)} > $threshold
    and ${shareIn("15m")}
    unless ${DELAY}
)`,
        `${aboveThresholdFor(shareIn("15m"), 15)}\n  unless ${DELAY}`,
      ).concat(`\nand on (${PROGRAM}) (${NAMES} and on (${INSTANCE}) ${SKIPS})`),
      coveredBy: controllerCovers(),
      // docs/evidence.md has the shares of kube-controller-manager, with a healthy and with a stale cache.
      threshold: { value: 0.55, unit: "share" },
      for: FOR,
      when: `reconciles are skipped for a cache that receives the program's writes over ${BUDGET_SECONDS} s late or, if nothing measures the cache, a larger share of them than the threshold`,
      why: "A healthy controller also skips whenever an event overtakes its own write, so time is the better sign.",
      summary: `${PROGRAM_NAME} keeps waiting for its stale cache${ofResource(`topk(1, sum by (resource) (${ofAlerted(`increase(${SKIPS}{controller=%q}[15m])`)}))`)}`,
      description:
        "Its own writes reach the cache late. Controller {{ $labels.controller }} skips {{ if $value }}{{ $value | humanizePercentage }}{{ else }}some{{ end }} of its reconciles to wait for them, so its work is delayed.",
      next: ADVICE.late[1],
    },
    {
      name: "StalewatchStaleReads",
      needsNoSidecar: true,
      severity: "warning",
      expr: eitherRange(`${READ_WAIT}3m > $threshold`, aboveThresholdFor(`${READ_WAIT}15m`, 11)),
      coveredBy: [[reported(), PROGRAM]],
      threshold: { value: 0.25, unit: "seconds" },
      for: FOR,
      when: "reads of controller-runtime wait longer for their cache than the threshold, on average",
      why: "The long range needs 16 minutes: longer than one slow moment lasts in it, but before StalewatchReconcileErrors.",
      summary: `Reads of ${PROGRAM_NAME} keep waiting for a stale cache`,
      description:
        "A read waits {{ $value | humanizeDuration }} on average until the cache contains the program's latest writes. Its work is delayed.",
      next: ADVICE.late[1],
    },
    watchLagging,
  ],
};
