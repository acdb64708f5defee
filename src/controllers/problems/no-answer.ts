import { omitUndefined, oneLine } from "../../library/base/index.ts";
import { noAnswer } from "../../checks/index.ts";
import { causeOfController, rfc3339 } from "../../cluster/findings/index.ts";
import { countedFrom, type ProfiledType, type Wait } from "../../cluster/profiles/index.ts";
import type { WaitAssessment } from "../followed/assess.ts";
import { objectsOf } from "../process/diagnosis.ts";
import { objectText } from "../followed/object-text.ts";
import { type ControllerProblem, silencedUntil, timeText } from "./problem.ts";
import { type WaitsOfType, rateWaits } from "./severity.ts";
import type { QueryContext } from "../row.ts";

/** Returns the problem of a controller that leaves objects of one type waiting past their threshold, with a message on the oldest. */
export function noAnswerProblem(given: WaitsOfType, context: QueryContext): ControllerProblem | undefined {
  const { objects, row, assessment, dependency } = given;
  const { type } = objects.waits;
  const [oldest] = assessment.due;
  const { now } = context;
  if (!oldest) return undefined;
  const { severity, cause, remark, next, isOwnFault } = rateWaits(given, context);
  if (severity === undefined) return undefined;
  const { leaseFinding, stoppedAt } = row.process;
  const blamedDependency = stoppedAt === undefined ? dependency : undefined;
  const { silencedUntilMs: untilMs } = assessment;
  const until = untilMs === undefined ? silencedUntil(objectsOf(row.process), noAnswer.id, now) : rfc3339(untilMs);
  return {
    check: noAnswer.id,
    reason: oldest.reason,
    severity,
    since: rfc3339(oldest.sinceMs),
    message: oneLine(`${describeWaits(type, assessment, oldest, now)}${reportRemark(oldest)}${remark}`),
    cause,
    next: isOwnFault || blamedDependency ? next : [],
    waiting: { type, assessment, isAboutObjects: !isOwnFault && !blamedDependency },
    dependsOnOther: blamedDependency !== undefined,
    ...causeOfController({ stoppedDependency: blamedDependency?.name, lease: isOwnFault ? leaseFinding : undefined }),
    ...omitUndefined({ silencedUntil: until }),
  };
}

/** Only a next step quotes the text of the condition, because a message becomes the label of a metric. */
function reportRemark({ report }: Wait): string {
  return report ? `, and ${objectText(report.type.kind, report.object)} reports ${report.error.condition}` : "";
}

function describeWaits(
  { kind, policy }: ProfiledType,
  { pattern, due }: WaitAssessment,
  oldest: Wait,
  now: number,
): string {
  const { rule, reason, detail, object } = oldest;
  const since = timeText(countedFrom(oldest), now);
  const which = `${objectText(kind, object)}${due.length > 1 ? " and others" : ""}`;
  const sentence = rule.describe(oldest, which, since);
  const others = pattern === "forgotten" ? ", although it has reconciled others" : "";
  if (reason === "WorkOverdue" || oldest.missedChanges !== undefined) return `${sentence}${others}`;
  if (reason === "DeletionWaiting" && detail) return sentence;
  if (pattern === "ignored") return `It has never touched ${which}, but has reconciled newer objects`;
  if (pattern === "slow")
    return `It is working, but ${which} ${due.length > 1 ? "have" : "has"} been waiting since ${since}`;
  // The row of a requested type already says which objects it has.
  const isWholeSilence = pattern === "silent" && due.length > 1 && policy.isRequested;
  return isWholeSilence ? describeSilence(due, oldest, now) : `${sentence}${others}`;
}

function describeSilence(due: readonly Wait[], { reason, object, sinceMs }: Wait, now: number): string {
  if (reason !== "RunOverdue") return `No response since ${timeText(sinceMs, now)}`;
  const lastMs = due.reduce((last, wait) => Math.max(last, wait.object.run?.lastAt ?? 0), 0);
  return `No ${object.run?.name} since ${timeText(lastMs || sinceMs, now)}`;
}
