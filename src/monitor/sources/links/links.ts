import type { ServedType } from "../../profiles/index.ts";

/** What roles and definitions say about the programs of the types. Accounts are ServiceAccounts, as NAMESPACE/NAME. */
export interface Links {
  /** By `linkKey`. Lacks the types of which nothing is known. */
  readonly types: Readonly<Record<string, TypeLinks>>;
  /** The accounts that may write the status of any type. */
  readonly admins: readonly string[];
  /** By account: a type whose status it may write, if the API server serves none of those. A dump does not show that. */
  readonly lostTypes?: Readonly<Record<string, string>>;
  /** Missing unless all roles and bindings were read. */
  readonly statusRights?: StatusRights;
  /** Why some or all roles are missing. Continues "roles were not read: ". */
  readonly problem?: string | undefined;
}

/** A type whose program is wanted. `hasStatus` is false if it is known to lack the `status` subresource. */
export type LinkedType = ServedType & { readonly hasStatus?: boolean };

export interface TypeLinks {
  /** Such as `widgets.example.com`. Missing in a recording of an earlier release. */
  readonly name?: string;
  readonly lacksSubresource?: true;
  /** The accounts whose role names the status of the type. If there is none and no subresource: those that may write and watch the type. */
  readonly byName: readonly string[];
  /** The accounts that may write each status in its group. */
  readonly byGroup: readonly string[];
  /** Those of both lists that a ClusterRoleBinding allows it. Empty in a recording that lacks it. */
  readonly clusterWide: readonly string[];
  /** Those of its CustomResourceDefinition. */
  readonly releases: readonly string[];
  /** Those of these lists that have lost the permission while the source has watched. */
  readonly revoked?: readonly string[];
}

/** All that lets a ServiceAccount write the status of a custom type, including what points to no program. */
export interface StatusRights {
  /** One per role. A status is GROUP/RESOURCE and a subject is an account, and each part of both may be `*`. */
  readonly grants: readonly { readonly statuses: readonly string[]; readonly subjects: readonly string[] }[];
  /** By `linkKey`. Lacks the types whose plural is a guess, and those without the subresource. */
  readonly types: Readonly<Record<string, TypeRights>>;
  /** The wall time at which a list first showed these grants. Missing for a dump. */
  readonly since?: number;
}

export interface TypeRights {
  readonly resource: string;
  /** The accounts whose role names the type for a list or a watch, and those whose role names its finalizers. */
  readonly watchers: readonly string[];
  readonly finalizers: readonly string[];
  /** For a dump with only some roles: the accounts whose main role it has. */
  readonly provenFor?: readonly string[];
}

export function linkKey({ group, kind }: Pick<ServedType, "group" | "kind">): string {
  return `${group}/${kind}`;
}

export function noLinks(problem: string): Links {
  return { types: {}, admins: [], problem };
}
