import { compareText, getOrCreate, isRecord, type Json, recordsIn } from "../../../runtime/base/index.ts";
import { parseLabelSelector } from "../../../runtime/kube/index.ts";
import { textOf } from "../../language/index.ts";
import { isOfKubernetes, mapIn, releasesIn, selectorText, type ServedType } from "../../profiles/index.ts";
import { pluralOf } from "../unread.ts";
import { linkKey, type Links, type TypeLinks } from "./links.ts";

export const RBAC_GROUP = "rbac.authorization.k8s.io";

/** People and their tools have these. Operators add their types to them, which says nothing about the holder. */
const USER_ROLES: ReadonlySet<string> = new Set(["/admin", "/edit"]);
const WRITES: ReadonlySet<string> = new Set(["update", "patch", "*"]);

interface Role {
  /** The statuses that it may write, each as GROUP/RESOURCE, either of which may be `*`. */
  readonly statuses: readonly string[];
  /** Only for a ClusterRole, which others may aggregate. */
  readonly labels: Readonly<Record<string, string>> | undefined;
  /** The label selectors of the roles that it aggregates. */
  readonly aggregates: readonly string[];
}

interface Binding {
  /** NAMESPACE/NAME, with an empty namespace for a ClusterRole. */
  readonly role: string;
  readonly accounts: readonly string[];
  readonly isNamespaced: boolean;
}

/** Collects roles, bindings and definitions in any order, and finds who may write the status of each type. */
export class Roles {
  /** Only those that may write some status, or aggregate others. */
  readonly #roles: Map<string, Role> = new Map();
  readonly #bindings: Binding[] = [];
  /** By the name of the definition. */
  readonly #releases: Map<string, readonly string[]> = new Map();
  #hasBindings = false;

  get hasBindings(): boolean {
    return this.#hasBindings;
  }

  /** Ignores other types, and what is malformed. */
  add({ group, kind }: Pick<ServedType, "group" | "kind">, json: Json): void {
    if (kind === "CustomResourceDefinition" && group === "apiextensions.k8s.io") {
      const metadata = mapIn(json, "metadata");
      this.#releases.set(textOf(metadata["name"]) ?? "", releasesIn(metadata));
    }
    if (group !== RBAC_GROUP) return;
    if (kind === "Role" || kind === "ClusterRole") this.#addRole(json, kind === "Role");
    if (kind === "RoleBinding" || kind === "ClusterRoleBinding") this.#addBinding(json, kind === "RoleBinding");
  }

  /** The controllers of Kubernetes' own types have no workload, and others may write parts of their status. */
  linksOf(types: readonly ServedType[], problem: string | undefined): Links {
    const everywhere = this.#accountsByStatus(this.#bindings.filter(({ isNamespaced }) => !isNamespaced));
    const somewhere = this.#accountsByStatus(this.#bindings);
    const entries = types.flatMap((type): readonly (readonly [string, TypeLinks])[] => {
      if (isOfKubernetes(type.group)) return [];
      const accounts = type.namespaced ? somewhere : everywhere;
      const byName = [...(accounts.get(`${type.group}/${type.resource}`) ?? [])].toSorted();
      const byGroup = [...(accounts.get(`${type.group}/*`) ?? [])].toSorted();
      const inCluster = [type.resource, "*"].flatMap((name) => [...(everywhere.get(`${type.group}/${name}`) ?? [])]);
      const clusterWide = [...new Set(inCluster)].toSorted();
      const releases = this.#releases.get(pluralOf(type)) ?? [];
      return byName.length + byGroup.length + releases.length > 0
        ? [[linkKey(type), { byName, byGroup, clusterWide, releases }]]
        : [];
    });
    // The copy does not keep the text of a file or a response in memory.
    return structuredClone({
      types: Object.fromEntries(entries),
      admins: [...(somewhere.get("*/*") ?? [])].toSorted(),
      problem,
    });
  }

