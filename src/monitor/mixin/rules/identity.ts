// Tells programs apart. Every alert about a program joins its series with the one recording rule of this file.
import {
  INSTANCE,
  jobAsName,
  LEADER,
  PROGRAM_IN_JOB,
  PROGRAM_INFO,
  RECONCILES,
  withExportedName,
  WORKERS,
} from "../definitions.ts";
import { LONGEST_WAIT, OWN_STATE } from "../own-staleness.ts";
import { promql } from "../promql.ts";
import type { RuleGroup } from "./definition.ts";
import { last } from "./lost-scrapes.ts";

export const NAMES = "instance:stalewatch_internal_program:info";
export const READ_WAITS = "controller_runtime_client_consistency_wait_duration_seconds";

/** The labels of an alert about one controller. */
export const CONTROLLER: string = `${PROGRAM_IN_JOB}, controller`;

/** Names the program of an alert in a text. */
export const PROGRAM_NAME = "{{ $labels.program }}{{ with $labels.namespace }} in {{ . }}{{ end }}";
/** The label by which Alertmanager recognizes the alerts about one program. The sidecar's alerts get it from program-ids.ts. */
export const PROGRAM_ID: Readonly<Record<string, string>> = {
  program_id: "{{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.program }}",
};
/** Selects the program of an alert, in a query for `lookUp`. */
export const ALERTED = "cluster=%q, namespace=%q, program=%q";

/** Keeps the scraped series of the program of an alert, in a query for `lookUp`. */
export function ofAlerted(expr: string): string {
  return `${expr} and on (${INSTANCE}) ${NAMES}{${ALERTED}}`;
}

/** Adds the `program` label to an operand. */
export function withProgram(operand: string): string {
  return `${operand}\n  * on (${INSTANCE}) group_left (program) ${NAMES}`;
}

/** Aggregates an operand over the processes of each program. `labels` are kept too. */
export function perProgram(operator: "sum" | "max" | "group", operand: string, ...labels: readonly string[]): string {
  return promql`${operator} by (${[PROGRAM_IN_JOB, ...labels].join(", ")}) (\n  ${withProgram(operand)}\n)`;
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

const PROCESSES: string = promql`group by (${INSTANCE}) (\n  ${SIGNS_OF_CONTROLLERS.map(last).join("\nor ")}\n)`;

export const identityRules: RuleGroup = {
  name: "stalewatch.programs",
  records: {
    [NAMES]: promql`# The program that each process belongs to: the name that it exports, or else its scrape job. A process is
# forgotten when its scrape target is removed, or when its metrics have been missing for 5 minutes.
topk by (${INSTANCE}) (1, group by (${INSTANCE}, program) (
  ${withExportedName(last(PROGRAM_INFO))}
  or ${jobAsName(PROCESSES)}
    unless on (${INSTANCE}) ${last(PROGRAM_INFO)}
))
unless on (${INSTANCE}) (${last("up")} unless on (${INSTANCE}) up)`,
  },
  alerts: [],
};
