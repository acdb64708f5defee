// Reports a Job that keeps failing and retrying without reaching its `backoffLimit`.
//
// A container that exits with code 1 every minute shows up in one of two ways. With `restartPolicy: OnFailure`, one
// pod's restart count grows (`findCrashingContainer`). With `Never`, failed pods pile up (`findFailingPods`). We look
// for both, and report the worse. The first failures only give a pending finding, `Retrying`. A finding ends at its
// `untilMs`, once the next attempt has run long enough to count as recovered (see `recoveredAt`).
import { compareText, oneLine } from "../../library/base/index.ts";
import type { DeepReadonly, Job } from "../../library/kube/index.ts";
import {
  bySinceAndPod,
  firstLines,
  KEEP_NEXT_LOG,
  nameOf,
  type RawFinding,
  readEvents,
  readLog,
  pickSince,
  warningAfter,
} from "../../cluster/findings/index.ts";
import {
  type ClusterView,
  describePodFailure,
  explainExit,
  isDeleting,
  ownerByPattern,
  podStart,
  removedLast,
  type RestartingContainer,
  restartingContainers,
  type PodRetries,
  retriesByIndex,
  retriesOf,
  startedSince,
  exitEventMessage,
} from "../../cluster/objects/index.ts";
import type { Check } from "../definition.ts";
import { warnOfFailedPods, warnOfRestarts } from "./early-warning.ts";

/** Up to this many failures or restarts are normal. */
const MAX_FAILURES = 5;

/** A `backoffLimit` this high will never be reached in practice. */
const UNREACHABLE_LIMIT = 1_000_000;

/**
 * How long a crash explains a container that isn't running again, unless it's already a loop. The kubelet waits at most
 * five minutes before a restart, so a longer wait has another cause.
 */
const RESTARTED_AFTER_MS = 10 * 60_000;

/** The same work will need the same memory next time, so it takes fewer OOM kills to prove a loop. */
const MAX_OOM_KILLS = 2;

const RETRYING: Pick<RawFinding, "reason" | "pendingUntilMs"> = {
  reason: "Retrying",
  pendingUntilMs: Number.POSITIVE_INFINITY,
};

export const crashLoop: Check<Job> = {
  id: "crash-loop",
  title: "Job keeps crashing",
  description: "Containers or pods keep failing without reaching `backoffLimit`.",
  detects:
    "One of three cases. (1) A container or a native sidecar still crashes after more than 5 restarts, or after " +
    "more than 2 if it last ran out of memory. (2) More than 5 times `parallelism` pods have failed since a pod " +
    "last succeeded, or more than 5 pods of one index have failed. Failures that a `podFailurePolicy` ignores " +
    "count too. (3) The Job is about to fail: its failures since the last success exceed both half of " +
    "`backoffLimit` and twice the number of parallel pods, or its OOM kills exceed the number of parallel pods. " +
    "For example, a Job with one pod and `backoffLimit: 6` is about to fail after 4 failures or 2 OOM kills. After " +
    "the first failure, the finding stays pending with the reason `Retrying` until one of these cases applies.",
  healthyCase:
    "A later pod has succeeded. Or the new attempt has run for at least ten minutes, and at least twice as long " +
    "as the attempt that failed.",
  explanation:
    "The container fails and restarts over and over. With `restartPolicy: OnFailure`, restarts count toward `backoffLimit`, but a high limit or a replaced pod lets the Job continue for hours or forever.",
  remedy: [
    "Read the log from the last crash.",
    "Fix the image or the pod template where the Job is defined, and delete this Job.",
    "Set a `backoffLimit` and an `activeDeadlineSeconds` so that the Job eventually fails.",
  ],
  alertsAs: "job-failed",
  alertState: "is failing",
  thresholds: warningAfter(30 * 60_000),
  severity:
    "warning after 30m. A Job that is about to fail gets the warning immediately, unless you have set a threshold for " +
    "that Job. If `backoffLimit` is below 10, this early warning doesn't trigger an alert for the first 30m",
  sources: [
    "https://github.com/kubernetes/kubernetes/issues/54870",
    "https://github.com/kubevela/terraform-controller/pull/94",
  ],
  reasons: {
    CrashLoop: "its container keeps crashing",
    PodsFailing: "its pods keep failing",
    FailuresIgnored: "its pods keep failing, and its podFailurePolicy ignores the failures",
    Retrying: "it failed and is being retried",
  },
  kubectlReasons: ["CrashLoopBackOff", "BackOff", "Error", "OOMKilled", "RunContainerError", "StartError", "Evicted"],
  evaluate(job, cluster, now) {
    const finding = chooseWorstRetries(job, cluster, now);
    return finding && { ...finding, ...ownerByPattern(job) };
  },
};

