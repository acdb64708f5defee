// An expired Lease and its stopped controller are one fault. The status page shows it under the controller, which knows the cause.
import type { Page, PageState, Section } from "../../library/status/page/index.ts";
import type { ControllersState } from "../../controllers/index.ts";
import type { PageProblem } from "../../cluster/findings/page/index.ts";
import { jobsSection, type JobsState } from "../../jobs/page/index.ts";

type LeasesPageState = PageState & JobsState & ControllersState;

function isOfController({ list, finding: { object } }: PageProblem, { controllers }: LeasesPageState): boolean {
  if (list !== "stuck" || object.kind !== "Lease") return false;
  return controllers.listed.some(({ hasProblem, finding }) => {
    const cause = finding?.causedBy;
    return hasProblem && cause?.kind === "Lease" && cause.namespace === object.namespace && cause.name === object.name;
  });
}

/** Removes the Leases of such controllers from the list and the totals, unless other objects are stuck because of them. */
function withoutControllerLeases(state: LeasesPageState): LeasesPageState {
  const { problems, totals } = state.findings;
  const leases = problems.filter((problem) => problem.size === 1 && isOfController(problem, state));
  const critical = leases.filter(({ finding }) => finding.severity === "critical");
  const findings = {
    ...state.findings,
    problems: problems.filter((problem) => !leases.includes(problem)),
    totals: { ...totals, stuck: totals.stuck - leases.length, critical: totals.critical - critical.length },
  };
  return { ...state, findings };
}

function pageWithoutLeases(page: Page<LeasesPageState>): Page<LeasesPageState> {
  return { ...page, state: withoutControllerLeases(page.state) };
}

export const objectsSection: Section<LeasesPageState> = {
  ...jobsSection,
  lists: (page) => jobsSection.lists?.(pageWithoutLeases(page)) ?? {},
  counters: (state) => jobsSection.counters?.(withoutControllerLeases(state)) ?? [],
  problems: (state) => jobsSection.problems?.(withoutControllerLeases(state)) ?? [],
};
