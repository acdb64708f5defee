import { oneLine } from "../../runtime/base/index.ts";
import type { JobsAnswer, JobView } from "../../monitor/jobs/index.ts";
import { type Finding, WHY_NO_LOG } from "../../monitor/findings/index.ts";
import { inNamespaces, type Listing, type ListingView } from "../listing.ts";
import { formatAge, renderRows, widthsOf } from "../output.ts";
import type { Terminal } from "../terminal.ts";
import { mayHideFindings, notRead } from "../unread.ts";
import { paintFindings, statusOf, whyOf } from "./finding.ts";
import { jobsListing } from "./jobs.ts";
import { renderLog } from "./log.ts";

const STEPS: Readonly<Record<Finding["timeline"][number]["step"], string>> = {
  created: "Created",
  started: "Started",
  pods: "Oldest pod created",
  finished: "Finished",
};

/** Describes the Job with this name, or one for each namespace that has one, like `kubectl describe`. */
export function jobListing(
  answer: JobsAnswer,
  name: string,
  view: ListingView,
  terminal: Pick<Terminal, "color">,
): Listing {
  const { jobs = [], findings, unread } = answer;
  const namespaces = new Set([...jobs, ...findings.map(({ object }) => object)].map(({ namespace }) => namespace));
  const states = jobs.map((job) => `Job ${oneLine(`${job.namespace}/${name}`)}: ${stateOf(job)}.`);
  const absent = `Job ${oneLine(name)} not found${inNamespaces(view.namespaces)}.`;
  const summary = `${states.join(" ") || absent}${notRead(unread)}\n`;
  const describe = (namespace: string): string => {
    const job = jobs.find((other) => other.namespace === namespace);
    const own = findings.filter(({ object }) => object.namespace === namespace);
    return renderJob({ namespace, name, job, findings: own }, answer, terminal);
  };
  const gaps = unread.length > 0 ? `\n${notRead(unread).trimStart()}\n` : "";
  return {
    ...jobsListing(answer, view, terminal),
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

function renderJob(described: Described, { at, unread }: JobsAnswer, terminal: Pick<Terminal, "color">): string {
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
  const verdict = details.length > 0 ? details : [`${verdictOf(job, mayHideFindings(unread))}\n`];
  const history = failures.length > 0 ? `Failures:\n${failures.map((line) => `  ${oneLine(line)}\n`).join("")}` : "";
  return [aligned(fields, "") + history + renderTimeline(described, Date.parse(at)), ...verdict].join("\n");
}

function verdictOf(job: JobView | undefined, mayLackFindings: boolean): string {
  if (job?.state === "unknown" || mayLackFindings) return "Cannot determine whether the Job has a problem.";
  if (job?.state === "failed")
    return "The Job has failed, but has no finding, because only the last finished run of its owner gets one.";
  if (job?.failures !== undefined || job?.pods?.failed)
    return "It has no finding now, but pods or containers have failed earlier.";
  return job?.suspended ? "The Job is suspended, and gets no pods until it is resumed." : "No problem found.";
}

/** The counts have no name for these two. */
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
  const rows = steps.map(({ at, text }) => [
    at,
    `${formatAge(Math.floor((now - Date.parse(at)) / 1_000) * 1_000)} ago`,
    text,
  ]);
  return rows.length > 0 ? `Timeline:\n${aligned(rows, "  ")}` : "";
}

export function renderFinding(finding: Finding, terminal: Pick<Terminal, "color">): string {
  const { headline, check, reason, ageSeconds, sinceSource, silencedUntil, noLog, evidence, next } = finding;
  const fields = [
    ["Check:", `${check} (${reason})`],
    ["Age:", ageSeconds === null ? "unknown" : `${formatAge(ageSeconds * 1_000)} (${sinceSource})`],
    ["Why:", whyOf(finding)],
    ...(noLog === undefined ? [] : [["No log:", WHY_NO_LOG[noLog]]]),
    ...(silencedUntil === undefined ? [] : [["Silenced until:", silencedUntil]]),
  ];
  const steps = stepLines(next);
  const title = `${paintFindings(terminal)(statusOf(finding), "STATUS")}: ${oneLine(headline)}\n`;
  return title + aligned(fields, "  ") + section("Evidence", evidence) + section("Next", steps) + renderLog(finding);
}

/** Numbers the steps, and puts each command below its text. */
export function stepLines(steps: Finding["next"]): readonly string[] {
  return steps.flatMap(({ text, command }, index) => [
    `${index + 1}. ${text}`,
    ...(command === undefined ? [] : [`   ${command}`]),
  ]);
}

function section(title: string, lines: readonly string[]): string {
  const indented = lines.map(
    (line) => `    ${" ".repeat(line.length - line.trimStart().length)}${oneLine(line.trim())}\n`,
  );
  return lines.length > 0 ? `  ${title}:\n${indented.join("")}` : "";
}

export function aligned(rows: readonly (readonly string[])[], indent: string): string {
  return renderRows(rows, { widths: widthsOf(rows) }).replaceAll(/^(?=.)/gm, indent);
}
