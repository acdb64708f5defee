// Prints `stalewatch jobs KIND/NAME` for a CronJob or another owner: its fields, its newest Jobs and their findings.
//
// If ten runs failed in the same way, ten descriptions would bury anything else. So findings are grouped by cause, and
// each group is described once, with the names of the other runs.
import { oneLine, pluralize } from "../../library/base/index.ts";
import type { Finding } from "../../cluster/findings/index.ts";
import type { CronJobView, JobsReport, JobView, OwnerName } from "../../jobs/index.ts";
import { jobsEvidence } from "../../reports/index.ts";
import type { Listing, ListingView } from "../listing.ts";
import { formatAge } from "../output.ts";
import type { Terminal } from "../terminal.ts";
import { notRead } from "../unread.ts";
import { aligned, renderFinding, renderOwnLog, stateOf, stillRuns } from "./job.ts";
import { jobsListing } from "./jobs.ts";
import { problemKeyOf } from "./finding.ts";

const MAX_JOBS = 10;
const MAX_FINDINGS = 5;
const MAX_NAMES = 5;

/** Describes a CronJob or another owner, with its Jobs and their findings. */
export function ownerListing(report: JobsReport, view: ListingView, terminal: Pick<Terminal, "color">): Listing {
  const { owners = [], jobs, cronJobs, unread } = report;
  const listing = jobsListing(report, view, terminal);
  const gaps = unread.length > 0 ? `\n${notRead(unread).trimStart()}\n` : "";
  const describe = ([namespace, named]: [string, OwnerName[]]): string =>
    renderOwner(namespace, named, report, terminal);
  const byNamespace = Map.groupBy(owners, ({ namespace }) => namespace);
  return {
    ...listing,
    version: JSON.stringify([jobs, cronJobs]),
    page: () => (owners.length === 0 ? listing.summary : Array.from(byNamespace, describe).join("\n") + gaps),
  };
}

export function renderOwner(
  namespace: string,
  owners: readonly OwnerName[],
  report: JobsReport,
  terminal: Pick<Terminal, "color">,
): string {
  const cronJob = report.cronJobs?.find((one) => one.namespace === namespace);
  const fields = [
    ["Name:", owners[0]?.name ?? ""],
    ["Namespace:", namespace || "<none>"],
    ["Kind:", owners.map(({ kind }) => kind).join(", ")],
    ...(cronJob ? scheduleFields(cronJob, Date.parse(report.at)) : []),
  ];
  return aligned(fields, "") + renderOwned(namespace, explainNoFinding(namespace, cronJob, report), report, terminal);
}

function scheduleFields(cronJob: CronJobView, now: number): readonly (readonly string[])[] {
  const { schedule, timeZone, suspended, lastScheduleAt, lastSuccessAt } = cronJob;
  const withAge = (at: string | null): string =>
    at === null ? "<none>" : `${at} (${formatAge(now - Date.parse(at))} ago)`;
  return [
    ["Schedule:", timeZone === null ? schedule : `${schedule} (${timeZone})`],
    ["Suspended:", suspended ? "yes" : "no"],
    ["Last run:", withAge(lastScheduleAt)],
    ["Last success:", withAge(lastSuccessAt)],
  ];
}

function explainNoFinding(namespace: string, cronJob: CronJobView | undefined, report: JobsReport): string {
  const suspended = cronJob?.suspended ? "The CronJob is suspended, and won't run until it is resumed." : "";
  if (jobsEvidence(report).unknowns.length > 0)
    return `${suspended} Cannot determine whether it has a problem.`.trimStart();
  if (suspended) return suspended;
  const running = report.jobs?.find(
    (job) => job.namespace === namespace && job.state === "running" && job.log?.isUnfinished,
  );
  return running ? stillRuns(running, report.at) : "No problem found.";
}

export function hasUnknownJob(namespace: string, { jobs = [] }: JobsReport): boolean {
  return jobs.some((job) => job.namespace === namespace && job.state === "unknown");
}

/** The Jobs and findings in a namespace. `verdict` takes the place of findings if there are none. */
export function renderOwned(
  namespace: string,
  verdict: string,
  report: JobsReport,
  terminal: Pick<Terminal, "color">,
): string {
  const jobs = (report.jobs ?? []).filter((job) => job.namespace === namespace);
  const findings = report.findings.filter(({ object }) => object.namespace === namespace);
  const causes = [...Map.groupBy(findings, causeKeyOf).values()];
  const details = causes.slice(0, MAX_FINDINGS).map((same) => renderCause(same, terminal));
  const omitted = causes.slice(MAX_FINDINGS).flat().length;
  return (
    [
      renderRuns(jobs, Date.parse(report.at)),
      ...(details.length > 0 ? details : [`${verdict}\n`]),
      ...(omitted > 0 ? [`And ${pluralize(omitted, "more finding")}: --no-headers lists them all.\n`] : []),
    ].join("\n") + jobs.map(renderOwnLog).join("")
  );
}

/** Runs have the same cause if only their names, their counts and the numbers in their logs differ. */
function causeKeyOf(finding: Finding): string {
  const { object, message, sharedText = message, terminationMessage = "", log } = finding;
  const withoutNames = sharedText.replaceAll(/[-.a-z0-9]+/g, (word) => (word.startsWith(object.name) ? "" : word));
  const said = `${terminationMessage} ${log?.line?.text ?? ""}`.replaceAll(/\d+/g, "");
  return JSON.stringify([problemKeyOf({ ...finding, sharedText: withoutNames }), finding.silencedUntil, said]);
}

/** Describes the first finding, which is the worst, and names the objects of the others. */
function renderCause(findings: readonly Finding[], terminal: Pick<Terminal, "color">): string {
  const [first, ...others] = findings as readonly [Finding, ...Finding[]];
  if (others.length === 0) return renderFinding(first, terminal);
  const names = others.slice(0, MAX_NAMES).map(({ object }) => object.name);
  const rest = others.length > names.length ? ` and ${others.length - names.length} more` : "";
  const same = `The same applies to ${pluralize(others.length, `other ${first.object.kind}`)}: ${names.join(", ")}${rest}`;
  return `${renderFinding(first, terminal)}\n${oneLine(same)}\n`;
}

function renderRuns(jobs: readonly JobView[], now: number): string {
  if (jobs.length === 0) return "";
  const rows = jobs
    .toSorted((a, b) => createdMs(b) - createdMs(a))
    .slice(0, MAX_JOBS)
    .map((job) => [
      oneLine(job.name),
      stateOf(job),
      createdMs(job) === 0 ? "" : `${formatAge(now - createdMs(job))} ago`,
    ]);
  const title = jobs.length > MAX_JOBS ? `Jobs, the newest ${MAX_JOBS} of ${jobs.length}` : "Jobs";
  return `${title}:\n${aligned(rows, "  ")}`;
}

/** 0 if unknown. */
function createdMs({ timeline }: JobView): number {
  return Date.parse(timeline[0]?.at ?? "") || 0;
}
