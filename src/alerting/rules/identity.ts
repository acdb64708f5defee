// Tells programs apart. Every alert about a program joins its series with `NAMES`.
//
// Flux's six controllers share the scrape job "flux-system/flux". If that job were the program, five healthy pods would make up for a
// dead one. So each is named after its workload, such as "source-controller", while an operator with a job of its own keeps the job's name.
import {
  INSTANCE,
  JOB,
  jobAsName,
  LEADER,
  PROGRAM_IN_JOB,
  PROGRAM_INFO,
  RECONCILES,
  withExportedName,
  WORKERS,
  WORKLOAD_OF_POD,
} from "../definitions.ts";
import { LONGEST_WAIT, OWN_STATE } from "../own-staleness.ts";
import { copyLabel, promql, relabel } from "../promql.ts";
import type { RuleGroup } from "./definition.ts";
import { last } from "./lost-scrapes.ts";

export const PROCESSES = "instance:stalewatch_internal_process:time";
export const SHARED_JOBS = "job:stalewatch_internal_shared:group";
export const NAMES = "instance:stalewatch_internal_program:info";
export const LAST_SEEN = "instance:stalewatch_internal_seen:max1d";
const SEEN = "instance:stalewatch_internal_seen:timestamp";

export const READ_WAITS = "controller_runtime_client_consistency_wait_duration_seconds";

/** The labels of an alert about a program. Alertmanager groups by `program_id`, which the sidecar's alerts get from program-ids.ts. */
export const ABOUT_PROGRAM: string = `${PROGRAM_IN_JOB}, program_id`;
/** The labels of an alert about one controller. */
export const CONTROLLER: string = `${ABOUT_PROGRAM}, controller`;
/** Enough of those labels to match two such series, because `program_id` contains the namespace. */
export const SAME_CONTROLLER = "cluster, job, program_id, controller";

/** Names the program of an alert in a text. */
export const PROGRAM_NAME = "{{ $labels.program }}{{ with $labels.namespace }} in {{ . }}{{ end }}";

/** Keeps the series of the alert's program, in a query for `lookUp`. They need the labels of a process. */
export function ofAlerted(expr: string): string {
  return `${expr} and on (${INSTANCE}) ${NAMES}{cluster=%q, namespace=%q, program=%q}`;
}

/** Adds the `program` and `program_id` labels to an operand. */
export function withProgram(operand: string): string {
  return `${operand}\n  * on (${INSTANCE}) group_left (program, program_id) ${NAMES}`;
}

/** Like `withProgram`, for a match that only needs `program_id`. */
export function withProgramId(operand: string): string {
  return `${operand}\n  * on (${INSTANCE}) group_left (program_id) ${NAMES}`;
}

/** Aggregates an operand over the processes of each program. `labels` are kept too. */
export function perProgram(operator: "sum" | "max" | "group", operand: string, ...labels: readonly string[]): string {
  return promql`${operator} by (${[ABOUT_PROGRAM, ...labels].join(", ")}) (\n  ${withProgram(operand)}\n)`;
}

/** Each alert about a program needs one of these. Users drop metrics, so no single one is enough. */
const SIGNS_OF_CONTROLLERS: readonly string[] = [
  WORKERS,
  RECONCILES,
  LEADER,
  "workqueue_depth",
  "workqueue_adds_total",
  "workqueue_longest_running_processor_seconds",
  `${READ_WAITS}_count`,
  OWN_STATE,
  LONGEST_WAIT,
  "stalewatch_reconciles_total",
  "stalewatch_list_failures_total",
  "stalewatch_watch_restarts_total",
  "stalewatch_relists_total",
];

const WITH_SIGNS: string = promql`group by (${INSTANCE}, pod) (
  ${SIGNS_OF_CONTROLLERS.join("\nor ")}
)`;

const PODS: string = promql`time() * (
  ${relabel(`group by (${INSTANCE}, pod, program) (${withExportedName(PROGRAM_INFO)})`, copyLabel("program", "exported"))}
  or ${jobAsName(WITH_SIGNS)}
    unless on (${INSTANCE}) ${PROGRAM_INFO}
)
or max by (${INSTANCE}, pod) (up == 0)`;

/** A shared job matches both branches, and the first one wins because its value is higher. */
const LATEST: string = promql`topk by (${INSTANCE}) (1,
  ${relabel(`${last(PROCESSES)} > 0`, copyLabel("name", "program"))}
    and on (${JOB}) ${SHARED_JOBS}
  or max without (workload) (${last(PROCESSES)}) - 1 > 0
)`;

/** Without a namespace, the id is only the name. */
const WITH_IDS: string = promql`label_replace(label_join(
  ${LATEST},
  "program_id", "/", "namespace", "name"), "program_id", "$1", "program_id", "/?(.+)")`;

export const identityRules: RuleGroup = {
  name: "stalewatch.programs",
  records: {
    [PROCESSES]: `# The processes that run controllers, with the time as their value, and the targets that are down, with 0.
# The workload comes from the pod's name. "name" is the exported name, or else the workload, or else the scrape job.
${relabel(PODS, WORKLOAD_OF_POD, copyLabel("program", "name"), copyLabel("workload", "name"), copyLabel("exported", "name"))}`,
    [SHARED_JOBS]: `# The scrape jobs that cover several workloads with controllers. The rule keeps its own last value, so that a
# program isn't renamed when its neighbor is gone. A job is forgotten after a day without any such workload.
group by (${JOB}) (
  count by (${JOB}) (group by (${JOB}, workload) (${PROCESSES}{workload!=""} > 0)) > 1
  or last_over_time(${SHARED_JOBS}[1d])
    and on (${JOB}) ${PROCESSES}
)`,
    [NAMES]: promql`# The program that each process belongs to: the name that it exports, or its workload in a shared job, or else its
# job. program_id always prefers the workload to the job, so two jobs that scrape one pod agree on it. A process is
# forgotten when its scrape target is removed, or when its metrics have been missing for 5 minutes.
${WITH_IDS} ^ 0
unless on (${INSTANCE}) (${last("up")} unless on (${INSTANCE}) up)`,
    [SEEN]: `# The processes that use controller-runtime or a Stalewatch library, except the sidecar. The value is the time.
time() * ${NAMES} and on (${INSTANCE}) (
  ${PROGRAM_INFO}
  or ${WORKERS}
    unless on (${INSTANCE}) stalewatch_check_threshold_seconds
)`,
    [LAST_SEEN]: `# When each such process was last seen within a day, under its latest name.
topk by (${INSTANCE}) (1, last_over_time(${SEEN}[1d]))`,
  },
  alerts: [],
};
