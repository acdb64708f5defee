import { omitUndefined, oneLine } from "../../library/base/index.ts";
import { noAnswer } from "../../checks/index.ts";
import { causeOfController, rfc3339 } from "../../cluster/findings/index.ts";
import { describeStop, diagnose, objectsOf } from "../process/diagnosis.ts";
import type { ControllerProcess } from "../process/processes.ts";
import { type ControllerProblem, silencedUntil } from "./problem.ts";
import { rateStop } from "./severity.ts";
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
