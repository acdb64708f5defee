// Reads the rules of a role and the subjects of a binding. A type is GROUP/RESOURCE, either of which may be `*`.
import type { Json } from "../../../runtime/base/index.ts";
import { textOf } from "../../language/index.ts";
import { isOfKubernetes } from "../../profiles/index.ts";
import { ALL_ACCOUNTS } from "./status-rights.ts";

/** The types for which a role allows each thing. */
export interface Permissions {
  /** Writing the status of all objects. A rule for single objects is that of an operand, which reports on itself. */
  readonly statuses: readonly string[];
  /** Writing the status of any object. This list and the next ones lack the types of Kubernetes. */
  readonly someStatuses: readonly string[];
  readonly finalizers: readonly string[];
  readonly updates: readonly string[];
  readonly watches: readonly string[];
}

const WRITES: ReadonlySet<string> = new Set(["update", "patch", "*"]);
const WATCHES: ReadonlySet<string> = new Set(["list", "watch", "*"]);

export function permissionsIn(rules: readonly Json[]): Permissions {
  const general = rules.filter((rule) => textsIn(rule["resourceNames"]).length === 0);
  return {
    statuses: typesIn(general, WRITES, "status"),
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
    if (!textsIn(rule["verbs"]).some((verb) => verbs.has(verb))) return [];
    const resources = textsIn(rule["resources"]).flatMap((name) => {
      const [resource = "", subresource] = name.split("/");
      return name === "*" || subresource === wanted ? resource : [];
    });
    return textsIn(rule["apiGroups"]).flatMap((group) => resources.map((resource) => `${group}/${resource}`));
  });
}

/** As NAMESPACE/NAME. */
export function accountOf({ kind, name, namespace }: Json, ofBinding: string): string | undefined {
  if (kind === "ServiceAccount") return `${textOf(namespace) || ofBinding}/${textOf(name)}`;
  const user = kind === "User" ? /^system:serviceaccount:([^:]+):([^:]+)$/.exec(textOf(name) ?? "") : null;
  return user ? `${user[1]}/${user[2]}` : undefined;
}

/** A group of ServiceAccounts, as an account with wildcards. */
export function groupOf({ kind, name }: Json): string | undefined {
  if (kind !== "Group") return undefined;
  if (name === "system:authenticated" || name === "system:serviceaccounts") return ALL_ACCOUNTS;
  const [, namespace] = /^system:serviceaccounts:([^:]+)$/.exec(textOf(name) ?? "") ?? [];
  return namespace === undefined ? undefined : `${namespace}/*`;
}

function textsIn(value: unknown): readonly string[] {
  return Array.isArray(value) ? value.filter((item) => typeof item === "string") : [];
}
