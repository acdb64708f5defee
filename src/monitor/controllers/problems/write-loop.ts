import { omitUndefined, oneLine } from "../../../runtime/base/index.ts";
import { writeLoop } from "../../checks/index.ts";
import { rfc3339, type Severity } from "../../findings/index.ts";
import type { ProfiledType } from "../../profiles/index.ts";
import type { Loop } from "../followed/write-loops.ts";
import { nameOf, stepFor } from "../followed/object-text.ts";
import type { Problem } from "./problem.ts";

/** Returns the problem for an object that is rewritten in a loop, by one program or by several that fight over it. */
export function loopProblem(type: ProfiledType, loop: Loop, severity: Severity, until: string | undefined): Problem {
  const { object, managers, isFight, sinceMs } = loop;
  const names = oneLine(managers.join(" and "));
  const which = nameOf(type.kind, object);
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
