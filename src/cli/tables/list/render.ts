// The list of findings: its count, its rows, the next step and the pending problems.
import { oneLine, pluralize } from "../../../library/base/index.ts";
import { keyOf } from "../../../library/kube/index.ts";
import { type Finding, statusOf, troubleOf } from "../../../cluster/findings/index.ts";
import type { JobsReport, PendingProblem } from "../../../jobs/index.ts";
import { renderTable } from "../../output.ts";
import type { Terminal } from "../../terminal.ts";
import { paintFindings } from "../finding.ts";
import { renderWrapped, wrap } from "./layout.ts";
import type { Problem } from "./problems.ts";
import { cellsOf, HEADER, nameOf, whyInLines, whyInOneLine } from "./text.ts";

/** Below a longer table, a screen of 24 lines may have no room for the step and the summary. */
const MAX_UNCOUNTED_LINES = 16;

/**
 * Renders the table. A pipe gets the header first, and one line per row. On a terminal, rows wrap, and a long table
 * starts with a count. `pending` is the number of findings that aren't listed.
 */
export function renderProblems(
  problems: readonly Problem[],
  pending: number,
  terminal: Pick<Terminal, "color" | "width">,
): string {
  const { width } = terminal;
  const paint = paintFindings(terminal);
  if (width === undefined) {
    const rows = problems.map((problem) => [...cellsOf(problem), whyInOneLine(problem)]);
    return renderTable(HEADER, rows, paint);
  }
  const rows = problems.map((problem) => ({ cells: cellsOf(problem), lines: whyInLines(problem) }));
  const table = renderWrapped(HEADER, rows, paint, width);
  const isLong = problems.length > 1 && table.trimEnd().split("\n").length > MAX_UNCOUNTED_LINES;
  return isLong ? `${fitted(countOf(problems, pending), width)}\n${table}` : table;
}

function countOf(problems: readonly Problem[], pending: number): string {
  const byWord = Map.groupBy(problems, ({ main, worst }) =>
    statusOf(worst) === "warning" ? troubleOf(main[0]) : statusOf(worst),
  );
  const counts = Array.from(byWord, ([word, { length }]) => `${length} ${word}`);
  const more = pending > 0 ? ` And ${pluralize(pending, "pending one")}.` : "";
  return `${pluralize(problems.length, "problem")}, worst first: ${counts.join(", ")}.${more}`;
}

/** The first step of the worst problem. On a terminal, its row may have scrolled away, so the step names it. */
export function renderNext(problems: readonly Problem[], { width }: Pick<Terminal, "width">): string {
  const problem = problems.find(({ isEffect }) => !isEffect) ?? problems[0];
  const step = problem?.main[0].next[0];
  if (!problem || !step) return "";
  const title = width !== undefined && problems.length > 1 ? `Next, for ${nameOf(problem.main)}` : "Next";
  // A command stays in one line, so that it can be copied.
  const command = step.command === undefined ? "" : `  ${oneLine(step.command)}\n`;
  return `\n${fitted(`${title}: ${step.text}`, width)}${command}`;
}

/** Counts the pending findings that the table leaves out. If it lists any, as with --all, it lists them all. */
export function unlistedPending({ young: pending = {}, findings }: JobsReport): number {
  if (findings.some(({ state }) => state === "pending")) return 0;
  return Object.values(pending).reduce((sum, one) => sum + one, 0);
}

/** One line for each cause of the pending findings that the table leaves out. */
export function renderPendingProblems(
  report: JobsReport,
  problems: readonly Problem[],
  { width }: Pick<Terminal, "width">,
): string {
  const { youngProblems = [] } = report;
  const count = unlistedPending(report);
  if (count === 0) return "";
  const inRows = new Set(problems.map(({ pendingCause }) => pendingCause));
  const rest = youngProblems.filter((problem) => !inRows.has(problem));
  const lines = Array.from(
    Map.groupBy(rest, ({ message }) => message),
    ([message, same]) => {
      const [{ object }] = same as [PendingProblem];
      const others = same.length > 1 ? ` and ${same.length - 1} more` : "";
      const row = problems.find(({ main }) => same.every((one) => hasSameCause(one, main[0])));
      const why = row ? `the same as ${nameOf(row.main)}` : message;
      return fitted(`  ${object.kind} ${keyOf(object)}${others}: ${why}`, width);
    },
  );
  const omitted = count - youngProblems.length;
  if (lines.length === 0) return "";
  return `Pending problems:\n${lines.join("")}${omitted > 0 ? `  and ${omitted} more\n` : ""}\n`;
}

/** One line for each Job that has no finding, but whose log only repeats an error. */
export function renderRepeating({ repeating = [] }: JobsReport, { width }: Pick<Terminal, "width">): string {
  const lines = repeating.map((job) => fitted(`  Job ${keyOf(job)}: ${job.log?.line?.text}`, width));
  return lines.length > 0
    ? `These are still running, but their logs keep repeating an error:\n${lines.join("")}\n`
    : "";
}

/**
 * Whether a pending problem repeats a finding. The same message is enough if the finding has a `cause`. Otherwise, as
 * with an exit code, both must be runs of one CronJob. A pending problem has no owner, so we go by the run's name.
 */
function hasSameCause(pending: PendingProblem, { cause, message, object, owner }: Finding): boolean {
  const { namespace, name } = pending.object;
  const isSameCronJob =
    owner.kind === "CronJob" && namespace === object.namespace && name.replace(/-\d+$/, "") === owner.name;
  return pending.message === message && (cause !== undefined || isSameCronJob);
}

function fitted(text: string, width: number = Number.POSITIVE_INFINITY): string {
  return `${wrap(text, width).join("\n")}\n`;
}
