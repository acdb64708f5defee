import { THROTTLED_SHARE } from "../../library/tuning/index.ts";
import { INSTANCE, LEADER, queueAsController, RECONCILES, WORKERS } from "../definitions.ts";
import { promql } from "../promql.ts";
import { API_SERVER_FAULT } from "./api-server-faults.ts";
import { ALERTING_CAUSE, DIAGNOSE, knownCause } from "./controller-findings.ts";
import { type AlertRule, lookUp, type RuleGroup } from "./definition.ts";
import { orNative } from "./histograms.ts";
import { CONTROLLER, ofAlerted, perProgram, PROGRAM_NAME, SAME_CONTROLLER, withProgram } from "./identity.ts";
import { last } from "./lost-scrapes.ts";

/** Names the controller in a summary. It says a name once if the program has the same, as is usual with only one controller. */
const NAME = `Controller {{ if ne (or $labels.program "") (or $labels.controller "") }}{{ $labels.controller }}{{ if $labels.program }} of {{ end }}{{ end }}${PROGRAM_NAME}`;

const FINISHED = "queue:workqueue_finished:total";
const DEPTH = "queue:stalewatch_internal_depth:sum";
const IDLE = "controller:stalewatch_internal_idle:max";
const FILL = "queue:stalewatch_internal_fill:ratio";
const DEEP = "controller:stalewatch_internal_deep:sum";
const RESULTS = "result:stalewatch_internal_done:sum15m";
const FAILING = "controller:stalewatch_internal_failing:bool";

const WORK = "workqueue_work_duration_seconds";
const QUEUE: string = `${INSTANCE}, name`;
const IN_PROCESS: string = `${INSTANCE}, controller`;

const controllerStopped: AlertRule = {
  name: "StalewatchControllerStopped",
  severity: "critical",
  records: {
    [IDLE]: `# The controllers in which no replica has finished a reconcile in 10 minutes. A client-go queue only
# counts once it has finished something, because some never get a worker.
max by (${SAME_CONTROLLER}) (${withProgram(`(
  increase(${RECONCILES}[10m])
  or ${queueAsController(`increase(${FINISHED}[10m])`)}
    and ignoring (controller) ${last(FINISHED)} > 0
)`)}
) == 0`,
  },
  expr: `sum by (${CONTROLLER}) (${DEPTH})
and on (${SAME_CONTROLLER}) ${IDLE}`,
  for: "10m",
  heldBy: [API_SERVER_FAULT],
  kept: { labels: CONTROLLER },
  when: "objects are waiting, and no reconcile has finished for 10 minutes",
  why: "By default, the alert fires 20 minutes after the last reconcile.",
  summary: `${NAME} has stopped working`,
  cause: knownCause(),
  description: `{{ $value }} objects are waiting, and no reconciles are finishing. The controller isn't acting on any changes.`,
  next: `${DIAGNOSE} If that finds nothing, save the log and restart the process.`,
};

const workerHung: AlertRule = {
  name: "StalewatchWorkerHung",
  severity: "warning",
  expr: `${perProgram("max", queueAsController(last("workqueue_longest_running_processor_seconds")), "controller")} > $threshold`,
  threshold: { value: 900, unit: "seconds" },
  for: "10m",
  heldBy: [API_SERVER_FAULT],
  kept: { labels: CONTROLLER },
  when: "one reconcile has run for longer than the threshold",
  why: "By default, the alert fires 25 minutes after the reconcile began.",
  summary: `${NAME} has a hung worker`,
  description:
    "One reconcile has run for {{ $value | humanizeDuration }}. Changes to its object have no effect, and the controller stops once all workers are stuck.",
  next: "Find the unfinished reconcile in its log, then restart the process.",
};

/** The processes whose workers spend much of their time in the client's rate limiter, where more workers would only wait. */
const THROTTLED: string = `sum by (${INSTANCE}) (rate(rest_client_rate_limiter_duration_seconds_sum[10m])) > ${THROTTLED_SHARE} * sum by (${INSTANCE}) (rate(${WORK}_sum[10m]))`;

const queueNotDraining: AlertRule = {
  name: "StalewatchQueueNotDraining",
  severity: "warning",
  records: {
    [FILL]: `# How fast objects arrive in a queue compared with how fast they finish, if that's over 0.6 and the workers are over
# 80% busy. A start, a resync or a bulk change adds its objects only once. client-go doesn't export its number of workers, so
# there objects must wait for over 30 s on average instead. Unlike rate(), deriv() doesn't drop after a lost scrape.
rate(workqueue_adds_total[6m]) / rate(${WORK}_count[6m]) > 0.6
and ignoring (controller) (
  ${queueAsController(`deriv(${WORK}_sum[6m])`)}
    / ignoring (name) group_left () ${last(WORKERS)} > 0.8
  or rate(workqueue_queue_duration_seconds_sum[6m]) / rate(workqueue_queue_duration_seconds_count[6m]) > 30
    unless on (${INSTANCE}) ${last(WORKERS)}
)`,
    [DEEP]: `# The controllers for which more objects are waiting than the threshold of the next alert. The backlog of a
# stopped controller doesn't count, or that alert would follow its repair.
sum by (${CONTROLLER}) (${DEPTH}) > $threshold
unless on (cluster, program, program_id, controller) ${IDLE}`,
  },
  expr: `max by (${CONTROLLER}) (
  ${DEPTH} > $threshold / 10
    and on (${QUEUE}) (${FILL} and max_over_time(${FILL}[2m]) > 0.8)
  or last_over_time(${DEEP}[4m])
    and count_over_time(${DEEP}[2h:1m]) > 60
)`,
  threshold: { value: 20, unit: "count" },
  for: "8m",
  heldBy: [API_SERVER_FAULT],
  kept: { labels: CONTROLLER },
  when: "the queue keeps refilling to over a tenth of the threshold while the workers are busy, or has been above the threshold for more than half of the last 2 hours",
  why: "A queue that already holds most objects ignores their changes, so arrivals come in waves, and may drop to 60% of the rate of reconciles for up to 2 minutes. The second condition catches a long sync period, which only refills the queue in bursts.",
  summary: `Controller {{ $labels.controller }} of ${PROGRAM_NAME} cannot drain its queue{{ if ${lookUp(ofAlerted(THROTTLED))} }}: its client's rate limit is too low{{ end }}`,
  description: `{{ $value }} objects are waiting. The workers can't catch up, so changes are late. Common causes are too few workers, a short sync period, and slow or throttled requests.`,
  next: "Run stalewatch tune --prometheus URL, port-forwarding if needed.",
  dashboard: "sync-period",
};

