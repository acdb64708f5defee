// The permissions that the sidecar needs.
import type { Permission, Resource } from "../../runtime/kube/index.ts";
import { reviewTypes } from "../../runtime/server/index.ts";

export interface NeededPermission {
  readonly permission: Permission;
  /** For all namespaces, or for a cluster-scoped type. */
  readonly namespaced: boolean;
  readonly purpose?: string;
}

type NamespacedType = Pick<Resource, "group" | "resource" | "namespaced">;

export function permissionsFor(
  type: NamespacedType,
  namespaces: readonly string[],
  verbs: readonly string[] = ["list", "watch"],
): readonly NeededPermission[] {
  const { group, resource, namespaced } = type;
  const scopes = namespaced && namespaces.length > 0 ? namespaces : [undefined];
  return scopes.map((namespace) => ({ permission: { verbs, group, resource, namespace }, namespaced }));
}

/** Cluster-scoped types are only looked up if all namespaces are watched. */
export function lookupPermissions(
  type: NamespacedType,
  namespaces: readonly string[],
  purpose: string,
): readonly NeededPermission[] {
  if (!type.namespaced && namespaces.length > 0) return [];
  return permissionsFor(type, namespaces, ["list"]).map((needed) => ({ ...needed, purpose }));
}

export function logPermissions(namespaces: readonly string[], purpose: string): readonly NeededPermission[] {
  const logs = { group: "", resource: "pods/log", namespaced: true };
  return permissionsFor(logs, namespaces, ["get"]).map((needed) => ({ ...needed, purpose }));
}

export function reviewPermissions({
  reviewsTokens,
}: {
  readonly reviewsTokens?: boolean;
}): readonly NeededPermission[] {
  return (reviewsTokens ? reviewTypes : []).map(({ group, resource }) => {
    const permission = { verbs: ["create"], group, resource, namespace: undefined };
    return { permission, namespaced: false, purpose: "to check the tokens of scrapes" };
  });
}
