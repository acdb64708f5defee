// Uses the log to tell a working container from a stuck one, for findings that are based only on running time.
//
// Two init containers have each run for an hour. One prints "waiting for database" over and over, so we say that it's
// stuck. The other logged a new migration a few seconds ago, so its finding drops to `info`. When the log is too short,
// or talks about waiting without repeating itself, we leave the finding alone.
import { oneLine } from "../../library/base/index.ts";
import { bySeverity, type ContainerLog, type Finding } from "../findings/index.ts";
import { forEachLimited } from "./reading/for-each-limited.ts";
import { kubeletTime, withoutKubeletTime } from "./reading/line-times.ts";
import { type LogReadOptions, requestLog } from "./read-log.ts";
import { complaintInWords } from "./excerpt/line-kinds.ts";
import { asQuote, Tail } from "./excerpt/tail.ts";
import { parseLogLine } from "../../formats/log-lines/index.ts";

const BY_AGE: ReadonlySet<string> = new Set(["InitContainerRunning", "LongerThanUsual", "RunsLong", "HookRunsLong"]);

/** With fewer lines than this, we can't recognize either a loop or progress. */
const MIN_LINES = 6;
/** A log counts as a loop if each distinct line appears this often on average. */
const MIN_REPEATS = 3;
/** A log has gone quiet if its last line is older than this. */
const RECENT_MS = 5 * 60_000;
const CONCURRENT_READS = 10;

/** Dates, times of day and Unix times. */
const TIME = /\d{4}[-/]\d\d[-/]\d\d|\d\d?:\d\d:\d\d(?:[.,]\d+)?|\b1\d{9}(?:\d{3}|\.\d+)?\b/g;
/** Words that suggest a retry loop. Such a loop may number its attempts, so its lines differ without any progress. */
const WAITING =
  /wait|retry|retries|attempt|sleep|again|refused|unavailable|not ready|no response|timed? ?out|fail|error/i;

/** Whether the last lines are the same few again and again, apart from their times. */
export function repeatsItself(log: ContainerLog | undefined): boolean {
  const lines = log?.lines ?? [];
  const distinct = new Set(lines.map((line) => line.replaceAll(TIME, "")));
  return lines.length >= MIN_LINES && distinct.size * MIN_REPEATS <= lines.length;
}

/** Returns the error if the last lines only repeat it. A worker that waits for messages repeats itself too, but does not complain. */
export function repeatedErrorIn(log: ContainerLog | undefined): string | undefined {
  const errors = repeatsItself(log) ? (log?.lines ?? []).filter(isComplaint) : [];
  const last = errors.at(-1);
  return last !== undefined && errors.length >= MIN_REPEATS ? asQuote(parseLogLine(last).text) : undefined;
}

function isComplaint(line: string): boolean {
  const { text, level } = parseLogLine(line);
  return level === "error" || (level !== "info" && complaintInWords(text) !== undefined);
}

/**
 * Adds what the log says about progress, and sorts containers that may be working after the others. `findings` come
 * from `withLogs`, and `now` is their wall time.
 *
 * Only a recent line lowers the severity, because a process that hung also leaves varied lines behind. The finding's
 * state is never changed, so that reading logs doesn't affect the exit code.
 */
export async function withProgress(
  findings: readonly Finding[],
  now: number,
  options: LogReadOptions,
): Promise<readonly Finding[]> {
  const { clock, timeoutMs } = options;
  const deadline = clock.monotonic() + timeoutMs;
  const judged = new Map<Finding, Finding>();
  await forEachLimited(findings.filter(restsOnAge), CONCURRENT_READS, async (finding) => {
    judged.set(finding, await addProgress(finding, now, { ...options, timeoutMs: deadline - clock.monotonic() }));
  });
  if (judged.size === 0) return findings;
  const mayWork = (finding: Finding): number => Number(restsOnAge(finding) && !repeatsItself(finding.log));
  return findings
    .map((one) => judged.get(one) ?? one)
    .toSorted((a, b) => bySeverity(a.severity, b.severity) || mayWork(a) - mayWork(b));
}

function restsOnAge({ reason, state, log }: Finding): boolean {
  return BY_AGE.has(reason) && state === "stuck" && log?.isUnfinished === true && !log.previous;
}

async function addProgress(finding: Finding, now: number, options: LogReadOptions): Promise<Finding> {
  const { object, message, log } = finding;
  if (!log?.lines || log.lines.length < MIN_LINES) return finding;
  if (repeatsItself(log)) {
    const headline = `Job ${oneLine(object.name)} is stuck: container ${oneLine(log.container)} repeats itself`;
    return { ...finding, headline, message: `${message}, and its log repeats itself` };
  }
  if (log.lines.slice(-MIN_LINES).some((line) => WAITING.test(line))) return finding;
  const silentMs = now - (await lastLineMs(object.namespace, log, options));
  if (Number.isNaN(silentMs))
    return { ...finding, message: `${message}, but may be working: its log does not repeat itself` };
  if (silentMs > RECENT_MS) return { ...finding, message: `${message}, and it hasn't logged anything for over 5m` };
  return { ...finding, severity: "info", message: `${message}, but it is still logging` };
}

/** Returns the kubelet's time of the last line, or NaN if that is unknown. */
async function lastLineMs(namespace: string, log: ContainerLog, options: LogReadOptions): Promise<number> {
  const { transport } = options;
  if (options.timeoutMs <= 0) return Number.NaN;
  const tail = new Tail();
  const request = { namespace, log, query: { tailLines: "1", timestamps: "true" }, maxBytes: Number.POSITIVE_INFINITY };
  if ("copyLog" in transport) await transport.copyLog(namespace, log, tail);
  else await requestLog(request, tail, { ...options, transport });
  const line = tail.end().at(-1) ?? "";
  const text = withoutKubeletTime(line);
  return kubeletTime(line.slice(0, line.length - text.length));
}
