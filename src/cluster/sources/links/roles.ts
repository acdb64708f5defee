// Works out from RBAC which ServiceAccount runs each custom type's controller, and who may write its status.
//
// For example, if a role allows updating `widgets/status` and is bound to the account ops/widget-operator, the workload
// with that account probably reconciles Widgets. An index only ever grows, so changed roles need a new one.
import { compareText, isRecord, type Json, recordsIn } from "../../../library/base/index.ts";
import { isOfKubernetes, parseLabelSelector } from "../../../library/kube/index.ts";
import { scalarText } from "../../expressions/index.ts";
import { mapIn, releasesIn, selectorText, type ServedApiType } from "../../profiles/index.ts";
import { pluralOf } from "../unread.ts";
import {
  type LinkedType,
  linkKey,
  type RbacLinks,
  type StatusRights,
  type TypeLinks,
  type TypeRights,
} from "./links.ts";
import { accountOf, accountGroupOf, type RoleAccess, permissionsIn } from "./rules.ts";

export const RBAC_GROUP = "rbac.authorization.k8s.io";

/** The ClusterRoles of people and their tools. Operators add their types to them, which says nothing about the holder. */
const USER_ROLES: ReadonlySet<string> = new Set(["/admin", "/edit"]);
/** Each cluster has a ClusterRoleBinding with this name, and RoleBindings in this namespace. A dump that lacks one has only some roles. */
const ALWAYS_BOUND = { name: "cluster-admin", namespace: "kube-system" };
const KINDS: readonly string[] = ["ClusterRole", "ClusterRoleBinding", "Role", "RoleBinding"];

interface ParsedRole extends RoleAccess {
  /** The labels of a ClusterRole, by which others may aggregate it. */
  readonly labels: Readonly<Record<string, string>> | undefined;
  /** The label selectors of the roles that it aggregates. */
  readonly aggregates: readonly string[];
}

interface ParsedBinding {
  /** NAMESPACE/NAME, with an empty namespace for a ClusterRole. */
  readonly role: string;
  readonly accounts: readonly string[];
  /** The groups among the subjects. A group has many accounts, so it points to no workload. */
  readonly groups: readonly string[];
  readonly isNamespaced: boolean;
}

/** Collects RBAC roles, bindings and CRDs in any order. An account that may write the status of a type probably runs its controller. */
export class RoleIndex {
  /** The roles that have a relevant permission or aggregate others, by NAMESPACE/NAME. */
  readonly #roles: Map<string, ParsedRole> = new Map();
  readonly #bindings: ParsedBinding[] = [];
  /** The Helm releases and OLM operators of each CRD, by its name. */
  readonly #releases: Map<string, readonly string[]> = new Map();
  readonly #roleNames: Set<string> = new Set();
  readonly #kinds: Set<string> = new Set();
  #hasAllClusterBindings = false;
  #hasAllNamespaces = false;

  get hasBindings(): boolean {
    return this.#kinds.has("RoleBinding") || this.#kinds.has("ClusterRoleBinding");
  }

  /** Adds a role, a binding or a CRD. Ignores other types, and what is malformed. */
  add({ group, kind }: Pick<ServedApiType, "group" | "kind">, json: Json): void {
    if (kind === "CustomResourceDefinition" && group === "apiextensions.k8s.io") {
      const metadata = mapIn(json, "metadata");
      this.#releases.set(scalarText(metadata["name"]) ?? "", releasesIn(metadata));
    }
    if (group !== RBAC_GROUP) return;
    this.#kinds.add(kind);
    if (kind === "Role" || kind === "ClusterRole") this.#addRole(json, kind === "Role");
    if (kind === "RoleBinding" || kind === "ClusterRoleBinding") this.#addBinding(json, kind === "RoleBinding");
  }

