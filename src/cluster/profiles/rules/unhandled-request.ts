import { ownWorkUntil } from "./busy.ts";
import { eventWait, type WaitRule, startAt } from "./rule.ts";

export const unhandledRequest: WaitRule = {
  name: "unhandled-request",
  evidence:
    "An annotation requests a reconcile, and the controller has not confirmed the request. For example, " +
    "`reconcile.fluxcd.io/requestedAt` differs from `status.lastHandledReconcileAt`",
  healthyCase: "Earlier work on the object is still in progress",
  deadline: "immediately if the type has a profile, and otherwise after the [grace period](#the-grace-period)",
  mayApply: ({ object }) => object.request !== undefined && object.deletedAt === undefined,
  waitOf(history, context) {
    const { object, changedAt } = history;
    const { profile, policy } = context.type;
    const start = startAt(object.request?.at, changedAt, "metadata.managedFields");
    const wait = eventWait(object, "RequestNotHandled", start, context);
    const graceMs = Math.max(wait.graceMs, ownWorkUntil(history, context) - start.sinceMs);
    const isByConvention = !profile.requested;
    return { ...wait, graceMs, isHeld: wait.isHeld || (isByConvention && !policy.trustsConventions) };
  },
  describe: (_, objects, since) => `No response to the request for ${objects} since ${since}`,
};
