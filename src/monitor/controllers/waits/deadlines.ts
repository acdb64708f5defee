import { JITTER } from "../../language/index.ts";
import { type Digest, isOfKubernetes, type Profile, type ProfiledType, type Run } from "../../profiles/index.ts";
import type { Habits } from "./habits.ts";
import { covers, FIRST_SEEN, isSeen, type Need, needOf, PRECISION_MS, type Start } from "./starts.ts";

// Decides what an object waits for, and until when that is normal. Times are wall time in milliseconds.

/** An object that waits for its controller. */
export interface Wait extends Start {
  readonly object: Digest;
  readonly reason: Need | "RunOverdue" | "RequestNotHandled" | "WorkOverdue";
  /** What it waits in or for. */
  readonly detail?: string | undefined;
  /** This much of its age is normal. */
  readonly graceMs: number;
  /** The controller has handled something newer, so it has forgotten or ignores this one. */
  readonly isOvertaken: boolean;
  /** Something else may block it, or the controller has shown a sign of life. Then it is not evidence against the controller. */
  readonly isHeld: boolean;
  /** It is probably left alone on purpose. */
  readonly isRemark: boolean;
  /** Since when the controller has not answered anything like it. */
  readonly silentSinceMs: number;
}

/** What was seen of one object. */
export interface ObjectHistory {
  readonly object: Digest;
  /** Those without an answer, oldest first. */
  readonly changes: readonly Start[];
  /** How far the controller's clock is behind, as its last run has shown. */
  readonly skewMs: number;
  /** No run was due before the object last got an answer or became active. */
  readonly activeSinceMs: number;
  /** When its present work or request was first seen. */
  readonly changedAt: number;
}

/** What the other objects of the type show. */
interface Siblings {
  readonly type: ProfiledType;
  readonly habits: Habits;
  readonly hasReconciled: boolean;
  readonly lastAnswerAt: number;
  readonly lastRunAt: number;
  /** The time of the newest change that has an answer, that of the newest with a sign of life, and the due time of the newest run. */
  readonly answeredUpTo: number;
  readonly sawUpTo: number;
  readonly ranUpTo: number;
}

/** The deadline of work without a timeout, of a change of a failing object, and of a deletion that something else blocks. */
const EXCUSE_MS = 3_600_000;
/** Without a profile, `spec.timeout` may mean something else. */
const MIN_ASSUMED_WORK_MS = 10 * 60_000;
/** Work may have several steps between two writes of the status, each with the whole timeout. */
const STEPS = 2;
/** These finalizers stay for as long as something uses the object. */
const IN_USE = /protection|in-use/;

/** False for nearly all objects of a healthy cluster. */
export function mayWait({ object, changes }: ObjectHistory): boolean {
  const { state, run, work, request, finalizer } = object;
  if (state === "foreign") return false;
  return changes.length > 0 || state === "failing" || (run ?? work ?? request ?? finalizer) !== undefined;
}

/** Returns the oldest wait of each of these objects. The type has `total` objects. */
export function waitsAmong(
  histories: readonly ObjectHistory[],
  total: number,
  siblings: Siblings,
  now: number,
): readonly Wait[] {
  const { type, hasReconciled, habits } = siblings;
  const isFound = type.origin === "found";
  const usual = { ...siblings, graceMs: habits.graceMs, now, busyUntil: 0 };
  // A controller with one worker starts a new object only after the one that it works on.
  for (const history of isFound ? histories : [])
    usual.busyUntil = Math.max(usual.busyUntil, workUntil(history, siblings));
  const waits = histories.flatMap((history) => oldestWait(history, usual) ?? []);
  const ignored = waits.filter(({ reason, isOvertaken }) => reason === "NeverReconciled" && isOvertaken);
  const touchesAll = (hasReconciled || !type.isAssumed) && !(isFound && 3 * ignored.length > total);
  return touchesAll ? waits : waits.filter(({ reason }) => reason !== "NeverReconciled");
}

type Context = Siblings & { readonly graceMs: number; readonly now: number; readonly busyUntil: number };

/** A new change never makes a wait younger. */
function oldestWait(history: ObjectHistory, context: Context): Wait | undefined {
  const rules = history.object.deletedAt === undefined ? RULES : RULES_OF_DELETION;
  const waits = rules.flatMap((rule) => rule(history, context) ?? []);
  return waits.length > 1 ? waits.toSorted((a, b) => a.sinceMs + a.graceMs - b.sinceMs - b.graceMs)[0] : waits[0];
}

