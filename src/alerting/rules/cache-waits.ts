// Alerts for controllers that skip reconciles or delay reads until their cache has their own writes.
//
// Each alert reads two ranges. The short one catches a lasting lag within minutes, and forgets a single burst before
// `for` has passed. The long one catches a cache that falls behind again and again, but never for long enough to fire
// on the short one.
import { ADVICE } from "../../library/cache/index.ts";
import { SKIPPING_CONTROLLERS } from "../../lag/targets/index.ts";
import { INSTANCE, queueAsController, RECONCILES } from "../definitions.ts";
import { BUDGET_SECONDS, LATE_WRITE, LONGEST_WAIT } from "../own-staleness.ts";
import { promql, withLabel } from "../promql.ts";
import { API_SERVER_FAULT, CLUSTER_BEHIND } from "./api-server-faults.ts";
import { type AlertRule, ofResource, type Overrides, type RuleGroup } from "./definition.ts";
import { orNative } from "./histograms.ts";
import { ABOUT_PROGRAM, CONTROLLER, ofAlerted, perProgram, PROGRAM_NAME, withProgram } from "./identity.ts";
import { last } from "./lost-scrapes.ts";

export const SKIPS = "controller:stale_sync_skips:total";
/** Recorded by the sidecar's rules. */
export const FRESH_CACHES = "cache:stalewatch_internal_fresh:max5m";
const READ_WAITS = "controller_runtime_client_consistency_wait_duration_seconds";

const ATTEMPTS = "controller:stalewatch_internal_attempts:total";
const RECENT_SHARE = "controller:stalewatch_internal_skipped:ratio3m";
const USUAL_SHARE = "controller:stalewatch_internal_skipped:ratio15m";
const RECENT_READ_WAIT = "instance:stalewatch_internal_read_wait:mean4m";
const USUAL_READ_WAIT = "instance:stalewatch_internal_read_wait:mean15m";

const IN_PROCESS: string = `${INSTANCE}, controller`;

/** The skip counters of all known programs, relabeled to match our library's. */
const SKIP_COUNTERS: readonly string[] = [
  "stale_sync_skips_total",
  'label_replace(capi_reconcile_stale_cache_skips_total, "resource", "$1", "cached_kind", "(.+)")',
  ...Object.entries(SKIPPING_CONTROLLERS).map(([queue, counter]) => withLabel("controller", queue, counter)),
];

/** Returns the share of skipped reconciles in a range, for controllers with more skips than `minimum`. */
function skippedShare(range: string, minimum: number): string {
  return `(sum without (group, resource, cached_kind) (increase(${SKIPS}[${range}])) > ${minimum})
/ on (${IN_PROCESS}) group_left () (increase(${ATTEMPTS}[${range}]) > 0)`;
}

/**
 * Selects the long-range series that were already above the threshold `minutes` ago. It leaves a steady wait to
 * the short range, which fires within 8 minutes and resolves sooner after a fix. With a custom `for`, we can't count on
 * that, so nothing is left out.
 */
function recurring(usual: string, recent: string, minutes: number, { hasOwnFor }: Overrides): string {
  const lasting = `${usual} > $threshold
  and ${usual} offset ${minutes}m > $threshold`;
  if (hasOwnFor) return lasting;
  return `${lasting}
  unless max_over_time(count_over_time((${recent} > $threshold)[450s:1m])[15m:1m]) >= 8`;
}

/** The programs with a fresh cache, unless the sidecar doubts one of a type for which reconciles are skipped. */
const UNLESS_FRESH: string = `
  unless on (cluster, program_id) (
    ${FRESH_CACHES} == 1
    unless on (cluster, program_id) (${FRESH_CACHES} == 0 and on (cluster, resource) ${SKIPS})
  )`;

function skippingControllers(overrides: Overrides = {}): string {
  const late = `(${RECENT_SHARE} and on (${IN_PROCESS}) (
  increase(stale_sync_skips_total[5m]) > 0
  and on (${INSTANCE}, resource) ${last(LATE_WRITE)} > ${BUDGET_SECONDS}
))`;
  const frequent = promql`(
  ${RECENT_SHARE} > $threshold
    and ${USUAL_SHARE}
  or ${recurring(USUAL_SHARE, RECENT_SHARE, 14, overrides)}
)`;
  return promql`round(max by (${CONTROLLER}) (
  ${withProgram(late)}
  or ${withProgram(frequent) + (overrides.controllerOnly ? "" : UNLESS_FRESH)}
), 0.01)`;
}

