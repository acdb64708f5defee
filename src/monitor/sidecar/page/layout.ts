import {
  apiServerSection,
  cachesSection,
  type FindingList,
  isHealthyCache,
  lateRequeuesSection,
  type Layout,
  ownCacheProblem,
  type PageState,
  pluralize,
  queuesSection,
  type Section,
  syncPeriodSection,
} from "../../../runtime/status/page/index.ts";
import { detail, headlineOf, stuckList } from "../../jobs/page/lists.ts";
import type { ControllersState } from "../../controllers/page-state.ts";
import { type JobsState, openProblem } from "../../findings/page/problems.ts";

/** A lower rank is further up. Each file in sections/ exports its own as `sections`, where the script of the page finds them. */
export type RankedSection = readonly [rank: number, section: Section];

const OWN_SECTIONS: readonly RankedSection[] = [
  [0, apiServerSection],
  [20, cachesSection],
  [40, queuesSection],
  [70, lateRequeuesSection],
  // The sidecar's own controllers rarely matter, so it shows them only if they need a change.
  [80, syncPeriodSection(({ decision }) => decision === "change" || decision === "add-workers")],
];

type State = PageState & JobsState & ControllersState;

/** The page of the sidecar, with the sections of its parts. */
export function monitorLayout(sections: readonly RankedSection[]): Layout<State> {
  return {
    name: "Stalewatch",
    sections: [...OWN_SECTIONS, ...sections].toSorted(([a], [b]) => a - b).map(([, section]) => section),
    findings: findingList,
    reconnect: "kubectl -n stalewatch port-forward deploy/stalewatch 8083",
    ownProblem,
    allClear,
  };
}

const findingList: FindingList<State> = {
  entries: ({ findings }) => findings.problems.map((problem) => ({ id: problem.id, headline: headlineOf(problem) })),
  opened: (page) => openProblem(page)?.id,
  detail(page) {
    const problem = openProblem(page);
    return problem && detail(page, problem);
  },
  matches: stuckList,
  notListed({ findings: { problems, omitted } }) {
    const isCut = problems.some(({ size, members }) => size > Math.max(1, members.length));
    return omitted > 0 || isCut
      ? "It has ended, or does not fit on this page. Run stalewatch jobs to list all."
      : "It has probably ended. Alerts end some minutes later.";
  },
  title: ({ findings: { totals } }) => (totals.stuck > 0 ? `${totals.stuck} stuck` : undefined),
  held: (state, { findings }) => ({ ...state, findings }),
};

function ownProblem(state: State): string | undefined {
  const problem = ownCacheProblem(state, (resource) => resource === "jobs.batch" || resource === "pods");
  if (problem !== undefined) return problem;
  if (state.jobs.isStarting) return "It has not evaluated all objects yet.";
  const unread = state.jobs.unread.find(({ required }) => required);
  return unread && `It has not read all ${unread.what}: ${unread.message}`;
}

function allClear({ jobs: { objects }, caches, controllers: { listed } }: State): ReturnType<Layout["allClear"]> {
  const { jobs = 0, pods = 0, cronjobs = 0 } = objects;
  const healthy = caches.filter(isHealthyCache).length;
  const checked = `${pluralize(jobs, "Job")}, ${pluralize(pods, "pod")} and ${pluralize(cronjobs, "CronJob")}`;
  const ok = listed.filter(({ status }) => status === "ok").length;
  const unknown = listed.filter(({ status }) => status === "unknown").length;
  const answering = `${ok} of ${listed.length} controllers are known to answer${unknown > 0 ? `, and ${unknown} cannot be checked` : ""}`;
  return {
    headline: jobs + cronjobs === 0 ? "There are no Jobs" : "Nothing is stuck",
    why: `Stalewatch has checked ${checked}. ${healthy} of ${caches.length} caches follow the API server. ${answering}.`,
  };
}
