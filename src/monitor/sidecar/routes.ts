import type { Clock } from "../../runtime/base/index.ts";
import { resources } from "../../runtime/kube/index.ts";
import type { Part } from "../../runtime/process/index.ts";
import { controllerStatus, type Undated } from "../../runtime/status/index.ts";
import { controllersState, MAX_CONTROLLER_OBJECTS } from "../controllers/index.ts";
import { cronJobsState } from "../cronjobs/page/index.ts";
import type { Finding } from "../findings/index.ts";
import { isNarrow, type JobsAnswer, type JobsQuery } from "../jobs/index.ts";
import { type TargetsAnswer, targetView, type TargetView } from "../targets/index.ts";
import { targetsState } from "../targets/page/index.ts";
import type { ClusterMonitor } from "./monitor.ts";
import { cacheChecks } from "./readiness.ts";

/** What the monitor adds to the API, the page and the health checks. */
export function partsOf({ options, source, features, caches, logs }: ClusterMonitor, clock: Clock): readonly Part[] {
  const targets = (): readonly TargetView[] => source.targets.status().map(targetView);
  const withKeptLogs = (findings: readonly Finding[]): readonly Finding[] =>
    logs ? findings.map((finding) => logs.explain(finding)) : findings;
  const jobs = (query: JobsQuery & { readonly logs?: boolean }): JobsAnswer => {
    // Without a selector or a name, this route has always ignored the namespaces.
    const answer = features.jobs(
      isNarrow(query) ? query : { all: query.all === true },
      source.caches.of(resources.jobs),
    );
    return logs && query.logs ? { ...answer, findings: withKeptLogs(answer.findings), keepsLogs: true } : answer;
  };
  return [
    {
      routes: { targets: (): Undated<TargetsAnswer> => ({ targets: targets() }) },
      pageState: () => targetsState(targets()),
    },
    {
      routes: { jobs },
      pageState: () => features.useJobs().pageState(withKeptLogs(features.findings({ areAged: false }))),
    },
    { ...controllerStatus(caches, clock), readyz: cacheChecks(source, options, clock) },
    {
      routes: { cronjobs: ({ selector }) => features.cronJobs({ selector }) },
      pageState: () => cronJobsState(features.cronJobs({}).cronJobs),
    },
    {
      routes: {
        controllers: ({ limit, namespaces }) => features.controllers({ limit, namespaces }),
      },
      pageState: () => controllersState(features.controllers({ limit: MAX_CONTROLLER_OBJECTS })),
    },
  ];
}
