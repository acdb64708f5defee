// Parses the rules of an RBAC role and the subjects of a binding. A type is GROUP/RESOURCE, either of which may be `*`.
import { type Json, stringsIn } from "../../../library/base/index.ts";
import { isOfKubernetes } from "../../../library/kube/index.ts";
import { scalarText } from "../../expressions/index.ts";
import { ALL_ACCOUNTS } from "./status-rights.ts";

/** The types on which a role grants each of the permissions that are typical of a controller. */
export interface RoleAccess {
  /** The types whose status it may write for all objects. A rule with `resourceNames` is that of an operand, which reports on itself. */
  readonly statuses: readonly string[];
  /** The types that it may write and that include Leases. */
  readonly leases: readonly string[];
  /** The types whose status it may write for at least one object. This list and the next ones lack the types of Kubernetes. */
  readonly someStatuses: readonly string[];
  readonly finalizers: readonly string[];
  readonly updates: readonly string[];
  readonly watches: readonly string[];
}

const WRITES: ReadonlySet<string> = new Set(["update", "patch", "*"]);
const WATCHES: ReadonlySet<string> = new Set(["list", "watch", "*"]);
const LEASES = /^(?:coordination\.k8s\.io|\*)\/(?:leases|\*)$/;

export function permissionsIn(rules: readonly Json[]): RoleAccess {
  const general = rules.filter((rule) => stringsIn(rule["resourceNames"]).length === 0);
  return {
    statuses: typesIn(general, WRITES, "status"),
    leases: typesIn(rules, WRITES, undefined).filter((type) => LEASES.test(type)),
    someStatuses: typesIn(rules, WRITES, "status").filter(isCustom),
    finalizers: typesIn(general, WRITES, "finalizers").filter(isCustom),
    updates: typesIn(general, WRITES, undefined).filter(isCustom),
    watches: typesIn(general, WATCHES, undefined).filter(isCustom),
  };
}

function isCustom(type: string): boolean {
  return type.startsWith("*/") || !isOfKubernetes(type.split("/")[0] ?? "");
}

function typesIn(rules: readonly Json[], verbs: ReadonlySet<string>, wanted: string | undefined): readonly string[] {
  return rules.flatMap((rule) => {
    if (!stringsIn(rule["verbs"]).some((verb) => verbs.has(verb))) return [];
    const resources = stringsIn(rule["resources"]).flatMap((name) => {
      const [resource = "", subresource] = name.split("/");
      return name === "*" || subresource === wanted ? resource : [];
    });
    return stringsIn(rule["apiGroups"]).flatMap((group) => resources.map((resource) => `${group}/${resource}`));
  });
}

/** Returns the ServiceAccount of a subject as NAMESPACE/NAME. `bindingNamespace` is the namespace of its binding. */
export function accountOf({ kind, name, namespace }: Json, bindingNamespace: string): string | undefined {
  if (kind === "ServiceAccount") return `${scalarText(namespace) || bindingNamespace}/${scalarText(name)}`;
  const user = kind === "User" ? /^system:serviceaccount:([^:]+):([^:]+)$/.exec(scalarText(name) ?? "") : null;
  return user ? `${user[1]}/${user[2]}` : undefined;
}

/** Returns a subject that is a group of ServiceAccounts as an account with wildcards, such as `shop/*`. */
export function accountGroupOf({ kind, name }: Json): string | undefined {
  if (kind !== "Group") return undefined;
  if (name === "system:authenticated" || name === "system:serviceaccounts") return ALL_ACCOUNTS;
  const [, namespace] = /^system:serviceaccounts:([^:]+)$/.exec(scalarText(name) ?? "") ?? [];
  return namespace === undefined ? undefined : `${namespace}/*`;
}
