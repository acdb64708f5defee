import { isRecord, type Json, oneLine, parseTime, recordsIn } from "../../../library/base/index.ts";
import {
  type DeepReadonly,
  type KubeObject,
  type Lease,
  type Resource,
  resources,
} from "../../../library/kube/index.ts";
import { lastSeen, rfc3339, sinceOf } from "../../findings/index.ts";
import { leaseClassOf, typeKey } from "../../objects/index.ts";
import type { Unread } from "../unread.ts";

type TimeSource = "timestamp file" | "newest time in the dump";

/** One end of the period in which a file may have been written. Findings are reported as of the earliest time. */
export type TimeBound = "earliest" | "latest";

interface FileTimes extends Record<TimeBound, number> {
  /** The file's modification time, which a copy may have moved forward. Undefined for standard input. */
  readonly modifiedMs: number | undefined;
  /** The newest timestamp in the file's objects, which must have been read after it. */
  newestMs: number;
  /** When the last Lease in the file was renewed. */
  renewedMs: number;
  hasEvents: boolean;
}

const NEVER = Number.NEGATIVE_INFINITY;

/**
 * Times this close together count as the same moment. Leaders and kubelets renew their leases more often than this, and
 * kubectl takes less time to write a file.
 */
export const MAX_PAUSE_MS: number = 5 * 60_000;

/**
 * Works out when each file of a dump was written, as wall time in milliseconds.
 *
 * Suppose that a dump from last week has a pod that had been Pending for ten seconds. By today's clock it would look
 * stuck for a week, so we evaluate objects as of their file's time. Each file has its own, because collecting a dump
 * can take hours.
 *
 * A file can't be older than the newest timestamp in it. If it has a lease that was still being renewed, that timestamp
 * is its time. Otherwise we only get a range, which ends at the dump's last lease or event or, without those, at the
 * file's modification time. The range collapses to its end if a collector left a timestamp file, or if the files with
 * leases or events still have their original modification times.
 */
export class DumpTimes {
  readonly #now: number;
  readonly #at: number | undefined;
  readonly #files: Map<string, FileTimes> = new Map();
  readonly #byUid: Map<string, FileTimes> = new Map();
  /** Files by the types in them, and by type and namespace. */
  readonly #byType: Map<string, Set<FileTimes>> = new Map();
  /** The time of the newest file for each key of `#byType`. */
  readonly #readMs: Map<string, Readonly<Record<TimeBound, number>>> = new Map();
  #startedMs: number | undefined;

  /** `at` replaces the times of all files. */
  constructor(now: number, at: number | undefined) {
    this.#now = now;
    this.#at = at;
  }

