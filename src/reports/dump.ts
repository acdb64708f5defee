// Produces reports from a dump, which may not say when it was taken.
//
// Suppose that a pod has been pending since 09:00, and the dump could be from any time between 09:01 and 11:00. At
// 09:01 that's normal, and at 11:00 the Job is stuck. So we evaluate the dump at both times, and report the earlier
// result. Anything that's a problem only at the later time goes into `unread`, because it's unknown, not healthy.
import { keyOf } from "../library/kube/index.ts";
import { type ControllersReport, type ControllersQuery, hasProblem } from "../controllers/index.ts";
import type { CronJobsReport } from "../jobs/cronjobs/index.ts";
import { bySeverity, type Finding, changesExitCode } from "../cluster/findings/index.ts";
import { evaluateDump, type JobsReport, type JobsQuery, type OnceOptions } from "../jobs/index.ts";
import {
  type TimeBound,
  type Dump,
  type DumpedDigests,
  DumpSource,
  type DumpTimes,
  MAX_PAUSE_MS,
  pluralOf,
  type ObjectFilter,
  type Unread,
} from "../cluster/sources/index.ts";
import { type Reports, type ReportsWithLogs, type FeatureOptions, Features, type InspectionParts } from "./reports.ts";

/** Returns the reports for a dump, as of the earliest time at which it can have been taken. */
export function dumpReports(
  dump: Dump,
  digests: DumpedDigests,
  options: FeatureOptions & InspectionParts & OnceOptions,
): ReportsWithLogs {
  const asOf = (bound: TimeBound): ReportsWithLogs => {
    const source = new DumpSource(dump, digests, bound);
    const features = new Features(source, () => evaluateDump(source, options), options);
    return {
      jobs: (query) => features.jobs(query),
      cronJobs: (query) => features.cronJobs(query),
      controllers: (query) => withMissingAges(features.controllers(query), digests),
      wantedLogs: (query) => features.wantedLogs(query),
    };
  };
  const { times } = dump;
  if (times.isCertain) return asOf("earliest");
  const bounds = { earliest: asOf("earliest"), latest: asOf("latest"), times };
  return {
    jobs: (query) => jobsAtEveryTime(bounds, query),
    cronJobs: (query) => cronJobsAtEveryTime(bounds, query),
    controllers: (query) => controllersAtEveryTime(bounds, query),
    wantedLogs: (query) => [...bounds.earliest.wantedLogs(query), ...bounds.latest.wantedLogs(query)],
  };
}

interface ReportsAtBounds extends Record<TimeBound, Reports> {
  readonly times: DumpTimes;
}

/** An object that is stuck only at the latest time is listed with its pending finding, without an age. */
function jobsAtEveryTime({ earliest, latest, times }: ReportsAtBounds, query: JobsQuery): JobsReport {
  const possible = byUid(latest.jobs(query).findings.filter(changesExitCode));
  const report = earliest.jobs({ ...query, all: true, uncertain: new Set(possible.keys()) });
  const findings = report.findings
    .filter(({ state, object }) => query.all === true || state !== "pending" || possible.has(object.uid))
    .map((finding) => keepWhatIsCertain(finding, possible.get(finding.object.uid)))
    .toSorted((a, b) => bySeverity(a.severity, b.severity));
  return {
    ...report,
    findings,
    unread: [...report.unread, ...describeUnsure([...possible.values()], report.findings, times)],
  };
}

function byUid(findings: readonly Finding[]): ReadonlyMap<string, Finding> {
  return new Map(findings.map((finding) => [finding.object.uid, finding]));
}

