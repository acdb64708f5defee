import { THROTTLED_SHARE } from "../../../runtime/tuning/index.ts";
import { promql, withLabel } from "../promql.ts";
import { API_SERVER_STALE } from "./api-server.ts";
import { lookUp, type RuleGroup } from "./definition.ts";
import { orNative } from "./histograms.ts";
import {
  ALERTED,
  CAUSES,
  CONTROLLER,
  controllerAsProgram,
  CRITICAL,
  firing,
  increaseOf,
  queueAsController,
  NOT_ANSWERING,
  PROCESS,
  PROGRAM_ALERTS,
  RECONCILES,
  REPORTED,
  unlessCovered,
} from "./programs.ts";
import { watchStalled } from "./own-caches.ts";

/** Names the controller in a summary. It omits the program if that has the same name, as is usual with only one controller. */
const NAME =
  'Controller {{ $labels.controller }}{{ if ne (or $labels.job "") (or $labels.controller "") }} of {{ $labels.job }}{{ end }}';

const DEPTH = "controller:workqueue_depth:sum";
const FINISHED = "queue:workqueue_finished:total";
const CONFLICTS = "job:rest_client_conflicts:increase15m";
const ERRORS = "controller:reconcile_errors:increase15m";
const LIBRARY_ERRORS = "controller:stalewatch_reconcile_errors:increase15m";
const ALL_RECONCILES = "controller:reconciles:increase15m";
const ONLY_ERRORS = "controller:reconcile_errors:only18m";
const PROGRAMS = "controller:workqueue_program:group";
const THROTTLED = "job:workqueue_throttled:ratio2h";
const WORK = "workqueue_work_duration_seconds";

