import type { Job } from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import { controllerCause, controllerSteps, criticalAfter, nameOf, readEvents } from "../../cluster/findings/index.ts";
import {
  createdSince,
  hasEmptyStatus,
  isManagedElsewhere,
  isSuspended,
  lastRejectionOf,
} from "../../cluster/objects/index.ts";

export const jobIgnored: Check<Job> = {
  id: "job-ignored",
  title: "Job has not started",
  description: "The Job controller has not started the Job: its status is empty.",
  detects: "The Job's status is empty, and it has no pods.",
  healthyCase: "The Job is less than a minute old, is suspended, or has another controller in `spec.managedBy`.",
  explanation:
    "The Job controller sets `status.startTime` when it first reconciles a Job. If the status stays empty, kube-controller-manager is down, has no leader, or has a long work queue.",
  remedy: [
    "Check that kube-controller-manager has a leader that renews its lease.",
    "Search its log for Job controller errors.",
    'If only some Jobs are affected, compare `workqueue_depth{name="job"}` with its usual value.',
  ],
  thresholds: criticalAfter(60_000),
  sources: [
    "https://github.com/kubernetes/kubernetes/issues/126510",
    "https://github.com/kubernetes/kubernetes/issues/80397",
    "https://github.com/ministryofjustice/cloud-platform/issues/1086",
    "https://github.com/hjacobs/kube-job-cleaner/pull/9",
  ],
  reasons: { StatusEmpty: "the Job controller has not started it" },
  evaluate(job, cluster, now) {
    const pods = cluster.podsOf(job.metadata.uid);
    const since = createdSince(job);
    if (!since || !hasEmptyStatus(job) || pods.length > 0 || isSuspended(job) || isManagedElsewhere(job)) {
      return undefined;
    }
    // Older Job controllers leave the status empty while the pods are rejected.
    if (lastRejectionOf(job, cluster, now)) return undefined;
    return {
      reason: "StatusEmpty",
      ...since,
      message: "The Job controller has never updated the Job's status",
      evidence: [`${nameOf("Job", job)}: status {}, 0 pods`],
      next: [...controllerSteps, readEvents("Job", job)],
      cause: controllerCause.job,
    };
  },
};
