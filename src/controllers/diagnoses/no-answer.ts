// Builds the `no-answer` problem for a controller that leaves objects waiting. rateWaits() decides the severity and the
// cause, and this file writes the message.
//
// The message follows the pattern of the waits. A controller that handles newer objects but skips one has a different
// fault from one that is merely slow, or one that does nothing at all. If the objects depend on another controller that
// has stopped, we name that one as the cause, unless this controller has stopped too.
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

/** Returns a problem if objects of one type have waited past their threshold. Its message describes the oldest. */
export function noAnswerProblem(given: WaitsOfType, context: QueryContext): ControllerProblem | undefined {
  const { objects, row, assessment, dependency } = given;
  const { type } = objects.waits;
  const [oldest] = assessment.due;
  const { now } = context;
  if (!oldest) return undefined;
  const { severity, cause, remark, next, isOwnFault, isUnproven = false } = rateWaits(given, context);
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
    waiting: { type, assessment, isAboutObjects: !isOwnFault && !blamedDependency, isUnproven },
    dependsOnOther: blamedDependency !== undefined,
    ...causeOfController({ stoppedDependency: blamedDependency?.name, lease: isOwnFault ? leaseFinding : undefined }),
    ...omitUndefined({ silencedUntil: until }),
  };
}

/** Names the failing condition without quoting its text, because the message ends up in a metric label. */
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
