// Decides whether a command reads logs, and how much of them it shows.
//
// Logs may contain secrets. So a table on a terminal gets excerpts by default, but output to a pipe or a file, such as
// in a CI job, gets none unless the user passes `--logs`.
import { compareText, pluralize, systemClock } from "../library/base/index.ts";
import { type Finding, WHY_NO_LOG } from "../cluster/findings/index.ts";
import type { JobsReport, JobView } from "../jobs/index.ts";
import { type LogSource, repeatedErrorIn, withLogs, withoutLogLines, withProgress } from "../cluster/logs/index.ts";
import { UsageError } from "./errors.ts";
import { DEFAULT_REQUEST_TIMEOUT_MS, type SidecarSettings } from "./flags/common.ts";
import { type Flags, toggle } from "./flags/definition.ts";
import type { ListingSettings } from "./listing.ts";
import { note, type Terminal } from "./terminal.ts";

/** How many findings show their log's last lines. The rest show only an excerpt. */
export const MAX_PRINTED_LOGS = 10;
/** Logs that the user has not asked for must not delay the report. */
const UNREQUESTED_LOGS_TIMEOUT_MS = 2_000;

export interface LogSettings {
  readonly logs?: boolean;
  readonly noLogs: boolean;
}

export const logsFlags: Flags<LogSettings> = {
  logs: toggle(
    "--logs",
    "show container logs: an excerpt that explains each problem, and the last 20 lines of up to 10 logs",
    {
      only: "flag",
      defaultHelp: "excerpts if a table is printed to a terminal, otherwise nothing",
    },
  ),
  noLogs: toggle("--no-logs", "do not read any container logs", { only: "flag" }),
};

export function checkLogFlags({ logs, noLogs }: LogSettings): void {
  if (logs && noLogs) throw new UsageError("--logs cannot be used with --no-logs", "remove one");
}

/** Whether to show the text of logs. It may hold secrets, so it reaches a pipe or a file only on request. */
export function wantsLogs(settings: LogSettings & ListingSettings, terminal: Terminal): boolean {
  checkLogFlags(settings);
  const { logs, noLogs, output } = settings;
  const isTable = output === "table" || output === "wide";
  return logs ?? (!noLogs && isTable && terminal.isOutputTerminal === true);
}

/** Returns the time limit for reading all logs, not for each one. */
export function logsTimeoutOf({ logs, requestTimeoutMs }: LogSettings & SidecarSettings): number {
  return requestTimeoutMs ?? (logs ? DEFAULT_REQUEST_TIMEOUT_MS : UNREQUESTED_LOGS_TIMEOUT_MS);
}

export interface LogRequest {
  readonly transport: LogSource;
  /** Files take as long as they need. */
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
}

/**
 * Adds the logs for the findings, and for the newest named Job in each namespace unless a finding already has it. A Job
 * that succeeded gets its log only if `isRequested`.
 */
export async function readLogs(report: JobsReport, request: LogRequest, isRequested: boolean): Promise<JobsReport> {
  const timeoutMs = "copyLog" in request.transport ? Number.POSITIVE_INFINITY : request.timeoutMs;
  const deadline = systemClock.monotonic() + timeoutMs;
  const options = { ...request, clock: systemClock, timeoutMs };
  const { repeating: candidates = [], ...rest } = report;
  const named = jobsWithOwnLog(report).filter(({ state }) => isRequested || state !== "succeeded");
  const subjects = [...named, ...candidates].map((job) => ({ ...job, object: job }));
  const [found, withOwn] = await Promise.all([withLogs(report.findings, options), withLogs(subjects, options)]);
  const leftMs = deadline - systemClock.monotonic();
  const findings = await withProgress(found, Date.parse(report.at), { ...options, timeoutMs: leftMs });
  const read = new Map(withOwn.map(({ object, ...job }) => [object, job]));
  const repeating = candidates.flatMap((job) => withRepeatedError(read.get(job) ?? job) ?? []);
  return {
    ...rest,
    findings,
    ...(report.jobs && { jobs: report.jobs.map((job) => read.get(job) ?? job) }),
    ...(repeating.length > 0 && { repeating }),
  };
}

/** Returns the Job with its log reduced to the error that keeps repeating, or undefined if there is no such error. */
function withRepeatedError(job: JobView): JobView | undefined {
  const text = repeatedErrorIn(job.log);
  if (!job.log || text === undefined) return undefined;
  const { lines: _, excerpt: __, ...log } = job.log;
  return { ...job, log: { ...log, line: { text, isCause: false } } };
}

function jobsWithOwnLog({ jobs = [], findings }: JobsReport): readonly JobView[] {
  const newestFirst = jobs.toSorted((a, b) => compareText(b.timeline[0]?.at ?? "", a.timeline[0]?.at ?? ""));
  const newest = [...Map.groupBy(newestFirst, ({ namespace }) => namespace).values()].flatMap((own) => own.slice(0, 1));
  const isInFinding = ({ namespace, name }: JobView): boolean =>
    findings.some(({ object, log }) => log && object.namespace === namespace && object.name === name);
  return newest.filter((job) => job.log && !isInFinding(job));
}

/** Keeps the last lines of the first `count` logs. */
export function withLinesOf(findings: readonly Finding[], count: number): readonly Finding[] {
  const printed = new Set(findings.filter(({ log }) => log?.lines).slice(0, count));
  return findings.map((finding) => (printed.has(finding) ? finding : withoutLogLines(finding)));
}

/**
 * Prints one note per reason why logs are missing. Unless `isRequested`, skips reasons that the findings make obvious.
 */
export function noteMissingLogs(findings: readonly Finding[], isRequested: boolean, terminal: Terminal): void {
  for (const [noLog, [first, ...others]] of Map.groupBy(findings, (finding) => finding.noLog)) {
    if (noLog === undefined || !first) continue;
    if (!isRequested && (noLog === "NotStarted" || noLog === "Deleted")) continue;
    const { kind, namespace, name } = first.object;
    const more = others.length > 0 ? ` and ${pluralize(others.length, "other")}` : "";
    note(terminal, `no log for ${kind} ${namespace}/${name}${more}: ${WHY_NO_LOG[noLog]}`);
  }
}

export const NO_LOGS_IN_FILES =
  "the files have no container logs: use a support bundle, a must-gather or kubectl cluster-info dump";
