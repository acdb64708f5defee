import {
  apiServerSection,
  cachesSection,
  type FindingList,
  isHealthyCache,
  type Layout,
  ownCacheProblem,
  type PageState,
  pluralize,
  queuesSection,
  type Section,
  syncPeriodSection,
} from "../../library/status/page/index.ts";
import type { ControllersState } from "../../controllers/index.ts";
import { brokenControllersSection, controllersSection, failingObjectsSection } from "../../controllers/page/index.ts";
import { cronJobsSection, type CronJobsState } from "../../jobs/cronjobs/page/index.ts";
import { isUrgent, openProblem, unpackFindings } from "../../cluster/findings/page/index.ts";
import { detail, type JobsState } from "../../jobs/page/index.ts";
import { targetsSection, type TargetsState } from "../../lag/targets/page/index.ts";
import { objectsSection } from "./leases.ts";

export type SidecarPageState = PageState &
  JobsState &
  ControllersState &
  CronJobsState &
  TargetsState & {
    /** The namespaces of everything that the page could list. `monitorLimits` adds them. */
    readonly namespaces?: readonly string[];
    /** An own cache that may have missed changes since another one went stale. */
    readonly unconfirmedCache: string | null;
  };

const findingList: FindingList<SidecarPageState> = {
  opened(page) {
    const problem = openProblem(page);
    return problem && { id: problem.id, isExact: [problem.id, ...problem.aliases].includes(page.view.finding) };
  },
  detail(page) {
    const problem = openProblem(page);
    return problem && detail(page, problem);
  },
  namespaces: ({ namespaces = [] }) => namespaces,
  omitted: ({ findings: { problems, totals, omittedMatches } }) => ({
    all: totals.stuck + totals.failed - problems.filter(isUrgent).length,
    matching: omittedMatches,
  }),
  unpack: unpackFindings,
};

function ownProblem(state: SidecarPageState): string | undefined {
  const problem = ownCacheProblem(state, (resource) => resource === "jobs.batch" || resource === "pods");
  if (problem !== undefined) return problem;
  const unread = state.jobs.unread.find(({ required }) => required);
  if (unread) return `It has not read all ${unread.what}: ${unread.message}`;
  if (state.unconfirmedCache === null) return undefined;
  return `One of its caches was stale, and it has not yet confirmed that its cache of ${state.unconfirmedCache} has caught up.`;
}

function allClear({
  jobs: { objects, young: pending },
  caches,
  controllers: { listed, coverage },
}: SidecarPageState): ReturnType<Layout["allClear"]> {
  const { jobs = 0, pods = 0, cronjobs = 0 } = objects;
  const scraped = caches.filter(({ target, isServer }) => target !== "self" && !isServer);
  const healthy = scraped.filter(isHealthyCache).length;
  const following =
    scraped.length > 0 ? `${healthy} of ${scraped.length} target caches are keeping up with the API server. ` : "";
  const checked = `${pluralize(jobs, "Job")}, ${pluralize(pods, "pod")} and ${pluralize(cronjobs, "CronJob")}`;
  const unlisted = pending > 0 ? `Run stalewatch jobs --all to see ${pluralize(pending, "pending problem")}. ` : "";
  const ok = listed.filter(({ status }) => status === "ok").length;
  const unknown = listed.filter(({ status }) => status === "unknown").length;
  const working = `${ok} of ${listed.length} controllers are known to respond${unknown > 0 ? `, and ${unknown} cannot be checked` : ""}`;
  const caveat = coverage.caveat === undefined ? "" : `${coverage.caveat}. `;
  return {
    headline: "Nothing is stuck",
    why: `${caveat}Stalewatch checked ${checked}. ${unlisted}${following}${working}. ${coverage.brief}.`,
  };
}

/** While Jobs have problems, counters at zero would only push their list down. A counter that admits to an unknown stays. */
function withoutZeros(section: Section<SidecarPageState>): Section<SidecarPageState> {
  return {
    ...section,
    counters(state) {
      const all = section.counters?.(state) ?? [];
      const { stuck, failed } = state.findings.totals;
      return stuck + failed > 1 ? all.filter(([, , count, , note]) => count > 0 || note.includes("unknown")) : all;
    },
  };
}

/** The status page of the sidecar: its sections in order, and what it says if nothing is stuck or if it cannot tell. */
export const monitorLayout: Layout<SidecarPageState> = {
  name: "Stalewatch",
  sections: [
    apiServerSection,
    brokenControllersSection,
    objectsSection,
    failingObjectsSection,
    controllersSection,
    cachesSection,
    cronJobsSection,
    targetsSection,
    // Only the sidecar's own requeues can be late, so a count of 0 would suggest more than is known.
    {
      ...queuesSection,
      counters: (state: SidecarPageState) => queuesSection.counters?.(state).filter(([, , count]) => count > 0) ?? [],
    },
    // The sidecar's own controllers rarely matter, so it shows them only if they need a change.
    syncPeriodSection(({ decision }) => decision === "change" || decision === "add-workers"),
  ].map(withoutZeros),
  findings: findingList,
  reconnect: "kubectl -n stalewatch port-forward deploy/stalewatch 8083",
  ownProblem,
  allClear,
};
