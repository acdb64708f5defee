import { ownWorkUntil } from "./busy.ts";
import { eventWait, type WaitRule, startAt } from "./rule.ts";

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
    // `kubectl scale` leaves no time, but the conditions were written after it.
    const changedAt = object.specWrite?.at ?? object.statusWrite?.at;
    if (changedAt === undefined) return undefined;
    const start = startAt(changedAt, 0, "metadata.managedFields");
    const wait = eventWait(object, "ChangeNotAcknowledged", start, context);
    const graceMs = Math.max(GRACE_MS, ownWorkUntil(history, context) - start.sinceMs);
    // The conditions show that the controller runs.
    return { ...wait, graceMs, detail: "status.observedGeneration", isHeld: true };
  },
  describe: (_, objects, since) => `The change to ${objects} has not been reconciled successfully since ${since}`,
};
