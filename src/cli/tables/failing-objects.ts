// Prints the failing objects of a controllers report, grouped by type and reason.
import { oneLine, pluralize } from "../../library/base/index.ts";
import { type ControllersReport, type FailingGroupView, groupKeyOf, needsRepair } from "../../controllers/index.ts";
import { indented, renderTable } from "../output.ts";
import { duration, nextLines } from "./controller-texts.ts";

type Report = Pick<ControllersReport, "failingObjects" | "failingGroups">;

/** A list with more groups only counts the rest. */
const MAX_GROUPS = 20;

/** Returns a paragraph for each group, with up to `limit` of its objects. */
export function renderFailingObjects({ failingObjects, failingGroups }: Report, limit: number): readonly string[] {
  const byGroup = Map.groupBy(failingObjects, groupKeyOf);
  const paragraphs = failingGroups.slice(0, MAX_GROUPS).map((group) => {
    const shown = byGroup.get(groupKeyOf(group))?.slice(0, limit) ?? [];
    const rows = shown.map(({ namespace, name, ageSeconds, lastSeenAt, message }) => [
      namespace ? `${namespace}/${name}` : name,
      ageSeconds === null ? "unknown" : `>=${duration(ageSeconds)}`,
      lastSeenAt === undefined ? message : `${message} (last seen at ${lastSeenAt})`.trim(),
    ]);
    const lines = [
      ...(rows.length > 0 ? renderTable(["NAME", "AGE", "MESSAGE"], rows).trimEnd().split("\n") : []),
      ...(group.count > shown.length ? [`and ${group.count - shown.length} more: use -o json`] : []),
      ...nextLines(shown[0]?.next ?? []),
    ];
    return `${oneLine(headingOf(group))}:\n${indented(lines, "  ")}`;
  });
  const rest = countOf(failingGroups.slice(MAX_GROUPS));
  return [...paragraphs, ...(rest > 0 ? [`And ${pluralize(rest, "more failing object")}: use -o json\n`] : [])];
}

function headingOf({ kind, reason, state, count, silencedUntil, isOperatorProblem }: FailingGroupView): string {
  const objects = pluralize(count, `${kind} object`);
  if (state === "finished") return `${objects} ended with ${reason}`;
  if (state === "unknown") return `${objects} may be failing (${reason})`;
  const remarks = [
    silencedUntil === undefined ? state.replace("pending", "below the threshold") : "silenced",
    ...(isOperatorProblem ? ["probably the operator's problem"] : []),
  ];
  return `${objects} ${count === 1 ? "is" : "are"} failing with ${reason} (${remarks.join(", ")})`;
}

/** Returns a clause such as "3 objects are failing", or undefined if none needs attention. */
export function summarizeFailing({ failingGroups }: Report): string | undefined {
  const count = countOf(failingGroups.filter(needsRepair));
  return count > 0 ? `${pluralize(count, "object")} ${count === 1 ? "is" : "are"} failing` : undefined;
}

function countOf(groups: readonly FailingGroupView[]): number {
  return groups.reduce((sum, { count }) => sum + count, 0);
}
