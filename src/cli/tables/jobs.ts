// Prints the list of `stalewatch jobs`: the findings, the next step, and a one-line summary. ./list groups and lays out
// the rows.
//
// The summary mustn't give a false all-clear. If something important couldn't be read, it says "Cannot determine", and
// for an empty namespace, which may be misspelled, it says "No Jobs found" instead of "No stuck Jobs found".
import { oneLine, pluralize, conclusionOf } from "../../library/base/index.ts";
import { keyOf } from "../../library/kube/index.ts";
import type { JobsReport } from "../../jobs/index.ts";
import { jobsEvidence } from "../../reports/index.ts";
import type { Finding } from "../../cluster/findings/index.ts";
import { inNamespaces, type Listing, type ListingView, noMatch } from "../listing.ts";
import { renderTable } from "../output.ts";
import type { Terminal } from "../terminal.ts";
import { mayHideFindings, notRead } from "../unread.ts";
import { paintFindings, whyOf } from "./finding.ts";
import { problemsOf } from "./list/problems.ts";
import { renderNext, renderProblems, renderRepeating, renderPendingProblems, unlistedPending } from "./list/render.ts";
import { cellsOf, HEADER } from "./list/text.ts";
import { excerptLines, renderLog } from "./log.ts";

const WIDE_HEADER = HEADER.toSpliced(-1, 0, "REASON", "OWNER", "SINCE");

/** A row per finding. Only the page lets findings share a row, unless it is wide. */
export function jobsListing(
  report: JobsReport,
  { namespaces, isWide }: ListingView,
  terminal: Pick<Terminal, "color" | "width">,
): Listing {
  return {
    header: isWide ? WIDE_HEADER : HEADER,
    rows: report.findings.map((finding) => ({
      key: `${finding.object.uid} ${finding.check}`,
      name: typedName(finding.object),
      cells: isWide ? wideRowOf(finding) : rowOf(finding),
    })),
    paint: paintFindings(terminal),
    unwatchedColumns: ["AGE"],
    gone: "cleared",
    summary: renderSummary(report, namespaces),
    page: () => renderJobs(report, namespaces, terminal, isWide),
  };
}

/** `job.batch/export`, as kubectl prints and reads it. */
function typedName({ apiVersion, kind, name }: Finding["object"]): string {
  return `${[kind.toLowerCase(), ...apiVersion.split("/").slice(0, -1)].join(".")}/${name}`;
}

/** Renders findings, the next step for the first one, and how many objects are healthy. `namespaces` are those that the user selected. */
export function renderJobs(
  report: JobsReport,
  namespaces: readonly string[],
  terminal: Pick<Terminal, "color" | "width">,
  isWide = false,
): string {
  const { findings } = report;
  const summary = renderSummary(report, namespaces);
  const problems = problemsOf(findings, report.youngProblems);
  const unlisted = renderPendingProblems(report, isWide ? [] : problems, terminal) + renderRepeating(report, terminal);
  if (findings.length === 0) return unlisted + summary;
  const table = isWide
    ? renderTable(WIDE_HEADER, findings.map(wideRowOf), paintFindings(terminal))
    : renderProblems(problems, unlistedPending(report), terminal);
  const hasExcerpts = !isWide && terminal.width !== undefined;
  const logs = findings.map((finding) => renderLog(finding) || (hasExcerpts ? "" : renderExcerpt(finding)));
  return `${table}${renderNext(problems, terminal)}${logs.join("")}\n${unlisted}${summary}`;
}

/** Renders the rows and the next step. */
export function renderFindings(findings: readonly Finding[], terminal: Pick<Terminal, "color" | "width">): string {
  const problems = problemsOf(findings);
  return renderProblems(problems, 0, terminal) + renderNext(problems, terminal);
}

/** A row of one line has room for only one line of a log. */
function renderExcerpt({ object, log }: Finding): string {
  if ((log?.excerpt?.length ?? 0) <= 1) return "";
  return `\n${oneLine(`${object.kind} ${keyOf(object)}`)}. ${excerptLines(log).join("\n")}\n`;
}

