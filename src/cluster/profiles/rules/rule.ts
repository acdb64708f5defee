// What the rules in this folder have in common: their interface, their input, and the `Wait` that they return.
//
// A controller owes two kinds of reaction. After someone edits a Certificate, it should react to the watch event
// (`eventWait`). When the Certificate is due for renewal, it should act on its own timer (`timerWait`). Either way, the
// other objects of the type tell us what a missing reaction means. If the controller has since handled something newer,
// it's running and has skipped this object (`isOvertaken`). If not, it may have stopped.
import type { Digest, ReportedError } from "../digest.ts";
import type { ProfiledType } from "../profiled-type.ts";
import { FIRST_SEEN, isSeen, type AwaitedReconcile, PRECISION_MS, type WaitStart } from "../starts.ts";

/** Finds one way in which an object can wait for its controller. All times in this file are wall time in milliseconds. */
export interface WaitRule {
  readonly name: string;
  /** What an object shows when the rule applies. The manual prints this and the next two. */
  readonly evidence: string;
  /** A situation that looks the same, but is fine. */
  readonly healthyCase: string;
  /** When the threshold starts. */
  readonly deadline: string;
  /** A cheap test that is false for nearly all objects of a healthy cluster. */
  mayApply(history: ObjectHistory): boolean;
  /** For a rule that compares objects: takes those to which it may apply, and keeps those that `waitOf` should look at. */
  suspectsAmong?(histories: readonly ObjectHistory[], context: RuleContext): readonly ObjectHistory[];
  waitOf(history: ObjectHistory, context: RuleContext): FoundWait | undefined;
  /** A sentence without a full stop. `objects` names the objects, and `since` is the start of the wait. */
  describe(wait: Wait, objects: string, since: string): string;
}

/** An object that waits for its controller. The wait has certainly begun by `sinceMs`, and its threshold counts from `graceMs` later. */
export interface Wait extends WaitStart {
  readonly rule: WaitRule;
  readonly object: Digest;
  readonly reason: AwaitedReconcile | "RunOverdue" | "RequestNotHandled" | "WorkOverdue" | "StatusOutdated";
  /** What it waits in or for, such as a phase or a finalizer. */
  readonly detail?: string | undefined;
  /** This much of its age is normal. With `missedChanges` it can be negative, because the first change came before `sinceMs`. */
  readonly graceMs: number;
  /** Whether the controller has handled something newer, which means that it has forgotten or is ignoring this one. */
  readonly isOvertaken: boolean;
  /**
   * Whether something else may be blocking it, or the controller has reacted in some way. If so, the wait isn't
   * evidence of a stopped controller.
   */
  readonly isHeld: boolean;
  /** Whether the object is probably left alone on purpose, so the wait is only information. */
  readonly isRemark: boolean;
  /** Since when the controller has not reconciled anything like it. */
  readonly silentSinceMs: number;
  /** The number of changes since the last reconcile, if the object dates only the last of them. `earliestMs` is then that reconcile. */
  readonly missedChanges?: number;
  /** An error that the controller has reported about itself since the wait began. */
  readonly report?: ErrorReport;
}

/** An object without a spec, and the error that it shows. */
export interface ErrorReport {
  readonly type: ProfiledType;
  readonly object: Digest;
  readonly error: ReportedError;
}

/** A wait as its rule returns it. */
export type FoundWait = Omit<Wait, "rule">;

/** What was seen of one object. */
export interface ObjectHistory {
  readonly object: Digest;
  /** The changes that aren't reconciled yet, oldest first. */
  readonly changes: readonly WaitStart[];
  /** How far the controller's clock is behind, as its last run has shown. */
  readonly skewMs: number;
  /** No run was due before the object was last reconciled or became active. */
  readonly activeSinceMs: number;
  /** When its present work or request was first seen. */
  readonly changedAt: number;
}

