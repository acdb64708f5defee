import { oneLine, pluralize, type Conclusion, conclusionOf } from "../../library/base/index.ts";
import { type CronJobsReport, type CronJobSummary } from "../../jobs/cronjobs/index.ts";
import { cronJobsEvidence } from "../../reports/index.ts";
import { inNamespaces, type Listing, type ListingView, noMatch } from "../listing.ts";
import { colored, formatAge, renderTable } from "../output.ts";
import type { Style, Terminal } from "../terminal.ts";
import { mayHideFindings, notRead } from "../unread.ts";

const HEADER = ["NAMESPACE", "NAME", "STATUS", "RUNS", "LAST SUCCESS", "TAKES", "NEXT"];
const COLORS: Readonly<Record<string, Style>> = { invalid: "red", missed: "red", failed: "red", stuck: "red" };
const NONE = "<none>";
const COUNTED_RUNS = 10;

/** A row per CronJob. */
export function cronJobsListing(
  report: CronJobsReport,
  { namespaces, isWide }: ListingView,
  terminal: Pick<Terminal, "color">,
): Listing {
  const { at, cronJobs } = report;
  const header = [...HEADER, ...(isWide ? ["LAST RUN", "TIME ZONE", "SCHEDULE"] : []), "STUCK RUNS", "STREAK"];
  const rows = cronJobs.map((cronJob) => {
    const now = Date.parse(cronJob.at ?? at);
    const cells = [
      ...rowOf(cronJob, now),
      ...(isWide ? wideCellsOf(cronJob, now) : []),
      stuckCellOf(cronJob),
      streakCellOf(cronJob),
    ];
    return { key: `${cronJob.namespace}/${cronJob.name}`, name: `cronjob.batch/${cronJob.name}`, cells };
  });
  const paint = colored(terminal, "STATUS", COLORS);
  const summary = renderSummary(report, namespaces);
  // A watch prints its header before it knows whether the last two columns will stay empty.
  const columns = Math.max(header.length - 2, ...rows.map(({ cells }) => cells.findLastIndex(Boolean) + 1));
  const table = (): string =>
    renderTable(
      header.slice(0, columns),
      rows.map(({ cells }) => cells.slice(0, columns)),
      paint,
    );
  const page = (): string => (rows.length === 0 ? summary : `${table()}\n${renderLegend(report)}${summary}`);
  const unwatchedColumns = ["LAST SUCCESS", "TAKES", "NEXT", "LAST RUN"];
  return { header, rows, paint, unwatchedColumns, gone: "gone", summary, page };
}

function renderSummary(report: CronJobsReport, namespaces: readonly string[]): string {
  const { cronJobs, unread, selector } = report;
  const conclusion = conclusionOf(cronJobsEvidence(report));
  if (cronJobs.length > 0) return `${chooseHeadline(conclusion, cronJobs)}${notRead(unread)}\n`;
  if (selector !== undefined && !mayHideFindings(unread)) return `${noMatch("CronJobs", selector, namespaces)}.\n`;
  if (conclusion === "unknown") return `Cannot determine whether there are CronJobs.${notRead(unread)}\n`;
  return `No CronJobs found${inNamespaces(namespaces)}.\n`;
}

function chooseHeadline(conclusion: Conclusion, cronJobs: readonly CronJobSummary[]): string {
  if (conclusion === "fine") return "No CronJob needs attention.";
  if (conclusion === "unknown") {
    const late = cronJobs.filter(({ undecided }) => undecided).map(({ namespace, name }) => `${namespace}/${name}`);
    const why = late.length > 0 ? `: ${oneLine(late.join(", "))} may have missed a run` : "";
    return `Cannot determine whether all CronJobs are working${why}.`;
  }
  const { length } = cronJobs.filter(({ problem }) => problem);
  const count = `${length} of ${pluralize(cronJobs.length, "CronJob")} ${length === 1 ? "needs" : "need"} attention`;
  return `${count}. To see what is wrong, use stalewatch jobs.`;
}

function renderLegend({ observedSince }: CronJobsReport): string {
  return `RUNS: successful/finished, out of the last ${COUNTED_RUNS}.
Runs before ${observedSince} aren't counted if their Job was deleted, unless they are part of a failure streak.
`;
}

/** Empty instead of `<none>`, because the pods may not have been read. */
function stuckCellOf({ stuckRuns }: CronJobSummary): string {
  return stuckRuns ? `${stuckRuns.count} (${stuckRuns.check})` : "";
}

function streakCellOf({ failedInARow }: CronJobSummary): string {
  return (failedInARow ?? 0) > 1 ? `${failedInARow} failed` : "";
}

/** Kubernetes keeps three successes and one failure by default, so the runs of a streak count even if their Jobs are gone. */
function runsCellOf({ runs, failedInARow }: CronJobSummary): string {
  const results = runs.map(({ result }) => result).filter((result) => result === "succeeded" || result === "failed");
  const lastSuccess = results.indexOf("succeeded");
  const before = lastSuccess < 0 ? [] : results.slice(lastSuccess);
  const streak = Math.max(failedInARow ?? 0, results.length - before.length);
  const counted = before.slice(0, Math.max(0, COUNTED_RUNS - streak));
  const succeeded = counted.filter((result) => result === "succeeded").length;
  return `${succeeded}/${Math.min(COUNTED_RUNS, streak + counted.length)}`;
}

function wideCellsOf({ lastScheduleAt, timeZone, schedule }: CronJobSummary, now: number): readonly string[] {
  return [lastScheduleAt === null ? NONE : formatAge(now - Date.parse(lastScheduleAt)), timeZone ?? NONE, schedule];
}

function rowOf(cronJob: CronJobSummary, now: number): readonly string[] {
  const { namespace, name, state, missedRuns, lastSuccessAt, usualDurationSeconds, nextRunAt } = cronJob;
  return [
    namespace,
    name,
    state === "missed" ? `missed ${missedRuns}` : state,
    runsCellOf(cronJob),
    lastSuccessAt === null ? NONE : formatAge(now - Date.parse(lastSuccessAt)),
    usualDurationSeconds === null ? NONE : formatAge(usualDurationSeconds * 1_000),
    nextRunAt === null ? NONE : formatAge(Date.parse(nextRunAt) - now),
  ];
}