function chooseWorstRetries(job: DeepReadonly<Job>, cluster: ClusterView, now: number): RawFinding | undefined {
  const containerFinding = findCrashingContainer(job, cluster, now);
  if (containerFinding?.reason === "CrashLoop") return containerFinding;
  const podFinding = findFailingPods(job, cluster, now);
  if (!podFinding || !containerFinding) return podFinding ?? containerFinding;
  return podFinding.reason !== RETRYING.reason || podFinding.earlyWarning ? podFinding : containerFinding;
}

function findCrashingContainer(job: DeepReadonly<Job>, cluster: ClusterView, now: number): RawFinding | undefined {
  const crashing = cluster
    .podsOf(job.metadata.uid)
    .flatMap(restartingContainers)
    .flatMap((run) => {
      const since = run.restarts + Number(!run.previous) > 1 ? podStart(run.pod) : (run.ended ?? podStart(run.pod));
      return since && now < computeCrashExpiry(run) ? { ...run, ...since } : [];
    })
    .toSorted(
      (a, b) =>
        Number(isLoop(b)) - Number(isLoop(a)) ||
        removedLast(a.exit, b.exit) ||
        bySinceAndPod(a, b) ||
        mostRestartsFirst(a, b),
    );
  const [first] = crashing;
  if (!first) return undefined;
  const { what, ...steps } = explainExit(first, exitEventMessage(first, cluster));
  const name = oneLine(first.container);
  const message =
    first.restarts > 1
      ? `Container ${name} keeps crashing, with ${first.restarts} restarts${first.exit.exitCode ? `: it ${what}` : ""}`
      : `Container ${name} ${first.exit.exitCode ? what : "has ended"}, and is being restarted`;
  return {
    ...(isLoop(first) ? { reason: "CrashLoop" } : RETRYING),
    ...pickSince(first),
    untilMs: crashing.reduce((ms, run) => Math.min(ms, computeCrashExpiry(run)), Number.POSITIVE_INFINITY),
    message,
    sharedText: `${name} ${what}`,
    ...warnOfRestarts(job, crashing, message),
    pods: crashing.map(({ pod }) => pod),
    evidence: firstLines(crashing.map(restartLine)),
    ...steps,
  };
}

function isLoop({ restarts, exit }: RestartingContainer): boolean {
  return restarts > (exit.reason === "OOMKilled" ? MAX_OOM_KILLS : MAX_FAILURES);
}

function computeCrashExpiry(run: RestartingContainer): number {
  if (run.recoveredMs !== undefined) return run.recoveredMs;
  return isLoop(run)
    ? Number.POSITIVE_INFINITY
    : (run.ended?.sinceMs ?? podStart(run.pod)?.sinceMs ?? 0) + RESTARTED_AFTER_MS;
}

function mostRestartsFirst(a: RestartingContainer, b: RestartingContainer): number {
  return b.restarts - a.restarts || compareText(a.container, b.container);
}

function restartLine({ pod, container, restarts, exit }: RestartingContainer): string {
  return `${nameOf("Pod", pod)}: container ${oneLine(container)}, ${restarts} restarts, last exit code ${exit.exitCode} ${exit.reason}`;
}

