import type { Page, PageState } from "../../../library/status/page/index.ts";
import type { Finding } from "../finding.ts";
import { workloadKeyOf } from "../workload-key.ts";

/** What the page knows about the findings of objects. */
export interface FindingsState {
  readonly findings: PageFindings;
}

/** The list that a problem belongs to. `muted`: silenced, or of severity `info`. */
export type ProblemList = "stuck" | "failed" | "queued" | "muted";

export interface PageFindings {
  /** The worst first, and then the newest. */
  readonly problems: readonly PageProblem[];
  /** Number of problems that do not fit. */
  readonly omitted: number;
  /** Numbers of problems, including omitted ones. */
  readonly totals: Readonly<Record<ProblemList | "critical", number>>;
  readonly checks: Readonly<Record<string, { readonly explanation: string; readonly healthyCase: string }>>;
}

/** One row of the status page: a workload, or a cause that several share, with all its findings. */
export interface PageProblem {
  /** `cause/CAUSE`, or the workload's key and `/CHECK`. Alerts build it from their labels. */
  readonly id: string;
  readonly list: ProblemList;
  /** The finding that its alert describes, or else the worst and oldest one. */
  readonly finding: Omit<Finding, "ageSeconds" | "object"> & { readonly object: ObjectName };
  readonly size: number;
  readonly raisesAlert: boolean;
  /** The objects of its findings, each with its `ownerIdOf`. Empty if there is only one finding. */
  readonly members: readonly PageMember[];
}

interface PageMember extends ObjectName {
  readonly id: string;
  readonly since: string | null;
  /** The message of a finding that is a second problem of the workload. */
  readonly problem?: string;
}

export type ObjectName = Pick<Finding["object"], "kind" | "namespace" | "name">;

export function ownerIdOf({ object, owner, check }: PageProblem["finding"]): string {
  return `${object.namespace}/${owner.kind}/${owner.name}/${check}`;
}

/** Returns the problem that the user has opened. The view names it by its id, the `ownerIdOf` of one of its findings, or its alert.
 * An alert keeps its check through the phases of a problem, so its link opens the workload's row whatever that shows now. */
export function openProblem({
  state,
  view: { finding: id },
}: Pick<Page<PageState & FindingsState>, "state" | "view">): PageProblem | undefined {
  const problems = id === "" ? [] : state.findings.problems;
  const workload = id.slice(0, id.lastIndexOf("/"));
  const check = id.slice(workload.length + 1);
  // The links of dashboards and of earlier releases' rules lack the work.
  const sameOwner = problems.filter(({ finding }) => workloadKeyOf(finding).split("/", 3).join("/") === workload);
  return (
    problems.find((problem) => problem.id === id) ??
    problems.find(({ finding, members }) => ownerIdOf(finding) === id || members.some((member) => member.id === id)) ??
    problems.find(({ finding }) => workloadKeyOf(finding) === workload) ??
    sameOwner.find(({ finding }) => finding.check === check) ??
    sameOwner[0]
  );
}
