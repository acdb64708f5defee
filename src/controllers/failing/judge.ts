// Tells the table of problems which objects haven't succeeded, and since when. An object may report a failure, be overdue
// (overdue.ts), or be a schedule whose runs fail (judge-schedules.ts). Whatever the sign, it has one problem.
import type { DeepReadonly, Event } from "../../library/kube/index.ts";
import { objectFailing } from "../../checks/index.ts";
import { infoAfter } from "../../cluster/findings/index.ts";
import type { Digest } from "../../cluster/profiles/index.ts";
import { atOnce } from "../../problems/index.ts";
import { thresholdsOf } from "../followed/assess.ts";
import { type ControllerView, hasProblem } from "../report.ts";
import type { ControllerObjects, QueryContext } from "../row.ts";
import { findCommonFailure } from "./common-failure.ts";
import { describeObject, type JudgeContext } from "./describe.ts";
import { startInEvents } from "./event-start.ts";
import type { FailingObject } from "./failing-object.ts";
import { judgeSchedules, type LastSuccess } from "./judge-schedules.ts";
import { hasEnded, isSuperseded, showsFailure, type TrackedFailure } from "./object-failures.ts";
import type { OverdueObject } from "./overdue.ts";
import { ownedErrorFinder } from "./owned.ts";

interface Judge extends JudgeContext {
  /** Adds the error of something that the object owns. */
  readonly withOwned: (detail: FailingObject, object: Digest) => FailingObject;
}

const NEVER = infoAfter(Number.POSITIVE_INFINITY);

/** `undated` are the objects that the table can't take, because nothing shows since when they've failed. */
export function judgeObjects(
  all: readonly ControllerObjects[],
  overdue: readonly OverdueObject[],
  context: JudgeContext & Pick<QueryContext, "isSelected">,
): { readonly undated: readonly FailingObject[]; readonly successes: readonly LastSuccess[] } {
  const { problems, now } = context;
  const findOwned = ownedErrorFinder(all);
  const withOwned: Judge["withOwned"] = (detail, object) => {
    const owned = findOwned(object);
    return owned
      ? { ...detail, message: [detail.message.replace(/\.$/, ""), owned].filter(Boolean).join(". ") }
      : detail;
  };
  const judge = { ...context, withOwned };
  const { failing, successes } = judgeSchedules(all, context);
  const waiting = new Set(overdue.filter((one) => isOverdue(one, context)).map(({ wait }) => wait.object.metadata.uid));
  const tracked = new Set(all.flatMap(({ failures }) => failures.all().map(({ object }) => object.metadata.uid)));
  for (const problem of problems.all()) {
    const { id, state, detail } = problem;
    if (tracked.has(id) || waiting.has(id) || failing.has(id) || state === "recovering" || !problems.canSee(problem))
      continue;
    // The saved state may arrive after the objects.
    const owner = all.find(({ waits }) => waits.get(id));
    const object = owner?.waits.get(id);
    if (!owner || !object) problems.gone(id);
    else if (!detail?.isOverdue) owner.failures.set(object, { at: now, isLive: false });
    else if (context.isSelected(object)) problems.fine(id, now);
  }
  const undated = all.flatMap((objects) => (objects.failures.isEmpty ? [] : judgeType(objects, judge)));
  for (const one of overdue) if (waiting.has(one.wait.object.metadata.uid)) judgeOverdue(one, judge);
  return { undated: undated.filter(({ metadata }) => !waiting.has(metadata.uid ?? "")), successes };
}

/**
 * Objects that a stopped operator ignores are only listed in its row. A problem that is open lasts while the object waits for the same
 * thing, because after a restart, the wait may look younger than it is.
 */
function isOverdue(
  { wait, severity, isOperatorProblem, isAnswered }: OverdueObject,
  { problems }: JudgeContext,
): boolean {
  const known = problems.get(wait.object.metadata.uid);
  const continues = known?.state === "open" && known.detail?.isOverdue === true && known.detail.reason === wait.reason;
  return continues || (severity !== undefined && (isAnswered || !isOperatorProblem));
}

function judgeOverdue({ objects, wait, severity, isOperatorProblem, describe }: OverdueObject, judge: Judge): void {
  const { object, sinceMs } = wait;
  const known = judge.problems.get(object.metadata.uid);
  // The object's own reason says more than the wait, unless it has no message.
  if (known?.state === "open" && !known.detail?.isOverdue && known.detail?.message) return;
  const own = { ...describeObject(objects, object, object, judge), ...describe(), isOperatorProblem, isOverdue: true };
  const rating = { thresholds: atOnce(severity ?? "warning"), detail: judge.withOwned(own, object) };
  judge.problems.failing(objects.failures.subjectOf(object), sinceMs, judge.now, rating);
}

/** Returns the UIDs of the objects that fail like most of their operator's, if a person has been told about that operator. */
export function operatorProblems(
  all: readonly ControllerObjects[],
  views: readonly ControllerView[],
  context: Pick<QueryContext, "isSelected" | "recentFrom" | "now">,
): ReadonlySet<string> {
  const reported = views.filter((view) => hasProblem(view) && isAlertedFinding(view));
  const members = reported.flatMap(({ name }) => {
    const byType = all.filter(({ row }) => row === name);
    return findCommonFailure(byType, context)?.members ?? [];
  });
  return new Set(members.map(({ object }) => object.metadata.uid));
}

function isAlertedFinding({ finding }: ControllerView): boolean {
  return finding?.check === "no-answer" && finding.causedBy === undefined;
}

function judgeType(objects: ControllerObjects, context: Judge): readonly FailingObject[] {
  const { waits, failures } = objects;
  const { problems, now } = context;
  const earlierStartOf = eventReader(objects, context);
  return failures.all().flatMap((failure) => {
    const { object, failed } = failure;
    const subject = failures.subjectOf(object);
    const known = problems.get(subject.id);
    const isWaived = isSuperseded(failure) || waits.isPaused(object);
    const excuse = isWaived ? "waived" : hasEnded(failed, waits) && !failed.isStatusUnreadable ? "finished" : undefined;
    const own = describeObject(objects, object, failed, context);
    const detail: FailingObject = excuse ? { ...own, excuse } : context.withOwned(own, object);
    if (!known || known.state === "recovering") return isWaived ? [] : detail;
    // Only an earlier process has seen the failure that this retry follows.
    const keepsRating = !showsFailure(failed) && !excuse;
    const thresholds = excuse ? NEVER : thresholdsOf(object, objectFailing, context.thresholds);
    const rating = keepsRating ? undefined : { thresholds, detail };
    const { state } = problems.failing(subject, known.sinceMs, now, rating);
    const earlierMs = state === "pending" && !excuse ? earlierStartOf(failure) : undefined;
    if (earlierMs !== undefined) problems.failing(subject, earlierMs, now, rating);
    return [];
  });
}

/** Returns a function that looks up a failure's start in Events. Listing them is expensive, so it only asks on demand. */
function eventReader(
  { waits: { type } }: ControllerObjects,
  { details }: JudgeContext,
): (failure: TrackedFailure) => number | undefined {
  let byUid: ReadonlyMap<string | undefined, readonly DeepReadonly<Event>[]> | undefined;
  return ({ object, failed, mayBeOlder }) => {
    if (!mayBeOlder) return undefined;
    byUid ??= Map.groupBy(details.events(type).items, ({ involvedObject }) => involvedObject?.uid);
    return startInEvents(failed, byUid.get(object.metadata.uid) ?? []);
  };
}
