// Picks the cause of a problem among the evidence, and builds the sentence.
import { oneLine } from "../../../runtime/base/index.ts";
import { keyOf } from "../../../runtime/kube/index.ts";
import { noAnswer } from "../../checks/index.ts";
import { changes, type LogLine } from "../../findings/index.ts";
import type { Problem } from "../problems/problem.ts";
import type { Process } from "../process/processes.ts";
import { typeOf } from "../process/workloads.ts";
import { belongsTo, type Evidence, ranked } from "./evidence.ts";
import type { Explanation } from "./explanation.ts";
import { logStep } from "./pods.ts";
import type { Program } from "./program.ts";
import { explainReports } from "./refusal-text.ts";
import type { Report } from "./report.ts";

/** A problem with the evidence of its cause. */
export interface Explained {
  readonly problem: Problem;
  readonly cause?: Evidence;
  /** The line of the log that shows the cause. */
  readonly line?: LogLine | undefined;
}

export function needsCause({ check, severity, cause, dependsOnOther }: Problem): boolean {
  if (check !== noAnswer.id || dependsOnOther || cause === "scaled-to-zero" || cause === "not-installed") return false;
  return severity !== "info";
}

export function withCause(problem: Problem, all: readonly Evidence[], program: Program): Explained {
  const subjects = new Set(problem.waiting?.assessment.due.map(({ object }) => keyOf(object.metadata)));
  const trouble = { since: Date.parse(problem.since ?? "") || 0, subjects };
  const fitting = ranked(all.filter((evidence) => belongsTo(trouble, evidence)));
  const [cause] = fitting;
  if (!cause) return { problem: withLogStep(problem, program) };
  const { cause: name = problem.cause, text, line, ...rest } = explanationOf(cause, fitting, program.process);
  return {
    problem: { ...problem, ...rest, message: oneLine(`${problem.message}: ${text}`), cause: name },
    cause,
    line,
  };
}

/** The others may confirm a refusal. */
export function explanationOf(
  cause: Evidence,
  others: readonly Evidence[],
  process: Process,
): Explanation & { readonly line: LogLine | undefined } {
  const { says, line } = cause;
  if (!("refusal" in says)) return { ...says, line };
  const reports = others.flatMap((other): Report | [] => ("refusal" in other.says ? other.says : []));
  const confirming = others.find((other) => other.line && isSameRefusal(other, says));
  const explanation = explainReports([says, ...reports], process);
  const text = says.after === undefined ? explanation.text : `${says.after}, and ${explanation.text}`;
  return { ...explanation, text, line: line ?? confirming?.line };
}

export function isSameRefusal({ says }: Evidence, other: Evidence["says"]): boolean {
  return "refusal" in says && "refusal" in other && says.refusal.cause === other.refusal.cause;
}

/** Without a cause, the first step reads the log. */
function withLogStep(problem: Problem, { process: { workload, stoppedAt }, pods }: Program): Problem {
  if (!workload || !pods.log) return problem;
  const read = logStep(workload, pods, "Read its log.");
  if (stoppedAt === undefined) return problem.next.length === 0 ? { ...problem, next: [read] } : problem;
  return { ...problem, next: [read, changes.restartWorkload(workload.object, typeOf(workload), "If it does nothing")] };
}
