// Creates and updates objects as the API server's registry does, with system fields, defaults, validation and
// generations.
//
// Suppose that a controller updates a Job with a changed spec and status. The status is ignored, because that needs the
// subresource, and the generation goes up. Sending the same update again writes nothing, so it triggers no event. An
// update that removes a deleted object's last finalizer removes the object.
import { isDeepStrictEqual } from "node:util";
import { type Clock, formatTime, type Random } from "../../library/base/index.ts";
import { keyOf, type ObjectRef } from "../../library/kube/index.ts";
import { type FieldCause, forbidden } from "../causes.ts";
import { alreadyExists, conflict, invalid, namespaceMismatch, StatusError } from "../errors.ts";
import { changesOwnership, type ManagedWrite, recordManager } from "./managed-fields.ts";
import type { ServedResource, StoredMeta, StoredObject } from "./served-resource.ts";
import type { Store } from "./store.ts";
import { checkName, randomSuffix, randomUid } from "./values.ts";

export interface WriteOptions extends ManagedWrite {
  dryRun?: boolean;
  subresource?: "status" | "scale" | undefined;
  /** Skips validation and keeps the given status, for tests that set up a state. */
  trusted?: boolean;
}

/**
 * Creates and updates objects as the API server's registry does: system fields, defaults, validation, separate spec and status,
 * generations, and no write if nothing changes. Removes a deleted object with its last finalizer.
 */
export class ObjectWriter {
  readonly #store: Store;
  readonly #clock: Clock;
  readonly #random: Random;

  constructor(store: Store, env: { clock: Clock; random: Random }) {
    this.#store = store;
    this.#clock = env.clock;
    this.#random = env.random;
  }

