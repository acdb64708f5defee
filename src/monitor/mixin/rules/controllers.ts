import { THROTTLED_SHARE } from "../../../runtime/tuning/index.ts";
import {
  allReconciles,
  errorsWithoutConflicts,
  INSTANCE,
  queueAsController,
  RECONCILES,
  waitingObjects,
} from "../definitions.ts";
import { promql } from "../promql.ts";
import { lookUp, type RuleGroup } from "./definition.ts";
import { orNative } from "./histograms.ts";
import { ALERTED, CONTROLLER, controllerCovers, CRITICAL, perProgram, PROGRAM_NAME, recorded } from "./identity.ts";
import { watchStalled } from "./own-caches.ts";
import { expressionOf } from "./programs.ts";

/** Names the controller in a summary. It says a name once if the program has the same, as is usual with only one controller. */
const NAME = `Controller {{ if ne (or $labels.program "") (or $labels.controller "") }}{{ $labels.controller }}{{ if $labels.program }} of {{ end }}{{ end }}${PROGRAM_NAME}`;

const DEPTH = "controller:stalewatch_internal_queue_depth:sum";
const FINISHED = "queue:workqueue_finished:total";
const ERRORS = "controller:stalewatch_internal_errors:increase15m";
const ALL_RECONCILES = "controller:stalewatch_internal_reconciles:increase15m";
const THROTTLED = "program:stalewatch_internal_throttled:ratio2h";
const WORK = "workqueue_work_duration_seconds";

const in15Minutes = (counter: string): string => `increase(${counter}[15m])`;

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
    [DEPTH]: `# Internal. The objects that wait for each controller, except in a standby, which may fill its queue and not drain it.
# Without metrics of its lease, a standby is a replica that has finished nothing while another has.
sum by (${CONTROLLER}) (${waitingObjects(recorded, FINISHED)})`,
  },
  alerts: [
    {
      name: "StalewatchControllerStopped",
      severity: "critical",
      expr: `${DEPTH} > 0
and ${perProgram(
        "max",
        `(
  increase(${RECONCILES}[10m])
  or ${queueAsController(`increase(${FINISHED}[10m]) and ${FINISHED} > 0`)}
    unless on (${INSTANCE}, controller) ${RECONCILES}
)`,
        "controller",
      )} == 0`,
      coveredBy: controllerCovers(CRITICAL),
      for: "10m",
      when: "objects wait, and no reconcile has finished for 10 minutes",
      why: "A queue of client-go counts only once it has finished something, because some never get a worker.",
      summary: `${NAME} has stopped working`,
      description: "{{ $value }} objects are waiting, and no reconcile finishes. The controller ignores all changes.",
      next: "Save its log, and restart the process.",
    },
    watchStalled,
    {
      name: "StalewatchWorkerHung",
      severity: "warning",
      expr: perProgram(
        "max",
        queueAsController("workqueue_longest_running_processor_seconds > $threshold"),
        "controller",
      ),
      coveredBy: controllerCovers(),
      threshold: { value: 900, unit: "seconds" },
      for: "10m",
      when: "one reconcile has run for longer than the threshold",
      why: "It waits for longer than the last worker needs to raise StalewatchControllerStopped.",
      summary: `${NAME} has a hung worker`,
      description:
        "One reconcile has run for {{ $value | humanizeDuration }}. Changes to its object have no effect, and the controller stops when all workers hang.",
      next: "Find the unfinished reconcile in its log, then restart the process.",
    },
    {
      name: "StalewatchQueueNotDraining",
      severity: "warning",
      records: {
        [THROTTLED]: `# Internal. The programs whose workers spend much of their time in the client's rate limiter, where more workers would only
# wait. The next alert then names that as the cause.
${perProgram("sum", "increase(rest_client_rate_limiter_duration_seconds_sum[2h])")}
/ (${perProgram("sum", `increase(${WORK}_sum[2h])`)} > 0)
>= ${THROTTLED_SHARE}`,
      },
      needsNoSidecar: true,
      // Not avg_over_time: the first list of a new process would be all of its history.
      expr: promql`count_over_time((
  ${expressionOf({ name: "StalewatchQueueNotDraining", expr: `${DEPTH} > $threshold`, coveredBy: controllerCovers() })}
)[2h:1m]) / 120 > 0.5`,
      threshold: { value: 20, unit: "count" },
      for: "5m",
      when: "more objects than the threshold were waiting in over half of the last 2 hours",
      why: "The minutes that another alert covers do not count, so that this one does not follow when that one ends.",
      summary: `Controller {{ $labels.controller }} of ${PROGRAM_NAME} cannot drain its queue`,
      description: `The queue was deep in {{ $value | humanizePercentage }} of the last 2 hours, so changes are late. {{ if ${lookUp(`${THROTTLED}{${ALERTED}}`)} }}The program is throttled: raise its client's rate limit.{{ else }}The sync period is too short, workers are too few, or requests are slow.{{ end }}`,
      next: "Find the limit in the dashboard Sync period, or in workqueue_work_duration_seconds.",
      dashboard: "sync-period",
    },
    {
      name: "StalewatchReconcileErrors",
      severity: "warning",
      records: {
        [ERRORS]: `# Internal. The failed reconciles of each controller, without conflicts that a retry resolves. If the program does
# not count those, all conflicts of its process are subtracted.
${perProgram("sum", errorsWithoutConflicts(recorded, in15Minutes), "controller")}`,
        [ALL_RECONCILES]: `# Internal. All reconciles of each controller.
${perProgram("sum", allReconciles(recorded, in15Minutes), "controller")}`,
      },
      // No recording rule has the share, because vmalert would need one more interval for it.
      expr: promql`(
  (${ERRORS} > 5)
    / ${ALL_RECONCILES} > $threshold
  or ${perProgram("group", `(increase(${RECONCILES}{result="error"}[18m]) > 0)`, "controller")}
  unless ${perProgram("group", `(increase(${RECONCILES}{result!="error"}[18m]) > 0)`, "controller")}
)`,
      coveredBy: controllerCovers(),
      threshold: { value: 0.1, unit: "share" },
      for: "20m",
      when: "a larger share of reconciles than the threshold fails, not counting conflicts that a retry resolves, or none succeeds",
      why: "An object is retried as rarely as every 1000 s, so the second part reads 18 minutes.",
      summary: `${NAME} keeps failing`,
      description:
        "{{ $value | humanizePercentage }} of its reconciles fail. Changes to the affected objects have no effect until a retry succeeds.",
      next: "Find the error in its log.",
    },
  ],
};
