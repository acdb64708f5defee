// Computes the bounds on a cache's lag. We can't see when etcd committed a change, only when we sent a read and when a
// response or an event arrived, so the result is a range. lagBounds() has a worked example.
//
// The head is the API server's history as we observed it: its consistent reads, and its points. A point holds one or
// more merged events, or marks a gap if it has none.
import { countBefore, type HeadPoint, type HeadRead, type HeadView } from "./head-table.ts";

/** "all": a cache contains every object that the head watch selects. "unknown": it may contain fewer, so it may not need every event. */
export type CacheScope = "all" | "unknown";

/** A cache that was at `version` at some time between `sentAt` and `receivedAt` (monotonic milliseconds). */
export interface CacheObservation {
  readonly version: bigint;
  readonly sentAt: number;
  readonly receivedAt: number;
  readonly scope: CacheScope;
}

/** The true lag is between the bounds. Milliseconds, never negative. */
export interface LagBounds {
  readonly lowerBoundMs: number;
  /** Undefined if no read proves one. */
  readonly upperBoundMs: number | undefined;
  /** Maximum number of events that the cache is missing. Undefined if they cannot be counted. */
  readonly eventsBehind: number | undefined;
  /** The read that proves the upper bound. Undefined if it has been dropped. */
  readonly confirmedBy: HeadRead | undefined;
}

/**
 * Returns bounds on the lag, which is the time since the first change that the cache is missing was committed, or 0 if
 * it isn't missing any.
 *
 * For the upper bound, a consistent read that didn't return the change must have been sent before the commit. Events
 * and bookmarks prove nothing here, because they can be delayed. For the lower bound, a change must have been committed
 * by the time its event arrived or a read returned it.
 *
 * For example, a read sent at 10 s returns version 100. Version 101 is committed at 12 s, and reaches the head watch at
 * 13 s. At 20 s, the cache is still at version 100. Its lag is 8 s, and the bounds are 20 - 13 = 7 s and 20 - 10 = 10
 * s.
 */
export function lagBounds(head: HeadView, cache: CacheObservation): LagBounds {
  if (cache.sentAt < head.beganAt) {
    return { lowerBoundMs: 0, upperBoundMs: undefined, eventsBehind: undefined, confirmedBy: undefined };
  }
  const missing = head.points.slice(countBefore(head.points, ({ last }) => last <= cache.version));
  const confirmedBy = lastReadBefore(head, cache.version, missing[0]);
  const notBefore = Math.max(missing[0]?.notBefore ?? -Infinity, confirmedBy?.sentAt ?? -Infinity);
  const isBounded = cache.version >= head.start && notBefore > -Infinity;
  const committedBy = cache.scope === "all" ? latestCommit(head, cache.version, missing) : undefined;
  return {
    lowerBoundMs: committedBy === undefined ? 0 : Math.max(0, cache.sentAt - committedBy),
    upperBoundMs: isBounded ? Math.max(0, cache.receivedAt - notBefore) : undefined,
    eventsBehind: countEvents(head, cache, missing),
    confirmedBy: isBounded ? confirmedBy : undefined,
  };
}

/** Returns the last read that proves that the first missing change had not been committed when the read was sent. */
function lastReadBefore(head: HeadView, version: bigint, firstMissing: HeadPoint | undefined): HeadRead | undefined {
  const known = firstMissing ? firstMissing.first - 1n : head.position;
  const highest = known > version ? known : version;
  return head.reads[countBefore(head.reads, (read) => read.version <= highest) - 1];
}

/** Returns the latest time at which the first missing change can have been committed. Ignores gaps, which may be empty. */
function latestCommit({ reads }: HeadView, version: bigint, missing: readonly HeadPoint[]): number | undefined {
  const point = missing.find(({ events }) => events > 0);
  if (!point) return undefined;
  // If the cache is in the middle of a merged point, the first missing event may be the last one of the point.
  const isFirst = version < point.first;
  const latest = isFirst ? point.first : point.last;
  const arrival = isFirst ? point.firstArrival : point.lastArrival;
  const read = reads[countBefore(reads, (earlier) => earlier.version < latest)];
  return Math.min(arrival, read?.respondedAt ?? Infinity);
}

function countEvents(
  { start }: HeadView,
  { version, scope }: CacheObservation,
  missing: readonly HeadPoint[],
): number | undefined {
  if (scope === "unknown" || version < start || missing.some(({ events }) => events === 0)) return undefined;
  const total = missing.reduce((sum, { events }) => sum + events, 0);
  const hasFirst = missing[0] !== undefined && missing[0].first <= version;
  return hasFirst ? total - 1 : total;
}
