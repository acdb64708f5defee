// Lists the failing objects in the table of problems, for reports and metrics.
import { compareText, omitUndefined } from "../../library/base/index.ts";
import { ageSeconds, type NextStep, rfc3339 } from "../../cluster/findings/index.ts";
import type { Problems } from "../../problems/index.ts";
import { stepForResource } from "../followed/object-text.ts";
import { type ControllersReport, type FailingObjectView, groupKeyOf } from "../report.ts";
import type { FailingObject } from "./failing-object.ts";

/** Times are wall time in milliseconds. */
export interface ListedFailure extends FailingObject, Pick<FailingObjectView, "state"> {
  readonly uid?: string;
  readonly sinceMs: number | undefined;
  /** Only while it can't be seen. */
  readonly lastSeenMs?: number | undefined;
}

/** Those that need attention come first, and finished runs last. */
const STATES: readonly ListedFailure["state"][] = ["critical", "warning", "info", "unknown", "pending", "finished"];

/** Returns the objects in the table and the `undated` ones, the most urgent and then the oldest first. */
export function listObjects(problems: Problems<FailingObject>, undated: readonly FailingObject[]): ListedFailure[] {
  const dated = problems.all().flatMap((problem): ListedFailure | [] => {
    const { id: uid, state, severity = "pending", sinceMs, seenMs, detail } = problem;
    if (!detail || detail.excuse === "waived" || state === "recovering" || state === "expired") return [];
    const lastSeenMs = problems.canSee(problem) ? undefined : seenMs;
    return { ...detail, uid, state: detail.excuse ?? severity, sinceMs, lastSeenMs };
  });
  const others = undated.map((one): ListedFailure => {
    return { ...one, state: one.excuse === "finished" ? one.excuse : "unknown", sinceMs: undefined };
  });
  return [...dated, ...others].sort(
    (a, b) => rank(a) - rank(b) || (a.sinceMs ?? 0) - (b.sinceMs ?? 0) || compareText(a.metadata.name, b.metadata.name),
  );
}

function rank({ state, silencedUntil }: ListedFailure): number {
  return 2 * STATES.indexOf(state) + Number(silencedUntil !== undefined);
}

/** Returns the objects for a report, and their counts. If not all fit, each group still has its first object. */
export function failingFields(
  all: readonly ListedFailure[],
  limit: number,
  now: number,
): Pick<ControllersReport, "failingObjects" | "failingGroups"> {
  const groups = [...Map.groupBy(all, groupKeyOf).values()];
  const listed = new Set([...new Set([...groups.flatMap((group) => group.slice(0, 1)), ...all])].slice(0, limit));
  return {
    failingObjects: all.filter((one) => listed.has(one)).map((one) => objectView(one, now)),
    failingGroups: groups.map((group) => {
      const { kind, resource, reason, state, silencedUntil, isOperatorProblem } = group[0] as ListedFailure;
      return { kind, resource, reason, state, ...flagsOf(silencedUntil, isOperatorProblem), count: group.length };
    }),
  };
}

function flagsOf(
  silencedUntil: string | undefined,
  isOperatorProblem: boolean | undefined,
): Pick<FailingObjectView, "silencedUntil" | "isOperatorProblem"> {
  return { ...omitUndefined({ silencedUntil }), ...(isOperatorProblem && { isOperatorProblem }) };
}

export function objectView(one: ListedFailure, now: number): FailingObjectView {
  const { kind, metadata, resource, controller, reason, message, state, sinceMs, lastSeenMs } = one;
  return {
    kind,
    namespace: metadata.namespace ?? "",
    name: metadata.name,
    resource,
    controller,
    reason,
    message,
    state,
    ...flagsOf(one.silencedUntil, one.isOperatorProblem),
    since: sinceMs === undefined ? null : rfc3339(sinceMs),
    ageSeconds: sinceMs === undefined ? null : ageSeconds(sinceMs, now),
    ...(lastSeenMs !== undefined && { lastSeenAt: rfc3339(lastSeenMs) }),
    ...(one.schedule && { lastRun: one.schedule.run }),
    next: [readStep(one), ...(one.remedy ?? [])],
  };
}

function readStep({ resource, metadata, schedule }: ListedFailure): NextStep {
  const text = schedule ? "Read the last failed run." : "Read its conditions and Events.";
  return stepForResource(resource, { ...metadata, name: schedule?.run ?? metadata.name }, text, "describe");
}
