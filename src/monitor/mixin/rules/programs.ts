import { controllerCause, DEFAULT_SCHEDULER, schedulerCause, type Severity } from "../../findings/index.ts";
import type { AlertRule } from "./definition.ts";

// Several alerts can report the same broken program. The first that fires keeps the others from firing, unless they are more severe.
// An alert yields only to one that fires, and never once it fires itself, so two alerts cannot suppress each other.

export const NOT_ANSWERING = "StalewatchControllerNotAnswering";

/** Adds the label `program` to the series of an alert. */
type Link = (expr: string) => string;

function link(label: string, pattern: string, program: string = "$1"): Link {
  return (expr) => `label_replace(${expr}, "program", "${program}", "${label}", "${pattern}")`;
}

const ofManager = link("cause", Object.values(controllerCause).join("|"), "kube-controller-manager");
const ofScheduler = link("cause", schedulerCause("(.+)"));
const ofDefaultScheduler = link("cause", schedulerCause(DEFAULT_SCHEDULER), "kube-scheduler");

type Linked = `Stalewatch${"JobsBlocked" | "CacheLagging" | "CacheStalled" | "ControllerStopped"}`;

/** The ways in which the labels of an alert can name a program. */
const LINKS: Readonly<Record<Linked, readonly Link[]>> = {
  StalewatchJobsBlocked: [(expr: string): string => ofManager(ofDefaultScheduler(ofScheduler(expr)))],
  StalewatchCacheLagging: [link("target", "(.+)")],
  StalewatchCacheStalled: [link("target", "(.+)")],
  // Prometheus Operator names a job after a Service, or NAMESPACE/NAME after a PodMonitor.
  StalewatchControllerStopped: [link("job", "(?:.+/)?(.+?)(?:-metrics)?"), link("controller", "(.+)")],
};

export function firing(alert: AlertRule["name"], severity?: Severity): string {
  return `ALERTS{alertname="${alert}", alertstate="firing"${severity ? `, severity="${severity}"` : ""}}`;
}

/** The other alerts that fire for each program. */
export const otherAlerts: string = `group by (cluster, program, severity) (
  ${Object.entries(LINKS)
    .flatMap(([alert, links]) => links.map((withProgram) => withProgram(firing(alert as Linked))))
    .join("\n  or\n  ")}
)`;

/** Returns one series per program, with this severity. */
export function withSeverity(severity: Severity, expr: string): string {
  return `label_replace(min by (cluster, program) (${expr}), "severity", "${severity}", "", "")`;
}

/** Drops the programs that StalewatchControllerNotAnswering reports. Without a `severity`, the series of `expr` must have that label. */
export function unlessNotAnswering(alert: Linked, severity: Severity | undefined, expr: string): string {
  const [any, critical] = [firing(NOT_ANSWERING), firing(NOT_ANSWERING, "critical")];
  const ofSeverity = severity === "critical" ? critical : `(${firing(NOT_ANSWERING, "warning")} or ${critical})`;
  const reported = severity ? ofSeverity : `(${any} or ${withSeverity("warning", critical)})`;
  return LINKS[alert].reduce(
    (inner, withProgram) => `max without (program) (
${withProgram(inner)}
unless on (cluster, program${severity ? "" : ", severity"})
(${reported} unless on (cluster, program) ${withProgram(firing(alert))})
)`,
    expr,
  );
}
