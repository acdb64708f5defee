// Copes with dumps that people or tools have edited before sharing them.
//
// Suppose that a support bundle replaces every UID with "REDACTED". Pods could then no longer be matched to their Jobs,
// so we make up UIDs from the names. Other damage can't be repaired: a Job whose status was cut off would look as if it
// had never started, so we treat it as undecodable instead of reporting it as stuck.
import { isRecord, type Json, recordsIn } from "../../../library/base/index.ts";
import {
  asUndecodable,
  type DeepReadonly,
  type KubeObject,
  type Pod,
  type Resource,
  resources,
  type UndecodableObject,
} from "../../../library/kube/index.ts";
import type { ObjectName } from "../../findings/page/index.ts";
import { scalarText } from "../../expressions/index.ts";
import { isDeleting, isTracked } from "../../objects/index.ts";
import { type Digest, mapIn } from "../../profiles/index.ts";
import type { ItemType } from "./item-types.ts";

/** Matches a UUID, unless its three middle groups are identical, as they are in a placeholder such as all zeros. */
const REAL_UID = /^[\da-f]{8}-([\da-f]{4})-(?!\1-\1-)[\da-f]{4}-[\da-f]{4}-[\da-f]{12}$/;

/**
 * Replaces a missing or redacted UID with one made from the kind, namespace and name, both in the object and in
 * references to it. Its maps only grow, for as long as the instance lives.
 */
export class UidRepairer {
  /** The usable UID of each object, by `nameKey`. */
  readonly #uids: Map<string, string> = new Map();
  /** The objects whose UID we replaced with their key. Later references to them must use that key too. */
  readonly #lost: Set<string> = new Set();
  /**
   * The first object seen with each UID that doesn't look real. If a second object has it too, it's a placeholder, and
   * goes into `#shared`.
   */
  readonly #holders: Map<string, ObjectName> = new Map();
  readonly #shared: Set<string> = new Set();
  #isDetached = false;

  /** Repairs the UIDs in the JSON in place. Returns true if the object's own UID was not usable. For `isDetached`, see `FileObject`. */
  repair(kind: string, json: Json, isDetached: boolean): boolean {
    this.#isDetached = isDetached;
    const { metadata, involvedObject } = json;
    if (!isRecord(metadata) || typeof metadata["name"] !== "string" || isManifest(json)) return false;
    const own = { ...objectNameIn(metadata, ""), kind };
    const isLost = this.#repairObject(metadata, own);
    const runs = kind === "CronJob" ? recordsIn(mapIn(json, "status")["active"]) : [];
    for (const reference of [...recordsIn(metadata["ownerReferences"]), ...runs])
      this.#repairReference(reference, objectNameIn(reference, own.namespace));
    if (isRecord(involvedObject)) this.#repairReference(involvedObject, objectNameIn(involvedObject, ""));
    return isLost;
  }

