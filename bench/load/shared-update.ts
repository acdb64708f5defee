import type { DeepReadonly, KubeObject, ObjectRef, Resource } from "../../src/library/kube/index.ts";
import { TRUSTED } from "../../src/testing/cluster-objects.ts";
import { backendOf, type EmbeddedCluster } from "../../src/testing/embedded-cluster.ts";
import type { StoredObject } from "../../src/testing/storage/served-resource.ts";

/** `change` gets the stored object. It returns a new one, which may share parts with it, and which has no member that is undefined. */
export type SharedUpdate = <T extends KubeObject>(
  resource: Resource<T>,
  ref: ObjectRef,
  change: (stored: DeepReadonly<T>) => object,
) => void;

/** Writes as `objects.update` does, but without its three copies of the object, for which a slow core lacks the time at 1,000 events per second. */
export function sharedUpdateOf(cluster: EmbeddedCluster): SharedUpdate {
  const { writer, resources } = backendOf(cluster);
  return (resource, ref, change) => {
    // The server stores any fields, so the type of an object is a promise of the caller.
    const changeStored = change as unknown as (stored: StoredObject) => StoredObject;
    writer.update(resources.require(resource), ref, changeStored, TRUSTED);
  };
}
