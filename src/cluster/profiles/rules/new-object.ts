// The rule for a new object that its controller has never reconciled.
//
// Someone creates a Certificate, and it never gets a status. The controller may have stopped, or the object may be
// meant for another instance. We assume the latter, and only remark on it, if the controller has reconciled newer
// objects, or if the spec names a controller that we haven't seen at work.
import { isOfKubernetes } from "../../../library/kube/index.ts";
import { isSeen, awaitedReconcile, type WaitStart } from "../starts.ts";
import { ownWorkUntil, queueUntil } from "./busy.ts";
import { eventWait, BURST_MS, EXCUSE_MS, type WaitRule, type RuleContext } from "./rule.ts";

export const newObject: WaitRule = {
  name: "new-object",
  evidence: "It has no status, although other objects of its type have a status",
  healthyCase:
    "The controller has reconciled newer objects, so this object probably belongs to another instance of the " +
    "controller",
  deadline: "immediately if the type has a profile, and otherwise after the [grace period](#the-grace-period)",
  mayApply: ({ changes }) => changes.length > 0,
  waitOf(history, context) {
    const { object, changes } = history;
    const { type, hasReconciled } = context;
    const [creation] = changes;
    if (!creation || awaitedReconcile(object) !== "NeverReconciled") return undefined;
    // The type may have no status that a controller writes.
    if (type.isAssumed && !hasReconciled) return undefined;
    const plain = eventWait(object, "NeverReconciled", creation, context);
    const wait = { ...plain, isOvertaken: plain.isOvertaken && !isInBacklog(creation, context) };
    const busyUntil = Math.max(
      ownWorkUntil(history, context),
      queueUntil(creation, context),
      Math.min(context.busyUntil, creation.sinceMs + EXCUSE_MS),
    );
    const graceMs = Math.max(wait.graceMs, busyUntil - creation.sinceMs);
    const { namedController } = object;
    const isForOther = namedController !== undefined && !context.stats.activeControllers.has(namedController);
    if (isForOther) return { ...wait, graceMs, isHeld: true, isRemark: true };
    // An operator may leave objects to another instance, but the control plane's controllers don't.
    const mayIgnore = !type.policy.isBuiltIn || !isOfKubernetes(type.group);
    const isRemark = (wait.isOvertaken && mayIgnore) || (isSeen(object) && !hasReconciled);
    return { ...wait, graceMs, isRemark };
  },
  describe: (_, objects, since) => `No response to the creation of ${objects} since ${since}`,
};

/**
 * Whether the controller is still working through the objects created along with this one, and so hasn't skipped it.
 */
function isInBacklog(
  { sinceMs }: WaitStart,
  { areMany, reconciledUpTo, lastReconcileAt, graceMs, now }: RuleContext,
): boolean {
  return areMany && reconciledUpTo < sinceMs + BURST_MS && now - lastReconcileAt < graceMs;
}
