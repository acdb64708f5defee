import type { Page, PageState } from "../../../runtime/status/page/index.ts";
import type { Finding } from "../finding.ts";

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

/** One entry of the status page: a root cause with all its findings. */
export interface PageProblem {
  /** `cause/CAUSE` or `NAMESPACE/OWNER_KIND/OWNER_NAME/CHECK`. Alerts build it from their labels. */
  readonly id: string;
  readonly list: ProblemList;
  /** The worst and oldest of its findings. */
  readonly finding: Omit<Finding, "ageSeconds" | "object"> & { readonly object: ObjectName };
  readonly size: number;
  readonly raisesAlert: boolean;
  /** The objects of its findings, each with its `ownerIdOf`. Empty if there is only one finding. */
  readonly members: readonly (ObjectName & { readonly id: string; readonly since: string | null })[];
}

export type ObjectName = Pick<Finding["object"], "kind" | "namespace" | "name">;

export function ownerIdOf({ object, owner, check }: PageProblem["finding"]): string {
  return `${object.namespace}/${owner.kind}/${owner.name}/${check}`;
}

/** Returns the problem that the user has opened. The view names it by its id, the `ownerIdOf` of one of its findings, or its alert. */
export function openProblem({
  state,
  view: { finding: id },
}: Pick<Page<PageState & FindingsState>, "state" | "view">): PageProblem | undefined {
  const problems = id === "" ? [] : state.findings.problems;
  return (
    problems.find((problem) => problem.id === id) ??
    problems.find(({ finding, members }) => ownerIdOf(finding) === id || members.some((member) => member.id === id)) ??
    problems.find(({ finding }) => isOfWorkload(id, finding))
  );
}

/** An alert keeps the check with which the trouble of its workload began, so its link must open whatever the problem is now. */
function isOfWorkload(id: string, { object, owner, workload = owner.name }: PageProblem["finding"]): boolean {
  return id.startsWith(`${object.namespace}/${owner.kind}/${workload}/`);
}
