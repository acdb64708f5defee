import type { Permission, Resource } from "../../library/kube/index.ts";
import type { MonitorOptions } from "../../sidecar/index.ts";
import { eachNamespace } from "../../cluster/sources/index.ts";

/** An RBAC permission that the sidecar needs. The functions of this file build them, and `examine` checks them. */
export interface NeededPermission {
  readonly permission: Permission;
  /** Whether the type is namespaced. If not, a permission without a namespace is for the cluster, not for all namespaces. */
  readonly namespaced: boolean;
  readonly purpose: string | undefined;
}

type NamespacedType = Pick<Resource, "group" | "resource" | "namespaced">;

export function permissionsFor(
  type: NamespacedType,
  namespaces: readonly string[],
  purpose?: string,
  verbs: readonly string[] = ["list", "watch"],
): readonly NeededPermission[] {
  const { group, resource, namespaced } = type;
  const scopes = eachNamespace(namespaces, type);
  return scopes.map((namespace) => ({ permission: { verbs, group, resource, namespace }, namespaced, purpose }));
}

/** Returns the permissions for uncached lists of a type. Cluster-scoped types are only read if all namespaces are watched. */
export function lookupPermissions(
  type: NamespacedType,
  namespaces: readonly string[],
  purpose: string,
): readonly NeededPermission[] {
  if (!type.namespaced && namespaces.length > 0) return [];
  return permissionsFor(type, namespaces, purpose, ["list"]);
}

type LogAccessOptions = Pick<
  MonitorOptions,
  "namespaces" | "keepLogs" | "alertLogLine" | "controllerLogs" | "controllerLogsNamespaces"
>;

export function logPermissions(options: LogAccessOptions): readonly NeededPermission[] {
  const { namespaces = [], keepLogs, alertLogLine, controllerLogs, controllerLogsNamespaces: named = [] } = options;
  const logs = { group: "", resource: "pods/log", namespaced: true };
  const needed = (where: readonly string[], purpose: string): readonly NeededPermission[] =>
    permissionsFor(logs, where, purpose, ["get"]);
  return [
    ...(keepLogs || alertLogLine ? needed(namespaces, "to keep logs") : []),
    ...(controllerLogs ? needed(named.length > 0 ? named : namespaces, "to read controller logs") : []),
  ];
}
