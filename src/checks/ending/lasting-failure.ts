// Keeps the finding of a failed Job although a later run has succeeded, if the record shows that the work still isn't getting done.
import type { DeepReadonly, Job } from "../../library/kube/index.ts";
import type { RawFinding } from "../../cluster/findings/index.ts";
import {
  type ClusterView,
  cronJobOf,
  type FinishedRun,
  graceByRecord,
  graceBySchedule,
  type LastingFailure,
  presentFacts,
  type RecordOfRuns,
  STOPPED_AFTER_MS,
} from "../../cluster/objects/index.ts";

/** The record that decides about the alert. Unlike that of the finding, it includes Jobs that only seem to do the same work. */
export function recordOfWork(job: DeepReadonly<Job>, cluster: ClusterView): RecordOfRuns {
  return cluster.recordOf(job, cluster.workloadOf(job).key);
}

type LastingWithWait = LastingFailure & Pick<RawFinding, "alertsFromMs" | "untilMs">;

/** Returns why later successes don't make up for this failure: its input keeps failing, or frequent work mostly does. */
export function findLasting(
  job: DeepReadonly<Job>,
  run: FinishedRun,
  cluster: ClusterView,
  now: number,
): LastingWithWait | undefined {
  const record = recordOfWork(job, cluster);
  const ofInput = record.failureOfInput(run);
  const lasting = ofInput ?? record.spellOfFailures(run);
  if (!lasting) return undefined;
  const cronJob = cronJobOf(job, cluster);
  const graceMs = cronJob
    ? graceBySchedule(presentFacts(cronJob, cluster, now), run.createdMs)
    : graceByRecord(job, record);
  if (ofInput) return { ...lasting, alertsFromMs: lasting.sinceMs + (graceMs ?? 0) };
  // Rare work alerts at each failure, so its successes hide nothing.
  if (graceMs === undefined) return undefined;
  const alertsFromMs = lasting.sinceMs + graceMs;
  const last = record.recent.at(-1) ?? run;
  if (last.hasFailed) return { ...lasting, alertsFromMs };
  // The failures ended within the grace, so don't alert while the successes add up.
  if (run.endMs < alertsFromMs) return undefined;
  const untilMs = last.endMs + STOPPED_AFTER_MS;
  return now < untilMs ? { ...lasting, alertsFromMs, untilMs } : undefined;
}

export function describeLasting(
  { summary, ...times }: LastingWithWait,
  { message }: Pick<RawFinding, "message">,
): Partial<RawFinding> {
  return {
    ...times,
    sinceSource: "condition Failed of the first failed run",
    keepsFailing: true,
    sharedText: message,
    message: `${message.replace(/\.$/, "")}. ${summary}`,
  };
}
