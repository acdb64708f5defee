import { getOrCreate } from "../../../runtime/base/index.ts";
import {
  type DeepReadonly,
  type KubeObject,
  type Lease,
  type Resource,
  resources,
} from "../../../runtime/kube/index.ts";
import { leaseClassOf, typeKey } from "../../objects/index.ts";
import { lastSeen, sinceOf } from "../../findings/index.ts";

/** Source of the time of a dump. */
type TimeSource = "timestamp file" | "newest time in the dump" | "modification time" | "current time";

interface FileTimes {
  /** After this, the file did not change. Copying a file may change its modification time. Undefined for standard input. */
  readonly modifiedMs: number | undefined;
  /** Newest time in the objects. They were read after it. */
  newestMs: number;
  /** When the last lease was renewed. */
  renewedMs: number;
}

const NEVER = Number.NEGATIVE_INFINITY;

/** Leaders and kubelets renew their leases more often, and kubectl writes one file in less time. */
const MAX_PAUSE_MS = 5 * 60_000;

/**
 * When each file of a dump was made, wall time in milliseconds. Objects are evaluated as of then: a dump may be old, and collecting it may
 * take hours.
 *
 * The dump was made when its collector says, else when the last lease or event was updated, else when its files were modified. A file is
 * neither older than the newest time in it nor newer than its last modification. A file with leases needs no other clock.
 */
export class DumpTimes {
  readonly #now: number;
  readonly #at: number | undefined;
  readonly #files: Map<string, FileTimes> = new Map();
  /** Files by the UID of the objects in them. */
  readonly #byUid: Map<string, FileTimes> = new Map();
  /** Files by the types in them, and by type and namespace. */
  readonly #byType: Map<string, Set<FileTimes>> = new Map();
  /** Newest times of these files. */
  readonly #readMs: Map<string, number> = new Map();
  #startedMs: number | undefined;
  /** When the last event or lease was updated. */
  #updatedMs = NEVER;

  /** `at` replaces the times of all files. */
  constructor(now: number, at: number | undefined) {
    this.#now = now;
    this.#at = at;
  }

  /** Undefined if the caller has set the time. */
  get source(): TimeSource | undefined {
    if (this.#at !== undefined) return undefined;
    if (this.#startedMs !== undefined) return "timestamp file";
    if (Number.isFinite(this.#updatedMs)) return "newest time in the dump";
    const isFile = [...this.#files.values()].some(({ modifiedMs }) => modifiedMs !== undefined);
    return isFile ? "modification time" : "current time";
  }

  /** The oldest and the newest time of a file with objects. */
  get range(): readonly [oldest: number, newest: number] {
    const times = [...new Set(this.#byUid.values())].map((file) => this.#timeOf(file)).toSorted((a, b) => a - b);
    return [times[0] ?? this.#now, times.at(-1) ?? this.#now];
  }

  addFile(name: string, modifiedMs: number | undefined): void {
    this.#files.set(name, { modifiedMs, newestMs: NEVER, renewedMs: NEVER });
  }

  /** Adds the time at which a must-gather began. Ignores NaN: other files can have the name of its timestamp file. */
  addStart(ms: number): void {
    if (!Number.isNaN(ms)) this.#startedMs = Math.max(ms, this.#startedMs ?? ms);
  }

  /** Adds a time in an object of this file. */
  addTime(name: string, ms: number): void {
    const file = this.#files.get(name);
    if (file) file.newestMs = Math.max(file.newestMs, ms);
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
      this.#updatedMs = Math.max(this.#updatedMs, lastSeen(object)?.sinceMs ?? NEVER);
    }
  }

  /** Call this after the last object. */
  end(): void {
    for (const file of this.#files.values()) {
      if (hasCurrentLease(file)) this.#updatedMs = Math.max(this.#updatedMs, file.renewedMs);
    }
    for (const [type, files] of this.#byType) {
      this.#readMs.set(
        type,
        [...files].reduce((ms, file) => Math.max(ms, this.#timeOf(file)), NEVER),
      );
    }
  }

  ofObject(object: DeepReadonly<KubeObject>): number {
    return this.#timeOf(this.#byUid.get(object.metadata.uid));
  }

  ofFile(name: string): number {
    return this.#timeOf(this.#files.get(name));
  }

  /** Returns when objects of this type were last read. Infinity if the dump has none. */
  ofType(resource: Resource, namespace: string | undefined): number {
    return (
      this.#readMs.get(keyIn(resource, namespace)) ?? this.#readMs.get(typeKey(resource)) ?? Number.POSITIVE_INFINITY
    );
  }

  #timeOf(file: FileTimes | undefined): number {
    if (!file) return this.#now;
    if (this.#at !== undefined) return this.#at;
    if (hasCurrentLease(file)) return file.newestMs;
    const madeMs = this.#startedMs ?? (Number.isFinite(this.#updatedMs) ? this.#updatedMs : this.#now);
    return Math.max(file.newestMs, Math.min(file.modifiedMs ?? madeMs, madeMs));
  }
}

function keyIn(resource: Resource, namespace = ""): string {
  return `${typeKey(resource)} ${namespace}`;
}

/** A lease that is much older than another time in its file was no longer renewed when the file was made. */
function hasCurrentLease({ newestMs, renewedMs }: FileTimes): boolean {
  return newestMs - renewedMs < MAX_PAUSE_MS;
}

/** Returns -Infinity for locks and released leases, which are not renewed. */
function renewedMs(lease: DeepReadonly<Lease>): number {
  const isRenewed = lease.spec.holderIdentity && leaseClassOf(lease) !== "lock";
  return (isRenewed ? sinceOf(lease.spec.renewTime, "")?.sinceMs : undefined) ?? NEVER;
}
