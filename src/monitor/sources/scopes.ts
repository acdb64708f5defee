import { omitUndefined } from "../../runtime/base/index.ts";
import { JOB_NAME_LABEL, type Resource, resources, type Scope } from "../../runtime/kube/index.ts";
import { NODE_LEASES } from "../objects/index.ts";
import type { ProfiledType } from "../profiles/index.ts";

// An empty list of namespaces means all.

/** The namespaces that need a list or watch of their own. Undefined represents the whole cluster. */
export function eachNamespace(
  namespaces: readonly string[],
  { namespaced }: Pick<Resource, "namespaced"> = { namespaced: true },
): readonly (string | undefined)[] {
  return namespaced && namespaces.length > 0 ? namespaces : [undefined];
}

export function isInNamespaces(namespaces: readonly string[], namespace: string = ""): boolean {
  return namespaces.length === 0 || namespaces.includes(namespace);
}

/** The part of a type that the checks need. Without a namespace, that of all namespaces. */
export function cachedScope(resource: Resource, namespace: string | undefined): Scope {
  const scope = namespace === undefined || !resource.namespaced ? {} : { namespace };
  // The API server adds the label to the pod template (Kubernetes 1.27 and later), unless the Job has a manual selector.
  if (resource === resources.pods) return { ...scope, labelSelector: JOB_NAME_LABEL };
  if (resource === resources.leases && namespace === undefined)
    return { fieldSelector: `metadata.namespace!=${NODE_LEASES}` };
  return scope;
}

/** The parts of a type that its profile needs. */
export function scopesOf(type: ProfiledType, namespaces: readonly string[]): readonly Scope[] {
  const { fieldSelector } = type.profile;
  return eachNamespace(namespaces, type).map((namespace) => omitUndefined({ fieldSelector, namespace }));
}

/** The `name` label of the caches of a namespace. Several namespaces need several names, because their caches have the same types. */
export function cacheName(
  namespaces: readonly string[],
  namespace: string | undefined,
  name: string = "stalewatch",
): string {
  return namespaces.length > 1 && namespace !== undefined ? `${name}-${namespace}` : name;
}
