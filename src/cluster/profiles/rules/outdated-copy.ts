// Finds an unhandled change through a status field that mirrors the spec (see ../copies.ts).
//
// Suppose that `spec.version` changes to 1.3, but `status.version` stays at 1.2, and the status isn't written again.
// Two fields can share a name by coincidence, so this only counts if we've seen them match in an object of that type.
import { eventWait, type WaitRule, startAt } from "./rule.ts";

/** The least time that the controller gets to update the copy. A longer grace period for the type takes precedence. */
const GRACE_MS = 15 * 60_000;

export const outdatedCopy: WaitRule = {
  name: "outdated-copy",
  evidence:
    "A status field hasn't matched the spec field of the same name since the spec changed, although the two " +
    "match in another object of the same type. For example, `spec.version` is `1.3` and `status.version` is " +
    "still `1.2`",
  healthyCase:
    "The controller has written the status since the change. Numbers and booleans directly below `status` are not compared",
  deadline: "after 15 minutes",
  mayApply: ({ object }) => object.copies?.differing !== undefined && object.deletedAt === undefined,
  waitOf({ object }, context) {
    const { copies, specWrite, statusWrite, work } = object;
    const field = copies?.differing?.find((name) => context.stats.copiedFields.has(name));
    if (field === undefined || work || specWrite?.at === undefined) return undefined;
    if (specWrite.at <= (statusWrite?.at ?? Number.POSITIVE_INFINITY)) return undefined;
    const start = startAt(specWrite.at, 0, "metadata.managedFields");
    const wait = eventWait(object, "ChangeNotAcknowledged", start, context);
    return { ...wait, graceMs: Math.max(GRACE_MS, wait.graceMs), detail: `status.${field}` };
  },
  describe: ({ detail }, objects, since) => `The ${detail} of ${objects} has differed from the spec since ${since}`,
};