  /** Returns a value that doesn't keep the text of the file in memory. */
  #copy<T>(value: T): T {
    return this.#isDetached ? value : structuredClone(value);
  }

  #repairObject(metadata: Json, name: ObjectName): boolean {
    const key = nameKey(name);
    const usable = this.#usable(metadata, name);
    // Nothing refers to an Event.
    if (usable !== undefined && name.kind !== "Event") this.#uids.set(this.#copy(key), this.#copy(usable));
    if (usable !== undefined) return false;
    const uid = this.#uids.get(key) ?? key;
    if (uid === key && name.kind !== "Event") this.#lost.add(this.#copy(key));
    Object.assign(metadata, { uid });
    return true;
  }

  #repairReference(reference: Json, name: ObjectName): void {
    const key = nameKey(name);
    const usable = this.#lost.has(key) ? undefined : this.#usable(reference, name);
    if (usable === undefined) Object.assign(reference, { uid: this.#uids.get(key) ?? key });
    else if (!this.#uids.has(key)) this.#uids.set(this.#copy(key), this.#copy(usable));
  }

  #usable({ uid }: Json, name: ObjectName): string | undefined {
    if (typeof uid !== "string" || uid === "") return undefined;
    if (REAL_UID.test(uid)) return uid;
    const holder = this.#holders.get(uid);
    if (!holder) this.#holders.set(this.#copy(uid), this.#copy(name));
    if (!holder || nameKey(holder) === nameKey(name)) return uid;
    // An owner reference doesn't say whether the owner is namespaced, so this may be the same cluster-scoped object.
    if (!this.#shared.has(uid) && holder.kind === name.kind && holder.name === name.name && holder.namespace === "")
      return uid;
    this.#shared.add(this.#copy(uid));
    return undefined;
  }
}

function objectNameIn({ kind, namespace, name }: Json, defaultNamespace: string): ObjectName {
  return {
    kind: scalarText(kind) ?? "",
    namespace: scalarText(namespace) ?? defaultNamespace,
    name: scalarText(name) ?? "",
  };
}

function nameKey({ kind, namespace, name }: ObjectName): string {
  return `${kind}/${namespace}/${name}`;
}

/** Whether the object was never in a cluster. */
function isManifest(json: Json): boolean {
  const { uid, creationTimestamp, resourceVersion } = mapIn(json, "metadata");
  return !uid && !creationTimestamp && !resourceVersion && Object.keys(mapIn(json, "status")).length === 0;
}

/** The API server prints a status for these, at least an empty one. */
const WITH_STATUS: ReadonlySet<string> = new Set([
  "Job",
  "CronJob",
  "Pod",
  "Deployment",
  "ReplicaSet",
  "StatefulSet",
  "DaemonSet",
]);

export const NO_STATUS = "it has no status, so it was truncated or edited, and its state is unknown";

/** Whether the object had a status that the file lacks. */
export function lacksStatus({ apiVersion, kind }: ItemType, json: Json): boolean {
  if (isRecord(json["status"]) || isManifest(json)) return false;
  const { uid, resourceVersion, managedFields } = mapIn(json, "metadata");
  if (!apiVersion.includes(".") && WITH_STATUS.has(kind)) {
    // A handwritten example may have a UID, but none of the other fields that the API server adds.
    return !uid || resourceVersion !== undefined || managedFields !== undefined;
  }
  return recordsIn(managedFields).some(
    ({ subresource, fieldsV1 }) => subresource === "status" && isRecord(fieldsV1) && "f:status" in fieldsV1,
  );
}

/**
 * Returns what the checks may see of an object that has lost its status. That's only its metadata, unless the checks
 * that apply don't need a status.
 */
export function usablePart<T extends KubeObject>(resource: Resource, object: DeepReadonly<T>): DeepReadonly<T> {
  const { metadata } = object as DeepReadonly<KubeObject>;
  return isEvaluatedByDeletion(resource, object) ? object : (asUndecodable({ metadata }) as DeepReadonly<T>);
}

/** Whether only the checks of a deletion apply, which need only metadata. CronJobs have no such checks. */
function isEvaluatedByDeletion(resource: Resource, object: DeepReadonly<KubeObject>): boolean {
  if (!isDeleting(object) || resource === resources.cronJobs) return false;
  // With another finalizer, only the status tells a pod that has ended from one that does not terminate.
  return resource !== resources.pods || isTracked(object as DeepReadonly<Pod>) || !object.metadata.finalizers?.length;
}

/** Like `usablePart`, for a digest. Keeps only a deletion that a finalizer blocks: anything else needs the status to show a reaction. */
export function usableDigest(digest: Digest): Digest | undefined {
  const { metadata, controller, state, createdAt, deletedAt, finalizer, specWrite, otherWrite, statusWrite } = digest;
  if (finalizer === undefined) return undefined;
  return {
    metadata,
    controller,
    state: state === "failing" ? "active" : state,
    createdAt,
    deletedAt,
    finalizer,
    specWrite,
    otherWrite,
    statusWrite,
    // With its finalizer, the deletion would count as unreconciled.
    hasFinalizer: false,
    isReconciled: false,
    wanted: undefined,
    handled: undefined,
    run: undefined,
    progress: undefined,
    replicas: undefined,
    problem: undefined,
  };
}

export type DecodeResult<T> = { readonly object: DeepReadonly<T> } | UndecodableObject;

/** Turns a decoded object into an undecodable one if it has a `damage`. */
export function withDamage<T extends KubeObject>(
  decoded: DecodeResult<T>,
  damage: string | undefined,
): DecodeResult<T> {
  return damage === undefined || "why" in decoded ? decoded : { object: decoded.object, why: damage };
}
