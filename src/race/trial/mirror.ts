import { getOrCreate, recordsIn } from "../../runtime/base/index.ts";
import {
  type Api,
  fieldsAt,
  isObject,
  isSuccess,
  problemOf,
  requestFailed,
  type ServedType,
  type WholeObject,
} from "./api.ts";
import { type ApiType, pathOf, typeName } from "./paths.ts";
import { EventReader } from "./streams.ts";

/** What has become of an object. The resourceVersions of one etcd also order the changes of different types. */
export interface Life {
  readonly type: ServedType;
  object: WholeObject;
  /** Each version that differs from the one before it in more than times. */
  readonly versions: WholeObject[];
  readonly createdAt: bigint;
  /** When its deletion began. */
  deletedAt?: bigint;
  /** When it finished, or else when its deletion began. */
  endedAt?: bigint;
  removedAt?: bigint;
  /** Those of the garbage collector do not count. */
  hadFinalizer: boolean;
}

const TIMES = /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d[\d.]*(?:Z|[+-]\d\d:\d\d)/g;
const BOOKKEEPING: ReadonlySet<string> = new Set(["resourceVersion", "managedFields"]);

/** Follows the objects of a run without a delay. */
export class Mirror {
  /** By UID. Includes the objects that are gone. */
  readonly lives: Map<string, Life> = new Map();
  /** Set once a watch has failed. */
  failure: unknown;
  readonly #api: Api;
  readonly #namespace: string | undefined;
  readonly #signal: AbortSignal;
  readonly #followed: Map<string, Promise<void>> = new Map();
  readonly #listeners: ((life: Life) => void)[] = [];

  /** Without a namespace, it follows all. */
  constructor(api: Api, namespace: string | undefined, signal: AbortSignal) {
    this.#api = api;
    this.#namespace = namespace;
    this.#signal = signal;
  }

  /** Leaves out changes of nothing but times, such as a heartbeat. */
  onChange(listener: (life: Life) => void): void {
    this.#listeners.push(listener);
  }

  /** Resolves when no later change of the type can be missed. Does nothing for a type that cannot be listed, such as a review. */
  follow(type: ApiType): Promise<void> {
    return getOrCreate(this.#followed, typeName(type), () => this.#start(type));
  }

  /** Returns the owners that the mirror knows. */
  ownersOf({ object }: Life): readonly Life[] {
    return (object.metadata.ownerReferences ?? []).flatMap(({ uid }) => this.lives.get(uid) ?? []);
  }

  dependentsOf(owner: Life): readonly Life[] {
    return [...this.lives.values()].filter((life) => this.ownersOf(life).includes(owner));
  }

  /** Returns its owners, their owners, and so on. */
  ancestorsOf(life: Life): readonly Life[] {
    const ancestors = new Set(this.ownersOf(life));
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
    if (!isSuccess(list)) throw (this.failure ??= requestFailed(`list ${typeName(type)}`, problemOf(list)));
    for (const item of recordsIn(list.body["items"])) if (isObject(item)) this.#note(type, item, false);
    this.#watch(type, `${path}?watch=true`, String(fieldsAt(list.body, "metadata")["resourceVersion"])).catch(
      (error: unknown) => (this.failure ??= error),
    );
  }

  async #watch(type: ServedType, path: string, listedAt: string): Promise<void> {
    const request = { method: "GET", headers: {}, pool: "watches", signal: this.#signal } as const;
    for (let version = listedAt; !this.#signal.aborted;) {
      const response = await this.#api.transport.exchange({ ...request, path: `${path}&resourceVersion=${version}` });
      if (!isSuccess(response)) throw requestFailed(`watch ${typeName(type)}`, `status ${response.status}`);
      const reader = new EventReader();
      for await (const chunk of response.body) {
        for (const { type: change, object } of reader.read(chunk)) {
          if (!isObject(object)) throw requestFailed(`watch ${typeName(type)}`, "it has sent an error");
          version = object.metadata.resourceVersion;
          this.#note(type, object, change === "DELETED");
        }
      }
    }
  }

  #note(type: ServedType, object: WholeObject, isRemoved: boolean): void {
    const { uid, resourceVersion, deletionTimestamp, finalizers = [] } = object.metadata;
    const version = BigInt(resourceVersion);
    const before = this.lives.get(uid)?.object;
    const life = getOrCreate(this.lives, uid, () => ({
      type,
      object,
      versions: [],
      createdAt: version,
      hadFinalizer: false,
    }));
    life.object = object;
    life.hadFinalizer ||= !finalizers.every(isOfGarbageCollector);
    if (isRemoved) life.removedAt = version;
    if (isRemoved || deletionTimestamp !== undefined) life.deletedAt ??= version;
    if (life.deletedAt !== undefined || hasFinished(life)) life.endedAt ??= version;
    if (!isRemoved && before && essenceOf(before) === essenceOf(object)) return;
    life.versions.push(object);
    for (const listener of this.#listeners) listener(life);
  }
}

function essenceOf(object: WholeObject): string {
  return JSON.stringify(object, (key, value: unknown) => (BOOKKEEPING.has(key) ? undefined : value)).replace(TIMES, "");
}

function hasFinished({ type, object }: Life): boolean {
  const status = fieldsAt(object, "status");
  if (typeName(type) === "pods") return status["phase"] === "Succeeded" || status["phase"] === "Failed";
  const trueOnes = recordsIn(status["conditions"]).filter((condition) => condition["status"] === "True");
  return typeName(type) === "jobs.batch" && trueOnes.some(({ type: name }) => name === "Complete" || name === "Failed");
}

export function isOfGarbageCollector(finalizer: string): boolean {
  return finalizer === "orphan" || finalizer === "foregroundDeletion";
}
