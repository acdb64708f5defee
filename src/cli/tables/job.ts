// Prints `stalewatch jobs NAME` for one Job: its fields, its timeline, and each finding with evidence and next steps.
//
// Having no finding doesn't always mean that a Job is fine. It may be a failed run that a later one has superseded, or
// its pods may be unreadable, so `explainNoFinding` says which it is.
import { oneLine } from "../../library/base/index.ts";
import type { JobsReport, JobView } from "../../jobs/index.ts";
import { type Finding, kubectl, statusOf, WHY_NO_LOG } from "../../cluster/findings/index.ts";
import { repeatsItself } from "../../cluster/logs/index.ts";
import { jobsEvidence } from "../../reports/index.ts";
import { inNamespaces, type Listing, type ListingView } from "../listing.ts";
import { formatAge, formatAgo, indented, renderRows, titled, widthsOf } from "../output.ts";
import type { Terminal } from "../terminal.ts";
import { notRead } from "../unread.ts";
import { paintFindings, whyOf } from "./finding.ts";
import { jobsListing } from "./jobs.ts";
import { excerptLines, renderLog } from "./log.ts";

const STEPS: Readonly<Record<Finding["timeline"][number]["step"], string>> = {
  created: "Created",
  started: "Started",
  pods: "Oldest pod created",
  finished: "Finished",
};

/** Describes the Job with this name, or one for each namespace that has one, like `kubectl describe`. */
export function jobListing(
  report: JobsReport,
  name: string,
  view: ListingView,
  terminal: Pick<Terminal, "color">,
): Listing {
  const { jobs = [], findings, unread } = report;
  const namespaces = new Set([...jobs, ...findings.map(({ object }) => object)].map(({ namespace }) => namespace));
  const states = jobs.map((job) => `Job ${oneLine(`${job.namespace}/${name}`)}: ${stateOf(job)}.`);
  const absent = `Job ${oneLine(name)} not found${inNamespaces(view.namespaces)}.`;
  const summary = `${states.join(" ") || absent}${notRead(unread)}\n`;
  const describe = (namespace: string): string => {
    const job = jobs.find((other) => other.namespace === namespace);
    const own = findings.filter(({ object }) => object.namespace === namespace);
    return renderJob({ namespace, name, job, findings: own }, report, terminal);
  };
  const gaps = unread.length > 0 ? `\n${notRead(unread).trimStart()}\n` : "";
  return {
    ...jobsListing(report, view, terminal),
    summary,
    version: JSON.stringify(jobs),
    page: () => (namespaces.size === 0 ? summary : [...namespaces].toSorted().map(describe).join("\n") + gaps),
  };
}

interface Described {
  readonly namespace: string;
  readonly name: string;
  /** Undefined if it was deleted or is not in the dump, but has findings. */
  readonly job: JobView | undefined;
  readonly findings: readonly Finding[];
}

function renderJob(described: Described, report: JobsReport, terminal: Pick<Terminal, "color">): string {
  const { at } = report;
  const isUnknown = jobsEvidence(report).unknowns.length > 0;
  const { namespace, name, job, findings } = described;
  const { owner, failure, pods, wantedPods, failedIndexes, failures = [] } = job ?? {};
  const wanted = wantedPods === undefined ? "" : ` of ${wantedPods} wanted`;
  const fields = [
    ["Name:", name],
    ["Namespace:", namespace],
    ...(owner ? [["Owner:", `${owner.kind}/${owner.name}`]] : []),
    ["Status:", job ? stateOf(job) : "not found"],
    ...(failure ? [["Failure:", failure]] : []),
    ...(pods ? [["Pods:", `${pods.active} active${wanted}, ${pods.succeeded} succeeded, ${pods.failed} failed`]] : []),
    ...(failedIndexes ? [["Failed indexes:", failedIndexes]] : []),
  ];
  const details = findings.map((finding) => renderFinding(finding, terminal));
  const verdict = details.length > 0 ? details : [`${explainNoFinding(job, isUnknown, at)}\n`];
  const history = titled("Failures", failures);
  return (
    [aligned(fields, "") + history + renderTimeline(described, Date.parse(at)), ...verdict].join("\n") +
    (job ? renderOwnLog(job) : "")
  );
}

/** The log that the command has read for a Job itself, or why there is none. */
export function renderOwnLog({ namespace, name, log, noLog }: JobView): string {
  if (noLog !== undefined) return `\nNo log for Job ${oneLine(name)}: ${WHY_NO_LOG[noLog]}.\n`;
  if (!log) return "";
  const excerpt = log.isUnfinished ? [] : neededExcerpt(log);
  const loop =
    log.isUnfinished && repeatsItself(log)
      ? "The log keeps repeating the same lines, so the container may be waiting for something.\n"
      : "";
  return indented(excerpt, "") + renderLog({ object: { namespace }, log }) + loop;
}

