import { type Env, omitUndefined } from "../../library/base/index.ts";
import { JOB_NAME_LABEL, type KubeClient, type Resource, resources, type Scope } from "../../library/kube/index.ts";
import { NODE_LEASES } from "../objects/index.ts";
import type { ProfiledType } from "../profiles/index.ts";

// Decides which namespaces and selectors the lists and watches of a type use. An empty list of namespaces means all.

export interface QuietListOptions {
  readonly client: Pick<KubeClient, "quiet">;
  readonly namespaces: readonly string[];
  readonly env: Pick<Env, "clock">;
}

/** Returns the namespaces that need a list or watch of their own. Undefined represents the whole cluster. */
export function eachNamespace(
  namespaces: readonly string[],
  { namespaced }: Pick<Resource, "namespaced"> = { namespaced: true },
): readonly (string | undefined)[] {
  return namespaced && namespaces.length > 0 ? namespaces : [undefined];
}

export function isInNamespaces(namespaces: readonly string[], namespace: string = ""): boolean {
  return namespaces.length === 0 || namespaces.includes(namespace);
}

/** Returns the scope that the checks of Jobs need: only the pods of Jobs and, for all namespaces, not the Leases of nodes. */
export function cachedScope(resource: Resource, namespace: string | undefined): Scope {
  const scope = namespace === undefined || !resource.namespaced ? {} : { namespace };
  // The API server adds the label to the pod template (Kubernetes 1.27 and later), unless the Job has a manual selector.
  if (resource === resources.pods) return { ...scope, labelSelector: JOB_NAME_LABEL };
  if (resource === resources.leases && namespace === undefined)
    return { fieldSelector: `metadata.namespace!=${NODE_LEASES}` };
  return scope;
}

/** Returns one scope per namespace, each with the field selector of the type's profile. */
export function scopesOf(type: ProfiledType, namespaces: readonly string[]): readonly Scope[] {
  const { fieldSelector } = type.profile;
  return eachNamespace(namespaces, type).map((namespace) => omitUndefined({ fieldSelector, namespace }));
}

/** Returns the `name` label for the metrics of a cache. With several namespaces it includes the namespace, because their types repeat. */
export function cacheName(
  namespaces: readonly string[],
  namespace: string | undefined,
  name: string = "stalewatch",
): string {
  return namespaces.length > 1 && namespace !== undefined ? `${name}-${namespace}` : name;
}