  /** Takes ownership of `draft`. */
  create(
    resource: ServedResource,
    namespace: string | undefined,
    draft: Record<string, unknown>,
    options: WriteOptions,
  ): StoredObject {
    const metadata = (draft["metadata"] ?? {}) as StoredMeta;
    if (metadata.namespace && metadata.namespace !== (namespace ?? "")) throw namespaceMismatch();
    if (metadata.resourceVersion)
      throw new StatusError(500, "", "resourceVersion should not be set on objects to be created");
    this.#fillMetadata(resource, namespace, metadata);
    const object: Record<string, unknown> & StoredObject = { ...draft, metadata };
    if (resource.status && !options.trusted) delete object["status"];
    resource.rules.prepareCreate?.(object, metadata.uid);
    if (resource.status && !resource.custom) object["status"] ??= {};
    this.#validate(resource, object, undefined, options);
    if (this.#store.table(resource).get(keyOf(metadata))) throw alreadyExists(resource, metadata.name);
    recordManager(resource, object, undefined, this.#manager(options));
    return options.dryRun ? object : this.#store.put(resource, object);
  }

  /** `change` returns the new object and must not modify the stored one. */
  update(
    resource: ServedResource,
    ref: ObjectRef,
    change: (current: StoredObject) => StoredObject,
    options: WriteOptions,
  ): StoredObject {
    const current = this.#store.require(resource, ref);
    const wanted = change(current);
    const version = wanted.metadata.resourceVersion as string | undefined;
    if (version && version !== current.metadata.resourceVersion)
      throw versionConflict(this.#store, resource, ref.name, version);
    const next = this.#merged(resource, current, wanted, options);
    this.#validate(resource, next, current, options);
    if (isDeepStrictEqual(next, current) && !changesOwnership(current, options)) return current;
    bumpGeneration(resource, next, current, options);
    recordManager(resource, next, current, this.#manager(options));
    if (options.dryRun) return next;
    if (!isRemovable(resource, next)) return this.#store.put(resource, next);
    this.#store.remove(resource, next);
    return next;
  }

  /** Combines the new object with the stored fields that this write isn't allowed to change. */
  #merged(resource: ServedResource, current: StoredObject, wanted: StoredObject, options: WriteOptions): StoredObject {
    const old = current.metadata;
    const keepsMetadata = options.subresource === "status" && resource.custom;
    const metadata: StoredMeta = { ...(keepsMetadata ? old : wanted.metadata) };
    for (const field of SYSTEM_FIELDS) {
      if (old[field] === undefined) delete metadata[field];
      else Object.assign(metadata, { [field]: old[field] });
    }
    dropEmpty(metadata);
    if (options.subresource === "status") {
      return resource.custom
        ? { ...current, metadata, status: wanted["status"] }
        : { ...wanted, metadata, spec: current["spec"] };
    }
    const next: Record<string, unknown> & StoredObject = { ...wanted, metadata };
    if (resource.status && !options.trusted) {
      if (current["status"] === undefined) delete next["status"];
      else next["status"] = current["status"];
    }
    return next;
  }

  #fillMetadata(resource: ServedResource, namespace: string | undefined, metadata: StoredMeta): void {
    if (!metadata.name && metadata.generateName) metadata.name = metadata.generateName + randomSuffix(this.#random);
    metadata.name ??= "";
    if (resource.namespaced) metadata.namespace = namespace ?? "";
    else delete metadata.namespace;
    metadata.uid = randomUid(this.#random);
    metadata.creationTimestamp = formatTime(this.#clock.now());
    if (resource.generation) metadata.generation = 1;
    else delete metadata.generation;
    delete metadata.deletionTimestamp;
    delete metadata.deletionGracePeriodSeconds;
    delete metadata.managedFields;
    dropEmpty(metadata);
  }

  #validate(
    resource: ServedResource,
    object: StoredObject,
    previous: StoredObject | undefined,
    options: WriteOptions,
  ): void {
    const causes: FieldCause[] = previous ? newFinalizers(object, previous) : checkName(object.metadata);
    if (!options.trusted && options.subresource !== "status") {
      causes.push(...(resource.rules.validate?.(object, previous) ?? []));
    }
    if (causes.length > 0) throw invalid(resource, object.metadata.name, causes);
  }

  #manager(options: WriteOptions): ManagedWrite & { time: string } {
    return { ...options, time: formatTime(this.#clock.now()) };
  }
}

/** Metadata that an update can't change. */
const SYSTEM_FIELDS = [
  "name",
  "generateName",
  "namespace",
  "uid",
  "resourceVersion",
  "generation",
  "creationTimestamp",
  "deletionTimestamp",
  "deletionGracePeriodSeconds",
  "managedFields",
] as const;

/** Removes empty maps and lists, which mean the same as missing ones. */
function dropEmpty(metadata: StoredMeta): void {
  for (const field of ["labels", "annotations", "ownerReferences", "finalizers"] as const) {
    const value = metadata[field];
    if (value === null || (value !== undefined && Object.keys(value).length === 0)) delete metadata[field];
  }
}

/** Whether a deleted object can now be removed, because it has no finalizers and no grace period left. */
function isRemovable(resource: ServedResource, object: StoredObject): boolean {
  const { deletionTimestamp, deletionGracePeriodSeconds = 0, finalizers = [] } = object.metadata;
  if (resource.rules.terminating) return false;
  return deletionTimestamp !== undefined && deletionGracePeriodSeconds === 0 && finalizers.length === 0;
}

function bumpGeneration(
  resource: ServedResource,
  next: StoredObject,
  current: StoredObject,
  options: WriteOptions,
): void {
  if (!resource.generation || options.subresource === "status") return;
  const changed = resource.custom
    ? !isDeepStrictEqual({ ...next, metadata: null, status: null }, { ...current, metadata: null, status: null })
    : !isDeepStrictEqual(next["spec"], current["spec"]);
  if (changed) next.metadata.generation = (current.metadata.generation ?? 0) + 1;
}

function newFinalizers(object: StoredObject, previous: StoredObject): FieldCause[] {
  if (!previous.metadata.deletionTimestamp) return [];
  const before = previous.metadata.finalizers ?? [];
  const added = (object.metadata.finalizers ?? []).filter((finalizer) => !before.includes(finalizer));
  if (added.length === 0) return [];
  const list = added.map((finalizer) => JSON.stringify(finalizer)).join(", ");
  const rule = "no new finalizers can be added if the object is being deleted, found new finalizers";
  return [forbidden("metadata.finalizers", `${rule} []string{${list}}`)];
}

function versionConflict(store: Store, resource: ServedResource, name: string, version: string): StatusError {
  if (store.scale.revision(version) === undefined) {
    return new StatusError(500, "", `strconv.ParseUint: parsing ${JSON.stringify(version)}: invalid syntax`);
  }
  const why = "the object has been modified; please apply your changes to the latest version and try again";
  return conflict(resource, name, why);
}
