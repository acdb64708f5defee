// How the page words a problem. The lists show these texts, and the filter searches them.
import { pluralize, type Tone } from "../../library/status/page/index.ts";
import { type PageProblem, parseWorkloadKey, workloadKeyOf } from "../../cluster/findings/page/index.ts";

export function toneOf({ list, finding: { severity } }: PageProblem): Tone {
  return list === "muted" || severity === "info" ? "calm" : severity;
}

function countOf({ size, members }: PageProblem): string {
  const [kind = "", other] = new Set(members.map((member) => member.kind));
  return pluralize(size, other ? "object" : kind);
}

/** Whether the problem is a cause that several objects share, such as a quota. */
export function isShared({ size, finding }: PageProblem): boolean {
  return size > 1 && finding.cause !== undefined;
}

/** Names the workload, or the cause that several share. */
export function rowTitle(problem: PageProblem): string {
  if (isShared(problem)) return `${problem.finding.cause}: ${countOf(problem)}`;
  const { name, work } = parseWorkloadKey(workloadKeyOf(problem.finding));
  return work ? `${name} (${work})` : name;
}

export function problemHeadline(problem: PageProblem): string {
  const { finding } = problem;
  if (!isShared(problem) || finding.object.kind === "Lease") return finding.headline;
  const verb = finding.state === "failed" ? "have failed" : `are ${finding.state}`;
  return `${countOf(problem)} ${verb} because of ${finding.cause}`;
}

export function namespacesText({ finding, members }: PageProblem): string {
  const all = [...new Set([finding.object, ...members].map(({ namespace }) => namespace || "the cluster"))];
  return all.length > 4 ? `${all.slice(0, 3).join(", ")} and others` : all.join(", ");
}

export function whereOf(problem: PageProblem): string {
  if (isShared(problem)) return `in ${namespacesText(problem)}`;
  const { owner } = problem.finding;
  const where = `in ${namespacesText(problem)}`;
  if (problem.members.filter(({ kind }) => kind === "Job").length < 2) return `${owner.kind} ${where}`;
  return owner.kind === "Job" ? `${countOf(problem)} ${where}` : `${owner.kind} ${where}, ${countOf(problem)}`;
}

export function alertText({ raisesAlert, finding }: PageProblem): string {
  if (finding.silencedUntil !== undefined) return "silenced";
  if (raisesAlert) return "raises an alert";
  if (finding.laterSuccess !== undefined) return "no alert, because a later run succeeded";
  return finding.alertsFrom === undefined ? "no alert" : "no alert unless it keeps failing";
}
