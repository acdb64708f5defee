// Names programs as rules/identity.ts does, but from scraped metrics alone.
//
// Flux's six controllers share one scrape job, so each is named after its workload, while an operator with a job of its own keeps the
// job's name. That decision is expensive, so only one query of the table makes it. The others identify a row by `program_id`, which
// always prefers the workload.
import {
  copyLabel,
  INSTANCE,
  JOB,
  LEADER,
  PROGRAM_INFO,
  relabel,
  withExportedName,
  WORKLOAD_OF_POD,
} from "../alerting/index.ts";
import { PROCESS, SIDECAR } from "./panels.ts";

/** The labels that identify a row of the table. */
export const ROW = "cluster, program_id";

/** As in the rules, a dead program is remembered for a day. */
export const MEMORY = "1d";

/** Selects the series that existed within `window`. */
export function seenWithin(window: string, selector: string): string {
  return `last_over_time(${selector}[${window}])`;
}

/** Keeps one series for each process, and adds the `workload` label. */
export function withWorkload(series: string): string {
  return relabel(`group by (${INSTANCE}, pod) (${series})`, WORKLOAD_OF_POD);
}

/** Has one series for each process, with the value 1. It has the name that the process exports in `program`, or else its `workload`. */
export function identify(exported: string, processes: string): string {
  return `topk by (${INSTANCE}) (1, ${withExportedName(exported)} or 0 * ${withWorkload(processes)}) ^ 0`;
}

/** Sets the label `name` to the last of these labels that a series has. */
function namedAfter(series: string, ...labels: readonly string[]): string {
  return relabel(series, ...labels.map((label) => copyLabel(label, "name")));
}

/** Sets `program` in the result of `identify`. `neighbors` selects the processes that make a job a shared one, whatever the Pod filter says. */
export function withProgramName(identified: string, neighbors: string): string {
  // The `unless` drops the processes without a workload.
  const workloads = `group by (${JOB}, workload) (${withWorkload(neighbors)}) unless on (workload) vector(1)`;
  const inSharedJobs = `${namedAfter(identified, "job", "workload", "program")} and on (${JOB}) count by (${JOB}) (${workloads}) > 1`;
  const named = `topk by (${INSTANCE}) (1, 2 * (${inSharedJobs}) or ${namedAfter(identified, "job", "program")}) ^ 0`;
  return relabel(named, copyLabel("name", "program"));
}

const INFO = `${PROGRAM_INFO}{${PROCESS}}`;
const QUEUES = `workqueue_adds_total{${PROCESS}}`;

export const FAILED_SCRAPES: string = `up{${PROCESS}} == 0`;

function signsWithin(window: string): string {
  // A controller-runtime standby has no queues.
  return [QUEUES, `${LEADER}{${PROCESS}}`].map((sign) => seenWithin(window, sign)).join(" or ");
}

/** Adds the `program_id` label, and in `name` the id without its namespace. */
function withIds(identified: string): string {
  const ids = `label_join(${namedAfter(identified, "job", "workload", "program")}, "program_id", "/", "namespace", "name")`;
  return relabel(ids, ["program_id", "$1", "program_id", "/?(.+)"]);
}

/** Identifies the selected processes that existed within `window`. */
export function programIds(window: string): string {
  return withIds(identify(seenWithin(window, INFO), signsWithin(window)));
}

/**
 * Identifies the processes that get a row: those that we remember, and the targets that are down. Within a day, a process may be renamed, or
 * another program's pod may get its address, so what is scraped now has the higher value.
 */
export const KNOWN_PROCESSES: string = withIds(
  `topk by (${INSTANCE}) (1, ${[
    withExportedName(`2 * ${INFO} or ${seenWithin(MEMORY, INFO)}`),
    `0.5 * ${withWorkload(`${QUEUES} or ${FAILED_SCRAPES}`)}`,
    `0 * ${withWorkload(signsWithin(MEMORY))}`,
  ].join(" or ")}) ^ 0`,
);

/** Adds `program_id` to series with the labels of a process. It drops the sidecar's, which in an operator's pod would pass for a replica. */
export function withProgramId(series: string, ids: string = programIds("5m")): string {
  return `((${series}) unless on (cluster, job, instance) ${SIDECAR}) * on (${INSTANCE}) group_left (program_id) ${ids}`;
}

/**
 * Adds `program_id` to the sidecar's series, by their `program` label. A name that doesn't fit exactly one scraped program is its own id.
 * `own` selects a series with each name that may get such a row.
 */
export function withIdOfName(series: string, own: string): string {
  const names = `group by (${ROW}, program) (${relabel(programIds(MEMORY), copyLabel("name", "program"))})`;
  const unique = `${names} and on (cluster, program) count by (cluster, program) (${names}) == 1`;
  const ownIds = relabel(`group by (cluster, program) (${own})`, copyLabel("program", "program_id"));
  return `(${series}) * on (cluster, program) group_left (program_id) topk by (cluster, program) (1, 2 * (${unique}) or ${ownIds}) ^ 0`;
}