/** What the other objects of the type show. */
export interface SiblingFacts {
  readonly type: ProfiledType;
  readonly stats: {
    /** How long a reaction may take before the threshold starts. */
    readonly graceMs: number;
    /** How long a reaction usually takes. Undefined before the first one. */
    readonly usualMs: number | undefined;
    /** The grace period of a deletion, until the controller writes the object. */
    readonly deletionGraceMs: number;
    /** Some object has had as many replicas in its status as in its spec. */
    readonly countsReplicas: boolean;
    /** Some object has had a change acknowledged, and not only its creation. */
    readonly acknowledgesChanges: boolean;
    /** Some object has been reconciled, and is not in progress. */
    readonly finishesWork: boolean;
    /** The fields whose status equals their spec in some object. */
    readonly copiedFields: ReadonlySet<string>;
    /** The `namedController` of each reconciled object: the controller that its spec asks for. */
    readonly activeControllers: ReadonlySet<string>;
  };
  /** The Deployments, StatefulSets and DaemonSets that an object owns. */
  readonly workloadsOf: (object: Digest) => readonly Digest[];
  /** The latest error that a controller of this API group has reported about itself. */
  readonly report: ErrorReport | undefined;
  /** The objects were read only once, so Stalewatch has not seen their earlier changes. */
  readonly isOnce: boolean;
  /** Nothing is left that could run the controller. */
  readonly isUninstalled: boolean;
  /** The latest write of any status. */
  readonly lastStatusAt: number;
  readonly hasReconciled: boolean;
  readonly lastReconcileAt: number;
  readonly lastRunAt: number;
  /** The time of the newest change that was reconciled. */
  readonly reconciledUpTo: number;
  /** The time of the newest change that the controller has reacted to with only a finalizer or a failure. */
  readonly sawUpTo: number;
  /** The due time of the newest run. */
  readonly ranUpTo: number;
}

export interface RuleContext extends SiblingFacts {
  readonly now: number;
  /** The same as `stats.graceMs`, which is computed on each access. */
  readonly graceMs: number;
  /** Until when the controller may work on another object. */
  readonly busyUntil: number;
  /** Many objects have an unreconciled change. */
  readonly areMany: boolean;
}

/**
 * The deadline for waits with a plausible excuse: work without a timeout, a change to a failing object, and a deletion
 * that something else blocks.
 */
export const EXCUSE_MS = 3_600_000;

/** Changes this close together count as one burst, and may be reconciled in any order. */
export const BURST_MS = 60_000;

/** The shortest grace period of a controller that need not react at once. */
export const MIN_GRACE_MS: number = 3 * 60_000;

/** The time from which the threshold of a wait counts, apart from its grace period. */
export function countedFrom({ sinceMs, earliestMs = sinceMs, missedChanges }: Wait): number {
  return missedChanges === undefined ? sinceMs : earliestMs;
}

/** Returns a wait that the controller should end as soon as it receives the watch event. */
export function eventWait(object: Digest, reason: Wait["reason"], start: WaitStart, context: RuleContext): FoundWait {
  // Timestamps have whole seconds, so a change with the same one may be newer.
  const sinceMs = start.source === "watch" ? start.sinceMs : start.sinceMs - 1;
  return {
    ...start,
    object,
    reason,
    graceMs: context.graceMs,
    isOvertaken: context.reconciledUpTo > sinceMs,
    isHeld: isSeen(object) || context.sawUpTo > sinceMs,
    isRemark: false,
    silentSinceMs: Math.max(start.sinceMs, context.lastReconcileAt),
  };
}

/** Returns a wait that the controller should end by its own timer. Undefined until `graceMs` after `start`. */
export function timerWait(
  object: Digest,
  reason: Wait["reason"],
  start: WaitStart,
  graceMs: number,
  context: RuleContext,
): FoundWait | undefined {
  const deadline = start.sinceMs + graceMs;
  if (context.now <= deadline) return undefined;
  return {
    ...start,
    object,
    reason,
    graceMs,
    isOvertaken: Math.max(context.reconciledUpTo, context.ranUpTo) > deadline,
    isHeld: context.sawUpTo > deadline,
    isRemark: false,
    silentSinceMs: Math.max(start.sinceMs, context.lastReconcileAt, context.lastRunAt),
  };
}

/** The start of a wait, from a timestamp of the object if it has one. */
export function startAt(stampMs: number | undefined, seenAt: number, source: string): WaitStart {
  if (stampMs === undefined) return { sinceMs: seenAt, earliestMs: undefined, source: FIRST_SEEN };
  return { sinceMs: stampMs + PRECISION_MS, earliestMs: undefined, source };
}
