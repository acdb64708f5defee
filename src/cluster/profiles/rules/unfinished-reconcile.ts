// Reports a reconcile that started but never succeeded.
//
// Some controllers update their conditions on every attempt, but `status.observedGeneration` only after a success. If
// the conditions are at generation 5 and that field stays at 4, the controller has seen the change and can't finish it,
// even though no condition reports an error.
import { ownWorkUntil } from "./busy.ts";
import { eventWait, type WaitRule, startAt } from "./rule.ts";

/** The least time that the reconcile gets. If the object's own work has a later deadline, that one applies. */
const GRACE_MS = 8 * 60_000;

export const unfinishedReconcile: WaitRule = {
  name: "unfinished-reconcile",
  evidence:
    "Its conditions have the current generation, but `status.observedGeneration` is still lower than " +
    "`metadata.generation`",
  healthyCase: "A condition shows a failure or work in progress",
  deadline: "after 8 minutes",
  mayApply: ({ object }) => object.isUnfinished === true && object.deletedAt === undefined,
  waitOf(history, context) {
    const { object } = history;
    // `kubectl scale` leaves no timestamp. The conditions were written after it, so their time is a safe substitute.
    const changedAt = object.specWrite?.at ?? object.statusWrite?.at;
    if (changedAt === undefined) return undefined;
    const start = startAt(changedAt, 0, "metadata.managedFields");
    const wait = eventWait(object, "ChangeNotAcknowledged", start, context);
    const graceMs = Math.max(GRACE_MS, ownWorkUntil(history, context) - start.sinceMs);
    // The updated conditions prove that the controller is running.
    return { ...wait, graceMs, detail: "status.observedGeneration", isHeld: true };
  },
  describe: (_, objects, since) => `The change to ${objects} has not been reconciled successfully since ${since}`,
};
