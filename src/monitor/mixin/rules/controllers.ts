import { THROTTLED_SHARE } from "../../../runtime/tuning/index.ts";
import { LONGEST_WAIT, MISSING_WRITE, OWN_STATE, silentWatches, withSilentWatches } from "../own-staleness.ts";
import { waitAlerts, waitRecords } from "./cache-waits.ts";
import { lookUp, type RuleGroup, worstCache } from "./definition.ts";
import { orNative } from "./histograms.ts";
import {
  ALERTED,
  CONTROLLER,
  firing,
  increaseOf,
  queueAsController,
  PROCESS,
  RECONCILES,
  REPORTED,
  reportedAmong,
  unlessReported,
  WATCH_STALLED,
} from "./programs.ts";

/** Names the controller in a summary. It omits the program if that has the same name, as is usual with only one controller. */
const NAME =
  'Controller {{ $labels.controller }}{{ if ne (or $labels.job "") (or $labels.controller "") }} of {{ $labels.job }}{{ end }}';

const DEPTH = "controller:workqueue_depth:sum";
const FINISHED = "queue:workqueue_finished:total";
const CONFLICTS = "job:rest_client_conflicts:increase15m";
const ERRORS = "controller:reconcile_errors:increase15m";
const WORK = "workqueue_work_duration_seconds";

/** Finished reconciles per queue. With a native histogram: the objects that workers have taken, or 0 if none is finished (NaN). */
const FINISHED_COUNT = orNative(
  orNative(
    `${WORK}_count`,
    `histogram_quantile(1, ${WORK}) * 0 + workqueue_adds_total - sum without (priority) (workqueue_depth) >= 0`,
  ),
  `histogram_quantile(1, ${WORK}) < bool 0`,
);

function alertedIncrease(counter: string): string {
  return `sum(increase(${counter}{${ALERTED}}[2h]))`;
}

/** The share of time that the workers of a whole program wait for the rate limiter, whose metric has no label for the controller. */
const THROTTLED = `clamp_max(${alertedIncrease("rest_client_rate_limiter_duration_seconds_sum")} / (${alertedIncrease(`${WORK}_sum`)} > 0), 1)`;

const WHY_DEEP = [
  `{{ with ${lookUp(THROTTLED)} }}{{ if ge (. | first | value) ${THROTTLED_SHARE} }}`,
  "The program is throttled: its workers waited for the client's rate limiter for {{ . | first | value | humanizePercentage }} of their time. Raise that limit, because more workers would only wait.",
  "{{ else }}The sync period is too short, there are too few workers, or the API server is slow.{{ end }}",
  "{{ else }}The sync period is too short, there are too few workers, or requests are throttled or slow.{{ end }}",
].join("");

const STALLED = `${OWN_STATE}{state="stalled"}`;
const STALLED_SECONDS = 300;

/**
 * The caches that stay stalled although they lack no old write: lists repair them, or the program writes nothing. The range ends when
 * a missing write would have reached the default threshold, so such a write alone never selects a cache here.
 */
const STALLED_BY_SILENCE = `min_over_time(${STALLED}[270s]) == 1 unless ignoring (state) ${MISSING_WRITE} > ${STALLED_SECONDS}`;

/** Selects the cache that an alert about a stalled watch names. A library up to 0.5.0 exports no state. */
function stalledCache(otherwise: string): string {
  return worstCache(`${OWN_STATE}{${ALERTED}, state="stalled"} == 1 or on () ${otherwise}`);
}

/**
 * Alerts for stopped, hung, overloaded or failing controllers, from the metrics of the library, controller-runtime or client-go's work
 * queues. A rule that reads a histogram reads both forms, because a Prometheus may store only the classic or only the native one.
 */
export const controllerRules: RuleGroup = {
  name: "stalewatch.controllers",
  records: {
    ...waitRecords,
    [FINISHED]: FINISHED_COUNT,
    // A standby may fill its queue and not drain it. Without metrics of its lease, it has finished nothing while another replica has.
    [DEPTH]: `sum by (${CONTROLLER}) (
  ${queueAsController("workqueue_depth")}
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
  sum by (${CONTROLLER}) (${queueAsController(`increase(${FINISHED}[10m]) and ${FINISHED} > 0`)})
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
  ${MISSING_WRITE} > $threshold and ignoring (state) ${STALLED} == 1
  or
  0 * (${STALLED_BY_SILENCE})
  or
  0 * (${withSilentWatches(LONGEST_WAIT)})
  unless on (${PROCESS})
  (${firing("StalewatchEventsLost")} unless on (${PROCESS}) ${firing(WATCH_STALLED)})
)`,
        PROCESS,
      ),
      // A wait is never longer than the lag, so a sidecar that watches this cache raises StalewatchCacheStalled first.
      threshold: { value: STALLED_SECONDS, unit: "seconds" },
      for: "5m",
      when: "a cache has lacked a write of its own program for longer than the threshold, or its watches keep falling silent",
      summary: `{{ $labels.job }} has a stalled watch of {{ if gt $value 0.0 }}${stalledCache(`${LONGEST_WAIT}{${ALERTED}} > 0`)}{{ else }}${stalledCache(silentWatches(ALERTED))}{{ end }}`,
      description:
        "{{ if gt $value 0.0 }}A write of the controller has not reached its cache for {{ $value | humanizeDuration }}. The controller waits for it, or acts on old objects.{{ else }}One watch after another has received neither events nor bookmarks. The controller sees changes minutes late, or never.{{ end }}",
      dashboard: "controllers",
    },
    {
      name: "StalewatchWorkerHung",
      severity: "warning",
      expr: unlessReported(
        "StalewatchWorkerHung",
        "warning",
        `max by (${CONTROLLER}) (${queueAsController("workqueue_longest_running_processor_seconds > $threshold")})`,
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
    ...waitAlerts,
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
