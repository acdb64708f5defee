import { oneLine } from "../../library/base/index.ts";
import type { JobsReport, PodView } from "../../jobs/index.ts";
import type { Listing, ListingView } from "../listing.ts";
import { formatAgo } from "../output.ts";
import type { Terminal } from "../terminal.ts";
import { mayHideFindings, notRead } from "../unread.ts";
import { aligned } from "./job.ts";
import { jobsListing } from "./jobs.ts";
import { hasUnknownJob, renderOwned, renderOwner } from "./owner.ts";

/** A pod that keeps failing may have dozens of events. */
const MAX_STEPS = 30;

/** Tells the story of the pod with this name, or of one for each namespace that has one, and lists the Jobs that it owns. */
export function podListing(report: JobsReport, view: ListingView, terminal: Pick<Terminal, "color">): Listing {
  const { pods = [], owners = [], unread } = report;
  const gaps = unread.length > 0 ? `\n${notRead(unread).trimStart()}\n` : "";
  // Jobs may name a pod that is gone, or that was not read.
  const absent = owners.filter((owner) => !pods.some(({ namespace }) => namespace === owner.namespace));
  const page = (): string =>
    [
      ...pods.map((pod) => renderPod(pod, report, terminal)),
      ...absent.map((owner) => renderOwner(owner.namespace, [owner], report, terminal)),
    ].join("\n") + gaps;
  return { ...jobsListing(report, view, terminal), page };
}

function renderPod(pod: PodView, report: JobsReport, terminal: Pick<Terminal, "color">): string {
  const { name, namespace, owner, phase } = pod;
  const fields = [
    ["Name:", name],
    ["Namespace:", namespace],
    ...(owner ? [["Owner:", `${owner.kind}/${owner.name}`]] : []),
    ["Phase:", phase ?? "unknown"],
  ];
  const owned = renderOwned(namespace, verdictOf(pod, report), report, terminal);
  return aligned(fields, "") + renderStory(pod, Date.parse(report.at)) + owned;
}

function renderStory({ story, hasEvents }: PodView, now: number): string {
  const rows = story.slice(-MAX_STEPS).map(({ at, step, text }) => {
    const age = at === null ? "" : formatAgo(at, now);
    return [at ?? "unknown", age, step ?? "warning", oneLine(text)];
  });
  const omitted = story.length > MAX_STEPS ? `, the last ${MAX_STEPS} of ${story.length} steps` : "";
  return rows.length > 0 ? `Story${hasEvents ? "" : " without events"}${omitted}:\n${aligned(rows, "  ")}` : "";
}

function verdictOf({ namespace, phase, failures }: PodView, report: JobsReport): string {
  if (phase === null || mayHideFindings(report.unread)) return "Cannot determine whether the pod has a problem.";
  if (hasUnknownJob(namespace, report)) return "Cannot determine whether its Jobs have a problem.";
  return failures.length > 0 ? "Nothing is wrong now, but a container failed earlier." : "No problem found.";
}
