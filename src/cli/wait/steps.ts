// Describes where a Job is in one line, such as "waiting for a node" or "running (2 of 5 completions)".
//
// progress.ts prints a line whenever this text changes. So it must not contain anything that changes by itself, such as
// a running age, or a Job that's merely waiting would flood the CI log.
import { pluralize } from "../../library/base/index.ts";
import type { DeepReadonly, Job, Pod } from "../../library/kube/index.ts";
import { type ContainerLog, type Finding, withLogLine } from "../../cluster/findings/index.ts";
import { masked } from "../../formats/mask/index.ts";
import {
  conditionOf,
  finishedSince,
  isDeleting,
  isSuspended,
  type WaitingPod,
  waitingPods,
} from "../../cluster/objects/index.ts";
import { formatAge } from "../output.ts";
import type { AwaitedJob } from "./awaited-jobs.ts";
import { isNews, needsPerson } from "./problems.ts";

/** An awaited Job at one moment. */
export interface JobState extends AwaitedJob {
  readonly pods: readonly DeepReadonly<Pod>[];
  readonly finding: Finding | undefined;
  /** How long we've been seeing this finding. */
  readonly seenSeconds: number;
  /** For `--logs`, if it has no finding. */
  readonly log?: ContainerLog | undefined;
  /** For `--logs`: the output of the last container that failed. */
  readonly failedLog?: ContainerLog | undefined;
  /** Who the Job belongs to, such as `release billing`, unless it's the command's own. */
  readonly otherParty?: string | undefined;
  /** Whether the Job or its pods may be stale or missing, because we can't read them. */
  readonly isUnread: boolean;
}

/** Whether it has not ended, and has a problem that only a person can fix. */
export function isStuckForGood({ outcome, finding, seenSeconds, isUnread }: JobState): boolean {
  return outcome === undefined && !isUnread && finding !== undefined && needsPerson(finding, seenSeconds);
}

/**
 * If a Job finished this long before we started, we print its age, because it may be an earlier Job with the same name.
 */
const OLD_RESULT_MS = 60_000;

/** Says where a Job is. The text changes only if the Job does. `startedAt` is wall time in milliseconds. */
export function stepOf(state: JobState, startedAt: number): string {
  const { job, outcome, finding, failedLog } = state;
  if (outcome === "deleted") return "deleted before it finished";
  if (outcome === "lost") return "deleted while it could not be watched: its result is unknown";
  if (!job) return "not created yet";
  if (outcome) return describeResult(job, outcome, startedAt);
  const step = `${describeProgress(job, state)}${countsOf(job)}`;
  if (finding && failedLog?.line) return `${step}: ${withLogLine(finding.message, failedLog.line)}`;
  return finding && isNews(finding) ? `${step}: ${finding.message}` : step;
}

function describeResult(job: DeepReadonly<Job>, outcome: string, startedAt: number): string {
  const ageMs = startedAt - (finishedSince(job)?.sinceMs ?? startedAt);
  const { reason, message } = conditionOf(job, "Failed") ?? {};
  const result = ageMs >= OLD_RESULT_MS ? `${outcome} ${formatAge(ageMs)} ago` : outcome;
  return [result, reason, message && masked(message)].filter(Boolean).join(": ");
}

/** These don't name the pod, so that a Job with many pods still prints few lines. */
const POD_STEPS: Readonly<Record<WaitingPod["step"], string>> = {
  ungated: "waiting for a scheduling gate",
  scheduled: "waiting for a node",
  reported: "waiting for the kubelet",
  sandbox: "starting its pod",
  initialized: "waiting for an init container",
  started: "starting its containers",
  finished: "finishing",
};

function describeProgress(job: DeepReadonly<Job>, { pods }: JobState): string {
  if (isDeleting(job)) return "being deleted";
  if (conditionOf(job, "FailureTarget")) return "failing";
  if (conditionOf(job, "SuccessCriteriaMet")) return "finishing";
  if (isSuspended(job)) return "suspended";
  const [waiting] = waitingPods(pods);
  if (waiting) return POD_STEPS[waiting.step];
  const { active = 0, ready = 0, failed = 0, succeeded = 0 } = job.status;
  if (ready > 0 || pods.some(({ status }) => status.phase === "Running")) return "running";
  if (pods.length + failed + succeeded > 0) return "no pod is running";
  return active > 0 ? "waiting for its pod" : "waiting for a pod to be created";
}

function countsOf({ spec: { completions = 1 }, status: { succeeded = 0, failed = 0 } }: DeepReadonly<Job>): string {
  const counts = [
    ...(completions > 1 ? [`${succeeded} of ${completions} completions`] : []),
    ...(failed > 0 ? [pluralize(failed, "failed pod")] : []),
  ];
  return counts.length > 0 ? ` (${counts.join(", ")})` : "";
}