  /** What the time of the dump is derived from. Undefined if the caller has set the time. */
  get source(): TimeSource | undefined {
    if (this.#at !== undefined) return undefined;
    return this.#startedMs === undefined ? "newest time in the dump" : "timestamp file";
  }

  /** Whether both bounds are the same for each file. */
  get isCertain(): boolean {
    return this.#files.values().every(({ earliest, latest }) => earliest === latest);
  }

  /** Returns the times of the oldest and the newest file with objects. */
  range(bound: TimeBound = "earliest"): readonly [oldest: number, newest: number] {
    const times = [...new Set(this.#byUid.values())].map((file) => file[bound]).toSorted((a, b) => a - b);
    return [times[0] ?? this.#now, times.at(-1) ?? this.#now];
  }

  addFile(name: string, modifiedMs: number | undefined): void {
    const bounds = { earliest: this.#now, latest: this.#now };
    this.#files.set(name, { modifiedMs, newestMs: NEVER, renewedMs: NEVER, hasEvents: false, ...bounds });
  }

  /** Adds the time at which a must-gather began. Ignores NaN: other files can have the name of its timestamp file. */
  addStart(ms: number): void {
    if (!Number.isNaN(ms)) this.#startedMs = Math.max(ms, this.#startedMs ?? ms);
  }

  addTime(name: string, ms: number): void {
    const file = this.#files.get(name);
    if (file) file.newestMs = Math.max(file.newestMs, ms);
  }

  /** Adds the times at which an object of any type was written. */
  addWrites(name: string, json: Json): void {
    for (const ms of writesOf(json)) if (ms <= this.#now) this.addTime(name, ms);
  }

  addObject(name: string, resource: Resource, object: DeepReadonly<KubeObject>): void {
    const file = this.#files.get(name);
    if (!file) return;
    this.#byUid.set(object.metadata.uid, file);
    for (const key of [typeKey(resource), keyIn(resource, object.metadata.namespace)]) {
      this.#byType.getOrInsertComputed(key, () => new Set()).add(file);
    }
    if (resource.kind === resources.leases.kind) {
      file.renewedMs = Math.max(file.renewedMs, renewedMs(object as DeepReadonly<Lease>));
    } else if (resource.kind === resources.events.kind) {
      file.hasEvents ||= lastSeen(object) !== undefined;
    }
  }

  /** Computes the bounds of each file. Call it after the last object. */
  end(): void {
    const files = [...this.#files.values()];
    const clocks = files.filter((file) => file.newestMs > NEVER && (file.hasEvents || hasCurrentLease(file)));
    const updatedMs = clocks.length > 0 ? clocks.reduce((ms, file) => Math.max(ms, file.newestMs), NEVER) : this.#now;
    const isDated = this.#startedMs !== undefined || (clocks.length > 0 && clocks.every(hasOriginalTime));
    for (const file of files) {
      file.latest = this.#at ?? estimateLatestTime(file, this.#startedMs ?? updatedMs);
      file.earliest = this.#at !== undefined || isDated || file.newestMs === NEVER ? file.latest : file.newestMs;
    }
    for (const [type, typeTimes] of this.#byType) {
      const newest = (bound: TimeBound): number =>
        typeTimes.values().reduce((ms, file) => Math.max(ms, file[bound]), NEVER);
      this.#readMs.set(type, { earliest: newest("earliest"), latest: newest("latest") });
    }
  }

  objectTime(object: DeepReadonly<KubeObject>, bound: TimeBound): number {
    return this.#byUid.get(object.metadata.uid)?.[bound] ?? this.#now;
  }

  fileTime(name: string, bound: TimeBound): number {
    return this.#files.get(name)?.[bound] ?? this.#now;
  }

  /** Returns when objects of this type were last read. Infinity if the dump has none. */
  typeTime(resource: Resource, namespace: string | undefined, bound: TimeBound): number {
    const read = this.#readMs.get(keyIn(resource, namespace)) ?? this.#readMs.get(typeKey(resource));
    return read?.[bound] ?? Number.POSITIVE_INFINITY;
  }

  /**
   * Returns a caveat that the result for these objects depends on when the dump was made, or nothing if there are no
   * `names`. In the message, `problem` follows the names.
   */
  timeCaveatFor(names: readonly string[], problem: string, required: boolean = true): readonly Unread[] {
    const [first] = names;
    if (first === undefined) return [];
    const uncertain = this.#files.values().filter(({ earliest, latest }) => earliest < latest);
    const until = rfc3339(uncertain.reduce((ms, { latest }) => Math.max(ms, latest), NEVER));
    const who = oneLine(names.length > 1 ? `${first} and ${names.length - 1} more` : first);
    const message = `the dump does not show when it was made, so ${who} ${problem}: set the time with --at (${until} at the latest), or include leases and events in the same file`;
    return [{ what: "time", namespace: null, required, message }];
  }
}

function keyIn(resource: Resource, namespace = ""): string {
  return `${typeKey(resource)} ${namespace}`;
}

/** Returns the latest time at which a file may have been made. `madeMs` is the time of the whole dump. */
function estimateLatestTime(file: FileTimes, madeMs: number): number {
  if (hasCurrentLease(file)) return file.newestMs;
  const { newestMs, modifiedMs = madeMs } = file;
  // Some archivers set all modification times to a fixed date.
  const isPossible = modifiedMs > newestMs - MAX_PAUSE_MS;
  return Math.max(newestMs, isPossible ? Math.min(modifiedMs, madeMs) : madeMs);
}

/** Whether a lease was still being renewed when the file was written. If it's much older than the rest, it wasn't. */
function hasCurrentLease({ newestMs, renewedMs }: FileTimes): boolean {
  return newestMs - renewedMs < MAX_PAUSE_MS;
}

/** Whether the modification time agrees with the content. After a copy, it usually doesn't. */
function hasOriginalTime({ newestMs, modifiedMs = NEVER }: FileTimes): boolean {
  return Math.abs(modifiedMs - newestMs) < MAX_PAUSE_MS;
}

/** Returns -Infinity for locks and released leases, which are not renewed. */
function renewedMs(lease: DeepReadonly<Lease>): number {
  const isRenewed = lease.spec.holderIdentity && leaseClassOf(lease) !== "lock";
  return (isRenewed ? sinceOf(lease.spec.renewTime, "")?.sinceMs : undefined) ?? NEVER;
}

/**
 * Returns the times at which an object of any type was written. Other timestamps are ignored, because they may lie in
 * the future, like a certificate's expiry.
 */
function writesOf({ metadata, status }: Json): readonly number[] {
  if (!isRecord(metadata)) return [];
  const { creationTimestamp, deletionTimestamp, deletionGracePeriodSeconds: grace, managedFields } = metadata;
  const conditions = recordsIn(isRecord(status) ? status["conditions"] : undefined);
  const times = new Set([
    creationTimestamp,
    ...recordsIn(managedFields).map(({ time }) => time),
    ...conditions.flatMap(({ lastTransitionTime, lastUpdateTime }) => [lastTransitionTime, lastUpdateTime]),
  ]);
  // The deletionTimestamp of a pod is the end of its grace period.
  const deletedMs = typeof grace === "number" ? msOf(deletionTimestamp) - grace * 1_000 : NEVER;
  return [...Array.from(times, msOf), deletedMs];
}

function msOf(text: unknown): number {
  const time = typeof text === "string" ? parseTime(text) : undefined;
  return typeof time === "object" ? time.ms : NEVER;
}
