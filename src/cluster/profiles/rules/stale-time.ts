import { type ObjectHistory, timerWait, type WaitRule } from "./rule.ts";

/** A time is far behind after so many intervals. */
const INTERVALS = 5;
const MIN_BEHIND_MS = 15 * 60_000;
/** This part of the objects must have a fresh time. If fewer do, the controller may write it only when something has changed. */
const MIN_FRESH_PART = 1 / 3;

export const staleTime: WaitRule = {
  name: "stale-time",
  evidence:
    "A timestamp that the controller updates periodically, such as `status.lastPollTime`, is much older than the " +
    "interval in the spec. In other objects of the type, the timestamp is recent",
  healthyCase:
    "The timestamp is recent in fewer than a third of the objects. The controller then probably updates it only " +
    "when something has changed",
  deadline:
    "five intervals after the timestamp (at least 15 minutes). For a renewal time, such as " +
    "`status.lastRenewalTime`, once the duration or TTL in the status has elapsed, plus the grace " +
    "period",
  mayApply: ({ object }) => object.lastRun !== undefined && object.deletedAt === undefined,
  suspectsAmong(histories, { now }) {
    const fresh = histories.filter((history) => isFresh(history, now));
    return fresh.length >= MIN_FRESH_PART * histories.length ? histories : [];
  },
  waitOf({ object, activeSinceMs }, context) {
    const { lastRun, work } = object;
    if (!lastRun || work) return undefined;
    const { field, at, intervalMs, isLifetime } = lastRun;
    const start = { sinceMs: Math.max(at + intervalMs, activeSinceMs), earliestMs: at + intervalMs, source: field };
    const graceMs = isLifetime ? context.graceMs : Math.max(MIN_BEHIND_MS, INTERVALS * intervalMs) - intervalMs;
    const wait = timerWait(object, "RunOverdue", start, graceMs, context);
    // The fresh ones show that the controller works.
    return wait && { ...wait, isOvertaken: true };
  },
  describe: ({ source }, objects, since) => `A new ${source} of ${objects} has been due since ${since}`,
};

/** A run right after a change of the spec does not show that the controller repeats it. */
function isFresh({ object: { lastRun, specWrite, createdAt } }: ObjectHistory, now: number): boolean {
  if (!lastRun) return false;
  const { at, intervalMs, isLifetime } = lastRun;
  const isRepeated = at - (specWrite?.at ?? createdAt ?? at) > intervalMs / 2;
  return isRepeated && now - at <= (isLifetime ? 1 : 2) * intervalMs;
}
