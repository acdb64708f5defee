// Rates each failing object for the table of problems: which thresholds apply, is it excused or silenced, and is it its
// team's problem or the operator's?
import { omitUndefined } from "../../library/base/index.ts";
import type { DeepReadonly, Event } from "../../library/kube/index.ts";
import { objectFailing } from "../../checks/index.ts";
import { exportedLabelName, infoAfter, ownerLabelValue } from "../../cluster/findings/index.ts";
import type { Digest } from "../../cluster/profiles/index.ts";
import { pluralOf } from "../../cluster/sources/index.ts";
import type { Problems } from "../../problems/index.ts";
import { thresholdsOf } from "../followed/assess.ts";
import { silencedUntil } from "../diagnoses/problem.ts";
import { type ControllerView, hasProblem } from "../report.ts";
import type { ControllerObjects, QueryContext } from "../row.ts";
import { findCommonFailure } from "./common-failure.ts";
import { startInEvents } from "./event-start.ts";
import type { FailingObject } from "./failing-object.ts";
import { finishedTestOf } from "./finished.ts";
import { isSuperseded, showsFailure, type TrackedFailure } from "./object-failures.ts";

export interface JudgeContext extends Pick<QueryContext, "now" | "thresholds" | "details"> {
  readonly problems: Problems<FailingObject>;
  /** The keys of `--owner-labels`. */
  readonly ownerLabels: readonly string[];
  /** The labels of the namespaces that were read, by name. */
  readonly namespaceLabels: ReadonlyMap<string, Readonly<Record<string, string>>>;
  /** Returns whether the operator's finding alerts for the object with this UID. */
  readonly isOperatorProblem: (uid: string) => boolean;
}

const NEVER = infoAfter(Number.POSITIVE_INFINITY);

/** Tells the table how all objects are doing. Returns those that it can't take, because nothing shows since when they've failed. */
export function judgeObjects(all: readonly ControllerObjects[], context: JudgeContext): readonly FailingObject[] {
  const tracked = new Set(all.flatMap(({ failures }) => failures.all().map(({ object }) => object.metadata.uid)));
  for (const problem of context.problems.all()) {
    if (tracked.has(problem.id) || problem.state === "recovering" || !context.problems.canSee(problem)) continue;
    // The saved state may arrive after the objects.
    const owner = all.find(({ waits }) => waits.get(problem.id));
    const object = owner?.waits.get(problem.id);
    if (owner && object) owner.failures.set(object, { at: context.now, isLive: false });
    else context.problems.gone(problem.id);
  }
  return all.flatMap((objects) => (objects.failures.isEmpty ? [] : judgeType(objects, context)));
}

/** Returns the UIDs of the objects that fail like most of their operator's, if a person has been told about that operator. */
export function operatorProblems(
  all: readonly ControllerObjects[],
  views: readonly ControllerView[],
  context: Pick<QueryContext, "isSelected" | "recentFrom">,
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

function judgeType(objects: ControllerObjects, context: JudgeContext): readonly FailingObject[] {
  const { waits, failures } = objects;
  const { problems, now } = context;
  const isFinished = finishedTestOf(objects);
  const earlierStartOf = eventReader(objects, context);
  return failures.all().flatMap((failure) => {
    const { object, failed } = failure;
    const subject = failures.subjectOf(object);
    const known = problems.get(subject.id);
    const isWaived = isSuperseded(failure) || waits.isPaused(object);
    const excuse = isWaived ? "waived" : isFinished(failed) && !failed.isStatusUnreadable ? "finished" : undefined;
    const detail: FailingObject = { ...describe(objects, failure, context), ...(excuse && { excuse }) };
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

function describe(
  { waits: { type }, row }: ControllerObjects,
  { object, failed }: TrackedFailure,
  context: JudgeContext,
): FailingObject {
  const isUnreadable = failed.isStatusUnreadable === true;
  return {
    kind: type.kind,
    resource: pluralOf(type),
    metadata: object.metadata,
    controller: row,
    reason: isUnreadable ? "UnreadableStatus" : (failed.fault?.reason ?? "Failing"),
    message: isUnreadable ? "status.conditions is not a list of conditions" : (failed.failure ?? ""),
    teams: teamsOf(object, context),
    ...omitUndefined({ silencedUntil: silencedUntil([object], objectFailing.id, context.now) }),
    ...(context.isOperatorProblem(object.metadata.uid) && { isOperatorProblem: true }),
  };
}

/** A team's label comes from the object, or else its namespace. Until that's been read, the problem keeps the one it had. */
function teamsOf(
  { metadata: { uid, namespace = "", labels } }: Digest,
  { ownerLabels, namespaceLabels, problems }: JudgeContext,
): FailingObject["teams"] {
  const ofNamespace = namespaceLabels.get(namespace);
  const earlier = ofNamespace ? undefined : problems.get(uid)?.detail?.teams;
  const teams = ownerLabels.map((key) => {
    const name = exportedLabelName(key);
    const value = [labels, ofNamespace].map((own) => own && Object.hasOwn(own, key) && own[key]).find(Boolean);
    return [name, value ? ownerLabelValue(value) : (earlier?.[name] ?? "")] as const;
  });
  return Object.fromEntries(teams);
}
