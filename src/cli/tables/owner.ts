import { oneLine, pluralize } from "../../runtime/base/index.ts";
import type { JobsAnswer, JobView, OwnerName } from "../../monitor/jobs/index.ts";
import type { Listing, ListingView } from "../listing.ts";
import { formatAge } from "../output.ts";
import type { Terminal } from "../terminal.ts";
import { mayHideFindings, notRead } from "../unread.ts";
import { aligned, renderFinding, stateOf } from "./job.ts";
import { jobsListing } from "./jobs.ts";

const MAX_JOBS = 10;
const MAX_FINDINGS = 5;

/** Describes a CronJob or another owner, with its Jobs and their findings. */
export function ownerListing(answer: JobsAnswer, view: ListingView, terminal: Pick<Terminal, "color">): Listing {
  const { owners = [], jobs, unread } = answer;
  const listing = jobsListing(answer, view, terminal);
  const gaps = unread.length > 0 ? `\n${notRead(unread).trimStart()}\n` : "";
  const describe = ([namespace, named]: [string, OwnerName[]]): string =>
    renderOwner(namespace, named, answer, terminal);
  const byNamespace = Map.groupBy(owners, ({ namespace }) => namespace);
  return {
    ...listing,
    version: JSON.stringify(jobs),
    page: () => (owners.length === 0 ? listing.summary : Array.from(byNamespace, describe).join("\n") + gaps),
  };
}

export function renderOwner(
  namespace: string,
  owners: readonly OwnerName[],
  answer: JobsAnswer,
  terminal: Pick<Terminal, "color">,
): string {
  const fields = [
    ["Name:", owners[0]?.name ?? ""],
    ["Namespace:", namespace || "<none>"],
    ["Kind:", owners.map(({ kind }) => kind).join(", ")],
  ];
  const isUnknown = mayHideFindings(answer.unread) || hasUnknownJob(namespace, answer);
  const verdict = isUnknown ? "Cannot determine whether it has a problem." : "No problem found.";
  return aligned(fields, "") + renderOwned(namespace, verdict, answer, terminal);
}

export function hasUnknownJob(namespace: string, { jobs = [] }: JobsAnswer): boolean {
  return jobs.some((job) => job.namespace === namespace && job.state === "unknown");
}

/** The Jobs and findings in a namespace. `verdict` takes the place of findings if there are none. */
export function renderOwned(
  namespace: string,
  verdict: string,
  answer: JobsAnswer,
  terminal: Pick<Terminal, "color">,
): string {
  const jobs = (answer.jobs ?? []).filter((job) => job.namespace === namespace);
  const findings = answer.findings.filter(({ object }) => object.namespace === namespace);
  const details = findings.slice(0, MAX_FINDINGS).map((finding) => renderFinding(finding, terminal));
  const omitted = findings.length - details.length;
  return [
    renderRuns(jobs, Date.parse(answer.at)),
    ...(details.length > 0 ? details : [`${verdict}\n`]),
    ...(omitted > 0 ? [`And ${pluralize(omitted, "more finding")}: --no-headers lists all.\n`] : []),
  ].join("\n");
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
