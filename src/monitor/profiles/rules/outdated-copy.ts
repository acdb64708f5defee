import { eventWait, type WaitRule, startAt } from "./rule.ts";

const GRACE_MS = 15 * 60_000;

export const outdatedCopy: WaitRule = {
  name: "outdated-copy",
  evidence: "a field of the status repeats the spec in other objects, but differs in this one since a change",
  healthyCase: "the controller has written the status since the change, or the field is a count",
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
