import { oneLine } from "../../library/base/index.ts";
import type { Job } from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import { controllerCause, controllerSteps, criticalAfter, nameOf, rfc3339 } from "../../cluster/findings/index.ts";
import { conditionOf, isDeleting, ttlExpiry } from "../../cluster/objects/index.ts";

export const ttlIgnored: Check<Job> = {
  id: "ttl-ignored",
  title: "Finished Job is not cleaned up",
  description: "A finished Job still exists after its `ttlSecondsAfterFinished`.",
  detects: "The Job's TTL has expired, and the Job has no `deletionTimestamp`.",
  healthyCase: "Two machines' clocks differ by a few seconds, or the Job was deleted but a finalizer is holding it.",
  explanation:
    "The TTL controller is down, has a long work queue, or is not allowed to delete the Job. Finished Jobs and their pods accumulate, which slows down everything that lists them.",
  remedy: [
    "Check that kube-controller-manager has a leader, and that its `ttl-after-finished-controller` is enabled.",
    "Check that no webhook or policy rejects the deletion.",
    "Delete the Job by hand.",
  ],
  isAboutCleanup: true,
  thresholds: criticalAfter(5 * 60_000),
  sources: ["https://github.com/kubeflow/trainer/issues/1533"],
  reasons: { TTLExpired: "it was not deleted after its TTL" },
  startsAt: (job) => ttlExpiry(job)?.sinceMs,
  evaluate(job, _, now) {
    const expiry = ttlExpiry(job);
    if (!expiry || now < expiry.sinceMs || isDeleting(job)) return undefined;
    const { type = "", lastTransitionTime = "" } = conditionOf(job, "Complete", "Failed") ?? {};
    return {
      reason: "TTLExpired",
      ...expiry,
      message: `The TTL expired at ${rfc3339(expiry.sinceMs)}, but the Job has not been deleted`,
      evidence: [
        `${nameOf("Job", job)}: ${type} since ${oneLine(lastTransitionTime)}, ttlSecondsAfterFinished ${job.spec.ttlSecondsAfterFinished}`,
      ],
      next: controllerSteps,
      cause: controllerCause.ttl,
    };
  },
};