  /**
   * Returns the accounts that probably run each custom type's controller. `byName` has those whose role names the
   * type's status, and `byGroup` those that may write every status in its API group. `clusterWide` is the subset that
   * got the permission from a ClusterRoleBinding. `problem` says why roles are missing, and is only passed through.
   *
   * Built-in types are skipped, because their controllers have no workload, and other programs may write their status.
   * So is a type with no account and no release, unless we have to report that it lacks the status subresource.
   */
  linksOf(types: readonly LinkedType[], problem: string | undefined): RbacLinks {
    const statusScopes = this.#scopesOf("statuses");
    const updateScopes = this.#scopesOf("updates");
    const watchers = this.#accountsBy("watches");
    const entries = types.flatMap((type): readonly (readonly [string, TypeLinks])[] => {
      if (isOfKubernetes(type.group)) return [];
      // A RoleBinding grants nothing on a cluster-scoped type, so only ClusterRoleBindings count for those.
      const scope = type.namespaced ? "somewhere" : "everywhere";
      const lacksSubresource = type.hasStatus === false;
      // Without the subresource, a controller writes the status by updating the object. So unless some role names the
      // status anyway, fall back to the accounts that may update the type itself.
      const usesUpdateRights = lacksSubresource && accountsFor(type, statusScopes[scope]).length === 0;
      const writers = usesUpdateRights ? updateScopes : statusScopes;
      // People's tools may update a type too, but only a controller also has to watch it.
      const isController = (account: string): boolean =>
        !usesUpdateRights || accountsFor(type, watchers).includes(account);
      const byName = accountsFor(type, writers[scope]).filter(isController);
      const byGroup = [...(statusScopes[scope].get(`${type.group}/*`) ?? [])].toSorted();
      const inCluster = accountsFor(type, writers.everywhere).filter(isController);
      const clusterWide = [
        ...new Set([...inCluster, ...(statusScopes.everywhere.get(`${type.group}/*`) ?? [])]),
      ].toSorted();
      const name = pluralOf(type);
      const releases = this.#releases.get(name) ?? [];
      if (byName.length + byGroup.length + releases.length === 0 && !lacksSubresource) return [];
      const links = { name, byName, byGroup, clusterWide, releases };
      return [[linkKey(type), lacksSubresource ? { ...links, lacksSubresource } : links]];
    });
    // The copy does not keep the text of a file or a response in memory.
    return structuredClone({
      types: Object.fromEntries(entries),
      admins: [...(statusScopes.somewhere.get("*/*") ?? [])].toSorted(),
      problem,
    });
  }