const ERRORS: string = `${RECONCILES}{result="error"}`;

/**
 * The controllers that failed steadily and have now stopped for the first time. Otherwise their errors would count for another 15 minutes.
 * Errors that have paused before may only be waiting for their next retry. `FAILING` outlasts the errors by 2 minutes, so this selects a
 * fault of 16 minutes at once, and one of 8 minutes after 3 more, so that a short pause doesn't restart the alert's wait.
 * Earlier pauses are remembered for over an hour, so that errors which return with each hourly resync still alert.
 */
const REPAIRED: string = `${FAILING} == 0
  and resets(${FAILING}[75m]) == 1
  and sum_over_time(${FAILING}[25m:1m]) >= 10 + 8 * max_over_time(${FAILING}[3m])`;

const reconcileErrors: AlertRule = {
  name: "StalewatchReconcileErrors",
  severity: "warning",
  records: {
    [RESULTS]: promql`# The reconciles of each process and controller, by result. A library's counter comes first, because it tells
# terminal errors apart.
${withProgram(`max by (${IN_PROCESS}, result) (
  increase(stalewatch_reconciles_total[15m])
  or increase(${RECONCILES}[15m])
    unless ignoring (result) increase(stalewatch_reconciles_total[15m])
)`)} > 0`,
    [FAILING]: `# 1 while a controller's errors continue at a quarter of their recent rate or more, and 0 once they have stopped.
# The next alert ignores steady errors that have stopped for the first time, so that it ends soon after a repair.
increase(${ERRORS}[3m]) > bool (increase(${ERRORS}[15m]) > 0) / 20`,
  },
  expr: `(sum by (${CONTROLLER}) (clamp_min(
  ${RESULTS}{result="error"} - on (${IN_PROCESS}) group_left ()
    max by (${IN_PROCESS}) (increase(stalewatch_reconcile_conflicts_total[15m]))
  or ${RESULTS}{result="error"} - on (${INSTANCE}) group_left ()
    max by (${INSTANCE}) (sum without (method, host) (increase(rest_client_requests_total{code="409", method=~"PUT|PATCH"}[15m])))
  or ${RESULTS}{result=~".*error"},
  0
) unless on (${IN_PROCESS}) (
  ${REPAIRED}
)) > 5)
/ sum by (${CONTROLLER}) (${RESULTS}) > $threshold
or group by (${CONTROLLER})
  (max_over_time(${RESULTS}{result=~".*error"}[4m]))
unless on (${SAME_CONTROLLER})
  ${RESULTS}{result!~".*error"}`,
  threshold: { value: 0.1, unit: "share" },
  // Errors count for 15 minutes, so this is longer than those of a fault that is too short to count as steady.
  for: "22m",
  heldBy: [API_SERVER_FAULT],
  kept: { labels: CONTROLLER },
  when: "more than five reconciles have failed in 15 minutes and their share exceeds the threshold, or every reconcile is failing",
  why: "The share excludes conflicts that a retry resolves. If the program doesn't count those separately, all of its conflicts are excluded. Retries of a failing object can be up to 1000 s apart, so the second condition looks back an extra 4 minutes.",
  summary: `${NAME} keeps failing`,
  cause: ALERTING_CAUSE,
  description:
    "{{ $value | humanizePercentage }} of its reconciles are failing. Changes to the affected objects have no effect until a retry succeeds.",
  next: "Find the error in its log.",
};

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
    [DEPTH]: promql`# The objects that are waiting in each queue, except in a standby, which may fill its queue without draining it.
# A standby is a replica that doesn't hold the lease, or that has finished nothing while another of the same name has.
${withProgram(`max by (${QUEUE}, controller) (
  ${queueAsController(`sum without (priority) (${last("workqueue_depth")})`)}
)`)} > 0
unless on (${INSTANCE})
  max by (${INSTANCE}) (${last(LEADER)}) == 0
unless on (${QUEUE}) (
  ${withProgram(FINISHED)} == 0
  and on (cluster, program, program_id, name) ${withProgram(FINISHED)} > 0
)`,
  },
  alerts: [controllerStopped, workerHung, queueNotDraining, reconcileErrors],
};
