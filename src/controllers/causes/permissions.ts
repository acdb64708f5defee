// Decides which RBAC permissions are too dangerous for Stalewatch to print a command that grants them.
//
// The permission comes from an error message that a tenant may have forged (see grant.ts). We also have to allow for
// how kubectl resolves names: a short or partial name may look harmless here, and still resolve to a sensitive type.
import type { RbacDenial } from "../../cluster/profiles/index.ts";

const READS: ReadonlySet<string> = new Set(["get", "list", "watch"]);
const WRITES: ReadonlySet<string> = new Set(["create", "update", "patch", "delete", "deletecollection"]);

/** Others, such as exec, attach, token, proxy and ephemeralcontainers, run programs or return credentials. */
const PLAIN_SUBRESOURCES: ReadonlySet<string> = new Set(["status", "finalizers", "scale"]);

/** Only these exact names are safe: kubectl searches all groups for a name without a group, and accepts singular and short names. */
const CORE_TYPES: ReadonlySet<string> = new Set([
  "configmaps",
  "endpoints",
  "events",
  "persistentvolumeclaims",
  "pods",
  "podtemplates",
  "replicationcontrollers",
  "serviceaccounts",
  "services",
]);
/**
 * Safe to read but not to write, because they hold a tenant's restrictions. Even a Role for `namespaces` lets its
 * holder edit their own namespace, including its pod security labels.
 */
const CORE_TYPES_TO_READ: ReadonlySet<string> = new Set([
  "limitranges",
  "namespaces",
  "nodes",
  "persistentvolumes",
  "resourcequotas",
]);

const ACCESS_GROUPS: readonly string[] = [
  "admissionregistration.k8s.io",
  "authentication.k8s.io",
  "authorization.k8s.io",
  "authorization.openshift.io",
  "certificates.k8s.io",
  "oauth.openshift.io",
  "rbac.authorization.k8s.io",
  "security.openshift.io",
];
const ACCESS_TYPE = /^(?:cluster)?role(?:binding)?s?$|token/;

const LABEL = "[a-z0-9](?:[a-z0-9-]*[a-z0-9])?";
const RESOURCE = new RegExp(`^${LABEL}(?:/${LABEL})?$`);
const GROUP = new RegExp(`^(?:${LABEL}(?:\\.${LABEL})*)?$`);

/** Returns why granting the permission is dangerous, as a clause. Undefined for an ordinary permission. */
export function dangerOf({ verb, resource, group }: RbacDenial): string | undefined {
  if (!RESOURCE.test(resource) || !GROUP.test(group)) return "this is not the name of exactly one resource type";
  const [plural = "", subresource] = resource.split("/");
  if (/^secrets?$/.test(plural)) return "Secrets hold credentials";
  // kubectl expands a prefix to the full group name, so `rbac` is as dangerous as `rbac.authorization.k8s.io`.
  const isOfAccess = group !== "" && ACCESS_GROUPS.some((other) => other.startsWith(group));
  if (isOfAccess || ACCESS_TYPE.test(plural) || !(READS.has(verb) || WRITES.has(verb)))
    return "this permission can be used to escalate privileges";
  if (subresource !== undefined && !PLAIN_SUBRESOURCES.has(subresource))
    return "a subresource such as exec, token or proxy can run commands or return credentials";
  return group === "" ? checkCoreType(verb, plural) : undefined;
}

function checkCoreType(verb: string, plural: string): string | undefined {
  if (CORE_TYPES.has(plural)) return undefined;
  if (!CORE_TYPES_TO_READ.has(plural)) return "kubectl may resolve this name to a different type";
  return READS.has(verb) ? undefined : "this permission can remove the restrictions on a namespace or a node";
}

/** Returns the resource as kubectl spells it, such as `widgets.example.com/status`. */
export function kubectlNameOf({ resource, group }: RbacDenial): string {
  const [plural = "", ...subresource] = resource.split("/");
  return [group === "" ? plural : `${plural}.${group}`, ...subresource].join("/");
}
