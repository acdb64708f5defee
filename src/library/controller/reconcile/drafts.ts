import { StalewatchError } from "../../base/index.ts";
import {
  controllerOf,
  type DeepReadonly,
  type Draft,
  keyOf,
  type KubeObject,
  type Resource,
  resourceName,
} from "../../kube/index.ts";
import { type CachedResource, type ControllerCaches, covers } from "../caches.ts";
import { setOwner } from "../metadata.ts";

/** The reconciled object, its type, and the caches of its controller. */
interface Reconciled {
  readonly resource: Resource;
  readonly object: DeepReadonly<KubeObject>;
  readonly caches: ControllerCaches;
}

/** Adds the namespace of the reconciled object and, unless `owner` is false, an owner reference to it. */
export function draftToCreate(reconciled: Reconciled, resource: Resource, draft: Draft, owner?: false): Draft {
  const { object } = reconciled;
  const namespace = draft.metadata.namespace ?? object.metadata.namespace;
  const placed = resource.namespaced && namespace ? { ...draft, metadata: { ...draft.metadata, namespace } } : draft;
  if (owner === false) return placed;
  if (resource.namespaced || !object.metadata.namespace) return setOwner(placed, object, reconciled.resource);
  throw new StalewatchError(
    "OWNER_OUT_OF_REACH",
    `${resourceName(reconciled.resource)} ${keyOf(object.metadata)} cannot own an object of ${resourceName(resource)}, which has no namespace`,
    "create it with { owner: false }",
  );
}

type Placement = Pick<Draft["metadata"], "namespace" | "labels">;

export function isOutsideCache(cached: CachedResource, metadata: Placement): boolean {
  return !covers(cached, metadata) || !cached.matchesSelector(metadata.labels);
}

export function outsideCacheError(controller: string, cached: CachedResource, metadata: Placement): StalewatchError {
  const { namespace, labelSelector } = cached.scope;
  const [selection, remedy] = covers(cached, metadata)
    ? [`objects that match "${labelSelector}"`, "give it matching labels"]
    : [`the namespace ${namespace}`, "create it in that namespace"];
  return new StalewatchError(
    "OUTSIDE_CACHE",
    `controller ${controller} would never find this child, and would create it again and again: its ${resourceName(cached.resource)} cache only has ${selection}`,
    `${remedy}, or a fixed name`,
  );
}

/** Like `draftToCreate`, for an object that may exist. */
export function draftToApply(reconciled: Reconciled, resource: Resource, draft: Draft, owner?: false): Draft {
  const { object, caches } = reconciled;
  const { uid } = object.metadata;
  const ref = { name: "", ...draftToCreate(reconciled, resource, draft, false).metadata };
  const isSameType = resource.group === reconciled.resource.group && resource.kind === reconciled.resource.kind;
  if (isSameType && keyOf(ref) === keyOf(object.metadata)) {
    // Without the UID, the apply would recreate the reconciled object after its deletion.
    const metadata = { ...ref, uid };
    return { ...draft, metadata };
  }
  // A controller uses one field manager for all of its objects, so the API server sees no conflict if two of them apply
  // the same child. They would take it from each other forever.
  const metadata = caches.get(resource)?.overlay.get(keyOf(ref))?.metadata;
  const other = metadata && controllerOf({ metadata });
  if (owner === false || !other || other.uid === uid) return draftToCreate(reconciled, resource, draft, owner);
  throw new StalewatchError(
    "ALREADY_OWNED",
    `${resourceName(resource)} ${keyOf(ref)} already has ${other.kind} ${other.name} as its controller`,
    "choose another name, or apply it with { owner: false }",
  );
}