type Rule = (history: ObjectHistory, context: Context) => Wait | undefined;

const RULES: readonly Rule[] = [forAnswer, forRun, forRequest, forWork, whileFailing];
const RULES_OF_DELETION: readonly Rule[] = [forAnswer, forRun, forFinalizer];

function forAnswer(history: ObjectHistory, context: Context): Wait | undefined {
  const [{ object, changes }, { type, habits, hasReconciled }] = [history, context];
  const reason = needOf(object);
  const isWrittenAfter = ({ sinceMs }: Start): boolean =>
    type.origin === "found" && (object.statusWrite?.at ?? 0) >= sinceMs - PRECISION_MS;
  // Many controllers write the status, and acknowledge a generation only now and then.
  const isWriteEnough = reason === "ChangeNotAcknowledged" && !habits.acknowledgesChanges;
  const change = changes.find((one) => !isWriteEnough || !isWrittenAfter(one));
  if (!reason || !change) return undefined;
  const { sinceMs, earliestMs, source } = change;
  const wait = answerable(object, reason, { sinceMs, earliestMs, source }, context);
  const isWritten = isWrittenAfter(change);
  if (reason === "DeletionWaiting") return forOwnFinalizer(wait, type, isWritten);
  const graceMs = Math.max(context.graceMs, workUntil(history, context) - sinceMs);
  if (reason === "NeverReconciled") {
    // An operator may leave objects to another instance. The controllers of the control plane have none.
    const mayIgnore = type.origin !== "built-in" || !isOfKubernetes(type.group);
    const isRemark = (wait.isOvertaken && mayIgnore) || (isSeen(object) && !hasReconciled);
    return { ...wait, graceMs: Math.max(graceMs, context.busyUntil - sinceMs), isRemark };
  }
  return { ...wait, graceMs, isHeld: wait.isHeld || isWritten };
}

function forOwnFinalizer(wait: Wait, { origin, deletionMs }: ProfiledType, isWritten: boolean): Wait {
  const isRemark = origin === "found" && IN_USE.test(wait.object.finalizer ?? "");
  const deletion = { ...wait, graceMs: deletionMs, detail: finalizerOf(wait.object), isRemark };
  return isWritten ? { ...deletion, graceMs: Math.max(deletionMs, EXCUSE_MS), isHeld: true } : deletion;
}

/** A wait that the controller ends when it receives the event. */
function answerable(object: Digest, reason: Wait["reason"], start: Start, context: Context): Wait {
  const sinceMs = start.source === "watch" ? start.sinceMs : start.sinceMs - 1;
  return {
    ...start,
    object,
    reason,
    graceMs: context.graceMs,
    isOvertaken: context.answeredUpTo > sinceMs,
    isHeld: isSeen(object) || context.sawUpTo > sinceMs,
    isRemark: false,
    silentSinceMs: Math.max(start.sinceMs, context.lastAnswerAt),
  };
}

/** A wait that the controller ends by its own clock. Undefined until its deadline. */
function overdue(
  object: Digest,
  reason: Wait["reason"],
  start: Start,
  graceMs: number,
  context: Context,
): Wait | undefined {
  const deadline = start.sinceMs + graceMs;
  if (context.now <= deadline) return undefined;
  return {
    ...start,
    object,
    reason,
    graceMs,
    isOvertaken: Math.max(context.answeredUpTo, context.ranUpTo) > deadline,
    isHeld: context.sawUpTo > deadline,
    isRemark: false,
    silentSinceMs: Math.max(start.sinceMs, context.lastAnswerAt, context.lastRunAt),
  };
}

function forRun({ object, skewMs, activeSinceMs }: ObjectHistory, context: Context): Wait | undefined {
  const { run, work, deletedAt, hasFinalizer, state } = object;
  // Work in progress is the run, and has its own deadline.
  if (!run || (work && state === "active") || (deletedAt !== undefined && !hasFinalizer)) return undefined;
  const source = run.field ?? fieldOf(run, context.type.profile);
  const start = { sinceMs: Math.max(run.dueAt + skewMs, activeSinceMs) + PRECISION_MS, earliestMs: run.dueAt, source };
  const graceMs = context.graceMs + JITTER * (run.dueAt - (run.lastAt ?? run.dueAt));
  const wait = overdue(object, "RunOverdue", start, graceMs, context);
  return wait && run.field !== undefined ? { ...wait, isHeld: wait.isHeld || isOwn(context) } : wait;
}

