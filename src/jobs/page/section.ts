import { html, type PageState, pluralize, type Problem, type Section } from "../../library/status/page/index.ts";
import { errorFirst, isUrgent, logLines, type PageProblem } from "../../cluster/findings/page/index.ts";
import { alsoLinks, failedList, foldedProblems, openLink, problemRow, queuedList, rowKey, stuckList } from "./lists.ts";
import { matchesProblem } from "./search.ts";
import type { JobsState } from "./state.ts";
import { alertText, problemHeadline, toneOf, whereOf } from "./texts.ts";

/** With more problems, the list needs the room that the log excerpt of the first one would take. */
const FEW_PROBLEMS = 3;

/** The part of the status page about failed, stuck and queued objects. */
export const jobsSection: Section<PageState & JobsState> = {
  place: "top",
  render: foldedProblems,
  lists: (page) => ({ stuck: () => stuckList(page), failed: () => failedList(page), queued: () => queuedList(page) }),
  problems: (state) => state.findings.problems.filter(isUrgent).map((problem) => problemOf(state, problem)),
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
    ...(omitted > 0
      ? [
          `This page omits ${pluralize(omitted, "cause")}. The filter searches them too, and stalewatch jobs lists them all.`,
        ]
      : []),
    ...jobs.notes,
  ],
};

function problemOf(state: PageState & JobsState, problem: PageProblem): Problem {
  const { next, since, check, log } = problem.finding;
  const { stuck, failed } = state.findings.totals;
  return {
    id: problem.id,
    list: problem.list,
    matches: (page) => matchesProblem(page, problem),
    row: { key: rowKey(problem), render: (page) => problemRow({ ...page, state }, problem) },
    tone: toneOf(problem),
    headline: problemHeadline(problem),
    why: errorFirst(problem.finding),
    // An excerpt of one line is in `why` already.
    quote: stuck + failed <= FEW_PROBLEMS && log?.excerpt && log.excerpt.length > 1 && logLines(log.excerpt),
    next: next[0],
    since,
    more: (view) => [
      html`${openLink(view, problem, "Evidence and next steps", "needs-js")}<span class="soft">${whereOf(problem)}, ${alertText(problem)}, check ${check}</span>`,
      alsoLinks(state, view, problem),
    ],
  };
}
