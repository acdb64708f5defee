import { StalewatchError } from "../base/index.ts";
import type { Lister } from "../cache/index.ts";
import {
  apiVersionOf,
  compareVersions,
  controllerOf,
  type DeepReadonly,
  type Draft,
  groupVersionOf,
  keyOf,
  type KubeObject,
  type ModelDraft,
  type Live,
  type ObjectRef,
  type OwnerReference,
  type Resource,
  resourceName,
  type Writer,
} from "../kube/index.ts";
import type { Revisions } from "./reconcile/revisions.ts";

export function hasFinalizer(object: DeepReadonly<KubeObject>, finalizer: string): boolean {
  return object.metadata.finalizers?.includes(finalizer) ?? false;
}

/**
 * Adds a finalizer. Returns undefined if the object already has it. The patch replaces the whole list, so it requires the object's
 * resourceVersion: rejects with a conflict if the object has changed since it was read, or last written by this reconcile.
 */
export async function addFinalizer<T extends KubeObject>(
  write: Pick<Writer, "patch">,
  resource: Resource<T>,
  object: DeepReadonly<T>,
  finalizer: string,
): Promise<Live<T> | undefined> {
  const latest = latestOf(write, resource, object);
  if (hasFinalizer(latest, finalizer)) return undefined;
  return patchFinalizers(write, resource, latest, [...(latest.metadata.finalizers ?? []), finalizer]);
}

/**
 * Removes a finalizer. Returns undefined, and writes nothing, if the object does not have that finalizer.
 * Rejects with a conflict as `addFinalizer` does.
 */
export async function removeFinalizer<T extends KubeObject>(
  write: Pick<Writer, "patch">,
  resource: Resource<T>,
  object: DeepReadonly<T>,
  finalizer: string,
): Promise<Live<T> | undefined> {
  const latest = latestOf(write, resource, object);
  if (!hasFinalizer(latest, finalizer)) return undefined;
  const others = (latest.metadata.finalizers ?? []).filter((name) => name !== finalizer);
  return patchFinalizers(write, resource, latest, others);
}

/** The `write` of a reconcile knows a newer state of each object that it has written. */
function latestOf(
  write: Pick<Writer, "patch"> & { revisionsOf?(resource: Resource, ref: ObjectRef): Revisions | undefined },
  resource: Resource,
  object: DeepReadonly<KubeObject>,
): DeepReadonly<KubeObject> {
  const { uid, resourceVersion } = object.metadata;
  const metadata = write.revisionsOf?.(resource, object.metadata)?.metadata;
  return metadata && metadata.uid === uid && compareVersions(metadata.resourceVersion, resourceVersion) !== -1
    ? { metadata }
    : object;
}

function patchFinalizers<T extends KubeObject>(
  write: Pick<Writer, "patch">,
  resource: Resource<T>,
  object: DeepReadonly<KubeObject>,
  finalizers: readonly string[],
): Promise<Live<T>> {
  const { name, namespace, resourceVersion } = object.metadata;
  const ref = namespace ? { namespace, name } : { name };
  return write.patch(resource, ref, { type: "merge", body: { metadata: { finalizers } } }, { resourceVersion });
}

/** Returns the owner reference that makes `owner` the controller of an object. */
export function controllerRef(owner: DeepReadonly<KubeObject>, resource: Resource): OwnerReference {
  return {
    apiVersion: apiVersionOf(resource),
    kind: resource.kind,
    name: owner.metadata.name,
    uid: owner.metadata.uid,
    controller: true,
    blockOwnerDeletion: true,
  };
}

/**
 * Returns a copy of the draft with `owner` as its controller, in the owner's namespace. Throws `ALREADY_OWNED` if the draft has another
 * controller, and `OWNER_OUT_OF_REACH` if it is in another namespace, because the garbage collector would then delete it
 * (https://kubernetes.io/docs/concepts/architecture/garbage-collection/#owners-dependents).
 */
export function setOwner(draft: Draft | ModelDraft, owner: DeepReadonly<KubeObject>, resource: Resource): Draft {
  const reference = controllerRef(owner, resource);
  const others = (draft.metadata?.ownerReferences ?? []).filter(({ uid }) => uid !== reference.uid);
  const other = others.find(({ controller }) => controller === true);
  const ownerName = `${resourceName(resource)} ${keyOf(owner.metadata)}`;
  if (other) {
    throw new StalewatchError(
      "ALREADY_OWNED",
      `an object of ${ownerName} already has ${other.kind} ${other.name} as its controller`,
      "create it with { owner: false }, or remove its ownerReferences",
    );
  }
  const { namespace } = owner.metadata;
  if (namespace && draft.metadata?.namespace && draft.metadata.namespace !== namespace) {
    throw new StalewatchError(
      "OWNER_OUT_OF_REACH",
      `${ownerName} cannot own an object in namespace ${draft.metadata.namespace}`,
      `create it in ${namespace}, or with { owner: false }`,
    );
  }
  const metadata = { ...draft.metadata, ownerReferences: [...others, reference] };
  return { ...draft, metadata: namespace ? { ...metadata, namespace } : metadata };
}

/** A resource type and its cache. */
export interface ControllerCache<T extends KubeObject> {
  readonly resource: Resource<T>;
  readonly lister: Pick<Lister<T>, "get">;
}

/**
 * Returns the controller of `dependent` if it is of the given type and cached. Compares the UID: an object that was deleted and recreated
 * does not own the dependents of the first one.
 */
export function resolveController<T extends KubeObject>(
  dependent: DeepReadonly<KubeObject>,
  { resource, lister }: ControllerCache<T>,
): DeepReadonly<T> | undefined {
  const reference = controllerOf(dependent);
  if (reference?.kind !== resource.kind) return undefined;
  if (groupVersionOf(reference.apiVersion).group !== resource.group) return undefined;
  const namespace = resource.namespaced ? dependent.metadata.namespace : undefined;
  const owner = lister.get(keyOf({ namespace, name: reference.name }));
  return owner?.metadata.uid === reference.uid ? owner : undefined;
}