  /** Returns all permissions to write a custom status. Requires complete lists of the roles and bindings. */
  statusRightsOf(types: readonly LinkedType[]): StatusRights {
    const leaseWriters = [...Map.groupBy(this.#bindings, ({ role }) => role)].flatMap(([role, bindings]) =>
      this.#allowedBy(role, "leases").size > 0 ? subjectsOf(bindings) : [],
    );
    return { ...this.#statusRights(types, [], () => ({})), leaseWriters: structuredClone([...new Set(leaseWriters)]) };
  }

  /** Like `statusRightsOf`, for a dump, which may lack roles and the plural of a type. Undefined unless it has all four RBAC kinds. */
  statusRightsInDump(types: readonly LinkedType[]): StatusRights | undefined {
    if (!KINDS.every((kind) => this.#kinds.has(kind))) return undefined;
    const named = new Set(this.#roles.values().flatMap(({ watches, updates }) => [...watches, ...updates]));
    const known = types.filter((type) => this.#releases.has(pluralOf(type)) || named.has(keyOfRule(type)));
    const isWhole = this.#hasAllClusterBindings && this.#hasAllNamespaces;
    const updaters = this.#accountsBy("updates", "cluster");
    return this.#statusRights(known, ["*/*"], (type) => (isWhole ? {} : { provenFor: accountsFor(type, updaters) }));
  }

  /**
   * `missingRoleScopes` is what we assume a binding grants if we haven't seen its role. With complete lists, the role
   * doesn't exist, so it grants nothing. A dump may simply have left it out, so there we assume that it grants every
   * status. These grants are used to prove that an account lacks a permission, so assuming too much can only hide a
   * cause, while assuming too little would blame RBAC wrongly.
   */
  #statusRights(
    types: readonly LinkedType[],
    missingRoleScopes: readonly string[],
    limitOf: (type: ServedApiType) => Pick<TypeRights, "provenFor">,
  ): StatusRights {
    const grants = [...Map.groupBy(this.#bindings, ({ role }) => role)].flatMap(([role, bindings]) => {
      const statuses = this.#roleNames.has(role) ? [...this.#allowedBy(role, "someStatuses")] : missingRoleScopes;
      return statuses.length > 0 ? { statuses, subjects: subjectsOf(bindings) } : [];
    });
    const watchers = this.#accountsBy("watches");
    const finalizers = this.#accountsBy("finalizers");
    const entries = types
      .filter(({ group, hasStatus }) => !isOfKubernetes(group) && hasStatus !== false)
      .map((type): readonly [string, TypeRights] => {
        const accounts = { watchers: accountsFor(type, watchers), finalizers: accountsFor(type, finalizers) };
        return [linkKey(type), { resource: type.resource, ...accounts, ...limitOf(type) }];
      });
    return structuredClone({ grants, types: Object.fromEntries(entries) });
  }

  /** Returns the accounts that may write only the status of types that are not served, each with one such type. */
  lostTypes(isServed: (group: string) => boolean): Readonly<Record<string, string>> {
    const lost = new Map<string, string>();
    const working = new Set<string>();
    for (const [status, accounts] of [...this.#accountsBy("statuses")].toSorted(([a], [b]) => compareText(a, b))) {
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
    const key = `${isNamespaced ? scalarText(namespace) : ""}/${scalarText(name)}`;
    const permissions = permissionsIn(recordsIn(json["rules"]));
    const aggregates = recordsIn(mapIn(json, "aggregationRule")["clusterRoleSelectors"]).map(selectorText);
    this.#roleNames.add(key);
    if (Object.values(permissions).flat().length + aggregates.length === 0) return;
    const own = !isNamespaced && isRecord(labels) ? (labels as ParsedRole["labels"]) : undefined;
    this.#roles.set(key, { ...permissions, labels: own, aggregates });
  }

  #addBinding(json: Json, isNamespaced: boolean): void {
    const metadata = mapIn(json, "metadata");
    const namespace = scalarText(metadata["namespace"]) ?? "";
    const { kind, name } = mapIn(json, "roleRef");
    const role = `${kind === "Role" ? namespace : ""}/${scalarText(name)}`;
    const subjects = recordsIn(json["subjects"]);
    const accounts = subjects.flatMap((subject) => accountOf(subject, namespace) ?? []);
    const groups = subjects.flatMap((subject) => accountGroupOf(subject) ?? []);
    this.#hasAllClusterBindings ||= !isNamespaced && metadata["name"] === ALWAYS_BOUND.name;
    this.#hasAllNamespaces ||= isNamespaced && namespace === ALWAYS_BOUND.namespace;
    if (accounts.length + groups.length > 0) this.#bindings.push({ role, accounts, groups, isNamespaced });
  }

  #scopesOf(permission: keyof RoleAccess): Readonly<Record<"everywhere" | "somewhere", AccountsByType>> {
    return { everywhere: this.#accountsBy(permission, "cluster"), somewhere: this.#accountsBy(permission) };
  }

  #accountsBy(permission: keyof RoleAccess, scope?: "cluster"): AccountsByType {
    const bindings = this.#bindings.filter(
      ({ role, isNamespaced }) => !USER_ROLES.has(role) && !(scope === "cluster" && isNamespaced),
    );
    const byType = new Map<string, Set<string>>();
    for (const [role, own] of Map.groupBy(bindings, (binding) => binding.role)) {
      for (const type of this.#allowedBy(role, permission)) {
        const all = byType.getOrInsertComputed(type, () => new Set());
        for (const account of own.flatMap(({ accounts }) => accounts)) all.add(account);
      }
    }
    return byType;
  }

  /** Returns the types for which a role has a permission. Follows aggregation itself, because a manifest lacks the aggregated rules. */
  #allowedBy(name: string, permission: keyof RoleAccess): ReadonlySet<string> {
    const role = this.#roles.get(name);
    const reached = new Set(role ? [role] : []);
    for (const { aggregates } of reached) {
      for (const matches of aggregates.map(matcherOrNone))
        for (const other of this.#roles.values()) if (other.labels && matches(other.labels)) reached.add(other);
    }
    return new Set([...reached].flatMap((one) => one[permission]));
  }
}

type AccountsByType = ReadonlyMap<string, ReadonlySet<string>>;

function subjectsOf(bindings: readonly ParsedBinding[]): readonly string[] {
  return [...new Set(bindings.flatMap(({ accounts, groups }) => [...accounts, ...groups]))];
}

function keyOfRule({ group, resource }: ServedApiType): string {
  return `${group}/${resource}`;
}

/** Returns the accounts with a rule that names the resource, in its group or in all groups. */
function accountsFor(type: ServedApiType, accounts: AccountsByType): readonly string[] {
  const keys = [keyOfRule(type), `*/${type.resource}`];
  return [...new Set(keys.flatMap((key) => [...(accounts.get(key) ?? [])]))].toSorted();
}

function matcherOrNone(selector: string): (labels: Readonly<Record<string, string>>) => boolean {
  try {
    return parseLabelSelector(selector);
  } catch {
    return () => false;
  }
}
