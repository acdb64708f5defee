// Picks the cause of a problem among the evidence, and builds the sentence.
import { omitUndefined, oneLine } from "../../../runtime/base/index.ts";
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
  const { line, ...explanation } = explanationOf(cause, fitting, program.process);
  const { cause: name = problem.cause, next, ruledOut, notChecked, isRemark } = explanation;
  const severity = isRemark ? "info" : problem.severity;
  const rest = { next, severity, ...omitUndefined({ ruledOut, notChecked }) };
  return {
    problem: { ...problem, ...rest, ...messagesOf(problem.message, explanation), cause: name },
    cause,
    line,
  };
}

export function messagesOf(
  start: string,
  { text, textWithoutLog }: Explanation,
): Pick<Problem, "message" | "messageWithoutLog"> {
  return {
    message: oneLine(`${start}: ${text}`),
    ...(textWithoutLog !== undefined && { messageWithoutLog: oneLine(`${start}: ${textWithoutLog}`) }),
  };
}

const WITHOUT_NAMES: Readonly<Record<Report["refusal"]["cause"], string>> = {
  forbidden: "its log says that it lacks a permission",
  denied: "its log says that it lacks a permission",
  "webhook-failed": "its log says that the API server cannot call a webhook",
  "type-not-served": "its log says that it needs a type that the API server does not serve",
};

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
  const start = says.after === undefined ? "" : `${says.after}, and `;
  const quoted = line ?? confirming?.line;
  const withoutLog = quoted && { textWithoutLog: `${start}${WITHOUT_NAMES[says.refusal.cause]}` };
  return { ...explanation, text: `${start}${explanation.text}`, ...withoutLog, line: quoted };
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
