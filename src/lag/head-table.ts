import { isComparableVersion } from "../library/kube/index.ts";

/** Purpose of a consistent read: to start or restart the table, or to probe the API server. */
export type ReadSource = "list" | "probe";

/** A consistent read: all changes committed before `sentAt` have a version of at most `version`. Monotonic milliseconds. */
export interface HeadRead {
  readonly version: bigint;
  readonly sentAt: number;
  readonly respondedAt: number;
  readonly source: ReadSource;
}

/** An entry of the head table: one event, several merged events, or a gap in which events may be missing. Monotonic milliseconds. */
export interface HeadPoint {
  /** Version of the first event. In a gap, the first unknown version. */
  readonly first: bigint;
  readonly last: bigint;
  /** When the last read without `first` was sent: all events of this point were committed later. -Infinity without such a read. */
  readonly notBefore: number;
  readonly firstArrival: number;
  readonly lastArrival: number;
  /** Number of events. 0 in a gap. */
  readonly events: number;
}

/** The contents of a head table: all that is known about the versions in (start, position]. Valid until the table changes. */
export interface HeadView {
  /** When the first read returned. Earlier observations may belong to a history that a restore has replaced. */
  readonly beganAt: number;
  readonly start: bigint;
  readonly position: bigint;
  /** Ordered by version, without overlap. There was no change between two points. */
  readonly points: readonly HeadPoint[];
  /** Ordered by version and time. Some may have been dropped. */
  readonly reads: readonly HeadRead[];
}

/** The versions of the first and the last of some consecutive events, and their number. */
interface EventBurst {
  readonly first: string;
  readonly last: string;
  readonly events: number;
}

export interface HeadTableOptions {
  /** Whether to keep consistent reads. Without them, lag has no upper bound. Defaults to true. */
  readonly keepsReads?: boolean;
  /** Maximum number of points, and of reads. Defaults to 2048. */
  readonly limit?: number;
}

/** A consistent read with the times of its request and response. Times are monotonic milliseconds. */
export interface CompletedRead extends Omit<HeadRead, "version"> {
  readonly version: string;
  /** `newest` of the table when the read was sent. A response with a lower version shows a resourceVersion regression. */
  readonly newestBefore: bigint;
}

/**
 * Records the changes to one resource type: their versions, when they arrived, and the consistent reads around them.
 *
 * Suppose that a read sent at 10 s returns version 100, and the event for version 101 arrives at 13 s. The table then
 * knows that 101 was committed between 10 s and 13 s. bounds.ts uses that to say how long a cache at version 100 has
 * been behind.
 *
 * No change between `start` and `position` is missing, except in gaps, provided that the caller resumes each watch
 * exactly at `position`. Memory is bounded: when the table is full, old points are merged and old reads are thinned
 * out, which widens the bounds but keeps them true. An etcd restore empties the table.
 */
export class HeadTable {
  readonly keepsReads: boolean;
  readonly #limit: number;
  #beganAt = Number.NEGATIVE_INFINITY;
  #start = 0n;
  #position = 0n;
  #points: HeadPoint[] = [];
  #reads: HeadRead[] = [];
  #newest = 0n;
  #lastReadAt = Number.NEGATIVE_INFINITY;
  #lastEvent: { version: string; arrivedAt: number } | undefined;
  #rewinds = 0;
  #hasBookmarks = false;

  constructor({ keepsReads = true, limit = 2_048 }: HeadTableOptions = {}) {
    this.keepsReads = keepsReads;
    this.#limit = limit;
  }

