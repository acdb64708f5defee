// Extends a wait's grace period while the controller may simply be busy.
//
// Suppose that a controller with one worker spends ten minutes upgrading a release. A change to that object has to
// wait, and so does a change to any other, although nothing is wrong. Each export covers one such excuse, and returns
// the wall time at which it runs out, or -Infinity if it doesn't apply.
import type { Digest } from "../digest.ts";
import { saysWorkerRuns } from "../meanings.ts";
import { PRECISION_MS, type WaitStart } from "../starts.ts";
import { workUntil } from "./overdue-work.ts";
import { EXCUSE_MS, type ObjectHistory, type RuleContext, type SiblingFacts, startAt } from "./rule.ts";

/** How long a status write counts as evidence that a worker is busy. */
const SEEN_BUSY_MS = 8 * 60_000;
const NEVER = Number.NEGATIVE_INFINITY;

/** Returns until when work on the same object may delay a change, because only one worker reconciles an object at a time. */
export function ownWorkUntil(history: ObjectHistory, siblings: SiblingFacts): number {
  const until = workUntil(history, siblings);
  if (siblings.type.policy.hasProfile || holdsWorker(history.object)) return until;
  return Math.min(until, lastSeenAt(history) + SEEN_BUSY_MS);
}

/** Returns until when work on another object may occupy the only worker. If many objects wait, this needs recent, clear evidence. */
export function otherWorkUntil(histories: readonly ObjectHistory[], siblings: SiblingFacts, areMany: boolean): number {
  if (siblings.type.policy.reactsAtOnce) return NEVER;
  const untilOf = (history: ObjectHistory): number => {
    const seenAt = lastSeenAt(history);
    // A later write of another object shows that a worker was free.
    if (seenAt + PRECISION_MS < siblings.lastStatusAt) return NEVER;
    const until = ownWorkUntil(history, siblings);
    if (!areMany) return until;
    return holdsWorker(history.object) ? Math.min(until, seenAt + SEEN_BUSY_MS) : NEVER;
  };
  return histories.reduce((until, history) => Math.max(until, untilOf(history)), NEVER);
}

/** Returns until when one of a few waiting objects may be queued: while the controller reconciles older ones in its usual time. */
export function queueUntil({ sinceMs }: WaitStart, context: RuleContext): number {
  const { type, areMany, reconciledUpTo, lastReconcileAt, graceMs } = context;
  if (type.policy.reactsAtOnce || areMany || reconciledUpTo > sinceMs) return NEVER;
  return Math.min(lastReconcileAt + graceMs, sinceMs + EXCUSE_MS);
}

/**
 * Whether the work occupies a worker. `Progressing` or `Pending` usually means waiting for something else, which can
 * last forever after a user's mistake.
 */
export function holdsWorker({ work }: Digest): boolean {
  return work !== undefined && (work.timeoutMs !== undefined || saysWorkerRuns(work.name));
}

function lastSeenAt({ object, changedAt }: ObjectHistory): number {
  return startAt(object.work?.at, changedAt, "").sinceMs;
}
