import { THROTTLED_SHARE } from "../../../runtime/tuning/index.ts";
import { SKIPPING_CONTROLLERS } from "../../targets/index.ts";
import { LONGEST_WAIT, silentWatches, withSilentWatches } from "../own-staleness.ts";
import { listOf, lookUp, type RuleGroup } from "./definition.ts";
import { orNative } from "./histograms.ts";
import {
  CONTROLLER,
  firing,
  ofQueues,
  PROCESS,
  REPORTED,
  reportedAmong,
  unlessReported,
  WATCH_STALLED,
} from "./programs.ts";

const NAME = "Controller {{ $labels.controller }} of {{ $labels.job }}";

const DEPTH = "controller:workqueue_depth:sum";
const FINISHED = "queue:workqueue_finished:total";
const CONFLICTS = "job:rest_client_conflicts:increase15m";
const ERRORS = "controller:reconcile_errors:increase15m";
const RECONCILES = "controller_runtime_reconcile_total";
const WORK = "workqueue_work_duration_seconds";
const WAITS = "controller_runtime_client_consistency_wait_duration_seconds";

function increaseOf(selector: string, range: string = "15m"): string {
  return `sum by (${CONTROLLER}) (increase(${selector}[${range}]))`;
}

function waits(part: "sum" | "count"): string {
  return `sum by (${PROCESS}) (increase(${WAITS}_${part}[15m]))`;
}

/** Of a native histogram, the median replaces the mean, and the number of reconciles that of the reads. */
const USUAL_WAIT = orNative(
  `${waits("sum")}\n/\n(${waits("count")} > 10)`,
  `histogram_quantile(0.5, sum by (${PROCESS}) (increase(${WAITS}[15m]))) and sum by (${PROCESS}) (increase(${RECONCILES}[15m])) > 10`,
);

/** Of a native histogram, it counts the objects that workers have taken, if they have finished any. A quantile of nothing is NaN. */
const FINISHED_COUNT = orNative(
  orNative(
    `${WORK}_count`,
    `histogram_quantile(1, ${WORK}) * 0 + workqueue_adds_total - sum without (priority) (workqueue_depth) >= 0`,
  ),
  `histogram_quantile(1, ${WORK}) < bool 0`,
);

const ALERTED = "cluster=%q, namespace=%q, job=%q";

function ofAlertedProcess(counter: string): string {
  return `sum(increase(${counter}{${ALERTED}}[2h]))`;
}

/** The waits of a rate limiter have no label for the controller, so this is the share of all workers of the program. */
const THROTTLED = `clamp_max(${ofAlertedProcess("rest_client_rate_limiter_duration_seconds_sum")} / (${ofAlertedProcess(`${WORK}_sum`)} > 0), 1)`;

const WHY_DEEP = [
  `{{ with ${lookUp(THROTTLED)} }}{{ if ge (. | first | value) ${THROTTLED_SHARE} }}`,
  "The program is throttled: its workers waited for the client's rate limiter for {{ . | first | value | humanizePercentage }} of their time. Raise that limit, because more workers would only wait.",
  "{{ else }}The sync period is too short, there are too few workers, or the API server is slow.{{ end }}",
  "{{ else }}The sync period is too short, there are too few workers, or requests are throttled or slow.{{ end }}",
].join("");

function worstCache(expr: string): string {
  return listOf(`topk(1, ${expr})`, "resource");
}

const MANAGER_SKIPS = Object.entries(SKIPPING_CONTROLLERS).map(([queue, metric]) => {
  return `label_replace(${metric}, "controller", "${queue}", "", "")`;
});

/**
 * Controllers that use this library, controller-runtime or the work queues of client-go. A rule that reads a histogram reads both of its
 * forms, because a Prometheus may store only the classic or only the native one.
 */
