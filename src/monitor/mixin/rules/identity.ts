// Tells programs apart, and finds the alerts that are about the same one.
import {
  exportedName,
  INSTANCE,
  jobAsName,
  LEADER,
  PROGRAM,
  PROGRAM_IN_JOB,
  PROGRAM_INFO,
  queueAsController,
  RECONCILES,
  scraped,
  type SeriesSource,
  WORKERS,
} from "../definitions.ts";
import { LONGEST_WAIT, OWN_STATE } from "../own-staleness.ts";
import { promql, relabel } from "../promql.ts";
import type { Cover, Records, RuleGroup } from "./definition.ts";
import {
  CAUSES,
  CONTROLLER_DOWN,
  firing,
  NOT_ANSWERING,
  PROGRAM_OF_CAUSE,
  WATCH_LAGGING,
  WATCH_STALLED,
} from "./programs.ts";

export const NAMES = "instance:stalewatch_internal_program:timestamp";
export const ALIASES = "program:stalewatch_internal_alias:rank";
export const REPORTED = "program:stalewatch_internal_alerts:group";
export const EXPECTED = "program:stalewatch_internal_expected:group";
export const READ_WAITS = "controller_runtime_client_consistency_wait_duration_seconds";

/** The labels of an alert about one controller. */
export const CONTROLLER: string = `${PROGRAM_IN_JOB}, controller`;

/** Names the program of an alert in a text. */
export const PROGRAM_NAME = "{{ $labels.program }}{{ with $labels.namespace }} in {{ . }}{{ end }}";
/** Selects the program of an alert, in a query for `lookUp`. */
export const ALERTED = "cluster=%q, namespace=%q, program=%q";

/** Keeps the scraped series of the program of an alert, in a query for `lookUp`. */
export function ofAlerted(expr: string): string {
  return `${expr} and on (${INSTANCE}) ${NAMES}{${ALERTED}}`;
}

/** Adds the label `program` to an operand. It takes the newest name, because without staleness markers an old one stays for minutes. */
export function withProgram(operand: string): string {
  return `${operand}\n  * on (${INSTANCE}) group_left (program)\n  (topk by (${INSTANCE}) (1, ${NAMES}) > bool 0)`;
}

/** Aggregates an operand over the processes of each program. `labels` are kept too. */
export function perProgram(operator: "sum" | "max" | "group", operand: string, ...labels: readonly string[]): string {
  return promql`${operator} by (${[PROGRAM_IN_JOB, ...labels].join(", ")}) (\n  ${withProgram(operand)}\n)`;
}

export const recorded: SeriesSource = { select: scraped().select, withProgram };

/** Each alert about a program needs one of these. Users drop metrics, so no single one is enough. */
const SIGNS_OF_CONTROLLERS = [
  WORKERS,
  RECONCILES,
  LEADER,
  "workqueue_depth",
  "workqueue_adds_total",
  "workqueue_work_duration_seconds_count",
  "workqueue_longest_running_processor_seconds",
  `${READ_WAITS}_count`,
  "stale_sync_skips_total",
  OWN_STATE,
  LONGEST_WAIT,
  "stalewatch_reconciles_total",
  "stalewatch_list_failures_total",
  "stalewatch_watch_restarts_total",
  "stalewatch_relists_total",
];

/** Prometheus Operator names a job after a Service, or NAMESPACE/NAME after a PodMonitor. Kubebuilder adds to the name of its project. */
const WORKLOAD_IN_JOB = "(?:.+/)?(.+?)(?:-metrics(?:-service)?)?";
const PROJECT_IN_JOB = "(.+)-controller-manager-metrics-service";

/** The alias of a program that runs for a lease, as a replacement of `label_replace`. */
export const LEASE_ALIAS = "Lease $1";

/** Selects only the series that match, because VictoriaMetrics 1.79 gives the others an empty label, which makes duplicates. */
function aliasFrom(label: string, pattern: string): string {
  return relabel(`${NAMES}{${label}=~"${pattern}"} > time() - 300`, ["target", "$1", label, pattern]);
}

