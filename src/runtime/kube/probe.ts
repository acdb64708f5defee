import type { ListOptions, Scope } from "./api.ts";
import type { Resource } from "./resource.ts";

/** A field selector for requests that need only a version. */
export const NO_OBJECTS = "metadata.name=stalewatch-test";

/**
 * Returns the options of a list that yields the current resourceVersion of a type, and needs the same permission as a list of the scope.
 *
 * A name and a namespace make the API server read a single key. With any other selector, it may read all objects of the type to find one
 * that matches, and before Kubernetes 1.31 it reads them from etcd.
 */
export function probeOptions({ namespaced }: Pick<Resource, "namespaced">, { namespace }: Scope): ListOptions {
  // Some aggregated APIs ignore field selectors.
  const limit = 1;
  if (!namespaced) return { fieldSelector: NO_OBJECTS, limit };
  return namespace
    ? { namespace, fieldSelector: NO_OBJECTS, limit }
    : { fieldSelector: `${NO_OBJECTS},metadata.namespace=default`, limit };
}
