// Picks the best evidence for a controller's problem, and adds its text to the message. Its steps replace those of the problem.
import { omitUndefined, oneLine } from "../../../runtime/base/index.ts";
import { noAnswer } from "../../checks/index.ts";
import type { QuotedLogLine } from "../../findings/index.ts";
import { explanationOf } from "../causes/cause.ts";
import { causesOf, type Evidence, troubleOf } from "../causes/evidence.ts";
import type { Explanation } from "../causes/explanation.ts";
import { logStep } from "../causes/pods.ts";
import type { Program } from "../causes/program.ts";
import { restartStep } from "../process/workloads.ts";
import type { Problem } from "./problem.ts";

/** A problem with the evidence of its cause. */
export interface Explained {
  readonly problem: Problem;
  readonly cause?: Evidence;
  /** The line of the log that shows the cause. */
  readonly line?: QuotedLogLine | undefined;
}

export function needsCause({ check, severity, cause, dependsOnOther }: Problem): boolean {
  if (check !== noAnswer.id || dependsOnOther || cause === "scaled-to-zero" || cause === "not-installed") return false;
  return severity !== "info";
}

export function withCause(problem: Problem, all: readonly Evidence[], program: Program): Explained {
  const trouble = troubleOf(
    Date.parse(problem.since ?? "") || 0,
    problem.waiting?.assessment.due ?? [],
    program.byType,
  );
  const fitting = causesOf(trouble, all);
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

/** Without a cause, the first step reads the log. */
function withLogStep(problem: Problem, { process: { workload, stoppedAt }, pods }: Program): Problem {
  if (!workload || !pods.log) return problem;
  const read = logStep(workload, pods, "Read its log.");
  if (stoppedAt === undefined) return problem.next.length === 0 ? { ...problem, next: [read] } : problem;
  return { ...problem, next: [read, restartStep(workload, "If it does nothing")] };
}
