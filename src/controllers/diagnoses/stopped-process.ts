import { omitUndefined, oneLine } from "../../library/base/index.ts";
import { noAnswer } from "../../checks/index.ts";
import { causeOfController, rfc3339, severityAt } from "../../cluster/findings/index.ts";
import type { ProgramFacts } from "../causes/program.ts";
import { thresholdsOf } from "../followed/assess.ts";
import { describeStop, diagnose, objectsOf } from "../process/diagnosis.ts";
import type { ControllerProcess } from "../process/processes.ts";
import { type ControllerProblem, silencedUntil } from "./problem.ts";
import { rateStop } from "./severity.ts";
import type { ExplainedProblem } from "./with-cause.ts";
import type { QueryContext } from "../row.ts";

/** Returns the problem of a controller without a leader or a ready pod, once that has reached its threshold, even if nothing waits. */
export function stopProblem(process: ControllerProcess, context: QueryContext): ControllerProblem | undefined {
  const severity = rateStop(process, context);
  const { stoppedAt, leaseFinding, state } = process;
  if (severity === undefined || stoppedAt === undefined) return undefined;
  const { cause, next } = diagnose(process, undefined);
  const until = silencedUntil(objectsOf(process), noAnswer.id, context.now);
  return {
    check: noAnswer.id,
    reason: state === "not-running" ? "NotRunning" : "NoLeader",
    severity,
    since: rfc3339(stoppedAt),
    message: oneLine(describeStop(process)),
    cause,
    next,
    ...causeOfController({ lease: leaseFinding }),
    ...omitUndefined({ silencedUntil: until ?? leaseFinding?.silencedUntil }),
  };
}

/**
 * Makes a warning critical if we know what has stopped the operator, even if no object is waiting: it keeps crashing, or
 * the API server refuses a request that it needs to start. A pod that is merely missing may just be moving to another node.
 */
export function withSeverityOfCause(
  { problem, cause }: ExplainedProblem,
  { process, pods }: ProgramFacts,
  { now, thresholds }: QueryContext,
): ControllerProblem {
  const { workload, link, stoppedAt } = process;
  const since = pods.loopsSince ?? (cause?.report ? stoppedAt : undefined);
  if (problem.check !== noAnswer.id || problem.severity !== "warning") return problem;
  if (since === undefined || !workload || link?.isGuess) return problem;
  const isDue = severityAt(now - since, thresholdsOf(workload.object, noAnswer, thresholds)) === "critical";
  return isDue ? { ...problem, severity: "critical" } : problem;
}
