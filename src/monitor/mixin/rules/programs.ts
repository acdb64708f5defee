import {
  controllerCause,
  DEFAULT_SCHEDULER,
  KUEUE,
  KUEUE_CAUSE,
  schedulerCause,
  type Severity,
} from "../../findings/index.ts";
import { withLabel } from "../promql.ts";
import { API_SERVER_STALE } from "./api-server.ts";
import type { AlertRule } from "./definition.ts";

// PromQL that keeps several alerts from reporting the same broken program. The first that fires suppresses the others, unless they are
// more severe. An alert is never suppressed by a pending one, nor once it fires itself, so two alerts cannot suppress each other.

export const NOT_ANSWERING = "StalewatchControllerNotAnswering";
export const WATCH_STALLED = "StalewatchWatchStalled";
export const CONTROLLER_DOWN = "StalewatchControllerDown";

/** Adds the label `program` to the series of an alert. */
type ProgramLabeler = (expr: string) => string;

function programFrom(label: string, pattern: string, program: string = "$1"): ProgramLabeler {
  return (expr) => `label_replace(${expr}, "program", "${program}", "${label}", "${pattern}")`;
}

const managerAsProgram = programFrom("cause", Object.values(controllerCause).join("|"), "kube-controller-manager");
const schedulerAsProgram = programFrom("cause", schedulerCause("(.+)"));
const defaultSchedulerAsProgram = programFrom("cause", schedulerCause(DEFAULT_SCHEDULER), "kube-scheduler");
const kueueAsProgram = programFrom("cause", KUEUE_CAUSE, KUEUE);

// Prometheus Operator names a job after a Service, or NAMESPACE/NAME after a PodMonitor.
export const jobAsProgram: ProgramLabeler = programFrom("job", "(?:.+/)?(.+?)(?:-metrics)?");

type ProgramAlertName = `Stalewatch${"JobsBlocked" | "CacheLagging" | "CacheStalled"}`;

/** How the labels of an alert name a program. */
const LINKS: Readonly<Record<ProgramAlertName, ProgramLabeler>> = {
  StalewatchJobsBlocked: (expr) =>
    kueueAsProgram(managerAsProgram(defaultSchedulerAsProgram(schedulerAsProgram(expr)))),
  StalewatchCacheLagging: programFrom("target", "(.+)"),
  StalewatchCacheStalled: programFrom("target", "(.+)"),
};

/** The alerts about one controller that name a cause. A deep queue is an effect of each. */
const CAUSES =
  "StalewatchControllerStopped|StalewatchWorkerHung|StalewatchStaleSkips|StalewatchReconcileErrors" as const;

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

/** Recorded series: the controllers of each process, and the `name` of its leases, also while it is down. */
export const KNOWN_CONTROLLERS = "controller:stalewatch_known:group";

/** Selects the series of firing alerts. `alerts` is one name, or several with `|` between them. */
export function firing(alerts: AlertRule["name"], severity?: Severity): string {
  const operator = alerts.includes("|") ? "=~" : "=";
  return `ALERTS{alertname${operator}"${alerts}", alertstate="firing"${severity ? `, severity="${severity}"` : ""}}`;
}

/** Adds the label `program`, once from the scrape job and once from the controller, because a program may have either name. */
export function controllerAsProgram(expr: string): string {
  return `(${jobAsProgram(expr)} or ${programFrom("controller", "(.+)")(expr)})`;
}

function anyOf(labels: string, exprs: readonly string[]): string {
  return `group by (${labels}, severity) (\n  ${exprs.join("\n  or\n  ")}\n)`;
}

/** The alerts that fire for a program as a whole, except StalewatchControllerNotAnswering. */
export const programAlerts: string = anyOf("cluster, program", [
  ...Object.entries(LINKS).map(([alert, withProgram]) => withProgram(firing(alert as ProgramAlertName))),
  jobAsProgram(firing(`StalewatchStaleReads|${WATCH_STALLED}`)),
]);

/** The other alerts that fire for each program. */
export const otherAlerts: string = anyOf("cluster, program", [
  PROGRAM_ALERTS,
  controllerAsProgram(firing(`${CAUSES}|StalewatchQueueNotDraining`)),
  controllerAsProgram(
    `${KNOWN_CONTROLLERS} * ignoring (controller, name, severity) group_left (severity) ${anyOf(PROCESS, [firing(CONTROLLER_DOWN, "critical")])}`,
  ),
]);

/** Returns the severities of the alerts that fire for each of these controllers, for its program or for the API server. */
export function reportedAmong(controllers: string): string {
  return anyOf(CONTROLLER, [
    `${firing(CAUSES)} unless ALERTS{severity="info"}`,
    ...(["critical", "warning"] as const).map((severity) =>
      withLabel(
        "severity",
        severity,
        `${controllerAsProgram(controllers)} and on (cluster, program) (${firing(NOT_ANSWERING, severity)} or ${PROGRAM_ALERTS}{severity="${severity}"})`,
      ),
    ),
    withLabel("severity", "critical", `${controllers} and on (cluster) ${firing(API_SERVER_STALE, "critical")}`),
  ]);
}

/** Drops the controllers, or with `PROCESS` the processes, that another alert of at least this severity covers. */
export function unlessReported(
  alert: AlertRule["name"],
  severity: "critical" | "warning",
  expr: string,
  labels: string = CONTROLLER,
): string {
  const reported = severity === "critical" ? `${REPORTED}{severity="critical"}` : REPORTED;
  return `(${expr})
unless on (${labels})
(${reported} unless on (${labels}) ${firing(alert)})`;
}

/** Returns one series per program, with this severity. */
export function withSeverity(severity: Severity, expr: string): string {
  return withLabel("severity", severity, `min by (cluster, program) (${expr})`);
}

/**
 * Drops the programs that StalewatchControllerNotAnswering reports. With a `severity`, as the alerts about caches have, it also drops those
 * that report a stalled watch themselves. Without one, the series of `expr` must have that label.
 */
export function unlessNotAnswering(alert: ProgramAlertName, severity: Severity | undefined, expr: string): string {
  const [any, critical] = [firing(NOT_ANSWERING), firing(NOT_ANSWERING, "critical")];
  const ofSeverity = severity === "critical" ? critical : `(${firing(NOT_ANSWERING, "warning")} or ${critical})`;
  const reported = severity
    ? `(${ofSeverity} or ${jobAsProgram(firing(WATCH_STALLED, "critical"))})`
    : `(${any} or ${withSeverity("warning", critical)})`;
  const withProgram = LINKS[alert];
  return `max without (program) (
${withProgram(expr)}
unless on (cluster, program${severity ? "" : ", severity"})
(${reported} unless on (cluster, program) ${withProgram(firing(alert))})
)`;
}
