import { type Summary, html, type PageState, pluralize, type Section } from "../../library/status/page/index.ts";
import { logLines, type PageProblem, type ProblemList, errorFirst } from "../../cluster/findings/page/index.ts";
import {
  alertText,
  failedList,
  foldedProblems,
  problemHeadline,
  openLink,
  problemList,
  queuedList,
  stuckList,
  toneOf,
  whereOf,
} from "./lists.ts";
import type { JobsPage, JobsState } from "./state.ts";

/** With more problems, the list needs the room that the log excerpt of the first one would take. */
const FEW_PROBLEMS = 3;

/** The part of the status page that lists failed and stuck objects. `summaries` offers its worst problem as the page's headline. */
export const stuckSection: Section<PageState & JobsState> = {
  place: "top",
  render: (page, summary) => [summary && problemList(page, summarized(page, summary)), foldedProblems(page)],
  lists: (page) => ({ stuck: () => stuckList(page), queued: () => queuedList(page) }),
  summaries: (state) => worstOf(state, "stuck"),
  counters({ findings: { totals } }) {
    const warnings = totals.stuck - totals.critical;
    // "0 critical" would contradict a critical problem of another section.
    const counts = [
      totals.critical > 0 && `${totals.critical} critical`,
      warnings > 0 && pluralize(warnings, "warning"),
    ];
    const note = counts.filter(Boolean).join(", ") || "Jobs and related objects";
    return [
      ["stuck", "Stuck", totals.stuck, totals.critical > 0 ? "critical" : "warning", note],
      ["failed", "Failed", totals.failed, "warning", "workloads"],
      ["queued", "Queued", totals.queued, "calm", "by design"],
    ];
  },
  notes: ({ findings: { omitted }, jobs }) => [
    ...(omitted > 0 ? [`This page omits ${pluralize(omitted, "cause")}. Run stalewatch jobs to list them all.`] : []),
    ...jobs.notes,
  ],
};

export const failedSection: Section<PageState & JobsState> = {
  lists: (page) => ({ failed: () => failedList(page) }),
  summaries: (state) => worstOf(state, "failed"),
};

function summarized({ state }: JobsPage, summary: Summary | undefined): PageProblem | undefined {
  return state.findings.problems.find(({ id }) => id === summary?.id);
}

function worstOf({ findings }: JobsState, list: ProblemList): readonly Summary[] {
  const problem = findings.problems.find((one) => one.list === list);
  if (!problem) return [];
  const { next, since, check, log } = problem.finding;
  const why = errorFirst(problem.finding);
  // An excerpt of one line is in `why` already.
  const hasRoom = findings.totals.stuck + findings.totals.failed <= FEW_PROBLEMS;
  const quote = hasRoom && log?.excerpt && log.excerpt.length > 1 && logLines(log.excerpt);
  const more: Summary["more"] = (view) =>
    html`${openLink(view, problem, "Evidence and next steps", "needs-js")}<span class="soft">${whereOf(problem)}, ${alertText(problem)}, check ${check}</span>`;
  return [
    {
      id: problem.id,
      tone: toneOf(problem),
      headline: problemHeadline(problem),
      why,
      quote,
      next: next[0],
      since,
      more,
    },
  ];
}
