import type { ServedApiType } from "../../profiles/index.ts";
import { linkKey, type RbacLinks, type StatusRights, type TypeLinks } from "./links.ts";

/** The subject that represents all ServiceAccounts. */
export const ALL_ACCOUNTS = "*/*";

type LinkedKind = Pick<ServedApiType, "group" | "kind">;

/** Whether the roles prove that no binding, in any namespace, lets the account write the status of any object of the type. */
export function lacksStatusRight(account: string, type: LinkedKind, { statusRights: rights }: RbacLinks): boolean {
  const { resource, provenFor } = rights?.types[linkKey(type)] ?? {};
  if (!rights || resource === undefined || provenFor?.includes(account) === false) return false;
  const covering = new Set([type.group, "*"].flatMap((group) => [`${group}/${resource}`, `${group}/*`]));
  return !statusesOf(account, rights).some((status) => covering.has(status));
}

/** Whether the account may write the status of no custom type, as after the deletion of its binding. */
export function lacksAllStatusRights(account: string, { statusRights: rights }: RbacLinks): boolean {
  return rights !== undefined && statusesOf(account, rights).length === 0;
}

/** Whether the roles prove that the account may not write a Lease in this namespace, which `--namespace` may have left out. */
export function lacksLeaseRight(account: string, namespace: string, { statusRights: rights }: RbacLinks): boolean {
  if (rights?.namespaces?.includes(namespace) === false) return false;
  return rights?.leaseWriters !== undefined && !isAmong(account, rights.leaseWriters);
}

function statusesOf(account: string, { grants }: StatusRights): readonly string[] {
  return grants.flatMap(({ subjects, statuses }) => (isAmong(account, subjects) ? statuses : []));
}

function isAmong(account: string, subjects: readonly string[]): boolean {
  return [account, `${account.slice(0, account.indexOf("/"))}/*`, ALL_ACCOUNTS].some((own) => subjects.includes(own));
}

const NO_ACCOUNTS: TypeLinks = { byName: [], byGroup: [], clusterWide: [], releases: [] };

/** Returns `links` plus, as `revoked`, the accounts that have lost their permission since `old`, until another account gets it. */
export function withRevoked(links: RbacLinks, old: RbacLinks, types: readonly LinkedKind[]): RbacLinks {
  const entries = types.flatMap((type): readonly (readonly [string, TypeLinks])[] => {
    const before = old.types[linkKey(type)] ?? NO_ACCOUNTS;
    const now = links.types[linkKey(type)] ?? NO_ACCOUNTS;
    const earlier = new Set([...before.byName, ...before.byGroup]);
    const current = [...now.byName, ...now.byGroup];
    const revoked = [...earlier].filter((account) =>
      now.lacksSubresource ? !current.includes(account) : lacksStatusRight(account, type, links),
    );
    const hasSuccessor =
      current.some((account) => !earlier.has(account)) || links.admins.some((account) => !old.admins.includes(account));
    if (revoked.length === 0 || hasSuccessor) return [];
    const joined = (list: "byName" | "byGroup" | "clusterWide"): readonly string[] =>
      [...now[list], ...before[list].filter((account) => revoked.includes(account))].toSorted();
    const lists = { byName: joined("byName"), byGroup: joined("byGroup"), clusterWide: joined("clusterWide") };
    return [[linkKey(type), { ...now, ...lists, revoked }]];
  });
  return { ...links, types: { ...links.types, ...Object.fromEntries(entries) } };
}