  /** Returns the contents, or undefined before the first read. */
  view(): HeadView | undefined {
    if (this.#start === 0n) return undefined;
    return {
      beganAt: this.#beganAt,
      start: this.#start,
      position: this.#position,
      points: this.#points,
      reads: this.#reads,
    };
  }

  /** The version from which to resume the watch. 0 before the first read. */
  get position(): bigint {
    return this.#position;
  }

  /** The highest version seen so far. Later reads cannot return less, unless the API server was restored. */
  get newest(): bigint {
    return this.#newest;
  }

  /** When the last completed read was sent. */
  get lastReadAt(): number {
    return this.#lastReadAt;
  }

  /** The last event, not counting bookmarks and reads. */
  get lastEvent(): { readonly version: string; readonly arrivedAt: number } | undefined {
    return this.#lastEvent;
  }

  /** Number of resourceVersion regressions. */
  get rewinds(): number {
    return this.#rewinds;
  }

  /** Whether the API server has sent a bookmark. It sends none for a type without a watch cache. */
  get hasBookmarks(): boolean {
    return this.#hasBookmarks;
  }

  /** Records a watch event. Returns false if the event was known or has an invalid version. */
  event(version: string, arrivedAt: number): boolean {
    return this.burst({ first: version, last: version, events: 1 }, arrivedAt);
  }

  /** Records simultaneous events as one point. Returns false, and records none, if the first was known or a version is invalid. */
  burst({ events, ...versions }: EventBurst, arrivedAt: number): boolean {
    const [first, last] = [parseVersion(versions.first), parseVersion(versions.last)];
    if (first === undefined || last === undefined || first <= this.#position || last < first) return false;
    const notBefore = this.#notBefore(first);
    this.#points.push({ first, last, notBefore, firstArrival: arrivedAt, lastArrival: arrivedAt, events });
    this.#lastEvent = { version: versions.last, arrivedAt };
    this.#advance(last);
    this.#merge(arrivedAt);
    return true;
  }

  /** Records that there are no other events up to `version`. Says nothing about the time. */
  bookmark(version: string): void {
    const bookmark = parseVersion(version);
    this.#hasBookmarks = true;
    if (bookmark !== undefined && bookmark > this.#position) this.#advance(bookmark);
  }

  /**
   * Adds a consistent read. The first one starts the table. A read that shows a resourceVersion regression ("rewind") restarts it, because
   * all knowledge belongs to a history that no longer exists. Reads that were sent before that are "outdated".
   */
  read(response: CompletedRead): "kept" | "outdated" | "rewind" | "invalid" {
    const version = parseVersion(response.version);
    if (version === undefined) return "invalid";
    const { sentAt, respondedAt, source } = response;
    if (sentAt < this.#beganAt) return "outdated";
    const isRewind = version < response.newestBefore;
    if (isRewind) this.#rewinds += 1;
    if (isRewind || this.#start === 0n) this.#begin(version, respondedAt);
    if (this.keepsReads) this.#keep({ version, sentAt, respondedAt, source });
    if (version > this.#newest) this.#newest = version;
    this.#lastReadAt = Math.max(this.#lastReadAt, sentAt);
    return isRewind ? "rewind" : "kept";
  }

  /** Lowers `start` to `version`. Returns true if the watch has to resume there; it then receives the events above again. */
  extendTo(version: bigint): boolean {
    // A watch from 0 returns the current state in any order, which the table cannot use.
    if (version <= 0n || version >= this.#start) return false;
    this.#start = version;
    this.#position = version;
    this.#points = [];
    return true;
  }

  /** Adds a gap between `position` and `version`, where the watch resumes. */
  skipTo(version: string, now: number): void {
    const end = parseVersion(version);
    if (end === undefined || end <= this.#position) return;
    const first = this.#position + 1n;
    const notBefore = this.#notBefore(first);
    this.#points.push({ first, last: end, notBefore, firstArrival: now, lastArrival: now, events: 0 });
    this.#advance(end);
    this.#merge(now);
  }

  #begin(version: bigint, beganAt: number): void {
    this.#beganAt = beganAt;
    this.#start = version;
    this.#position = version;
    this.#newest = version;
    this.#points = [];
    this.#reads = [];
    this.#lastEvent = undefined;
  }

  #advance(position: bigint): void {
    this.#position = position;
    if (position > this.#newest) this.#newest = position;
  }

  /** Keeps reads ordered by version and time, although their responses may arrive in another order. */
  #keep(read: HeadRead): void {
    const last = this.#reads.at(-1);
    // If the previous read was sent later but returned a lower version, this version hadn't been reached by that time
    // either.
    if (!last) this.#reads.push(read);
    else if (read.version > last.version) this.#reads.push({ ...read, sentAt: Math.max(read.sentAt, last.sentAt) });
    // The version has not changed from the first response until the last read was sent.
    else if (read.version === last.version && read.sentAt > last.sentAt) {
      this.#reads[this.#reads.length - 1] = { ...read, respondedAt: last.respondedAt };
    }
    if (this.#reads.length > this.#limit) this.#reads = dropReads(this.#reads, read.respondedAt, this.#limit / 2);
  }

  #notBefore(version: bigint): number {
    const count = countBefore(this.#reads, (read) => read.version < version);
    return this.#reads[count - 1]?.sentAt ?? Number.NEGATIVE_INFINITY;
  }

  #merge(now: number): void {
    if (this.#points.length > this.#limit) this.#points = mergePoints(this.#points, now, this.#limit / 2);
  }
}

/** Returns how many items at the start of an ordered list satisfy `isBefore`. */
export function countBefore<T>(items: readonly T[], isBefore: (item: T) => boolean): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(items[middle] as T)) low = middle + 1;
    else high = middle;
  }
  return low;
}

function parseVersion(version: string): bigint | undefined {
  return isComparableVersion(version) ? BigInt(version) : undefined;
}

/**
 * Merging may blur points and reads by this share of their age, so a 32-second-old change is still dated to a second.
 */
const RESOLUTION = 1 / 32;
/**
 * The first pass may blur even the newest points by this much. Each further pass doubles it, until enough were merged.
 */
const FINEST_MS = 10;
/** At this resolution, gaps also absorb their neighbors, so that they cannot fill the table. */
const ABSORB_ABOVE_MS = 3_600_000;

/**
 * Merges neighbors until at most `limit` points are left. A merged point keeps the earliest possible commit of its first event and the
 * arrival of its last one, so that bounds become wider but stay true.
 */
function mergePoints(points: readonly HeadPoint[], now: number, limit: number): HeadPoint[] {
  let merged = [...points];
  for (let finestMs = FINEST_MS; merged.length > limit; finestMs *= 2) merged = mergeNeighbors(merged, now, finestMs);
  return merged;
}

function mergeNeighbors(points: readonly HeadPoint[], now: number, finestMs: number): HeadPoint[] {
  const merged: HeadPoint[] = [];
  for (const point of points) {
    const previous = merged.at(-1);
    const maxWidthMs = Math.max(finestMs, (now - point.lastArrival) * RESOLUTION);
    const fits = previous && point.lastArrival - previous.firstArrival <= maxWidthMs;
    const areAlike = previous && (previous.events === 0) === (point.events === 0);
    if (previous && fits && (areAlike || finestMs > ABSORB_ABOVE_MS))
      merged[merged.length - 1] = merge(previous, point);
    else merged.push(point);
  }
  return merged;
}

function merge(first: HeadPoint, last: HeadPoint): HeadPoint {
  const isGap = first.events === 0 || last.events === 0;
  return {
    ...first,
    last: last.last,
    lastArrival: last.lastArrival,
    events: isGap ? 0 : first.events + last.events,
  };
}

/** Drops reads that are close together for their age, until at most `limit` are left. Keeps the last one. */
function dropReads(reads: readonly HeadRead[], now: number, limit: number): HeadRead[] {
  let kept = [...reads];
  for (let finestMs = FINEST_MS; kept.length > limit; finestMs *= 2) {
    const candidates = kept;
    kept = [];
    for (const [index, read] of candidates.entries()) {
      const previous = kept.at(-1);
      const next = candidates[index + 1];
      const maxDistanceMs = Math.max(finestMs, (now - read.sentAt) * RESOLUTION);
      if (!previous || !next || next.sentAt - previous.sentAt > maxDistanceMs) kept.push(read);
    }
  }
  return kept;
}
