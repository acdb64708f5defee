// Reports a Job whose status disagrees with its pods, which points at the Job controller.
//
// If the only pod succeeded two minutes ago and the status still says `active: 1`, the controller is down or has missed
// the change. A finished pod tells us when the mismatch began. A deleted one doesn't, so we count from when we first
// saw the mismatch, and start over whenever the Job is updated.
import { oneLine, pluralize } from "../../library/base/index.ts";
import type { DeepReadonly, Job } from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import {
  byPodName,
  type ClusterView,
  endOf,
  hasUnfinishedPods,
  isFinishing,
  isTerminating,
  listPods,
  unnoticedPods,
} from "../../cluster/objects/index.ts";
import {
  controllerCause,
  controllerSteps,
  criticalAfter,
  firstLines,
  latestOf,
  nameOf,
  type Since,
} from "../../cluster/findings/index.ts";

/**
 * How long the finding stays pending with `spec.manualSelector`. Such pods may not be cached, and are then only listed
 * once a minute.
 */
const LOOKED_UP_PODS_MS = 5 * 60_000;

export const staleStatus: Check<Job> = {
  id: "stale-status",
  title: "Job status is out of date",
  description: "The Job's status still counts pods that have finished or been deleted.",
  detects: "The status counts active or terminating pods that have finished or no longer exist.",
  healthyCase:
    "The Job controller batches pod changes for about a second before it updates the status. It also never counts failures that `podFailurePolicy` ignores.",
  explanation:
    "The Job controller is down, has a stale cache, or has missed a pod change. Until it reconciles the Job, the Job neither finishes nor gets a new pod.",
  remedy: [
    "Check that kube-controller-manager has a leader, and see whether its Job and pod caches are stale (`stalewatch lag`).",
    "Change the Job, for example by adding an annotation. The Job controller then reconciles it.",
    "If other Jobs aren't making progress either, restart kube-controller-manager.",
  ],
  thresholds: criticalAfter(60_000),
  severity: "critical after 1m, or after 5m with `spec.manualSelector`",
  sources: [
    "https://github.com/ministryofjustice/cloud-platform/issues/8442",
    "https://github.com/kubernetes/kubernetes/issues/80397",
    "https://github.com/kubernetes/kubernetes/issues/125089",
    "https://github.com/kubernetes/kubernetes/issues/128358",
  ],
  reasons: {
    PodsFinished: "its status counts pods that have finished",
    PodsDeleted: "its status counts pods that no longer exist",
    TerminatingPodsDeleted: "its status counts terminating pods that no longer exist",
  },
  evaluate(job, cluster, now) {
    if (isFinishing(job) || !cluster.knowsPodsOf(job.metadata.uid)) return undefined;
    const mismatch =
      (hasUnfinishedPods(job, cluster) ? undefined : checkActive(job, cluster, now)) ??
      checkTerminating(job, cluster, now);
    if (!mismatch) return undefined;
    const { pods = [], ...finding } = mismatch;
    const { active = 0, succeeded = 0, failed = 0, terminating = 0 } = job.status;
    return {
      ...finding,
      evidence: [
        `${nameOf("Job", job)}: active ${active}, succeeded ${succeeded}, failed ${failed}, terminating ${terminating}`,
        ...firstLines(pods),
      ],
      next: [listPods(job, "Compare the pods with the Job's status."), ...controllerSteps],
      cause: controllerCause.job,
      ...(job.spec.manualSelector && { pendingUntilMs: finding.sinceMs + LOOKED_UP_PODS_MS }),
    };
  },
};

interface PodCountMismatch extends Since {
  readonly reason: string;
  readonly message: string;
  /** Lines of evidence. */
  readonly pods?: readonly string[];
}

function checkActive(job: DeepReadonly<Job>, cluster: ClusterView, now: number): PodCountMismatch | undefined {
  const finished = unnoticedPods(job, cluster).toSorted(byPodName);
  if (finished.length > 0) {
    const since = latestOf(...finished.map(endOf));
    const message = `The status does not include ${pluralize(finished.length, "finished pod")}`;
    const pods = finished.map((pod) => `${nameOf("Pod", pod)}: ${oneLine(pod.status.phase ?? "")}`);
    return since && { reason: "PodsFinished", ...since, message, pods };
  }
  const { active = 0 } = job.status;
  if (active === 0) return undefined;
  return {
    reason: "PodsDeleted",
    // The API has no time for deleted pods. Any update of the Job restarts the age.
    ...cluster.unchangedSince(job, "pods gone", `${job.metadata.resourceVersion} ${active}`, now),
    message: `The status counts ${pluralize(active, "active pod")}, but none exists`,
  };
}

function checkTerminating(job: DeepReadonly<Job>, cluster: ClusterView, now: number): PodCountMismatch | undefined {
  const { terminating = 0 } = job.status;
  if (terminating === 0) return undefined;
  const existing = cluster.podsOf(job.metadata.uid).filter(isTerminating).length;
  if (existing >= terminating) return undefined;
  return {
    reason: "TerminatingPodsDeleted",
    ...cluster.unchangedSince(job, "terminating pods gone", `${job.metadata.resourceVersion} ${existing}`, now),
    message: `The status counts ${pluralize(terminating, "terminating pod")}, but ${existing || "none"} exist${existing > 1 ? "" : "s"}`,
  };
}
