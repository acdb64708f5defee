import {
  controllerCause,
  DEFAULT_SCHEDULER,
  KUEUE,
  KUEUE_CAUSE,
  schedulerCause,
  type Severity,
} from "../../findings/index.ts";
import { promql, relabel, type Relabeling } from "../promql.ts";
import type { AlertRule } from "./definition.ts";

// PromQL that keeps several alerts from reporting the same broken program. The first that fires suppresses the others, unless they are
// more severe. An alert is never suppressed by a pending one, nor once it fires itself, so two alerts cannot suppress each other.

export const NOT_ANSWERING = "StalewatchControllerNotAnswering";
export const WATCH_STALLED = "StalewatchWatchStalled";
export const WATCH_LAGGING = "StalewatchWatchLagging";
export const CONTROLLER_DOWN = "StalewatchControllerDown";

/** The program behind the `cause` of blocked Jobs. A later step overrides an earlier one. */
export const PROGRAM_OF_CAUSE: readonly Relabeling[] = [
  ["program", "$1", "cause", schedulerCause("(.+)")],
  ["program", "kube-scheduler", "cause", schedulerCause(DEFAULT_SCHEDULER)],
  ["program", "kube-controller-manager", "cause", Object.values(controllerCause).join("|")],
  ["program", KUEUE, "cause", KUEUE_CAUSE],
];

/** Finds the program in a scrape job. Prometheus Operator names a job after a Service, or NAMESPACE/NAME after a PodMonitor. */
export const IN_JOB = "(?:.+/)?(.+?)(?:-metrics)?";

export function jobAsProgram(expr: string): string {
  return relabel(expr, ["program", "$1", "job", IN_JOB]);
}

/** The alerts about one controller that name a cause. A deep queue is an effect of each. */
export const CAUSES = "StalewatchControllerStopped|StalewatchWorkerHung|StalewatchStaleSkips|StalewatchReconcileErrors";

/** The labels of one process, and of one of its controllers. */
export const PROCESS = "cluster, namespace, job";
export const CONTROLLER: string = `${PROCESS}, controller`;

/** Selects the process of an alert, in a query for `lookUp`. */
export const ALERTED = "cluster=%q, namespace=%q, job=%q";

export const RECONCILES = "controller_runtime_reconcile_total";

/** Returns the increase of a counter for each controller. */
export function increaseOf(selector: string, range: string = "15m"): string {
  return `sum by (${CONTROLLER}) (increase(${selector}[${range}]))`;
}

/** Copies the label `name` of work queues to `controller`. A queue has the name of its controller, and in client-go no other label. */
export function queueAsController(expr: string): string {
  return `label_replace(${expr}, "controller", "$1", "name", "(.+)")`;
}

/** Recorded series: the alerts about a whole program, and the alerts that cover each controller. */
export const PROGRAM_ALERTS = "program:stalewatch_alerts:group";
export const REPORTED = "controller:stalewatch_reported:group";
export const CRITICAL: string = `${REPORTED}{severity="critical"}`;

/** Recorded series: the controllers of each process with the names of their program, also while it is down. */
export const KNOWN_PROGRAMS = "controller:stalewatch_known_program:group";

const is = (values: string): string => `${values.includes("|") ? "=~" : "="}"${values}"`;

/** Selects the series of firing alerts. Each argument is one value, or several with `|` between them. */
export function firing(alerts: AlertRule["name"], severity?: Severity | "warning|critical"): string {
  return `ALERTS{alertname${is(alerts)}, alertstate="firing"${severity ? `, severity${is(severity)}` : ""}}`;
}

/** Adds the label `program`, once from the scrape job and once from the controller, because a program may have either name. */
export function controllerAsProgram(expr: string): string {
  return `${jobAsProgram(expr)}\nor ${relabel(expr, ["program", "$1", "controller", "(.+)"])}`;
}

/** Drops the series that `others` cover, unless the alert already fires for them. */
export function unlessCovered(alert: AlertRule["name"], expr: string, labels: string, others: string): string {
  return promql`${expr}
unless on (${labels}) (
  ${others}
  unless on (${labels}) ${firing(alert)}
)`;
}

/** Returns the expression of an alert with what `coveredBy` adds. */
export function expressionOf({ name, expr, coveredBy }: AlertRule): string {
  return coveredBy ? unlessCovered(name, expr, coveredBy[1], coveredBy[0]) : expr;
}

/** Returns one series per program, with this severity. */
export function withSeverity(severity: Severity, expr: string): string {
  return relabel(`min by (cluster, program) (${expr})`, ["severity", severity, "", ""]);
}
