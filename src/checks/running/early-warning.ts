// Lets `crash-loop` warn before its threshold when a Job is about to fail.
//
// Suppose that a container with `restartPolicy: OnFailure` crashes right after every start. The Job may use up its
// `backoffLimit` before the threshold is reached, and its pod is then deleted, along with the log. So we warn once more
// than half of the retries are gone, or after repeated OOM kills.
import type { DeepReadonly, Job } from "../../library/kube/index.ts";
import type { RawFinding } from "../../cluster/findings/index.ts";
import type { RestartingContainer, PodRetries } from "../../cluster/objects/index.ts";

type EarlyWarning = Pick<RawFinding, "earlyWarning">;

/** How many failures and OOM kills per parallel pod are tolerated without an early warning. */
const NORMAL_FAILURES = 2;
const NORMAL_OOM_KILLS = 1;

/**
 * With a `backoffLimit` below this, the retry delays only add up to minutes, so the warning is marked as `endsSoon`.
 */
const LASTING_LIMIT = 10;

/** Warns of restarts near `backoffLimit`, or of repeated OOM kills. Restarts count only with `restartPolicy: OnFailure`. */
export function warnOfRestarts(
  job: DeepReadonly<Job>,
  crashing: readonly RestartingContainer[],
  message: string,
): EarlyWarning {
  const counted = crashing.filter(({ pod }) => pod.spec.restartPolicy === "OnFailure");
  const reason = "CrashLoop";
  if (isNearLimit(job, countFailures(counted))) {
    const end = `after ${job.spec.backoffLimit} restarts, the Job will fail and its pod will be deleted`;
    return warning(job, reason, `${message}; ${end}`);
  }
  const outOfMemory = countFailures(counted.filter(({ exit }) => exit.reason === "OOMKilled"));
  return lacksMemory(job, outOfMemory) ? warning(job, reason, message) : {};
}

/** The same for failed pods. Failures that a `podFailurePolicy` ignores do not count, as in the Job's status. */
export function warnOfFailedPods(job: DeepReadonly<Job>, retries: PodRetries, message: string): EarlyWarning {
  if (retries.areIgnored) return {};
  const counted = Math.min(retries.failed, job.status.failed ?? 0);
  const reason = "PodsFailing";
  if (isNearLimit(job, counted)) {
    return warning(job, reason, `${message}; backoffLimit is ${job.spec.backoffLimit}`);
  }
  return lacksMemory(job, Math.min(retries.outOfMemory, counted)) ? warning(job, reason, message) : {};
}

function warning(
  { spec: { backoffLimit = LASTING_LIMIT } }: DeepReadonly<Job>,
  reason: string,
  message: string,
): EarlyWarning {
  return { earlyWarning: { reason, message, ...(backoffLimit < LASTING_LIMIT && { endsSoon: true }) } };
}

/** Counts the restarts, plus one for each container that has failed and isn't running again yet. */
function countFailures(containers: readonly RestartingContainer[]): number {
  return containers.reduce((sum, { restarts, recoveredMs }) => sum + restarts + Number(recoveredMs === undefined), 0);
}

function isNearLimit(job: DeepReadonly<Job>, failures: number): boolean {
  const { backoffLimit = Number.POSITIVE_INFINITY } = job.spec;
  return failures > NORMAL_FAILURES * parallelPodsOf(job) && failures > backoffLimit / 2;
}

function lacksMemory(job: DeepReadonly<Job>, kills: number): boolean {
  return kills > NORMAL_OOM_KILLS * parallelPodsOf(job);
}

function parallelPodsOf({ spec: { parallelism = 1, completions = parallelism } }: DeepReadonly<Job>): number {
  return Math.max(1, Math.min(parallelism, completions));
}
