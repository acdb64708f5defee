import { oneLine, pluralize } from "../../runtime/base/index.ts";
import { keyOf } from "../../runtime/kube/index.ts";
import type { JobsAnswer, YoungProblem } from "../../monitor/jobs/index.ts";
import { type Finding, logSentence, type NextStep, withWhatItSaid } from "../../monitor/findings/index.ts";
import { inNamespaces, type Listing, type ListingView, noMatch } from "../listing.ts";
import { colored, formatAge, type Paint, renderFitted, renderTable } from "../output.ts";
import type { Style, Terminal } from "../terminal.ts";
import { mayHideFindings, notRead } from "../unread.ts";
import { renderLog } from "./log.ts";

const HEADER = ["NAMESPACE", "OBJECT", "STATUS", "AGE", "CHECK", "WHY"];
const COLORS: Readonly<Record<string, Style>> = { critical: "red", warning: "yellow" };

const WIDE_HEADER = HEADER.toSpliced(-1, 0, "REASON", "OWNER", "SINCE");

/** A row per finding. Only the page lets findings share a row, unless it is wide. */
export function jobsListing(
  answer: JobsAnswer,
  { namespaces, isWide }: ListingView,
  terminal: Pick<Terminal, "color" | "width">,
): Listing {
  return {
    header: isWide ? WIDE_HEADER : HEADER,
    rows: answer.findings.map((finding) => ({
      key: `${finding.object.uid} ${finding.check}`,
      name: typedName(finding.object),
      cells: isWide ? wideRowOf(finding) : rowOf([finding]),
    })),
    paint: paintFindings(terminal),
    unwatchedColumns: ["AGE"],
    gone: "cleared",
    summary: renderSummary(answer, namespaces),
    page: () => renderJobs(answer, namespaces, terminal, isWide),
  };
}

export function paintFindings(terminal: Pick<Terminal, "color">): Paint {
  return colored(terminal, "STATUS", COLORS);
}

/** `job.batch/export`, as kubectl prints and reads it. */
function typedName({ apiVersion, kind, name }: Finding["object"]): string {
  return `${[kind.toLowerCase(), ...apiVersion.split("/").slice(0, -1)].join(".")}/${name}`;
}

/** Renders findings, the next step for the first one, and how many objects are healthy. `namespaces` are those that the user selected. */
export function renderJobs(
  answer: JobsAnswer,
  namespaces: readonly string[],
  terminal: Pick<Terminal, "color" | "width">,
  isWide = false,
): string {
  const { findings } = answer;
  const summary = renderSummary(answer, namespaces);
  const young = renderYoungProblems(answer);
  if (findings.length === 0) return young + summary;
  return `${renderFindings(findings, terminal, isWide)}${findings.map(renderLog).join("")}\n${young}${summary}`;
}

/** One line for each cause of the pending findings that the table leaves out. */
function renderYoungProblems({ youngProblems = [], young = {}, findings }: JobsAnswer): string {
  if (findings.some(({ state }) => state === "pending")) return "";
  const lines = Array.from(
    Map.groupBy(youngProblems, ({ message }) => message),
    ([message, problems]) => {
      const [{ object }] = problems as [YoungProblem];
      const others = problems.length > 1 ? ` and ${problems.length - 1} more` : "";
      return `  ${oneLine(`${object.kind} ${keyOf(object)}${others}: ${message}`)}\n`;
    },
  );
  const omitted = Object.values(young).reduce((sum, one) => sum + one, 0) - youngProblems.length;
  return lines.length === 0
    ? ""
    : `Young problems:\n${lines.join("")}${omitted > 0 ? `  and ${omitted} more\n` : ""}\n`;
}

function renderSummary(answer: JobsAnswer, namespaces: readonly string[]): string {
  const { findings, counts, objects, unread, selector } = answer;
  const { jobs = 0, pods = 0 } = objects;
  const summary = `${renderCounts(answer)}${renderOthers(answer)}.${renderYoung(answer)}${notRead(unread)}\n`;
  if (findings.length > 0) return summary;
  if (mayHideFindings(unread) || counts.unknown > 0) {
    // The counts of a sidecar are not about a namespace that it does not watch.
    const isCounted = jobs > 0 && namespaces.every((name) => answer.namespaces?.includes(name) !== false);
    return `Cannot determine whether Jobs are stuck${isCounted ? `: ${summary}` : `.${notRead(unread)}\n`}`;
  }
  if (selector !== undefined && jobs === 0) return `${noMatch("Jobs", selector, namespaces)}.${notRead(unread)}\n`;
  if (namespaces.length > 0 && jobs === 0 && pods === 0) {
    // The namespace may be misspelled.
    return `No Jobs found${inNamespaces(namespaces)}.${notRead(unread)}\n`;
  }
  return `No stuck Jobs found: ${summary}`;
}

function renderCounts({ findings, healthy, counts: { failed, unknown }, objects, unread }: JobsAnswer): string {
  // The counts are of the Jobs that exist, but the table also has those that only a sidecar knows.
  const deleted = findings.filter((finding) => finding.deleted).length;
  const ofAll = `of ${pluralize((objects["jobs"] ?? 0) + deleted, "Job")}`;
  const known = `${healthy} ${ofAll} healthy${unknown > 0 ? `, ${unknown} unknown` : ""}`;
  // A failed Job that could not be evaluated has no finding either.
  const isEarlier = !findings.some(({ state }) => state === "failed") && !mayHideFindings(unread);
  const remark = deleted > 0 ? ` (${deleted} deleted)` : "";
  const failures = failed + deleted > 0 ? `, ${failed + deleted} failed${isEarlier ? " earlier" : remark}` : "";
  return `${healthy === 0 && unknown > 0 ? `${unknown} ${ofAll} unknown` : known}${failures}`;
}