function fieldOf({ name }: Run, { schedule, retryAt = "" }: Profile): string {
  if (name !== schedule?.name) return retryAt;
  return schedule.due ?? `${[schedule.last].flat()[0]} + ${schedule.every}`;
}

function forRequest(history: ObjectHistory, context: Context): Wait | undefined {
  const { object, changedAt } = history;
  if (!object.request) return undefined;
  const start = dated(object.request.at, changedAt, "metadata.managedFields");
  const wait = answerable(object, "RequestNotHandled", start, context);
  const graceMs = Math.max(wait.graceMs, workUntil(history, context) - start.sinceMs);
  return { ...wait, graceMs, isHeld: wait.isHeld || (isOwn(context) && !context.type.profile.requested) };
}

function forWork(history: ObjectHistory, context: Context): Wait | undefined {
  const { object, changedAt } = history;
  const work = workOf(object, context);
  if (!work) return undefined;
  const start = dated(work.at, changedAt, "status");
  const wait = overdue(object, "WorkOverdue", start, workUntil(history, context) - start.sinceMs, context);
  // Only a controller that is known to give up at its timeout would have said something by now.
  return wait && { ...wait, detail: work.name, isHeld: wait.isHeld || !context.type.profile.timeout };
}

function workOf({ work, state }: Digest, { type, habits }: Siblings): Digest["work"] {
  // Some controllers leave every object in a phase such as Reconciling for good. A user's profile can name its phases in `working`.
  if (work?.isPhase && (!habits.finishesWork || (type.origin === "user" && !type.isAssumed))) return undefined;
  // A failing object keeps its old conditions during the next try, so its work counts only if it has a timeout.
  return state === "active" || work?.timeoutMs !== undefined ? work : undefined;
}

/** Until when the controller may be busy with this object. One object has one worker, so its other changes wait that long. */
function workUntil({ object, changedAt }: ObjectHistory, siblings: Siblings): number {
  const [work, { origin }] = [workOf(object, siblings), siblings.type];
  if (!work) return Number.NEGATIVE_INFINITY;
  const ownMs = work.timeoutMs === undefined ? EXCUSE_MS : STEPS * work.timeoutMs;
  const isAssumed = origin === "found" || origin === "named";
  return dated(work.at, changedAt, "").sinceMs + (isAssumed ? Math.max(ownMs, MIN_ASSUMED_WORK_MS) : ownMs);
}

/** A controller that fails in the same way again may write nothing. */
function whileFailing({ object }: ObjectHistory, context: Context): Wait | undefined {
  const { state, wanted, handled, specWrite, statusWrite } = object;
  if (state !== "failing" || wanted === undefined || covers(handled, wanted)) return undefined;
  if (specWrite?.at === undefined || specWrite.at <= (statusWrite?.at ?? Number.POSITIVE_INFINITY)) return undefined;
  const start = dated(specWrite.at, 0, "metadata.managedFields");
  const wait = overdue(object, "ChangeNotAcknowledged", start, EXCUSE_MS, context);
  const isAlive = context.answeredUpTo > start.sinceMs || context.ranUpTo > start.sinceMs;
  return wait && { ...wait, detail: "failing", isHeld: true, isRemark: isAlive };
}

/** The controller has acknowledged the deletion, or the finalizer is that of another. */
function forFinalizer({ object }: ObjectHistory, context: Context): Wait | undefined {
  const { deletedAt, finalizer } = object;
  if (finalizer === undefined || needOf(object)) return undefined;
  const start = dated(deletedAt, 0, "metadata.deletionTimestamp");
  const wait = overdue(object, "DeletionWaiting", start, Math.max(context.type.deletionMs, EXCUSE_MS), context);
  return wait && { ...wait, detail: finalizerOf(object), isHeld: true, isRemark: IN_USE.test(finalizer) };
}

function finalizerOf({ finalizer, obstacle }: Digest): string | undefined {
  return finalizer && `finalizer ${finalizer}${obstacle === undefined ? "" : `, with ${obstacle}`}`;
}

/** What only a convention shows must not make the profile of a user critical. */
function isOwn({ type }: Context): boolean {
  return type.origin === "user";
}

function dated(stampMs: number | undefined, seenAt: number, source: string): Start {
  if (stampMs === undefined) return { sinceMs: seenAt, earliestMs: undefined, source: FIRST_SEEN };
  return { sinceMs: stampMs + PRECISION_MS, earliestMs: undefined, source };
}