/** Empty if the last lines are printed, and are no more than the excerpt. */
function neededExcerpt(log: Finding["log"]): readonly string[] {
  return log?.lines && log.lines.length <= (log.excerpt?.length ?? 1) ? [] : excerptLines(log);
}

const LOST_LEADER =
  'Index 0 has succeeded. If the other indexes are just its workers, they will wait forever. Only in that case, give the next Job a successPolicy with succeededIndexes "0", which stops them whether or not they have finished.';

/**
 * Says that a Job is still running, and points to its log, because a status can't show whether it's making progress.
 */
export function stillRuns({ name, namespace, log, noLog, timeline, hasLostLeader }: JobView, at: string): string {
  const startMs = Date.parse(timeline.find(({ step }) => step === "started")?.at ?? "");
  const age = Number.isNaN(startMs) ? "" : ` after ${formatAge(Date.parse(at) - startMs)}`;
  const state = `Job ${oneLine(name)} is still running${age}. Its status looks healthy, but only its log can tell you whether it is making progress.${hasLostLeader ? `\n${LOST_LEADER}` : ""}`;
  if (!log || log.lines || noLog !== undefined) return state;
  return `${state}\n  ${oneLine(kubectl({ metadata: { namespace } })`logs ${log.pod} -c ${log.container} --tail=20`)}`;
}

function explainNoFinding(job: JobView | undefined, mayLackFindings: boolean, at: string): string {
  if (job?.state === "unknown" || mayLackFindings) return "Cannot determine whether the Job has a problem.";
  if (!job) return "No problem found.";
  if (job.state === "failed")
    return "The Job failed, but there is no finding for it, because Stalewatch only reports its owner's last finished run.";
  if (job.failures !== undefined || job.pods?.failed)
    return "There are no findings now, but some pods or containers failed earlier.";
  if (job.state === "running" && job.log?.isUnfinished) return stillRuns(job, at);
  return job.suspended ? "The Job is suspended, and won't get any pods until it is resumed." : "No problem found.";
}

/** Refines `running` into "failing" or "suspended", which the report counts as running. */
export function stateOf({ state, suspended, failure }: JobView): string {
  if (state !== "running") return state;
  if (failure !== null) return "failing";
  return suspended ? "suspended" : state;
}

function renderTimeline({ job, findings }: Described, now: number): string {
  const timeline = job?.timeline ?? findings.find(({ object }) => object.kind === "Job")?.timeline ?? [];
  const steps = [
    ...timeline.map(({ step, at }) => ({ at, text: STEPS[step] })),
    ...findings.flatMap(({ since, ageSeconds, check }) =>
      since === null || ageSeconds === null ? [] : { at: since, text: `Start of ${check}` },
    ),
  ].toSorted((a, b) => Date.parse(a.at) - Date.parse(b.at));
  const rows = steps.map(({ at, text }) => [at, formatAgo(at, now), text]);
  return rows.length > 0 ? `Timeline:\n${aligned(rows, "  ")}` : "";
}

export function renderFinding(finding: Finding, terminal: Pick<Terminal, "color">): string {
  const { headline, check, reason, ageSeconds, sinceSource, silencedUntil, noLog, evidence, next } = finding;
  const { log, ...withoutLog } = finding;
  const excerpt = neededExcerpt(log);
  const fields = [
    ["Check:", `${check} (${reason})`],
    ["Age:", ageSeconds === null ? "unknown" : `${formatAge(ageSeconds * 1_000)} (${sinceSource})`],
    ["Why:", whyOf(excerpt.length > 0 ? withoutLog : finding)],
    ...(noLog === undefined ? [] : [["No log:", WHY_NO_LOG[noLog]]]),
    ...(silencedUntil === undefined ? [] : [["Silenced until:", silencedUntil]]),
  ];
  const steps = stepLines(next);
  const title = `${paintFindings(terminal)(statusOf(finding), "STATUS")}: ${oneLine(headline)}\n`;
  return (
    title +
    aligned(fields, "  ") +
    indented(excerpt, "  ") +
    section("Evidence", evidence) +
    section("Next", steps) +
    renderLog(finding)
  );
}

/** Numbers the steps, and puts each command below its text. */
export function stepLines(steps: Finding["next"]): readonly string[] {
  return steps.flatMap(({ text, command }, index) => [
    `${index + 1}. ${text}`,
    ...(command === undefined ? [] : [`   ${command}`]),
  ]);
}

function section(title: string, lines: readonly string[]): string {
  const trimmed = lines.map((line) => " ".repeat(line.length - line.trimStart().length) + line.trim());
  return lines.length > 0 ? `  ${title}:\n${indented(trimmed, "    ")}` : "";
}

export function aligned(rows: readonly (readonly string[])[], indent: string): string {
  return renderRows(rows, { widths: widthsOf(rows) }).replaceAll(/^(?=.)/gm, indent);
}