export const identityRules: RuleGroup = {
  name: "stalewatch.programs",
  records: {
    [NAMES]: promql`# Internal. The program of each process: the name that it exports, or else its scrape job. The value is when
# that was last seen. The name stays while the target is down, and otherwise for an hour.
topk by (${INSTANCE}) (1, max by (${INSTANCE}, program) (
  (time() + 1) * ${exportedName(PROGRAM_INFO)}
  or (time() + 1) * ${jobAsName(`group by (${INSTANCE}) (\n  ${SIGNS_OF_CONTROLLERS.join("\n  or ")}\n)`)}
    unless on (${INSTANCE}) ${PROGRAM_INFO}
  or last_over_time(${NAMES}[1h]) > time() - 3900
  or last_over_time(${NAMES}[1h]) and on (${INSTANCE}) up == 0
))`,
    [ALIASES]: promql`# Internal. In "target", the names that the sidecar may have for each program: its own, that of its job, its
# lease, or with a lower rank one of its controllers. They stay while the program is down.
max by (${PROGRAM}, controller, target) (
  2 * group by (${PROGRAM}, target) (
    ${aliasFrom("program", "(.+)")}
    or ${aliasFrom("job", WORKLOAD_IN_JOB)}
    or ${aliasFrom("job", PROJECT_IN_JOB)}
    or ${withProgram(relabel(`${LEADER}{name!=""}`, ["target", LEASE_ALIAS, "name", "(.+)"]))}
  )
  or group by (${PROGRAM}, controller, target) (
    ${withProgram(relabel(`${WORKERS} or ${queueAsController("workqueue_depth")}`, ["target", "$1", "controller", "(.+)"]))}
  )
  or last_over_time(${ALIASES}[15m]) and on (${PROGRAM}) ${EXPECTED}
)`,
  },
  alerts: [],
};

/** The sidecar's alerts have no namespace, so a name shows the program only if no other in the cluster has it. */
export const UNIQUE_ALIASES: string = `${ALIASES}{target!=""}
unless on (cluster, target) count by (cluster, target) (group by (${PROGRAM}, target) (${ALIASES})) > 1`;

/** Returns the sidecar's names, in `target`, for the programs of these alerts. An alert about a controller covers no other one. */
export function targetsOf(ofPrograms: string, ofControllers?: string): string {
  if (ofControllers === undefined) return promql`(\n  ${UNIQUE_ALIASES}\n  and on (${PROGRAM}) ${ofPrograms}\n)`;
  return promql`(
  ${UNIQUE_ALIASES}
  and (
    ${ALIASES} and on (${PROGRAM}) ${ofPrograms}
    or ${ALIASES} == 2 and on (${PROGRAM}) ${ofControllers}
    or ${ALIASES} and on (${PROGRAM}, controller) ${ofControllers}
  )
)`;
}

/** The alerts that the sidecar raises for a program, except `NOT_ANSWERING`, and those that the program's own metrics raise. */
export const OF_SIDECAR = "StalewatchJobsBlocked|StalewatchCacheLagging|StalewatchCacheStalled";
export const OF_PROGRAM: string = `StalewatchStaleReads|${WATCH_STALLED}|${WATCH_LAGGING}`;

const KEPT = "alertname, alertstate, severity";

/** Comes after the sidecar's alerts, and before those that read it. */
export const reportedRecords: Records = {
  [REPORTED]: promql`# Internal. The alerts that name a cause, for each program or controller. One of the sidecar counts only if its
# name fits exactly one program of the cluster. The first alert keeps the others silent, unless they are more severe.
group by (${PROGRAM}, controller, ${KEPT}) (
  ALERTS{alertname=~"${CAUSES}", severity!="info"}
  or group by (${PROGRAM}, ${KEPT}) (
    ALERTS{alertname=~"${OF_PROGRAM}", severity!="info"}
  )
  or group by (cluster, target, ${KEPT}) (${relabel(`ALERTS{alertname=~"${OF_SIDECAR}|StalewatchCacheNeverSynced|${NOT_ANSWERING}", severity!="info"}`, ["program", "$1", "target", "(.+)"], ...PROGRAM_OF_CAUSE, ["target", "$1", "program", "(.+)"])}
  ) * on (cluster, target) group_left (namespace, program, controller) topk by (cluster, target) (1,
    ${UNIQUE_ALIASES}
  )
  or group by (${PROGRAM}) (${NAMES}) * on (cluster) group_left (${KEPT}) group by (cluster, ${KEPT}) (
    ALERTS{alertname="StalewatchApiServerStale", alertstate="firing", severity="critical"}
  )
)`,
};

/** Selects the firing alerts in `REPORTED`. */
export function reported(...matchers: readonly string[]): string {
  return `${REPORTED}{${['alertstate="firing"', ...matchers].join(", ")}}`;
}

export const CRITICAL = 'severity="critical"';

/** Covers a controller by the alerts about itself, and about its whole program. */
export function controllerCovers(...matchers: readonly string[]): readonly Cover[] {
  return [
    [reported(...matchers), `${PROGRAM}, controller`],
    [`(${reported(...matchers, 'controller=""')}\nor ${firing(CONTROLLER_DOWN, "critical")})`, PROGRAM],
  ];
}
