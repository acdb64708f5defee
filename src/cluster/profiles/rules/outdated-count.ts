import { OF_WORKLOAD } from "../starts.ts";
import { timerWait, type WaitRule, startAt } from "./rule.ts";

const GRACE_MS = 5 * 60_000;

/** Finds a controller whose cache of workloads is stale. Such a controller still reconciles each change of its own objects. */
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
    // The controller may still reconcile changes.
    return wait && { ...wait, detail, isHeld: true };
  },
  describe: ({ detail }, objects, since) => `The status of ${objects} has been outdated since ${since} (${detail})`,
};