  /** For `Links.lostTypes`. */
  lostTypes(isServed: (group: string) => boolean): Readonly<Record<string, string>> {
    const lost = new Map<string, string>();
    const working = new Set<string>();
    for (const [status, accounts] of [...this.#accountsByStatus(this.#bindings)].toSorted(([a], [b]) =>
      compareText(a, b),
    )) {
      const [group = "", resource = ""] = status.split("/");
      const isLost = group !== "*" && !isServed(group);
      for (const account of accounts) {
        if (!isLost) working.add(account);
        else if (resource !== "*" && !lost.has(account)) lost.set(account, `${resource}.${group}`);
      }
    }
    return structuredClone(Object.fromEntries([...lost].filter(([account]) => !working.has(account))));
  }

  #addRole(json: Json, isNamespaced: boolean): void {
    const { name, namespace, labels } = mapIn(json, "metadata");
    const statuses = recordsIn(json["rules"]).flatMap((rule) => statusesIn(rule));
    const aggregates = recordsIn(mapIn(json, "aggregationRule")["clusterRoleSelectors"]).map(selectorText);
    if (statuses.length + aggregates.length === 0) return;
    const own = !isNamespaced && isRecord(labels) ? (labels as Role["labels"]) : undefined;
    this.#roles.set(`${isNamespaced ? textOf(namespace) : ""}/${textOf(name)}`, { statuses, labels: own, aggregates });
  }

  #addBinding(json: Json, isNamespaced: boolean): void {
    const namespace = textOf(mapIn(json, "metadata")["namespace"]) ?? "";
    const { kind, name } = mapIn(json, "roleRef");
    const role = `${kind === "Role" ? namespace : ""}/${textOf(name)}`;
    const accounts = recordsIn(json["subjects"]).flatMap((subject) => accountOf(subject, namespace) ?? []);
    this.#hasBindings = true;
    if (accounts.length > 0 && !USER_ROLES.has(role)) this.#bindings.push({ role, accounts, isNamespaced });
  }

  #accountsByStatus(bindings: readonly Binding[]): ReadonlyMap<string, ReadonlySet<string>> {
    const byStatus = new Map<string, Set<string>>();
    for (const [role, own] of Map.groupBy(bindings, (binding) => binding.role)) {
      for (const status of this.#statusesOf(this.#roles.get(role))) {
        const all = getOrCreate(byStatus, status, () => new Set());
        for (const account of own.flatMap(({ accounts }) => accounts)) all.add(account);
      }
    }
    return byStatus;
  }

  /** A controller copies the rules into a role that aggregates them, but a manifest lacks them. */
  #statusesOf(role: Role | undefined): ReadonlySet<string> {
    const reached = new Set(role ? [role] : []);
    for (const { aggregates } of reached) {
      for (const matches of aggregates.map(matcherOrNone))
        for (const other of this.#roles.values()) if (other.labels && matches(other.labels)) reached.add(other);
    }
    return new Set([...reached].flatMap(({ statuses }) => statuses));
  }
}

function matcherOrNone(selector: string): (labels: Readonly<Record<string, string>>) => boolean {
  try {
    return parseLabelSelector(selector);
  } catch {
    return () => false;
  }
}

/** A rule for single objects is that of an operand, which reports on itself. */
function statusesIn(rule: Json): readonly string[] {
  if (!textsIn(rule["verbs"]).some((verb) => WRITES.has(verb)) || textsIn(rule["resourceNames"]).length > 0) return [];
  const resources = textsIn(rule["resources"]).flatMap((name) => {
    const [resource = "", subresource] = name.split("/");
    return name === "*" || subresource === "status" ? resource : [];
  });
  const groups = textsIn(rule["apiGroups"]);
  return groups.flatMap((group) => resources.map((resource) => `${group}/${resource}`));
}

/** A group has many accounts, so it points to no workload. */
function accountOf({ kind, name, namespace }: Json, ofBinding: string): string | undefined {
  if (kind === "ServiceAccount") return `${textOf(namespace) || ofBinding}/${textOf(name)}`;
  const user = kind === "User" ? /^system:serviceaccount:([^:]+):([^:]+)$/.exec(textOf(name) ?? "") : null;
  return user ? `${user[1]}/${user[2]}` : undefined;
}

function textsIn(value: unknown): readonly string[] {
  return Array.isArray(value) ? value.filter((item) => typeof item === "string") : [];
}
