import { ownWorkUntil } from "./busy.ts";
import { eventWait, type WaitRule, startAt } from "./rule.ts";

export const unhandledRequest: WaitRule = {
  name: "unhandled-request",
  evidence: "an annotation requests a reconcile that the status does not repeat",
  healthyCase: "earlier work on the object is still in progress",
  deadline: "at once with a profile, and otherwise after the grace period",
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
  describe: (_, objects, since) => `No answer to the request for ${objects} since ${since}`,
};
