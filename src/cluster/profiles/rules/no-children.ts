// Finds unreconciled objects of a type that never has a status, by looking for the workloads that they should own.
//
// Suppose that three older Caches each own a StatefulSet, but the one created 20 minutes ago doesn't. The controller
// has probably stopped. Only objects newer than the newest owner are suspects, because the controller was evidently
// still working when that one was created.
import { awaitedReconcile } from "../starts.ts";
import { eventWait, type WaitRule } from "./rule.ts";

/** How long the controller gets to create a workload for a new object. */
const GRACE_MS = 15 * 60_000;
/** How many objects must own a workload before we expect the same from the others. */
const MIN_OWNERS = 2;

export const noChildren: WaitRule = {
  name: "no-children",
  evidence:
    "It doesn't own a Deployment, StatefulSet or DaemonSet, although most older objects of its type (and at least " +
    "two) do. This rule only applies if no object of the type has a status",
  healthyCase:
    "A newer object of the type owns a Deployment, StatefulSet or DaemonSet. In that case the controller is working, and this " +
    "object may not need one",
  deadline: "after 15 minutes",
  mayApply: ({ object, changes }) => changes.length > 0 && awaitedReconcile(object) === "NeverReconciled",
  suspectsAmong(histories, { hasReconciled, type, workloadsOf }) {
    if (hasReconciled || !type.isAssumed) return [];
    const owners = histories.filter(({ object }) => workloadsOf(object).length > 0);
    const newestAt = owners.reduce((at, { object }) => Math.max(at, object.createdAt ?? 0), 0);
    const newer = histories.filter(({ object }) => (object.createdAt ?? 0) > newestAt);
    const older = histories.length - newer.length;
    return owners.length >= MIN_OWNERS && owners.length > older / 2 ? newer : [];
  },
  waitOf({ object, changes: [creation] }, context) {
    if (!creation) return undefined;
    return { ...eventWait(object, "NeverReconciled", creation, context), graceMs: GRACE_MS, detail: "no workload" };
  },
  describe: (_, objects, since) => `No workload was created for ${objects} since ${since}, although older ones own one`,
};