/** Counts of Jobs alone would contradict a table that lists something else. */
function renderOthers({ findings, healthy, objects }: JobsAnswer): string {
  if (findings.length === 0 || healthy < (objects["jobs"] ?? 0) || findings.some(({ deleted }) => deleted)) return "";
  const byKind = Map.groupBy(findings, ({ object: { kind } }) => (kind === "Job" ? "deleted Job" : oneLine(kind)));
  const counts = Array.from(byKind, ([kind, { length }]) => pluralize(length, kind));
  return `, but ${counts.join(" and ")} ${findings.length === 1 ? "has" : "have"} a finding`;
}

/** Names the pending findings that the table leaves out. */
function renderYoung({ young = {}, findings }: JobsAnswer): string {
  const count = Object.values(young).reduce((sum, one) => sum + one, 0);
  if (count === 0 || findings.some(({ state }) => state === "pending")) return "";
  return ` Add --all to see ${pluralize(count, "young problem")} (${oneLine(Object.keys(young).join(", "))}).`;
}

/** Renders a row per finding, or one for all findings with the same cause. Expects the worst finding first. */
export function renderFindings(
  findings: readonly Finding[],
  terminal: Pick<Terminal, "color" | "width">,
  isWide = false,
): string {
  const byCause = Map.groupBy(findings, (finding) => (sharesRow(finding) ? rowKeyOf(finding) : finding));
  const rows = [...byCause.values()].map(rowOf);
  const table = isWide
    ? renderTable(WIDE_HEADER, findings.map(wideRowOf), paintFindings(terminal))
    : renderFitted(HEADER, rows, paintFindings(terminal), terminal.width);
  const first = findings.find(({ causedBy }) => !causedBy) ?? findings[0];
  const isCut = (finding: Finding): boolean => !table.includes(oneLine(whyOf(finding)));
  const why = first && terminal.width !== undefined && isCut(first) ? `Why: ${oneLine(whyOf(first))}\n` : "";
  const cut = terminal.width !== undefined && [...byCause.values()].find(([one]) => one && one !== first && isCut(one));
  const rest = cut ? "\nFor the rest of a row: stalewatch jobs -n NAMESPACE OBJECT\n" : "";
  const step = renderStep(first?.next[0]);
  const cutLogs = [...byCause.values()].flatMap(([one]) => (one && one !== first && isCut(one) ? logLineOf(one) : []));
  const logs = cutLogs.length > 0 ? `\n${cutLogs.join("")}` : "";
  return `${table}${why + step && "\n"}${why}${step}${logs}${rest}`;
}

/** The line of the log is at the end of a row, where a terminal cuts it off. */
function logLineOf({ object, log }: Finding): readonly string[] {
  return log?.line ? [`${oneLine(`${object.kind} ${keyOf(object)}: ${logSentence(log.line)}`)}\n`] : [];
}

function renderStep(step: NextStep | undefined): string {
  if (!step) return "";
  return `Next: ${oneLine(step.text)}\n${step.command === undefined ? "" : `  ${oneLine(step.command)}\n`}`;
}

/** The runs of one owner share a row if nothing but their names, ages and counts differs. */
function rowKeyOf(finding: Finding): string {
  const { cause, object, owner, check } = finding;
  const { log, ...withoutLog } = finding;
  const why = whyOf(withoutLog).replaceAll(/\d+ (?=restarts|pods)/g, "");
  const said = log?.line?.isCause ? log.line.text.replaceAll(/\d+/g, "") : "";
  return cause ?? JSON.stringify([object.namespace, object.kind, owner, check, statusOf(finding), why, said]);
}

function sharesRow(finding: Finding): boolean {
  return finding.state !== "pending" && finding.silencedUntil === undefined && !finding.silenceMistakes;
}

function rowOf(findings: readonly Finding[]): readonly string[] {
  const [first] = findings as readonly [Finding];
  const namespaces = new Set(findings.map(({ object }) => object.namespace || "<none>"));
  const kinds = new Set(findings.map(({ object }) => object.kind));
  const { kind, name } = first.object;
  const owner = first.cause === undefined ? ` of ${first.owner.kind}/${first.owner.name}` : "";
  return [
    namespaces.size === 1 ? [...namespaces].join("") : "<multiple>",
    findings.length === 1
      ? `${kind}/${name}`
      : `${findings.length} ${kinds.size === 1 ? `${kind}s` : "objects"}${owner}`,
    statusOf(first),
    first.ageSeconds === null ? "unknown" : formatAge(first.ageSeconds * 1_000),
    first.check,
    whyOf(first),
  ];
}

function wideRowOf(finding: Finding): readonly string[] {
  const { reason, object, owner, since } = finding;
  const isOwned = owner.kind !== object.kind || owner.name !== object.name;
  return rowOf([finding]).toSpliced(
    -1,
    0,
    reason,
    isOwned ? `${owner.kind}/${owner.name}` : "<none>",
    since ?? "unknown",
  );
}

export function whyOf(finding: Finding): string {
  return [causeOf(finding), ...(finding.silenceMistakes ?? [])].join("; ");
}

function causeOf(finding: Finding): string {
  const { message, causedBy } = finding;
  if (causedBy) return `${message} (caused by ${causedBy.check} of ${causedBy.kind}/${causedBy.name})`;
  return withWhatItSaid(finding);
}

export function statusOf({ state, severity, silencedUntil }: Finding): string {
  if (silencedUntil !== undefined) return "silenced";
  return state === "stuck" || state === "failed" ? severity : state;
}
