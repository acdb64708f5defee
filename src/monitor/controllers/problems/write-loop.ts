import { omitUndefined, oneLine } from "../../../runtime/base/index.ts";
import { writeLoop } from "../../checks/index.ts";
import { rfc3339, type Severity } from "../../findings/index.ts";
import type { ProfiledType } from "../../profiles/index.ts";
import type { WriteLoop } from "../followed/write-loops.ts";
import { objectText, stepFor } from "../followed/object-text.ts";
import type { ControllerProblem } from "./problem.ts";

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
    : `${which} is rewritten in a loop${names && ` by ${names}`}`;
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