function renderSummary(report: JobsReport, namespaces: readonly string[]): string {
  const { findings, objects, unread, selector } = report;
  const { jobs = 0, pods = 0 } = objects;
  const summary = `${renderCounts(report)}${renderOthers(report)}.${renderPending(report)}${notRead(unread)}\n`;
  const conclusion = conclusionOf(jobsEvidence(report));
  if (conclusion === "problem") return summary;
  if (selector !== undefined && jobs === 0 && !mayHideFindings(unread))
    return `${noMatch("Jobs", selector, namespaces)}.${notRead(unread)}\n`;
  if (conclusion === "unknown") {
    // The counts of a sidecar are not about a namespace that it does not watch.
    const isCounted = jobs > 0 && namespaces.every((name) => report.namespaces?.includes(name) !== false);
    return `Cannot determine whether Jobs are stuck${isCounted ? `: ${summary}` : `.${renderPending(report)}${notRead(unread)}\n`}`;
  }
  if (findings.length > 0) return summary;
  if (namespaces.length > 0 && jobs === 0 && pods === 0) {
    // The namespace may be misspelled.
    return `No Jobs found${inNamespaces(namespaces)}.${notRead(unread)}\n`;
  }
  return `No stuck Jobs found: ${summary}`;
}

function renderCounts({ findings, healthy, counts: { failed, unknown }, objects, unread }: JobsReport): string {
  // The counts are of the Jobs that exist, but the table also has those that only a sidecar knows.
  const deleted = findings.filter((finding) => finding.deleted).length;
  const totalText = `of ${pluralize((objects["jobs"] ?? 0) + deleted, "Job")}`;
  const known = `${healthy} ${totalText} healthy${unknown > 0 ? `, ${unknown} unknown` : ""}`;
  // A failed Job that could not be evaluated has no finding either.
  const isEarlier = !findings.some(({ state }) => state === "failed") && !mayHideFindings(unread);
  const remark = deleted > 0 ? ` (${deleted} deleted)` : "";
  const failures = failed + deleted > 0 ? `, ${failed + deleted} failed${isEarlier ? " earlier" : remark}` : "";
  return `${healthy === 0 && unknown > 0 ? `${unknown} ${totalText} unknown` : known}${failures}`;
}

/** Adds ", but 1 CronJob has a finding" if all Jobs are healthy, so that the summary agrees with the table. */
function renderOthers({ findings, healthy, objects }: JobsReport): string {
  if (findings.length === 0 || healthy < (objects["jobs"] ?? 0) || findings.some(({ deleted }) => deleted)) return "";
  const byKind = Map.groupBy(findings, ({ object: { kind } }) => (kind === "Job" ? "deleted Job" : oneLine(kind)));
  const counts = Array.from(byKind, ([kind, { length }]) => pluralize(length, kind));
  return `, but ${counts.join(" and ")} ${findings.length === 1 ? "has" : "have"} a finding`;
}

/** Names the pending findings that the table leaves out. */
function renderPending(report: JobsReport): string {
  const { young: pending = {} } = report;
  const count = unlistedPending(report);
  if (count === 0) return "";
  return ` Add --all to see ${pluralize(count, "pending problem")} (${oneLine(Object.keys(pending).join(", "))}).`;
}

function rowOf(finding: Finding): readonly string[] {
  return [...cellsOf({ main: [finding], related: [], worst: finding }), whyOf(finding)];
}

function wideRowOf(finding: Finding): readonly string[] {
  const { reason, object, owner, since } = finding;
  const isOwned = owner.kind !== object.kind || owner.name !== object.name;
  return rowOf(finding).toSpliced(
    -1,
    0,
    reason,
    isOwned ? `${owner.kind}/${owner.name}` : "<none>",
    since ?? "unknown",
  );
}
