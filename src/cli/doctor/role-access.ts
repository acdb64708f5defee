import { deniedVerbs, type KubeClient } from "../../library/kube/index.ts";
import { linkTypes } from "../../cluster/sources/index.ts";
import { lookupPermissions } from "./permissions.ts";

/** Returns a remark if the roles and CRDs that lead to an operator's workload may not be listed. The sidecar works without them. */
export async function examineRoleAccess(
  client: KubeClient,
  namespaces: readonly string[],
  signal: AbortSignal,
): Promise<{ readonly message: string; readonly values: string } | undefined> {
  const denied = new Set<string>();
  for (const { permission } of linkTypes.flatMap((type) => lookupPermissions(type, namespaces, ""))) {
    const verbs = await deniedVerbs(client, permission, signal);
    if (verbs.length > 0) denied.add(permission.resource);
  }
  if (denied.size === 0) return undefined;
  const message = `cannot list ${[...denied].join(", ")}, so some operators' workloads cannot be identified. To find them, add to your Helm values:`;
  return { message, values: "rbac:\n  readRoles: true\n" };
}