/** Alerts for stopped, hung, overloaded or failing controllers: of the library, controller-runtime or client-go. */
export const controllerRules: RuleGroup = {
  name: "stalewatch.controllers",
  records: {
    [FINISHED]: `# The finished reconciles of each queue. With a native histogram, it counts the objects that workers have taken,
# or is 0 if none is finished.
${orNative(
  orNative(
    `${WORK}_count`,
    `histogram_quantile(1, ${WORK}) * 0\n  + workqueue_adds_total - sum without (priority) (workqueue_depth) >= 0`,
  ),
  `histogram_quantile(1, ${WORK}) < bool 0`,
)}`,
    [DEPTH]: `# The objects that wait for each controller, except in a standby, which may fill its queue and not drain it.
# Without metrics of its lease, a standby is a replica that has finished nothing while another has.
sum by (${CONTROLLER}) (
  ${queueAsController("workqueue_depth")}
  unless on (cluster, job, instance) max without (name) (leader_election_master_status) == 0
  unless on (cluster, job, instance, name)
    (${FINISHED} == 0 and on (${PROCESS}, name) ${FINISHED} > 0)
)`,
    [PROGRAMS]: promql`# The names that other alerts may have for the program of each queue: its job, or the controller itself. Each
# comes with both severities, so that the next rule can match them.
group by (${CONTROLLER}, program, severity) (
  ${["critical", "warning"].map((severity) => withLabel("severity", severity, promql`\n  ${controllerAsProgram(DEPTH)}`)).join("\nor ")}
)`,
    [REPORTED]: `# The severities of the alerts that fire for a controller, its program or the API server. The first alert keeps
# the others silent, unless they are more severe.
group by (${CONTROLLER}, severity) (
  ${firing(CAUSES)}
    unless ALERTS{severity="info"}
  or ${PROGRAMS} and on (cluster, program, severity)
    (${firing(NOT_ANSWERING)} or ${PROGRAM_ALERTS})
  or ${PROGRAMS}{severity="critical"}
    and on (cluster) ${firing(API_SERVER_STALE, "critical")}
)`,
  },
  alerts: [
    {
      name: "StalewatchControllerStopped",
      severity: "critical",
      expr: `${DEPTH} > 0
and (
  ${increaseOf(RECONCILES, "10m")}
  or sum by (${CONTROLLER}) (
    ${queueAsController(`increase(${FINISHED}[10m]) and ${FINISHED} > 0`)}
  )
) == 0`,
      coveredBy: [CRITICAL, CONTROLLER],
      for: "10m",
      when: "objects wait, and no reconcile has finished for 10 minutes",
      why: "A queue of client-go counts only once it has finished something, because some never get a worker.",
      summary: `${NAME} has stopped working`,
      description: "{{ $value }} objects are waiting, and no reconcile finishes. The controller ignores all changes.",
    },
    watchStalled,
    {
      name: "StalewatchWorkerHung",
      severity: "warning",
      expr: `max by (${CONTROLLER}) (\n  ${queueAsController("workqueue_longest_running_processor_seconds > $threshold")}\n)`,
      coveredBy: [REPORTED, CONTROLLER],
      threshold: { value: 900, unit: "seconds" },
      for: "10m",
      when: "one reconcile has run for longer than the threshold",
      why: "It waits for longer than the last worker needs to raise StalewatchControllerStopped.",
      summary: `${NAME} has a hung worker`,
      description:
        "One reconcile has run for {{ $value | humanizeDuration }}. Changes to its object have no effect, and the controller stops when all workers hang.",
    },
    {
      name: "StalewatchQueueNotDraining",
      severity: "warning",
      records: {
        [THROTTLED]: `# The programs whose workers spend much of their time in the client's rate limiter, where more workers would only
# wait. The next alert then names that as the cause.
sum by (${PROCESS}) (increase(rest_client_rate_limiter_duration_seconds_sum[2h]))
/ (sum by (${PROCESS}) (increase(${WORK}_sum[2h])) > 0)
>= ${THROTTLED_SHARE}`,
      },
      // Not avg_over_time: the first list of a new process would be all of its history.
      expr: promql`count_over_time((
  ${unlessCovered("StalewatchQueueNotDraining", `${DEPTH} > $threshold`, CONTROLLER, REPORTED)}
)[2h:1m]) / 120 > 0.5`,
      threshold: { value: 20, unit: "count" },
      for: "5m",
      when: "more objects than the threshold were waiting in over half of the last 2 hours",
      why: "The minutes that another alert covers do not count, so that this one does not follow when that one ends.",
      summary: "Controller {{ $labels.controller }} of {{ $labels.job }} cannot drain its queue",
      description: `The queue was deep in {{ $value | humanizePercentage }} of the last 2 hours, so changes are late. {{ if ${lookUp(`${THROTTLED}{${ALERTED}}`)} }}The program is throttled: raise its client's rate limit.{{ else }}The sync period is too short, workers are too few, or requests are slow.{{ end }}`,
      next: 'stalewatch tune {{ reReplaceAll "(?s)^-.*|.*[^-./:_0-9A-Za-z].*" "INVALID_NAME" $labels.controller }} --prometheus URL',
      dashboard: "sync-period",
    },
    {
      name: "StalewatchReconcileErrors",
      severity: "warning",
      records: {
        [CONFLICTS]: `# The conflicts of each process. controller-runtime counts them as errors, but they are normal.
sum by (${PROCESS}) (increase(rest_client_requests_total{code="409", method=~"PUT|PATCH"}[15m])) > 0`,
        [ERRORS]: `# The failed reconciles of each controller, including conflicts.
${increaseOf(`${RECONCILES}{result="error"}`)}`,
        [LIBRARY_ERRORS]: `# The failed reconciles of a controller with either library, including conflicts.
${increaseOf('stalewatch_reconciles_total{result=~"error|terminal_error"}')}`,
        [ALL_RECONCILES]: `# All reconciles of each controller.
${increaseOf("stalewatch_reconciles_total")}
or ${increaseOf(RECONCILES)}`,
        [ONLY_ERRORS]: `# The controllers in which nothing succeeds. With few objects they have few errors, because an object is retried
# as rarely as every 1000 s.
${increaseOf(`${RECONCILES}{result="error"}`, "18m")}
/ ${increaseOf(RECONCILES, "18m")} == 1
unless on (${PROCESS}) ${CONFLICTS}`,
      },
      // No recording rule has the share, because vmalert would need one more interval for it.
      expr: `(
  ((
    ${LIBRARY_ERRORS}
    or ${ERRORS} - on (${PROCESS}) group_left () ${CONFLICTS}
    or ${ERRORS}
  ) > 5)
  / ${ALL_RECONCILES} > $threshold
  or ${ONLY_ERRORS}
)`,
      coveredBy: [REPORTED, CONTROLLER],
      threshold: { value: 0.1, unit: "share" },
      for: "20m",
      when: "a larger share of reconciles than the threshold fails",
      why: "It stays silent if another alert has reported the controller first.",
      summary: `${NAME} keeps failing`,
      description:
        "{{ $value | humanizePercentage }} of its reconciles fail. Changes to the affected objects have no effect until a retry succeeds.",
    },
  ],
};
