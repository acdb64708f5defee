import type { StateLimits } from "../../library/status/index.ts";
import { searchOf } from "../../library/status/page/index.ts";
import { cutControllers } from "../../controllers/page/index.ts";
import { cutCronJobs } from "../../jobs/cronjobs/page/index.ts";
import { packFindings } from "../../cluster/findings/page/index.ts";
import { cutFindings, spansNamespaces } from "../../jobs/page/index.ts";
import type { SidecarPageState } from "./layout.ts";

/** What the sidecar sends to a status page, if the cluster has more problems than fit on it. */
export const monitorLimits: StateLimits<SidecarPageState> = {
  cut(state, view) {
    const findings = cutFindings(state.findings, view);
    const cronJobs = cutCronJobs(state.cronJobs, view);
    const controllers = cutControllers(state.controllers, view);
    const isWhole = findings === state.findings && cronJobs === state.cronJobs && controllers === state.controllers;
    const cutFor = isWhole && !findings.problems.some(spansNamespaces) ? null : searchOf(view);
    return { ...state, findings, cronJobs, controllers, cutFor, namespaces: namespacesIn(state) };
  },
  pack: packFindings,
};

function namespacesIn({ findings, cronJobs, controllers }: SidecarPageState): readonly string[] {
  const objects = [
    ...findings.problems.flatMap(({ finding, members }) => [finding.object, ...members]),
    ...cronJobs.listed,
    ...controllers.failing.flatMap((group) => group.objects),
    ...controllers.listed.flatMap(({ waitingObjects, loops }) => [...waitingObjects, ...loops]),
  ];
  return [...new Set(objects.map(({ namespace }) => namespace))].toSorted();
}
