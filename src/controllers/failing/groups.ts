import { pluralOf } from "../../cluster/sources/index.ts";
import { type ControllersReport, groupKeyOf } from "../report.ts";
import { failingObjectView, type JudgedObject } from "./judge.ts";

/** Returns the objects for a report, and their counts. If not all fit, each group still has its first object. */
export function failingFields(
  judged: readonly JudgedObject[],
  limit: number,
  now: number,
): Pick<ControllersReport, "failingObjects" | "failingGroups"> {
  const groups = [...Map.groupBy(judged, (one) => groupKeyOf({ ...one, resource: pluralOf(one.type) })).values()];
  const listed = new Set([...new Set([...groups.flatMap((group) => group.slice(0, 1)), ...judged])].slice(0, limit));
  return {
    failingObjects: judged.filter((one) => listed.has(one)).map((one) => failingObjectView(one, now)),
    failingGroups: groups.map((group) => {
      const { type, reason, state, silencedUntil, isOperatorProblem } = group[0] as JudgedObject;
      return {
        kind: type.kind,
        resource: pluralOf(type),
        reason,
        state,
        ...(silencedUntil !== undefined && { silencedUntil }),
        ...(isOperatorProblem && { isOperatorProblem }),
        count: group.length,
      };
    }),
  };
}