/** Reports repeated pod failures. A single index is only reported if the failures of the Job as a whole look normal. */
function findFailingPods(job: DeepReadonly<Job>, cluster: ClusterView, now: number): RawFinding | undefined {
  const pods = cluster.podsOf(job.metadata.uid);
  const jobFinding = retryFinding(job, retriesOf(job, pods), cluster, now);
  if (jobFinding && (jobFinding.reason !== RETRYING.reason || jobFinding.earlyWarning)) return jobFinding;
  const indexRetries = retriesByIndex(job, pods, MAX_FAILURES).find(({ untilMs }) => now < untilMs);
  return indexRetries ? retryFinding(job, indexRetries, cluster, now) : jobFinding;
}

function retryFinding(
  job: DeepReadonly<Job>,
  retries: PodRetries | undefined,
  cluster: ClusterView,
  now: number,
): RawFinding | undefined {
  const { failed = 0, succeeded = 0 } = job.status;
  const endless = findEndlessFailures(job, cluster);
  const failure = retries && now < retries.untilMs ? describePodFailure(retries.pod, job, cluster) : undefined;
  if (!retries || !failure) return endless;
  const { message: why, ...steps } = failure;
  const first = { sinceMs: retries.firstMs, sinceSource: "end of the first failed pod" };
  const indexClause = retries.index === undefined ? "" : ` for index ${retries.index}`;
  const ignored = retries.areIgnored ? ", which the podFailurePolicy ignores" : "";
  const message = `${retries.failed === 1 ? "1 pod has" : `${retries.failed} pods have`} failed${indexClause}${ignored}: ${why}`;
  return {
    ...steps,
    ...chooseRetryReason(job, retries, endless !== undefined),
    ...(succeeded === 0 && retries.failed > 1 ? (startedSince(job) ?? first) : first),
    ...(endless && pickSince(endless)),
    untilMs: retries.untilMs,
    message,
    sharedText: why,
    ...warnOfFailedPods(job, retries, message),
    evidence: [
      `${nameOf("Job", job)}: failed ${failed}, succeeded ${succeeded}, backoffLimit ${job.spec.backoffLimit ?? "not set"}`,
    ],
  };
}

function chooseRetryReason({ spec }: DeepReadonly<Job>, retries: PodRetries, isEndless: boolean): typeof RETRYING {
  const pods = retries.index === undefined ? (spec.parallelism ?? 1) : 1;
  if (!isEndless && retries.failed <= MAX_FAILURES * pods) return RETRYING;
  return { reason: retries.areIgnored ? "FailuresIgnored" : "PodsFailing" };
}

/**
 * Reports a failing Job with an unreachable `backoffLimit`. Counts the failures in its status, because the pods may
 * have been deleted.
 */
function findEndlessFailures(job: DeepReadonly<Job>, cluster: ClusterView): RawFinding | undefined {
  const { backoffLimit = 0, backoffLimitPerIndex } = job.spec;
  const { failed = 0 } = job.status;
  const isEndless = backoffLimit >= UNREACHABLE_LIMIT && backoffLimitPerIndex === undefined;
  const since = isEndless && failed > MAX_FAILURES && !hasSucceededPod(job, cluster) ? startedSince(job) : undefined;
  if (!since) return undefined;
  return {
    reason: "PodsFailing",
    ...since,
    message: `No pod has succeeded, ${failed} pods have failed, and backoffLimit is ${backoffLimit}`,
    sharedText: `backoffLimit is ${backoffLimit}`,
    evidence: [`${nameOf("Job", job)}: failed ${failed}, succeeded 0`],
    next: [readLog(job), readEvents("Job", job), KEEP_NEXT_LOG],
  };
}

/**
 * Also counts a successful pod that isn't in the status yet, unless it's being deleted. A deleted pod can count as a
 * failure even if it exits with 0.
 */
function hasSucceededPod(job: DeepReadonly<Job>, cluster: ClusterView): boolean {
  const { succeeded = 0, uncountedTerminatedPods: uncounted } = job.status;
  if (succeeded > 0 || (uncounted?.succeeded?.length ?? 0) > 0) return true;
  return cluster.podsOf(job.metadata.uid).some((pod) => pod.status.phase === "Succeeded" && !isDeleting(pod));
}
