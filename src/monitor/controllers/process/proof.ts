// Rates how certain it is that a ServiceAccount belongs to the controller of a type, which decides whether a grant for it is advised. Names
// prove nothing: anyone can give a workload, a Lease or the source of an Event any name.
import type { ServedApiType } from "../../profiles/index.ts";
import { linkKey, type RbacLinks } from "../../sources/index.ts";
import type { AppsWorkload } from "./workloads.ts";

/**
 * cluster: a ClusterRoleBinding lets it write the status of the type, or a profile names exactly it. namespace: only RoleBindings let
 * anyone write that status, and the admin of a namespace can create those. name: all else.
 */
export type AccountProof = "cluster" | "namespace" | "name";

interface ProofInputs {
  readonly clues: { readonly type: ServedApiType } | undefined;
  /** Undefined if a profile has named the workload or its Lease. */
  readonly link: { readonly isByRole: boolean; readonly workloads: readonly AppsWorkload[] } | undefined;
  /** The workloads that a profile names together with their namespace, or the only one that the user's profile matches. */
  readonly pinned: readonly AppsWorkload[];
}

export function proofOf(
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
