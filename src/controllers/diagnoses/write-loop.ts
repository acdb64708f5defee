import { omitUndefined, oneLine } from "../../library/base/index.ts";
import { noAnswer, writeLoop } from "../../checks/index.ts";
import { rfc3339, type Severity } from "../../cluster/findings/index.ts";
import type { ProfiledType } from "../../cluster/profiles/index.ts";
import type { WriteLoop } from "../followed/write-loops.ts";
import { objectText, stepFor } from "../followed/object-text.ts";
import type { ControllerProcess } from "../process/processes.ts";
import type { ControllerProblem } from "./problem.ts";
import { keyOf } from "../../library/kube/index.ts";
import { explainCause } from "../causes/cause.ts";
import { type CauseEvidence, rankEvidence } from "../causes/evidence.ts";
import { causeMessages, type ExplainedProblem } from "./with-cause.ts";

/** Returns the problem for an object that is rewritten in a loop, by one program or by several that fight over it. */
export function loopProblem(
  type: ProfiledType,
  loop: WriteLoop,
  severity: Severity,
  until: string | undefined,
): ControllerProblem {
  const { object, managers, isFight, sinceMs } = loop;
  const names = oneLine(managers.join(" and "));
  const which = objectText(type.kind, object);
  const message = isFight
    ? `${names} fight over ${which}`
    : `${which} is being rewritten in a loop${names && ` by field manager${managers.length > 1 ? "s" : ""} ${names}`}`;
  return {
    check: writeLoop.id,
    reason: isFight ? "WriterFight" : "WriteLoop",
    severity,
    since: rfc3339(sinceMs),
    message,
    cause: null,
    next: [stepFor(type, object, "Find the field that changes.", "get")],
    ...omitUndefined({ silencedUntil: until }),
  };
}

/** A loop writes constantly, so a refusal can only be its cause if it was seen within this time. */
const REFUSED_WITHIN_MS = 3 * 60_000;

/**
 * Reports a write loop as a refused request, if that's what drives it.
 *
 * Suppose that a controller isn't allowed to create a Secret. It writes the error to the status, which triggers another
 * reconcile, and so on. The loop is only a symptom, so we report the missing permission instead.
 */
export function explainLoop(
  problem: ControllerProblem,
  loops: readonly WriteLoop[],
  evidence: readonly CauseEvidence[],
  process: ControllerProcess,
  now: number,
): ExplainedProblem {
  const keys = new Set(loops.filter(({ isFight }) => !isFight).map(({ object }) => keyOf(object.metadata)));
  const refusals = rankEvidence(evidence).filter(({ report, about, lastAt }) => {
    const namesObject = typeof about !== "string" && about.some((key) => keys.has(key));
    return report !== undefined && namesObject && now - lastAt <= REFUSED_WITHIN_MS;
  });
  const [cause] = refusals;
  if (!cause) return { problem };
  const { line, ...explanation } = explainCause(cause, refusals, process);
  const refused: ControllerProblem = {
    ...problem,
    check: noAnswer.id,
    reason: "RequestRefused",
    ...causeMessages("Its requests keep failing", explanation),
    cause: explanation.cause ?? null,
    next: explanation.next,
  };
  return { problem: refused, cause, line };
}
