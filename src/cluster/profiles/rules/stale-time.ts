// Finds an object that its controller has stopped polling, although it still polls the others.
//
// Suppose that ten objects have `spec.interval: 5m`. Nine have a recent `status.lastPollTime`, and one was last polled
// an hour ago, so its requeue was probably lost. If most of the times are old, we say nothing, because the controller
// may only write them when something changes.
import { type ObjectHistory, timerWait, type WaitRule } from "./rule.ts";

/** How many intervals old a timestamp must be before it counts as stale. */
const INTERVALS = 5;
/** The minimum age of a stale timestamp, however short the interval is. */
const MIN_BEHIND_MS = 15 * 60_000;
/** The share of objects that must have a recent timestamp before we believe that it's written on every run. */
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
    // The objects with recent timestamps prove that the controller is running.
    return wait && { ...wait, isOvertaken: true };
  },
  describe: ({ source }, objects, since) => `A new ${source} of ${objects} has been due since ${since}`,
};

/**
 * Whether the timestamp is recent and comes from a periodic run. A run right after a spec change doesn't count, because
 * the change itself triggered it.
 */
function isFresh({ object: { lastRun, specWrite, createdAt } }: ObjectHistory, now: number): boolean {
  if (!lastRun) return false;
  const { at, intervalMs, isLifetime } = lastRun;
  const isRepeated = at - (specWrite?.at ?? createdAt ?? at) > intervalMs / 2;
  return isRepeated && now - at <= (isLifetime ? 1 : 2) * intervalMs;
}
