// Picks the evidence that best explains a controller's problem, and adds it to the message.
//
// Suppose that Widgets have been waiting since 09:00, and the operator's log shows a missing permission. The message
// then gains that cause, and the steps for restoring the permission replace the generic ones.
import { omitUndefined, oneLine } from "../../library/base/index.ts";
import { noAnswer } from "../../checks/index.ts";
import type { QuotedLogLine } from "../../cluster/findings/index.ts";
import { explainCause } from "../causes/cause.ts";
import { selectCauses, type CauseEvidence, problemScope, WEIGHTS } from "../causes/evidence.ts";
import type { CauseText } from "../causes/cause-text.ts";
import { logStep } from "../causes/pods.ts";
import type { ProgramFacts } from "../causes/program.ts";
import { restartStep } from "../process/workloads.ts";
import type { ControllerProblem } from "./problem.ts";

/** A problem with the evidence of its cause. */
export interface ExplainedProblem {
  readonly problem: ControllerProblem;
  readonly cause?: CauseEvidence;
  /** The line of the log that shows the cause. */
  readonly line?: QuotedLogLine | undefined;
}

export function needsCause({ check, severity, cause, dependsOnOther, waiting }: ControllerProblem): boolean {
  if (check !== noAnswer.id || dependsOnOther || cause === "scaled-to-zero" || cause === "not-installed") return false;
  return (waiting?.isUnproven ? waiting.assessment.severity : severity) !== "info";
}

export function withCause(
  problem: ControllerProblem,
  all: readonly CauseEvidence[],
  program: ProgramFacts,
): ExplainedProblem {
  const trouble = problemScope(
    Date.parse(problem.since ?? "") || 0,
    problem.waiting?.assessment.due ?? [],
    program.byType,
  );
  const isUnproven = problem.waiting?.isUnproven === true;
  const fitting = selectCauses(trouble, all).filter(({ kind }) => !isUnproven || WEIGHTS[kind] !== "suspicion");
  const [cause] = fitting;
  if (!cause) return { problem: withLogStep(problem, program) };
  const { line, ...explanation } = explainCause(cause, fitting, program.process);
  const { cause: name = problem.cause, next, ruledOut, notChecked } = explanation;
  const severity = isUnproven && WEIGHTS[cause.kind] === "proof" ? "warning" : problem.severity;
  const rest = { next, severity, ...omitUndefined({ ruledOut, notChecked }) };
  return {
    problem: { ...problem, ...rest, ...causeMessages(problem.message, explanation), cause: name },
    cause,
    line,
  };
}

export function causeMessages(
  start: string,
  { text, textWithoutLog }: CauseText,
): Pick<ControllerProblem, "message" | "messageWithoutLog"> {
  return {
    message: oneLine(`${start}: ${text}`),
    ...(textWithoutLog !== undefined && { messageWithoutLog: oneLine(`${start}: ${textWithoutLog}`) }),
  };
}

/** With no known cause, the best advice is to read the log. A running controller keeps any steps it already has. */
function withLogStep(
  problem: ControllerProblem,
  { process: { workload, stoppedAt }, pods }: ProgramFacts,
): ControllerProblem {
  if (!workload || !pods.log) return problem;
  const read = logStep(workload, pods, "Read its log.");
  if (stoppedAt === undefined) return problem.next.length === 0 ? { ...problem, next: [read] } : problem;
  return { ...problem, next: [read, restartStep(workload, "If it does nothing")] };
}
