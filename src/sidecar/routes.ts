import type { Clock } from "../library/base/index.ts";
import type { Part } from "../library/process/index.ts";
import { controllerStatus, type Undated } from "../library/status/index.ts";
import { controllersState } from "../controllers/index.ts";
import { cronJobsState } from "../jobs/cronjobs/page/index.ts";
import type { Finding } from "../cluster/findings/index.ts";
import { CachedCounts, type JobsReport, type JobsQuery } from "../jobs/index.ts";
import { type TargetsReport, targetView, type TargetView } from "../lag/targets/index.ts";
import { targetsState } from "../lag/targets/page/index.ts";
import type { ClusterMonitor } from "./monitor.ts";
import { CatchingUp } from "./page/catching-up.ts";
import { cacheChecks } from "./readiness.ts";

/** Returns what the sidecar serves for each topic: its routes of the JSON API, its state for the status page, and readiness checks. */
export function servedParts(monitor: ClusterMonitor, clock: Clock): readonly Part[] {
  const { options, source, caches, logs } = monitor;
  const counts = new CachedCounts(source.caches);
  const catchingUp = new CatchingUp(clock);
  const targets = (): readonly TargetView[] => source.targets.status().map(targetView);
  const withKeptLogs = (findings: readonly Finding[]): readonly Finding[] =>
    logs ? findings.map((finding) => logs.explain(finding)) : findings;
  const jobs = (query: JobsQuery & { readonly logs?: boolean }): JobsReport => {
    const report = monitor.current().jobs(query, counts);
    return logs && query.logs ? { ...report, findings: withKeptLogs(report.findings), keepsLogs: true } : report;
  };
  return [
    {
      routes: { targets: (): Undated<TargetsReport> => ({ targets: targets() }) },
      pageState: () => targetsState(targets()),
    },
    {
      routes: { jobs },
      pageState() {
        const features = monitor.current();
        return features.useJobs().pageState(withKeptLogs(features.findings({ areAged: false })));
      },
    },
    { ...controllerStatus(caches, clock), readyz: cacheChecks(source, options, clock) },
    { pageState: () => ({ unconfirmedCache: catchingUp.unconfirmed(caches.caches()) }) },
    {
      routes: { cronjobs: ({ selector }) => monitor.current().cronJobs({ selector }) },
      pageState: () => cronJobsState(monitor.current().cronJobs({}).cronJobs),
    },
    {
      routes: {
        controllers: ({ limit, namespaces }) => monitor.current().controllers({ limit, namespaces }),
      },
      pageState: () =>
        controllersState(
          monitor.current().controllers({ limit: Infinity }),
          source.serverLag(),
          source.digests.forbiddenTypes(),
        ),
    },
  ];
}
