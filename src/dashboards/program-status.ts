// What the queries about a program's status have in common. Each returns a rank, and Grafana shows the words of a program's highest one.
//
// When a watch dies, the library reports a stalled cache, its reconciles start to skip, and two alerts fire. All of these are about one
// row, and the stalled cache has the highest rank, because it is the cause. The alerts are one source among four, so the row is there
// without any rules.
import { copyLabel, relabel, withLabel } from "../alerting/index.ts";
import { FILLER, REASON_FILLER, type StatusSeverity } from "./problem-words.ts";
import { ROW } from "./program-names.ts";

/** The rows of problems that belong to no program. */
export const API_SERVER = "API server";
export const STALEWATCH = "Stalewatch";

/** The lowest rank of each severity. Within one, causes get up to 99 more, so that they come before their symptoms. */
export const RANKS: Readonly<Record<StatusSeverity, number>> = {
  ok: 0,
  info: 100,
  pending: 200,
  warning: 300,
  critical: 400,
};

/** Turns series into candidates for a row's status. */
export function candidate(severity: StatusSeverity, precedence: number, problem: string, series: string): string {
  return withLabel("status", `${severity}:${problem}`, `0 * (${series}) + ${RANKS[severity] + precedence}`);
}

/**
 * Keeps the highest candidate of each row. Its `why` label selects the explanation, by its `reason` or else its problem, and names the
 * affected cache or controller. A `message` from the sidecar is shown as it is.
 */
export function highest(candidates: string, ...labels: readonly string[]): string {
  const keyed = relabel(
    `topk by (${ROW}) (1, ${candidates})`,
    ["key", "$1", "status", ".*:(.*)"],
    copyLabel("reason", "key"),
    ["padding", REASON_FILLER, "reason", ".+"],
    ["part", "$1: ", "controller", "(.+)"],
    ["part", "$1 cache: ", "resource", "(.+)"],
  );
  const explained = relabel(
    `label_join(${keyed}, "why", "|", "key", "part", "padding")`,
    ["why", `$1${FILLER}`, "why", "(.+)"],
    // A space keeps the column in place while all is well.
    ["why", " ", "status", "ok:.+"],
    copyLabel("message", "why"),
  );
  return `max by (${[ROW, "status", "why", ...labels].join(", ")}) (${explained})`;
}
