import { type Clock, concluded, type Evidence } from "../library/base/index.ts";
import type { Part } from "../library/process/index.ts";
import { controllerStatus, type Undated } from "../library/status/index.ts";
import { type ControllersQuery, type ControllersReport, controllersState } from "../controllers/index.ts";
import { cronJobsState } from "../jobs/cronjobs/page/index.ts";
import type { CronJobsReport } from "../jobs/cronjobs/index.ts";
import { type ObjectFilter, sortedByType, type Unchecked } from "../cluster/sources/index.ts";
import { controllersEvidence, cronJobsEvidence, jobsEvidence } from "../reports/index.ts";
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
    const report = monitor.current().jobs(query, counts, monitor.alerts());
    if (!logs) return report;
    if (query.logs) return { ...report, findings: withKeptLogs(report.findings), keepsLogs: true };
    return { ...report, findings: report.findings.map((finding) => logs.mention(finding)) };
  };
  const cronJobs = ({ selector }: ObjectFilter): CronJobsReport => monitor.current().cronJobs({ selector });
  const controllers = ({ limit, namespaces = [] }: ControllersQuery): ControllersReport =>
    withinRole(monitor.current().controllers({ limit, namespaces }), source.digests);
  return [
    {
      routes: { targets: (): Undated<TargetsReport> => ({ targets: targets() }) },
      pageState: () => targetsState(targets()),
    },
    {
      routes: { jobs: withConclusion(jobs, jobsEvidence) },
      pageState() {
        const features = monitor.current();
        const alerts = monitor.alerts();
        return features.useJobs().pageState(withKeptLogs(features.findings({ areAged: false }, alerts)), alerts);
      },
    },
    { ...controllerStatus(caches, clock), readyz: cacheChecks(source, options, clock) },
    { pageState: () => ({ unconfirmedCache: catchingUp.unconfirmed(caches.caches()) }) },
    {
      routes: { cronjobs: withConclusion(cronJobs, cronJobsEvidence) },
      pageState: () => cronJobsState(cronJobs({}).cronJobs),
    },
    {
      routes: { controllers: withConclusion(controllers, controllersEvidence) },
      pageState: () =>
        controllersState((namespaces) => controllers({ limit: Infinity, namespaces }), source.serverLag()),
    },
  ];
}

function withConclusion<Q, A extends object>(
  ask: (query: Q) => A,
  evidenceOf: (report: A) => Evidence,
): (query: Q) => A {
  return (query) => {
    const report = ask(query);
    return concluded(report, evidenceOf(report));
  };
}

/**
 * The sidecar's role says what it's meant to check. So a type outside it is not covered, and any other type that hasn't
 * been read leaves the result unknown.
 */
function withinRole(report: ControllersReport, digests: ClusterMonitor["source"]["digests"]): ControllersReport {
  const outside = report.unread.filter((part) => digests.isOutsideRole(part));
  const messages = new Map(outside.map(({ what, message }) => [what, message]));
  const uncovered = Array.from(messages, ([type, message]): Unchecked => ({ type, reason: "forbidden", message }));
  const unreadable = report.unchecked
    .filter(({ reason }) => reason === "unreadable")
    .map(({ type, message }) => ({
      what: type,
      namespace: null,
      required: true,
      message: `cannot check ${type}: ${message}`,
    }));
  return {
    ...report,
    unread: [...report.unread.filter((part) => !outside.includes(part)), ...unreadable],
    unchecked: sortedByType(report.unchecked, uncovered),
  };
}
