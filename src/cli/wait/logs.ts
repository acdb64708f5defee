import type { Finding } from "../../cluster/findings/index.ts";
import { type KeptLogs, type LogSubject, withLogs } from "../../cluster/logs/index.ts";
import { runningLogIn } from "../../cluster/objects/index.ts";
import { MAX_PRINTED_LOGS, withLinesOf } from "../logs.ts";
import type { WaitContext, WaitRequest } from "./request.ts";
import type { JobState } from "./steps.ts";

/** Adds the log of each Job that has failed or has not ended. One that is gone may have been kept. Does nothing without `kept`. */
export async function withLogsOf(
  jobs: readonly JobState[],
  kept: KeptLogs | undefined,
  { namespace, requestTimeoutMs: timeoutMs }: WaitRequest,
  { cluster: { transport }, signal, env: { clock } }: WaitContext,
): Promise<readonly JobState[]> {
  if (!kept) return jobs;
  const options = { transport, clock, timeoutMs, signal };
  const failedFirst = jobs.toSorted((a, b) => Number(b.outcome === "failed") - Number(a.outcome === "failed"));
  const findings = failedFirst.flatMap(({ finding }) => finding ?? []);
  const running = jobs
    .filter(({ outcome, finding }) => !outcome && !finding?.log)
    .slice(0, MAX_PRINTED_LOGS)
    .map(({ name, pods }): LogSubject & { name: string } => ({ name, object: { namespace }, ...runningLogIn(pods) }));
  const [read, readRunning] = await Promise.all([withLogs(findings, options), withLogs(running, options)]);
  const explained = read.map((finding): Finding => (finding.noLog ? kept.explain(finding) : finding));
  const shown = new Map(withLinesOf(explained, MAX_PRINTED_LOGS).map((finding) => [finding.object.uid, finding]));
  return jobs.map((state) => ({
    ...state,
    finding: state.finding && shown.get(state.finding.object.uid),
    log: readRunning.find(({ name }) => name === state.name)?.log,
  }));
}
