import { OF_WORKLOAD } from "../starts.ts";
import { timerWait, type WaitRule, startAt } from "./rule.ts";

/** How long the controller gets to update its count after the workload became ready. */
const GRACE_MS = 5 * 60_000;

/**
 * Finds a controller whose workload cache is stale.
 *
 * Suppose that an object is scaled to 3 and its Deployment has 3 ready pods, but the object's status still says 2. The
 * controller saw the change to its own object, but not the one to the Deployment. No other rule notices that, because
 * every edit is still acknowledged.
 */
export const outdatedCount: WaitRule = {
  name: "outdated-count",
  evidence:
    "Its only workload is a Deployment or StatefulSet, which has as many ready pods as the object's `spec.replicas` " +
    "asks for. But the object's `status.replicas` shows a different number",
  healthyCase:
    "The controller has written the object's status since the pods became ready. Or `status.replicas` has never " +
    "equaled `spec.replicas` in any object of the type",
  deadline: "after 5 minutes",
  mayApply: ({ object: { counts, state, deletedAt, workload } }) =>
    counts !== undefined && counts.current !== counts.wanted && state === "active" && !workload && !deletedAt,
  waitOf({ object }, context) {
    const [workload, other] = context.workloadsOf(object);
    if (!workload?.counts || other || !context.stats.countsReplicas) return undefined;
    const { wanted, current, ready } = workload.counts;
    if ([wanted, current, ready].some((count) => count !== object.counts?.wanted)) return undefined;
    const completeAt = workload.statusWrite?.at;
    if (completeAt === undefined || completeAt < (object.statusWrite?.at ?? Number.POSITIVE_INFINITY)) return undefined;
    const start = startAt(completeAt, 0, OF_WORKLOAD);
    const wait = timerWait(object, "StatusOutdated", start, GRACE_MS, context);
    const detail = `status.replicas is ${object.counts?.current}, but its workload has ${ready} ready`;
    // The controller may still be reconciling edits, so this isn't evidence that it has stopped.
    return wait && { ...wait, detail, isHeld: true };
  },
  describe: ({ detail }, objects, since) => `The status of ${objects} has been outdated since ${since} (${detail})`,
};
