import { oneLine } from "../../library/base/index.ts";
import { type DeepReadonly, isFinishedJob, type Job } from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import {
  afterSince,
  controllerCause,
  controllerSteps,
  criticalAfter,
  nameOf,
  rfc3339,
  type Since,
  sinceOf,
} from "../../cluster/findings/index.ts";
import { inGraceUntil, isFinishing, isSuspended } from "../../cluster/objects/index.ts";

export const deadlineIgnored: Check<Job> = {
  id: "deadline-ignored",
  title: "Job runs past its deadline",
  description: "The Job is still running after its `activeDeadlineSeconds`.",
  detects: "`startTime` plus `activeDeadlineSeconds` is in the past, but the Job is neither failed nor failing.",
  healthyCase: "The Job is suspended, or its pods are within their grace period.",
  explanation:
    "The Job controller enforces the deadline with an in-memory timer. If it has lost the timer or is down, the Job continues.",
  remedy: [
    "Check that kube-controller-manager has a leader that renews its lease.",
    "Change the Job, for example by adding an annotation. The Job controller then checks the deadline.",
    "Delete the Job if it must stop immediately.",
  ],
  thresholds: criticalAfter(2 * 60_000),
  sources: [
    "https://github.com/kubernetes/kubernetes/issues/32149",
    "https://github.com/kubernetes/kubernetes/issues/62134",
    "https://github.com/kubernetes/kubernetes/issues/105572",
    "https://github.com/kubernetes/kubernetes/issues/110239",
  ],
  reasons: { DeadlineNotEnforced: "it is still running after its deadline" },
  startsAt(job, cluster, now) {
    const deadline = deadlineOf(job)?.sinceMs;
    return deadline === undefined || now < deadline ? deadline : inGraceUntil(cluster.podsOf(job.metadata.uid), now);
  },
  evaluate(job, cluster, now) {
    const pods = cluster.podsOf(job.metadata.uid);
    const deadline = deadlineOf(job);
    if (!deadline || now < deadline.sinceMs || isFinishedJob(job) || isFinishing(job)) return undefined;
    if (inGraceUntil(pods, now) !== undefined) return undefined;
    const { startTime = "", active = 0 } = job.status;
    const { activeDeadlineSeconds } = job.spec;
    return {
      reason: "DeadlineNotEnforced",
      ...deadline,
      message: `The deadline was at ${rfc3339(deadline.sinceMs)}, but the Job controller has not stopped the Job`,
      evidence: [
        `${nameOf("Job", job)}: startTime ${oneLine(startTime)}, activeDeadlineSeconds ${activeDeadlineSeconds}, active ${active}, ${pods.length} pods`,
      ],
      next: controllerSteps,
      cause: controllerCause.job,
    };
  },
};

/** Returns when the deadline expires. Undefined while suspended: the Job controller sets startTime again when the Job resumes. */
function deadlineOf(job: DeepReadonly<Job>): Since | undefined {
  const { activeDeadlineSeconds } = job.spec;
  if (activeDeadlineSeconds === undefined || isSuspended(job)) return undefined;
  const started = sinceOf(job.status.startTime, "Job status.startTime");
  return afterSince(started, activeDeadlineSeconds * 1_000, "spec.activeDeadlineSeconds");
}
