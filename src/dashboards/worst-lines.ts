// The graphs that must stay cheap and readable in a fleet. Prometheus chooses ten lines and looks up the names of
// programs once for the whole time range, because `@ end()` makes both the same at every step.
import { INSTANCE, JOB, jobAsName, PROGRAM, PROGRAM_INFO, withExportedName } from "../alerting/index.ts";
import { CLUSTER, MAX_LINES, type PanelQuery, SIDECAR } from "./panels.ts";

/** Selects every series that existed in the time range. */
export function everSeen(selector: string): string {
  return `last_over_time(${selector}[$__range] @ end())`;
}

/** The highest value of each series in the time range. */
export function highestEver(series: string): string {
  return `max_over_time((${series})[$__range:$__interval] @ end())`;
}

/** Keeps the series whose labels `by` have the ten highest scores. */
export function worstOf(series: string, by: string, scores: string = highestEver(series)): string {
  return `(${series}) and on (${by}) topk(${MAX_LINES}, max by (${by}) (${scores}))`;
}

export interface WorstLines {
  /** One for each process and each value of `by`. */
  readonly series: string;
  /** The labels of a line, besides those of its program. */
  readonly by?: string;
  /** How the replicas of a program are combined. */
  readonly replicas: "sum" | "max" | "min";
  /** Higher is worse. Defaults to the peak of `series`. */
  readonly scores?: string;
  /** A selector that matches every process in `series`. Defaults to its work queues. */
  readonly processes?: string;
}

function listOf(...labels: readonly (string | undefined)[]): string {
  return labels.filter(Boolean).join(", ");
}

/** Returns a line for each of the ten worst, without the sidecar's own. It ranks scrape jobs, so that a line continues after a rollout. */
export function worstLines(lines: WorstLines): PanelQuery {
  const { series, by, replicas, scores = highestEver(series) } = lines;
  const { processes = `workqueue_adds_total{${CLUSTER}}` } = lines;
  const exceptSidecars = `unless on (cluster, job, instance) ${everSeen(SIDECAR)}`;
  const worst = worstOf(series, listOf(JOB, by), `(${scores}) ${exceptSidecars}`);
  // An exported name has the value 1, so it wins.
  const exported = withExportedName(everSeen(`${PROGRAM_INFO}{${CLUSTER}}`));
  const names = `topk by (${INSTANCE}) (1, ${exported} or ${jobAsName(`0 * ${everSeen(processes)} ${exceptSidecars}`)})`;
  const named = `(${worst}) * on (${INSTANCE}) group_left (program) ${names} ^ 0`;
  // Two scrapes of one process must not add up.
  const ofProcesses = replicas === "sum" ? `max by (${listOf(PROGRAM, by, "instance")}) (${named})` : named;
  return { expr: `${replicas} by (${listOf(PROGRAM, by)}) (${ofProcesses})`, isBounded: true };
}

/** Multiplies the rate of a query by 60. */
export function eachMinute(query: PanelQuery): PanelQuery {
  return { ...query, expr: `60 * ${query.expr}` };
}
