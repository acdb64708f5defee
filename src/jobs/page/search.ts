// Finds the problems that a view is looking for.
//
// Suppose that 600 Jobs share a missing image, and someone filters by the last one's name. The browser only has the
// first 50, so the server runs the same search over all of them, and adds the matches to what it sends.
import {
  firstAndWanted,
  isFiltered,
  isInNamespace,
  matches,
  type Page,
  type View,
} from "../../library/status/page/index.ts";
import {
  errorFirst,
  isOfLinkedWorkload,
  isUrgent,
  openProblem,
  type PageFindings,
  type PageMember,
  type PageProblem,
  type ProblemList,
  workloadKeyOf,
} from "../../cluster/findings/page/index.ts";
import { alertText, problemHeadline, rowTitle } from "./texts.ts";

const MAX_PROBLEMS: Readonly<Record<ProblemList, number>> = { stuck: 500, failed: 100, queued: 50, muted: 50 };
const MAX_MEMBERS = 50;

type Viewed = Pick<Page, "view">;

export function matchesProblem(page: Viewed, problem: PageProblem): boolean {
  if (!isFiltered(page.view)) return true;
  const { finding, members } = problem;
  const own = { ...finding.object, owner: workloadKeyOf(finding), since: null };
  return [own, ...members].some(memberMatcher(page, problem));
}

/** The words may be spread over the problem's own texts and one member's, so `shop export` needs both in one object. */
function memberMatcher(page: Viewed, problem: PageProblem): (member: PageMember) => boolean {
  const text = page.view.q === "" ? "" : textOf(problem);
  return ({ kind, namespace, name, owner, problem: message }) =>
    isInNamespace(page, namespace) && matches(page, text, kind, `${namespace}/${name}`, owner, message);
}

/** Returns a test for the members that the view's link names, or that match its filter. */
export function wantedMembers(page: Viewed, problem: PageProblem): (member: PageMember) => boolean {
  const [namespace, , name] = page.view.finding.split("/");
  const isMatch = memberMatcher(page, problem);
  return (member) =>
    (member.namespace === namespace && member.owner === name) || (isFiltered(page.view) && isMatch(member));
}

function textOf(problem: PageProblem): string {
  const { owner, check, reason, severity, state, message, terminationMessage, log, evidence, next } = problem.finding;
  return [
    [rowTitle(problem), problemHeadline(problem), alertText(problem), errorFirst(problem.finding)],
    [owner.kind, owner.name, check, reason, severity, state, message, terminationMessage],
    [log?.pod, log?.container, ...(log?.excerpt ?? []), ...(log?.lines ?? [])],
    evidence,
    next.map(({ command }) => command),
  ]
    .flat()
    .join(" ");
}

/** Whether a problem has objects in several namespaces, so that what it shows depends on the selected one. */
export function spansNamespaces({ finding, members }: PageProblem): boolean {
  return members.some(({ namespace }) => namespace !== finding.object.namespace);
}

/** Makes each problem that has objects in the selected namespace describe only those. */
function narrowed({ problems, inNamespace }: PageFindings, { namespace }: View): readonly PageProblem[] {
  if (namespace === "" || !inNamespace || !problems.some(spansNamespaces)) return problems;
  const own = inNamespace(namespace);
  return problems.flatMap((problem) => {
    if (!spansNamespaces(problem)) return problem;
    const names = new Set(
      problem.members.flatMap((one) => (one.namespace === namespace ? `${one.kind}/${one.name}` : [])),
    );
    const parts = own.filter(({ finding: { object } }) => names.has(`${object.kind}/${object.name}`));
    // Links and alerts still name the whole problem.
    return parts.length > 0 ? parts.map((part) => ({ ...part, aliases: [problem.id, ...part.aliases] })) : problem;
  });
}

/** Limits each list and each problem's members. Returns the same object if everything fits. */
export function cutFindings(findings: PageFindings, view: View): PageFindings {
  const all = narrowed(findings, view);
  const page = { view };
  const opened = openProblem({ state: { findings }, view });
  const found = new Set(all.filter((problem) => matchesProblem(page, problem)));
  const kept = new Set(
    [...Map.groupBy(all, ({ list }) => list)].flatMap(([list, same]) =>
      firstAndWanted(same, MAX_PROBLEMS[list], (problem) => found.has(problem)),
    ),
  );
  const problems = all.filter((one) => kept.has(one) || one === opened).map((one) => cutMembers(page, one));
  const { problems: given } = findings;
  if (problems.length === given.length && problems.every((one, index) => one === given[index])) return findings;
  const omittedMatches = [...found].filter((one) => isUrgent(one) && !kept.has(one) && one !== opened).length;
  return { ...findings, problems, omitted: all.length - problems.length, omittedMatches };
}

function cutMembers(page: Viewed, problem: PageProblem): PageProblem {
  if (problem.members.length <= MAX_MEMBERS) return problem;
  return {
    ...problem,
    members: firstAndWanted(problem.members, MAX_MEMBERS, wantedMembers(page, problem)),
    aliases: firstAndWanted(problem.aliases, MAX_MEMBERS, (id) => isOfLinkedWorkload(id, page.view.finding)),
  };
}
