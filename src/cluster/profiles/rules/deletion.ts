// Two rules for an object that's stuck in deletion.
//
// Suppose that someone deletes a Database, and its finalizer stays. If the controller still owes a reaction, it may be
// down (`unhandledDeletion`). If it has reacted, or the finalizer belongs to someone else, the cleanup is probably slow
// or blocked (`blockedDeletion`), so we allow at least an hour. There's no grace period if the controller has been
// uninstalled, because nothing will remove its finalizer.
import type { Digest } from "../digest.ts";
import { protectsFromDeletion } from "../meanings.ts";
import { awaitedReconcile } from "../starts.ts";
import { eventWait, EXCUSE_MS, timerWait, type WaitRule, startAt, type Wait } from "./rule.ts";
import { isWrittenAfter } from "./unreconciled-change.ts";

export const unhandledDeletion: WaitRule = {
  name: "unanswered-deletion",
  evidence: "It has a `deletionTimestamp`, and still has the controller's finalizer",
  healthyCase: "The type has no profile, and the finalizer's name says that it protects an object that is in use",
  deadline: "after the time in the profile's `deletionTakes` key, or after 7 to 30 minutes if the type has no profile",
  mayApply: ({ changes }) => changes.length > 0,
  waitOf(history, context) {
    const { object, changes } = history;
    const { policy, deletionMs } = context.type;
    const [deletion] = changes;
    if (!deletion || awaitedReconcile(object) !== "DeletionWaiting") return undefined;
    const wait = eventWait(object, "DeletionWaiting", deletion, context);
    const isWritten = isWrittenAfter(deletion, history, context);
    const graceMs = isWritten ? Math.max(deletionMs, EXCUSE_MS) : context.stats.deletionGraceMs;
    return {
      ...wait,
      graceMs: context.isUninstalled ? 0 : graceMs,
      detail: finalizerOf(object),
      isHeld: wait.isHeld || isWritten,
      isRemark: !policy.reactsAtOnce && protectsFromDeletion(object.finalizer ?? ""),
    };
  },
  describe: describeDeletion,
};

export const blockedDeletion: WaitRule = {
  name: "blocked-deletion",
  evidence:
    "It has a `deletionTimestamp`, and still exists although the controller has handled the deletion. Or the " +
    "finalizer of another controller blocks the deletion",
  healthyCase: "The finalizer protects an object that is in use, as `kubernetes.io/pvc-protection` does",
  deadline: "after 1 hour",
  mayApply: ({ object }) => object.finalizer !== undefined,
  waitOf({ object }, context) {
    const { deletedAt, finalizer } = object;
    if (finalizer === undefined || awaitedReconcile(object)) return undefined;
    const start = startAt(deletedAt, 0, "metadata.deletionTimestamp");
    const graceMs = context.isUninstalled && object.hasFinalizer ? 0 : Math.max(context.type.deletionMs, EXCUSE_MS);
    const wait = timerWait(object, "DeletionWaiting", start, graceMs, context);
    return wait && { ...wait, detail: finalizerOf(object), isHeld: true, isRemark: protectsFromDeletion(finalizer) };
  },
  describe: describeDeletion,
};

function finalizerOf({ finalizer, obstacle }: Digest): string | undefined {
  return finalizer && `finalizer ${finalizer}${obstacle === undefined ? "" : `, with ${obstacle}`}`;
}

function describeDeletion({ detail }: Wait, objects: string, since: string): string {
  if (!detail) return `No response to the deletion of ${objects} since ${since}`;
  return `The deletion of ${objects} has waited since ${since} for the ${detail}`;
}