const staleSkips: AlertRule = {
  name: "StalewatchStaleSkips",
  severity: "warning",
  records: {
    [ATTEMPTS]: `# The reconciles of each controller, skipped or not. Both counters are recorded, so their ratio doesn't depend on
# the scrape interval.
max by (${IN_PROCESS}) (
  ${queueAsController("workqueue_adds_total")}
  or sum without (result) (${RECONCILES})
)`,
    [RECENT_SHARE]: `# The share of skipped reconciles in 3 minutes.
${skippedShare("3m", 0)}`,
    [USUAL_SHARE]: `# The share in 15 minutes, if more than 10 reconciles were skipped. A Stalewatch library measures the lag instead.
${skippedShare("15m", 10)}
unless on (${IN_PROCESS}) ${last(LONGEST_WAIT)}`,
  },
  expr: skippingControllers(),
  exprWith: skippingControllers,
  // docs/evidence.md has the shares of kube-controller-manager, with a healthy and with a stale cache.
  threshold: { value: 0.55, unit: "share" },
  for: "6m",
  heldBy: [CLUSTER_BEHIND],
  kept: { labels: CONTROLLER },
  when: `reconciles are skipped because the program's writes reach a cache more than ${BUDGET_SECONDS} s late, or the share of skipped reconciles exceeds the threshold and the cache's lag isn't measured`,
  why: "Even a healthy controller skips a reconcile when another event arrives before its own write does. The share is therefore ignored if the controller uses a Stalewatch library, or if the sidecar reports its caches as fresh.",
  summary: `${PROGRAM_NAME} keeps waiting for its stale cache${ofResource(`topk(1, sum by (resource) (${ofAlerted(`increase(${SKIPS}{controller=%q}[15m])`)}))`)}`,
  description:
    "Its own writes reach the cache late. Controller {{ $labels.controller }} skips {{ if $value }}{{ $value | humanizePercentage }}{{ else }}some{{ end }} of its reconciles to wait for them, so its work is delayed.",
  next: ADVICE.late.step,
};

/** Adds up the read waits of each process. `suffix` selects a part of the classic histogram, or is empty for the native one. */
function readWaits(suffix: "_sum" | "_count" | "", range: string): string {
  return `sum without (operation, result) (increase(${READ_WAITS}${suffix}[${range}]))`;
}

function nativeReadWait(quantile: number, range: string): string {
  return `histogram_quantile(${quantile}, ${readWaits("", range)})`;
}

function waitingReads(overrides: Overrides = {}): string {
  const waits = promql`(
  ${RECENT_READ_WAIT} > $threshold
  or ${recurring(USUAL_READ_WAIT, RECENT_READ_WAIT, 9, overrides)}
)`;
  return perProgram("max", waits);
}

const staleReads: AlertRule = {
  name: "StalewatchStaleReads",
  severity: "warning",
  records: {
    [RECENT_READ_WAIT]: `# How long controller-runtime's reads wait for the cache on average, if they have waited for over ${BUDGET_SECONDS} s in the
# last 4 minutes. With a native histogram, it is the median.
${orNative(
  `(${readWaits("_sum", "4m")} > ${BUDGET_SECONDS})\n/ ${readWaits("_count", "4m")}`,
  `${nativeReadWait(0.5, "4m")}\n  and ${nativeReadWait(1, "4m")} > ${BUDGET_SECONDS}`,
)}`,
    [USUAL_READ_WAIT]: `# The same for 15 minutes with more than 10 reads. With a native histogram, it counts reconciles instead of reads.
${orNative(
  `${readWaits("_sum", "15m")}\n/ (${readWaits("_count", "15m")} > 10)`,
  `${nativeReadWait(0.5, "15m")}\n  and sum without (controller, result) (increase(${RECONCILES}[15m])) > 10`,
)}`,
  },
  expr: waitingReads(),
  exprWith: waitingReads,
  threshold: { value: 0.25, unit: "seconds" },
  for: "7m",
  heldBy: [API_SERVER_FAULT],
  kept: { labels: ABOUT_PROGRAM },
  when: "the average time that controller-runtime's reads wait for the cache exceeds the threshold",
  why: "The second half of the expression catches intermittent waits. It takes 9 minutes longer to fire, so that a single spike doesn't count.",
  summary: `Reads by ${PROGRAM_NAME} keep waiting for a stale cache`,
  description:
    "A read waits {{ $value | humanizeDuration }} on average until the cache contains the program's latest writes. Its work is delayed.",
  next: ADVICE.late.step,
};

/** Has a group of its own, because the sidecar's rules read it before the alerts do. */
export const skipRules: RuleGroup = {
  name: "stalewatch.skips",
  records: {
    [SKIPS]: `# The skipped reconciles of all known programs. kube-controller-manager has the controller in the name of the
# metric, which rate() would drop, so this records the counters.
${SKIP_COUNTERS.join("\nor ")}`,
  },
  alerts: [],
};

export const waitRules: RuleGroup = { name: "stalewatch.waits", alerts: [staleSkips, staleReads] };
