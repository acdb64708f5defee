import type { ServedType } from "../../profiles/index.ts";

/** What roles and definitions say about the programs of the types. Accounts are ServiceAccounts, as NAMESPACE/NAME. */
export interface Links {
  /** By `linkKey`. Lacks the types of which nothing is known. */
  readonly types: Readonly<Record<string, TypeLinks>>;
  /** The accounts that may write the status of any type. */
  readonly admins: readonly string[];
  /** By account: a type whose status it may write, if the API server serves none of those. A dump does not show that. */
  readonly lostTypes?: Readonly<Record<string, string>>;
  /** Why some or all roles are missing. Continues "roles were not read: ". */
  readonly problem?: string | undefined;
}

export interface TypeLinks {
  /** The accounts whose role names the status of the type. */
  readonly byName: readonly string[];
  /** The accounts that may write each status in its group. */
  readonly byGroup: readonly string[];
  /** Those of both lists that a ClusterRoleBinding allows it. Empty in a recording that lacks it. */
  readonly clusterWide: readonly string[];
  /** Those of its CustomResourceDefinition. */
  readonly releases: readonly string[];
}

export function linkKey({ group, kind }: Pick<ServedType, "group" | "kind">): string {
  return `${group}/${kind}`;
}

export function noLinks(problem: string): Links {
  return { types: {}, admins: [], problem };
}