/** Keeps what the findings of an object at the earliest and at the latest time have in common. */
function keepWhatIsCertain(earliest: Finding, latest: Finding | undefined): Finding {
  if (!latest) return earliest;
  if (earliest.state === "pending") return { ...earliest, severity: "info", ageSeconds: null };
  // A failure turns `info` after a day, but a file that was copied a day later doesn't make it any less recent.
  const isLessSevere = earliest.state !== "failed" && bySeverity(earliest.severity, latest.severity) < 0;
  const severity = isLessSevere ? latest.severity : earliest.severity;
  // The problem is the newest thing in its file, so the file says nothing about its age.
  const isUndated = isMuchOlder(latest, earliest) && (earliest.ageSeconds ?? 0) * 1_000 < MAX_PAUSE_MS;
  return { ...earliest, severity, ageSeconds: isUndated ? null : earliest.ageSeconds };
}

function isMuchOlder(a: Finding, b: Finding): boolean {
  return ((a.ageSeconds ?? 0) - (b.ageSeconds ?? 0)) * 1_000 >= MAX_PAUSE_MS;
}

function describeUnsure(latest: readonly Finding[], earliest: readonly Finding[], times: DumpTimes): readonly Unread[] {
  const certain = byUid(earliest.filter(changesExitCode));
  const hidden = latest.filter(({ object }) => !certain.has(object.uid));
  if (hidden.length > 0) return times.timeCaveatFor(hidden.map(kindAndKey), "may be stuck");
  const older = latest.filter((finding) => {
    const reported = certain.get(finding.object.uid) ?? finding;
    return finding.severity !== reported.severity || isMuchOlder(finding, reported);
  });
  return times.timeCaveatFor(older.map(kindAndKey), "may have had the problem for longer", false);
}

function kindAndKey({ object }: Finding): string {
  return `${object.kind} ${keyOf(object)}`;
}

function cronJobsAtEveryTime({ earliest, latest, times }: ReportsAtBounds, query: ObjectFilter): CronJobsReport {
  const report = earliest.cronJobs(query);
  const states = new Map(report.cronJobs.map((cronJob) => [keyOf(cronJob), cronJob.state]));
  const uncertain = latest.cronJobs(query).cronJobs.filter((cronJob) => cronJob.state !== states.get(keyOf(cronJob)));
  const names = uncertain.map((cronJob) => `CronJob ${keyOf(cronJob)}`);
  return { ...report, unread: [...report.unread, ...times.timeCaveatFor(names, "may have missed runs")] };
}

function controllersAtEveryTime(
  { earliest, latest, times }: ReportsAtBounds,
  query: ControllersQuery,
): ControllersReport {
  const report = earliest.controllers(query);
  const certain = new Set(report.controllers.filter(hasProblem).map(({ name }) => name));
  const uncertain = latest.controllers(query).controllers.filter((view) => hasProblem(view) && !certain.has(view.name));
  const names = uncertain.map(({ name }) => `controller ${name}`);
  return { ...report, unread: [...report.unread, ...times.timeCaveatFor(names, "may have stopped responding")] };
}

/**
 * Adds to `unread` the types whose objects have been waiting for an unknown time. Such a wait never reaches a
 * threshold, so it may hide a finding.
 */
function withMissingAges(report: ControllersReport, digests: DumpedDigests): ControllersReport {
  const missing = digests.list().types.flatMap(({ type, objects }): readonly Unread[] => {
    const what = pluralOf(type);
    const isUndated = report.controllers.some(
      ({ resources: own, status, waiting, waitingObjects }) =>
        own.includes(what) &&
        ((status === "unknown" && waiting > 0) ||
          waitingObjects.some(({ kind, since }) => kind === type.kind && since === null)),
    );
    if (!isUndated || !type.policy.isRequested) return [];
    const hasWrites = [...objects.values()].some(({ object }) => object.specWrite ?? object.otherWrite);
    const message = hasWrites
      ? `the dump does not show how long some ${what} have waited: use stalewatch record, which sees the changes`
      : `the dump has no managedFields, so it doesn't show how long ${what} have waited: create it with kubectl get --show-managed-fields`;
    return [{ what, namespace: null, required: true, message }];
  });
  return { ...report, unread: [...report.unread, ...missing] };
}
