// Rates how certain it is that a ServiceAccount belongs to a type's controller, which decides whether we suggest
// granting it a permission.
//
// Suppose that a tenant names a Deployment `widget-operator` and makes it log "forbidden". If we printed a command that
// grants it access, an admin might run it. So names prove nothing: anyone can choose the name of a workload, a Lease or
// an Event source.
import type { ServedApiType } from "../../cluster/profiles/index.ts";
import { linkKey, type RbacLinks } from "../../cluster/sources/index.ts";
import type { AppsWorkload } from "./workloads.ts";

/**
 * The strongest link between the account and the type:
 * - `cluster`: a ClusterRoleBinding lets it write the type's status, or a profile names exactly its workload.
 * - `namespace`: only RoleBindings let anyone write that status, and a namespace admin can create those.
 * - `name`: anything else.
 */
export type AccountProof = "cluster" | "namespace" | "name";

interface ProofInputs {
  readonly clues: { readonly type: ServedApiType } | undefined;
  /** Undefined if a profile has named the workload or its Lease. */
  readonly link: { readonly isByRole: boolean; readonly workloads: readonly AppsWorkload[] } | undefined;
  /** The workloads that a profile names together with their namespace, or the only one that the user's profile matches. */
  readonly pinned: readonly AppsWorkload[];
}

export function rateProof(
  workload: AppsWorkload | undefined,
  { clues, link, pinned }: ProofInputs,
  links: RbacLinks,
): AccountProof {
  // Without clues, an object may have named its controller.
  if (!workload || !clues) return "name";
  if (pinned.includes(workload)) return "cluster";
  if (link && !(link.isByRole && link.workloads.includes(workload))) return "name";
  return proofByRoles(accountOf(workload) ?? "", clues.type, links);
}

function proofByRoles(account: string, type: ServedApiType, links: RbacLinks): AccountProof {
  const { byName = [], byGroup = [], clusterWide = [] } = links.types[linkKey(type)] ?? {};
  if (clusterWide.length > 0) return clusterWide.includes(account) ? "cluster" : "name";
  return byName.includes(account) || byGroup.includes(account) ? "namespace" : "name";
}

/** Whether the `workload` of a profile names one namespace. */
export function hasNamespace(pattern: string | undefined): boolean {
  return /^[a-z\d-]+\//.test(pattern ?? "");
}

/** Returns the workload's ServiceAccount as NAMESPACE/NAME. */
export function accountOf(workload: AppsWorkload | undefined): string | undefined {
  const account = workload?.object.workload?.account;
  return account && `${workload?.object.metadata.namespace}/${account}`;
}
