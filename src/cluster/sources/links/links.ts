import type { ServedApiType } from "../../profiles/index.ts";

/** What RBAC and CRDs show about the program that controls each custom type. Accounts are ServiceAccounts, as NAMESPACE/NAME. */
export interface RbacLinks {
  /** The likely controllers of each type, by `linkKey`. Lacks the types of which nothing is known. */
  readonly types: Readonly<Record<string, TypeLinks>>;
  /** The accounts that may write the status of any type. */
  readonly admins: readonly string[];
  /** By account, if the API server serves no type whose status it may write: one of those types. Missing for a dump. */
  readonly lostTypes?: Readonly<Record<string, string>>;
  /** All permissions to write a custom status. Missing unless all roles and bindings were read. */
  readonly statusRights?: StatusRights;
  /** Why some or all roles are missing. Continues "roles were not read: ". */
  readonly problem?: string | undefined;
}

/** A type whose controller is to be found. `hasStatus` is false if it is known to lack the `status` subresource. */
export type LinkedType = ServedApiType & { readonly hasStatus?: boolean };

export interface TypeLinks {
  /** The resource type, such as `widgets.example.com`. Missing in a recording of an earlier release. */
  readonly name?: string;
  readonly lacksSubresource?: true;
  /** The accounts whose role names the status of the type. If there is none and no subresource: those that may write and watch the type. */
  readonly byName: readonly string[];
  /** The accounts that may write each status in its group. */
  readonly byGroup: readonly string[];
  /** The accounts of both lists that have the permission through a ClusterRoleBinding. Empty in a recording that lacks the field. */
  readonly clusterWide: readonly string[];
  /** The Helm releases and OLM operators that its CRD belongs to. */
  readonly releases: readonly string[];
  /** The accounts of these lists that have lost the permission while the source has watched. */
  readonly revoked?: readonly string[];
}

/** Every grant that lets a ServiceAccount write the status of a custom type, even one too broad to identify a controller. */
export interface StatusRights {
  /** One grant per role. A status is GROUP/RESOURCE and a subject is an account, and each part of both may be `*`. */
  readonly grants: readonly { readonly statuses: readonly string[]; readonly subjects: readonly string[] }[];
  /** The other permissions for each type, by `linkKey`. Lacks the types whose plural is a guess, and those without the subresource. */
  readonly types: Readonly<Record<string, TypeRights>>;
  /** The subjects that may write at least one Lease. Missing for a dump. */
  readonly leaseWriters?: readonly string[];
  /** The namespaces whose roles and bindings were listed. Missing for all of them, and for a dump. */
  readonly namespaces?: readonly string[];
  /** The wall time at which a list first showed these grants. Missing for a dump. */
  readonly since?: number;
}

export interface TypeRights {
  readonly resource: string;
  /** The accounts whose role names the type for a list or a watch, and those whose role names its finalizers. */
  readonly watchers: readonly string[];
  readonly finalizers: readonly string[];
  /** Only for a dump with some of the roles: the accounts that may update the type cluster-wide, so that it has their main role. */
  readonly provenFor?: readonly string[];
}

export function linkKey({ group, kind }: Pick<ServedApiType, "group" | "kind">): string {
  return `${group}/${kind}`;
}

export function noLinks(problem: string): RbacLinks {
  return { types: {}, admins: [], problem };
}
