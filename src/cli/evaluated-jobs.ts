import { type Clock, sleep } from "../library/base/index.ts";
import { changesExitCode } from "../cluster/findings/index.ts";
import type { JobsReport } from "../jobs/index.ts";
import { UnreadParts } from "../cluster/sources/index.ts";
import { mayHideFindings } from "./unread.ts";

const POLL_MS = 500;
/** The share of its timeout for which a command also waits for its own lookups. */
const WAIT_SHARE = 0.8;

interface WaitOptions {
  readonly clock: Clock;
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
}

/**
 * Asks a sidecar until it has evaluated the Jobs that waited for a lookup in its first report, or until something needs attention.
 * Jobs that begin to wait later do not count, because in a busy cluster one of them always waits.
 */
export async function askUntilEvaluated(
  ask: () => Promise<JobsReport>,
  { clock, timeoutMs, signal }: WaitOptions,
): Promise<JobsReport> {
  const deadline = clock.monotonic() + timeoutMs * WAIT_SHARE;
  let report = await ask();
  let awaited = report.evaluating ?? [];
  while (awaited.length > 0 && !report.findings.some(changesExitCode)) {
    if (clock.monotonic() + POLL_MS > deadline) return withUnread(report, awaited);
    await sleep(clock, POLL_MS, signal);
    report = await ask();
    const evaluating = new Set(report.evaluating?.map(({ uid }) => uid));
    awaited = awaited.filter(({ uid }) => evaluating.has(uid));
  }
  return report;
}

function withUnread(report: JobsReport, jobs: NonNullable<JobsReport["evaluating"]>): JobsReport {
  if (mayHideFindings(report.unread)) return report;
  const unread = new UnreadParts();
  for (const job of jobs) unread.addHeldBack(job);
  return { ...report, unread: [...report.unread, ...unread.list()] };
}