export const controllerRules: RuleGroup = {
  name: "stalewatch.controllers",
  records: {
    // kube-controller-manager has the controller in the name of the metric. `rate` would drop that name, so this records the counters.
    "controller:stale_sync_skips:total": `stale_sync_skips_total
or
label_replace(capi_reconcile_stale_cache_skips_total, "resource", "$1", "cached_kind", "(.+)")
or
${MANAGER_SKIPS.join("\nor\n")}`,
    [FINISHED]: FINISHED_COUNT,
    // A standby may fill its queue and not drain it. Without metrics of its lease, it has finished nothing while another replica has.
    [DEPTH]: `sum by (${CONTROLLER}) (
  ${ofQueues("workqueue_depth")}
  unless on (cluster, job, instance)
  max without (name) (leader_election_master_status) == 0
  unless on (cluster, job, instance, name)
  (${FINISHED} == 0 and on (${PROCESS}, name) ${FINISHED} > 0)
)`,
    [CONFLICTS]: `sum by (${PROCESS}) (increase(rest_client_requests_total{code="409", method=~"PUT|PATCH"}[15m])) > 0`,
    [ERRORS]: increaseOf(`${RECONCILES}{result="error"}`),
    [REPORTED]: reportedAmong(DEPTH),
  },
  alerts: [
    {
      name: "StalewatchControllerStopped",
      severity: "critical",
      // Some programs fill a queue of client-go for which they never start a worker.
      expr: unlessReported(
        "StalewatchControllerStopped",
        "critical",
        `${DEPTH} > 0
and
(
  ${increaseOf(RECONCILES, "10m")}
  or
  sum by (${CONTROLLER}) (${ofQueues(`increase(${FINISHED}[10m]) and ${FINISHED} > 0`)})
) == 0`,
      ),
      for: "10m",
      when: "objects wait, and no reconcile has finished for 10 minutes",
      summary: `${NAME} has stopped working`,
      description: "{{ $value }} objects are waiting, and no reconcile finishes. The controller ignores all changes.",
      dashboard: "controllers",
    },
    {
      name: WATCH_STALLED,
      severity: "critical",
      // The controllers of a process share their caches. A silent watch has the value 0. Relists may have reported it as lost events.
      expr: unlessReported(
        WATCH_STALLED,
        "critical",
        `max by (${PROCESS}) (
  ${LONGEST_WAIT} > $threshold
  or
  0 * (${withSilentWatches(LONGEST_WAIT)})
  unless on (${PROCESS})
  (${firing("StalewatchEventsLost")} unless on (${PROCESS}) ${firing(WATCH_STALLED)})
)`,
        PROCESS,
      ),
      // A wait is never longer than the lag, so a sidecar that watches this cache raises StalewatchCacheStalled first.
      threshold: { value: 300, unit: "seconds" },
      for: "5m",
      when: "a controller of the library waits longer than the threshold for its own writes, or its watches keep falling silent",
      summary: `{{ $labels.job }} has a stalled watch of {{ if gt $value 0.0 }}${worstCache(`${LONGEST_WAIT}{${ALERTED}}`)}{{ else }}${worstCache(silentWatches(ALERTED))}{{ end }}`,
      description:
        "{{ if gt $value 0.0 }}A write of the controller has not reached its cache for {{ $value | humanizeDuration }}. Objects that wait for it are not reconciled.{{ else }}One watch after another has received neither events nor bookmarks. The controller sees changes minutes late, or never.{{ end }}",
      dashboard: "controllers",
    },
    {
      name: "StalewatchWorkerHung",
      severity: "warning",
      expr: unlessReported(
        "StalewatchWorkerHung",
        "warning",
        `max by (${CONTROLLER}) (${ofQueues("workqueue_longest_running_processor_seconds > $threshold")})`,
      ),
      // Together longer than the last worker needs to raise StalewatchControllerStopped.
      threshold: { value: 900, unit: "seconds" },
      for: "10m",
      when: "one reconcile has run for longer than the threshold",
      summary: `${NAME} has a hung worker`,
      description:
        "One reconcile has run for {{ $value | humanizeDuration }}. Changes to its object have no effect, and the controller stops when all workers hang.",
      dashboard: "controllers",
    },
    {
      name: "StalewatchQueueNotDraining",
      severity: "warning",
      // Not avg_over_time: the first list of a new process would be all of its history.
      // The minutes that another alert covers do not count, so that this one does not follow when that one ends.
      expr: `count_over_time((${unlessReported("StalewatchQueueNotDraining", "warning", `${DEPTH} > $threshold`)})[2h:1m]) / 120 > 0.5`,
      threshold: { value: 20, unit: "count" },
      for: "5m",
      when: "more objects than the threshold were waiting in over half of the last 2 hours",
      summary: `${NAME} cannot drain its queue`,
      description: `The queue was deep in {{ $value | humanizePercentage }} of the last 2 hours, so changes and requeues may be late. ${WHY_DEEP}`,
      next: 'stalewatch tune {{ reReplaceAll "(?s)^-.*|.*[^-./:_0-9A-Za-z].*" "INVALID_NAME" $labels.controller }} --prometheus URL',
      dashboard: "sync-period",
    },
    {
      name: "StalewatchStaleSkips",
      severity: "warning",
      // Some skips are normal.
      expr: unlessReported(
        "StalewatchStaleSkips",
        "warning",
        `(${increaseOf("controller:stale_sync_skips:total")} > 10)
/
(sum by (${CONTROLLER}) (${ofQueues("increase(workqueue_adds_total[15m])")}) or ${increaseOf(RECONCILES)})
> $threshold`,
      ),
      threshold: { value: 0.2, unit: "share" },
      for: "20m",
      when: "a larger share of reconciles than the threshold is skipped",
      summary: `${NAME} keeps waiting for a stale cache`,
      description:
        "{{ $value | humanizePercentage }} of its reconciles are skipped, because a cache does not yet contain the controller's latest writes. Its work is delayed.",
      dashboard: "controllers",
    },
    {
      name: "StalewatchStaleReads",
      severity: "warning",
      expr: unlessReported("StalewatchStaleReads", "warning", `(${USUAL_WAIT})\n> $threshold`, PROCESS),
      threshold: { value: 0.25, unit: "seconds" },
      // Longer than the range, so that one slow moment raises no alert. Shorter than reads that time out need for StalewatchReconcileErrors.
      for: "16m",
      when: "reads of controller-runtime wait longer for their cache than the threshold, on average",
      summary: "Reads of {{ $labels.job }} keep waiting for a stale cache",
      description:
        "A read waits {{ $value | humanizeDuration }} on average until the cache contains the program's latest writes. Its work is delayed.",
      dashboard: "controllers",
    },
    {
      name: "StalewatchReconcileErrors",
      severity: "warning",
      // controller-runtime counts a conflict as an error, and knows conflicts only per process. It retries an object as rarely as every
      // 1000 s, so the last part finds a controller with few objects in which nothing succeeds.
      expr: unlessReported(
        "StalewatchReconcileErrors",
        "warning",
        `(
  (
    ${increaseOf('stalewatch_reconciles_total{result=~"error|terminal_error"}')}
    or
    (${ERRORS} - on (${PROCESS}) group_left () ${CONFLICTS} or ${ERRORS})
  ) > 5
)
/
(${increaseOf("stalewatch_reconciles_total")} or ${increaseOf(RECONCILES)})
> $threshold
or
${increaseOf(`${RECONCILES}{result="error"}`, "18m")} / ${increaseOf(RECONCILES, "18m")} == 1
unless on (${PROCESS}) ${CONFLICTS}`,
      ),
      threshold: { value: 0.1, unit: "share" },
      for: "20m",
      when: "a larger share of reconciles than the threshold fails",
      summary: `${NAME} keeps failing`,
      description:
        "{{ $value | humanizePercentage }} of its reconciles fail. Changes to the affected objects have no effect until a retry succeeds.",
      dashboard: "controllers",
    },
  ],
};
