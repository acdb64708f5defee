import type { View } from "../../../library/status/page/index.ts";
import type { Finding } from "../finding.ts";

/** What the page knows about the findings of objects. */
export interface FindingsState {
  readonly findings: PageFindings;
}

/** The list that a problem belongs to. `muted`: silenced, or not urgent. Only `stuck` and `failed` count as problems. */
export type ProblemList = "stuck" | "failed" | "queued" | "muted";

export interface PageFindings {
  /** In the order of `stalewatch jobs`. */
  readonly problems: readonly PageProblem[];
  /** Number of entries that do not fit, and how many of the stuck and failed ones among them match the view. */
  readonly omitted: number;
  readonly omittedMatches: number;
  /** Numbers of problems, including omitted ones. */
  readonly totals: Readonly<Record<ProblemList | "critical", number>>;
  /** Only on the server: groups the findings of one namespace by themselves. */
  readonly inNamespace?: (namespace: string) => readonly PageProblem[];
  readonly checks: Readonly<Record<string, { readonly explanation: string; readonly healthyCase: string }>>;
}

/** One problem of a workload, or a cause that several share, with all its findings. */
export interface PageProblem {
  /** `cause/CAUSE`, or the workload's key and `/CHECK`. Alerts build it from their labels. */
  readonly id: string;
  /** Other ids that open it, such as those of its members, of their alerts, and of a cause that it used to share. */
  readonly aliases: readonly string[];
  readonly list: ProblemList;
  /** The finding that its alert describes, or else the worst and oldest one. */
  readonly finding: Omit<Finding, "ageSeconds" | "object"> & { readonly object: ObjectName };
  readonly size: number;
  readonly raisesAlert: boolean;
  /** The objects of its findings. Empty if there is only one finding. */
  readonly members: readonly PageMember[];
}

export interface PageMember extends ObjectName {
  /** The name of its owner. */
  readonly owner: string;
  readonly since: string | null;
  /** The message of a finding that is another phase of the same problem. */
  readonly problem?: string;
}

export type ObjectName = Pick<Finding["object"], "kind" | "namespace" | "name">;

export function isUrgent({ list }: Pick<PageProblem, "list">): boolean {
  return list === "stuck" || list === "failed";
}

/** Whether an id names the same workload as the link, whatever its check. The links of dashboards lack the work. */
export function isOfLinkedWorkload(id: string, link: string): boolean {
  return link.startsWith("cause/") ? id === link : id.startsWith(link.slice(0, link.lastIndexOf("/") + 1) || "/");
}

/** Returns the problem that the view's link names. If that one is gone, it returns another problem of the same workload. */
export function openProblem({
  state: { findings },
  view: { finding: link },
}: {
  readonly state: FindingsState;
  readonly view: Pick<View, "finding">;
}): PageProblem | undefined {
  const problems = link === "" ? [] : findings.problems;
  return (
    problems.find(({ id }) => id === link) ??
    problems.find(({ aliases }) => aliases.includes(link)) ??
    problems.find(({ id, aliases }) => [id, ...aliases].some((one) => isOfLinkedWorkload(one, link)))
  );
}
