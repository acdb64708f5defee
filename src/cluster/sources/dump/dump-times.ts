import { getOrCreate, isRecord, type Json, oneLine, parseTime, recordsIn } from "../../../library/base/index.ts";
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

/** One end of the period in which a file may have been made. Findings are those of the earliest time. */
export type TimeBound = "earliest" | "latest";

interface FileTimes extends Record<TimeBound, number> {
  /** After this, the file did not change. Copying a file may change its modification time. Undefined for standard input. */
  readonly modifiedMs: number | undefined;
  /** Newest time in the objects. They were read after it. */
  newestMs: number;
  /** When the last Lease in the file was renewed. */
  renewedMs: number;
  hasEvents: boolean;
}

const NEVER = Number.NEGATIVE_INFINITY;

/** Leaders and kubelets renew their leases more often, and kubectl writes one file in less time. */
export const MAX_PAUSE_MS: number = 5 * 60_000;

/**
 * When each file of a dump was made, wall time in milliseconds. Objects are evaluated as of then: a dump may be old, and collecting it may
 * take hours.
 *
 * A file is not older than the newest time in it. That is its time if it has a current lease. Otherwise it may be as new as the last lease
 * or event in the dump or, without those, as its modification time. The timestamp file of a collector settles it, and so do
 * modification times that agree with all leases and events.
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
      getOrCreate(this.#byType, key, () => new Set()).add(file);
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
      file.latest = this.#at ?? latestTimeOf(file, this.#startedMs ?? updatedMs);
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

  /** Returns an unread part saying that the result for these objects, if any, depends on the time. `problem` follows their names. */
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
function latestTimeOf(file: FileTimes, madeMs: number): number {
  if (hasCurrentLease(file)) return file.newestMs;
  const { newestMs, modifiedMs = madeMs } = file;
  // Some archivers set all modification times to a fixed date.
  const isPossible = modifiedMs > newestMs - MAX_PAUSE_MS;
  return Math.max(newestMs, isPossible ? Math.min(modifiedMs, madeMs) : madeMs);
}

/** A lease that is much older than another time in its file was no longer renewed when the file was made. */
function hasCurrentLease({ newestMs, renewedMs }: FileTimes): boolean {
  return newestMs - renewedMs < MAX_PAUSE_MS;
}

/** Whether the modification time agrees with the content, which it does not after a copy. */
function hasOriginalTime({ newestMs, modifiedMs = NEVER }: FileTimes): boolean {
  return Math.abs(modifiedMs - newestMs) < MAX_PAUSE_MS;
}

/** Returns -Infinity for locks and released leases, which are not renewed. */
function renewedMs(lease: DeepReadonly<Lease>): number {
  const isRenewed = lease.spec.holderIdentity && leaseClassOf(lease) !== "lock";
  return (isRenewed ? sinceOf(lease.spec.renewTime, "")?.sinceMs : undefined) ?? NEVER;
}

/** Returns the times at which any object was written. Its other times may be plans, such as the expiry of a certificate. */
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
