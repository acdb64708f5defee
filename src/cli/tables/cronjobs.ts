import { formatDuration, oneLine } from "../../runtime/base/index.ts";
import type { CronJobsAnswer } from "../../monitor/status/index.ts";
import type { CronJobStatus } from "../../monitor/cronjobs/index.ts";
import { colored, renderTable } from "../output.ts";
import type { Style, Terminal } from "../terminal.ts";
import { mayHideFindings, notRead } from "../unread.ts";

const HEADER = ["NAMESPACE", "NAME", "STATUS", "RUNS", "LAST SUCCESS", "TAKES", "NEXT"];
const COLORS: Readonly<Record<string, Style>> = { invalid: "red", missed: "red", failed: "red" };
const NONE = "<none>";

/** Renders a row per CronJob. `namespaces` are those that the user selected. */
export function renderCronJobs(
  { at, observedSince, cronJobs, unread }: CronJobsAnswer,
  namespaces: readonly string[],
  terminal: Pick<Terminal, "color">,
): string {
  if (cronJobs.length === 0) {
    if (mayHideFindings(unread)) return `Cannot determine whether there are CronJobs.${notRead(unread)}\n`;
    const where = namespaces.length === 0 ? "" : ` in namespace${namespaces.length === 1 ? "" : "s"} `;
    return `No CronJobs found${where}${oneLine(namespaces.join(", "))}.\n`;
  }
  const rows = cronJobs.map((cronJob) => rowOf(cronJob, Date.parse(cronJob.at ?? at)));
  const table = renderTable(HEADER, rows, colored(terminal, "STATUS", COLORS));
  const isUrgent = cronJobs.some(({ state }) => COLORS[state] !== undefined);
  return `${table}
RUNS: successful and finished runs, of the last 10.
Runs before ${observedSince} are missing if their Job was deleted.
${unread.length > 0 ? `This list may be wrong or incomplete.${notRead(unread)}\n` : ""}${isUrgent ? "To see what is wrong, use stalewatch jobs.\n" : ""}`;
}

function rowOf(cronJob: CronJobStatus, now: number): readonly string[] {
  const { namespace, name, state, missedRuns, lastSuccessAt, usualDurationSeconds, nextRunAt, runs } = cronJob;
  const succeeded = runs.filter(({ result }) => result === "succeeded").length;
  const finished = succeeded + runs.filter(({ result }) => result === "failed").length;
  return [
    namespace,
    name,
    state === "missed" ? `missed ${missedRuns}` : state,
    `${succeeded}/${finished}`,
    lastSuccessAt === null ? NONE : age(now - Date.parse(lastSuccessAt)),
    usualDurationSeconds === null ? NONE : age(usualDurationSeconds * 1_000),
    nextRunAt === null ? NONE : age(Date.parse(nextRunAt) - now),
  ];
}

/** Clocks may differ by a second. */
function age(ms: number): string {
  return formatDuration(Math.max(0, Math.round(ms / 1_000) * 1_000));
}
