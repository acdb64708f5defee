// Reports a started Job that needs a pod, but isn't getting one.
//
// Having no pod is often normal: after a failure, the Job controller backs off for up to ten minutes. So the age counts
// from the latest time at which a pod could have been due (`podDueSince`). We only blame the Job controller if we can
// read the Job's events, and they show no attempt to create a pod.
import { oneLine } from "../../library/base/index.ts";
import { type DeepReadonly, isFinishedPod, type Job } from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import {
  attemptsFrom,
  type ClusterView,
  createAttempts,
  endOf,
  hasEmptyStatus,
  lastRejectionOf,
  MAX_BACKOFF_MS,
  mayHaveLostFailure,
  type PodRejection,
  rejectionLine,
  startedSince,
  stepsForCause,
  unnoticedPods,
} from "../../cluster/objects/index.ts";
import {
  afterSince,
  controllerCause,
  controllerSteps,
  criticalAfter,
  lastSeen,
  latestOf,
  nameOf,
  quoted,
  type RawFinding,
  readEvents,
  type Since,
  warningAfter,
} from "../../cluster/findings/index.ts";

/** How long a pod may be overdue, on top of any backoff. */
const GRACE_MS = 10 * 60_000;

export const noPods: Check<Job> = {
  id: "no-pods",
  title: "Job has no pods",
  description: "The Job has started, but its controller isn't creating pods.",
  detects: "The Job has started and needs pods, but has none, and no recent event shows an attempt to create one.",
  healthyCase:
    "The Job controller waits up to ten minutes after a failed pod. The finding's age is measured from the end of this backoff.",
  explanation:
    "The Job controller may be waiting for a pod that it believes it has created, be stuck in a reconcile, or not be running at all.",
  remedy: [
    "Check that kube-controller-manager has a leader that renews its lease, and search its log for this Job.",
    "Change the Job, for example by adding an annotation. The Job controller then reconciles it.",
    "If other Jobs aren't making progress either, restart kube-controller-manager.",
  ],
  thresholds: criticalAfter(GRACE_MS),
  severity:
    "critical after 10m. `PodsNotCreated` is only a warning, because the Job controller may not be at fault. This reason applies if Stalewatch can't see the Job's events, or if the last attempt to create a pod failed over 15m ago with an error such as a timeout",
  sources: ["https://github.com/kubernetes/kubernetes/issues/78796"],
  reasons: { NoCreateAttempt: "the Job controller does not create its pods", PodsNotCreated: "it has no pods" },
  startsAt(job, cluster, now) {
    const from = attemptsFrom(job, cluster);
    return from === undefined || now < from ? from : podDueSince(job, cluster, now)?.sinceMs;
  },
  evaluate(job, cluster, now) {
    const rejection = lastRejectionOf(job, cluster, now);
    if (rejection && (needsPods(job) || hasEmptyStatus(job))) return afterRejection(job, rejection);
    const since = podDueSince(job, cluster, now);
    if (!since || since.sinceMs > now) return undefined;
    const attempts = createAttempts(job, cluster, now);
    const pods = cluster.podsOf(job.metadata.uid);
    const { startTime = "", succeeded = 0, failed = 0 } = job.status;
    return {
      reason: attempts ? "NoCreateAttempt" : "PodsNotCreated",
      ...since,
      message: attempts
        ? "The Job needs a pod, but no event shows an attempt to create one"
        : "The Job needs a pod but has none, and its events are unknown",
      evidence: [
        `${nameOf("Job", job)}: startTime ${oneLine(startTime)}, active 0, succeeded ${succeeded} of ${job.spec.completions ?? "any"}, failed ${failed}, ${pods.length} finished pods`,
      ],
      next: [...controllerSteps, readEvents("Job", job)],
      // If the events are not known, a quota or a webhook may reject the pods.
      ...(attempts ? { cause: controllerCause.job } : { thresholds: warningAfter(GRACE_MS) }),
    };
  },
};

/**
 * Reports a Job whose last attempt to create a pod failed. This is only a warning, because events are dropped under
 * load, so the lack of a newer one doesn't prove that the Job controller has stopped.
 */
function afterRejection(job: DeepReadonly<Job>, rejection: PodRejection): RawFinding {
  return {
    reason: "PodsNotCreated",
    ...rejection.last,
    message: `The Job has no pods, and no event shows a retry since the last attempt failed: ${quoted(rejection.words || rejection.text)}`,
    evidence: [rejectionLine(rejection)],
    next: [...stepsForCause({ reason: "FailedCreate", message: rejection.text }, { job }), ...controllerSteps],
    thresholds: warningAfter(GRACE_MS),
  };
}

/** Returns the time by which the Job controller should have created a pod. During backoff, this time is in the future. */
function podDueSince(job: DeepReadonly<Job>, cluster: ClusterView, now: number): Since | undefined {
  const from = attemptsFrom(job, cluster);
  if (from === undefined || now < from || !needsPods(job) || unnoticedPods(job, cluster).length > 0) return undefined;
  if (job.status.terminating && !cluster.knowsPodsOf(job.metadata.uid)) return undefined;
  const finished = cluster.podsOf(job.metadata.uid).filter(isFinishedPod);
  return latestOf(
    startedSince(job),
    ...(createAttempts(job, cluster, now) ?? []).map(lastSeen),
    ...finished.map((pod) => afterSince(endOf(pod), MAX_BACKOFF_MS, "10m of backoff")),
    mayHaveLostFailure(job, cluster) ? observedBackoffEnd(job, cluster, now) : undefined,
  );
}

/**
 * Returns the latest time at which the backoff can end if a pod failed without our seeing it. That failure would have
 * changed the Job's resourceVersion, so we count from when we first saw the current one.
 */
function observedBackoffEnd(job: DeepReadonly<Job>, cluster: ClusterView, now: number): Since {
  const changed = cluster.unchangedSince(job, "no pods", job.metadata.resourceVersion, now);
  return { ...changed, sinceMs: changed.sinceMs + MAX_BACKOFF_MS };
}

/** The Job has started, its finished pods are counted, and more pods must succeed. */
function needsPods({ spec, status }: DeepReadonly<Job>): boolean {
  const { completions = 1, parallelism = 1 } = spec;
  const { startTime, succeeded = 0, uncountedTerminatedPods: uncounted } = status;
  const isCounting = (uncounted?.succeeded?.length ?? 0) + (uncounted?.failed?.length ?? 0) > 0;
  return startTime !== undefined && !isCounting && parallelism > 0 && succeeded < completions;
}
