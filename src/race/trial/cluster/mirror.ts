// The trial's own view of the cluster, which is never delayed and never forgets an object during a run.
//
// Suppose that the program removes a sample's finalizer while its Job is still running. By the end of the step, both
// objects are gone. The mirror still has their entries, with the resourceVersion at which each was created, deleted and
// removed, so we can tell which went first. Each run starts with a new mirror.
import { type Json, recordsIn } from "../../../library/base/index.ts";
import {
  type Api,
  fieldsAt,
  isObject,
  isSuccess,
  statusMessage,
  requestFailed,
  type ApiResource,
  type WholeObject,
} from "./api.ts";
import { type ApiType, pathOf, typeName } from "./paths.ts";
import { EventReader } from "./streams.ts";

/**
 * An object and its history. The `…At` fields are resourceVersions. With a single etcd, they also order changes across
 * types.
 */
export interface MirrorEntry {
  readonly type: ApiResource;
  object: WholeObject;
  /** Every version of the object, except those in which only timestamps changed. */
  readonly versions: WholeObject[];
  readonly createdAt: bigint;
  /** When its deletion began. */
  deletedAt?: bigint;
  /** When it finished, or else when its deletion began. */
  endedAt?: bigint;
  removedAt?: bigint;
  /** Whether it ever had a finalizer, other than those of the garbage collector. */
  hadFinalizer: boolean;
}

const TIMES = /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d[\d.]*(?:Z|[+-]\d\d:\d\d)/g;
const BOOKKEEPING: ReadonlySet<string> = new Set(["resourceVersion", "managedFields"]);

/** Lists and watches each type that it's asked to follow, until the run ends. */
export class Mirror {
  /** All objects by UID, including those that are gone. */
  readonly entries: Map<string, MirrorEntry> = new Map();
  /** The first error from a list, a watch or any other background work. The run ends with this error. */
  failure: unknown;
  readonly #api: Api;
  readonly #namespace: string | undefined;
  readonly #signal: AbortSignal;
  readonly #followed: Map<string, Promise<void>> = new Map();
  readonly #listeners: ((entry: MirrorEntry) => void)[] = [];

  /** Without a `namespace`, the mirror watches all namespaces. */
  constructor(api: Api, namespace: string | undefined, signal: AbortSignal) {
    this.#api = api;
    this.#namespace = namespace;
    this.#signal = signal;
  }

  /** Calls the listener for each change of an object, unless only timestamps have changed, as in a heartbeat. */
  onChange(listener: (entry: MirrorEntry) => void): void {
    this.#listeners.push(listener);
  }

  /** Starts to watch a type, and resolves when no later change can be missed. Ignores a type that cannot be listed, such as a review. */
  follow(type: ApiType): Promise<void> {
    return this.#followed.getOrInsertComputed(typeName(type), () => this.#start(type));
  }

  /** Returns the owners that the mirror knows. */
  ownersOf({ object }: MirrorEntry): readonly MirrorEntry[] {
    return (object.metadata.ownerReferences ?? []).flatMap(({ uid }) => this.entries.get(uid) ?? []);
  }

  dependentsOf(owner: MirrorEntry): readonly MirrorEntry[] {
    return [...this.entries.values()].filter((entry) => this.ownersOf(entry).includes(owner));
  }

  ancestorsOf(entry: MirrorEntry): readonly MirrorEntry[] {
    const ancestors = new Set(this.ownersOf(entry));
    for (const ancestor of ancestors) for (const owner of this.ownersOf(ancestor)) ancestors.add(owner);
    return [...ancestors];
  }

  async #start(wanted: ApiType): Promise<void> {
    const type = await this.#api.served(wanted);
    if (!type) {
      // The program may be about to install it.
      this.#followed.delete(typeName(wanted));
      return;
    }
    const path = pathOf(type, type.namespaced ? this.#namespace : undefined);
    const list = await this.#api.send("GET", path);
    if (list.status === 405) return;
    if (!isSuccess(list)) throw (this.failure ??= requestFailed(`list ${typeName(type)}`, statusMessage(list)));
    for (const item of recordsIn(list.body["items"])) if (isObject(item)) this.#note(type, item, false);
    this.#watch(type, `${path}?watch=true`, String(fieldsAt(list.body, "metadata")["resourceVersion"])).catch(
      (error: unknown) => (this.failure ??= error),
    );
  }

  async #watch(type: ApiResource, path: string, listedAt: string): Promise<void> {
    const request = { method: "GET", headers: {}, pool: "watches", signal: this.#signal } as const;
    for (let version = listedAt; !this.#signal.aborted;) {
      const response = await this.#api.transport.exchange({ ...request, path: `${path}&resourceVersion=${version}` });
      if (!isSuccess(response)) throw requestFailed(`watch ${typeName(type)}`, `status ${response.status}`);
      const reader = new EventReader();
      for await (const chunk of response.body) {
        for (const { type: change, object } of reader.read(chunk)) {
          if (!isObject(object)) throw requestFailed(`watch ${typeName(type)}`, "it sent an error");
          version = object.metadata.resourceVersion;
          this.#note(type, object, change === "DELETED");
        }
      }
    }
  }

  #note(type: ApiResource, object: WholeObject, isRemoved: boolean): void {
    const { uid, resourceVersion, deletionTimestamp, finalizers = [] } = object.metadata;
    const version = BigInt(resourceVersion);
    const before = this.entries.get(uid)?.object;
    const entry = this.entries.getOrInsertComputed(uid, () => ({
      type,
      object,
      versions: [],
      createdAt: version,
      hadFinalizer: false,
    }));
    entry.object = object;
    entry.hadFinalizer ||= !finalizers.every(isOfGarbageCollector);
    if (isRemoved) entry.removedAt = version;
    if (isRemoved || deletionTimestamp !== undefined) entry.deletedAt ??= version;
    if (entry.deletedAt !== undefined || hasFinished(entry)) entry.endedAt ??= version;
    if (!isRemoved && before && withoutTimes(before) === withoutTimes(object)) return;
    entry.versions.push(object);
    for (const listener of this.#listeners) listener(entry);
  }
}

/** Returns the object as JSON, without timestamps and the fields that change on every write. */
export function withoutTimes(object: Json): string {
  return JSON.stringify(object, (key, value: unknown) => (BOOKKEEPING.has(key) ? undefined : value)).replace(TIMES, "");
}

function hasFinished({ type, object }: MirrorEntry): boolean {
  const status = fieldsAt(object, "status");
  if (typeName(type) === "pods") return status["phase"] === "Succeeded" || status["phase"] === "Failed";
  const trueOnes = recordsIn(status["conditions"]).filter((condition) => condition["status"] === "True");
  return typeName(type) === "jobs.batch" && trueOnes.some(({ type: name }) => name === "Complete" || name === "Failed");
}

export function isOfGarbageCollector(finalizer: string): boolean {
  return finalizer === "orphan" || finalizer === "foregroundDeletion";
}
