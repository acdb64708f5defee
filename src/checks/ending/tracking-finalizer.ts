import { oneLine, pluralize } from "../../library/base/index.ts";
import { controllerOf, type DeepReadonly, isFinishedPod, type Job, type Pod } from "../../library/kube/index.ts";
import type { Check, CheckInfo } from "../definition.ts";
import {
  changes,
  firstLines,
  latestOf,
  nameOf,
  printObject,
  type RawFinding,
  type Since,
  sinceOf,
  warningAfter,
} from "../../cluster/findings/index.ts";
import {
  byPodName,
  endOf,
  finishedSince,
  inGraceUntil,
  isDeleting,
  isTracked,
  TRACKING_FINALIZER,
} from "../../cluster/objects/index.ts";

const info: CheckInfo = {
  id: "tracking-finalizer",
  title: "Pod keeps its Job finalizer",
  description: `A pod keeps the finalizer \`${TRACKING_FINALIZER}\` after its Job has finished or been deleted.`,
  detects: "A finished or deleted pod has the finalizer, and its Job has finished or no longer exists.",
  healthyCase: "The Job finished seconds ago, and the Job controller is removing the finalizers.",
  explanation:
    "Only the Job controller removes this finalizer, and it no longer watches the pod. The pod cannot be deleted: it keeps its name, counts toward the `count/pods` quota, and blocks the deletion of its namespace.",
  remedy: [
    "Check that kube-controller-manager has a leader, and that no webhook or policy rejects its pod updates.",
    "Remove the finalizer by hand. It serves no purpose once the Job has finished.",
  ],
  isAboutCleanup: true,
  thresholds: warningAfter(5 * 60_000),
  sources: [
    "https://github.com/kubernetes/kubernetes/issues/109429",
    "https://github.com/kubernetes/kubernetes/issues/121828",
    "https://github.com/kubernetes/kubernetes/issues/108297",
    "https://github.com/kubernetes/kubernetes/issues/114366",
    "https://github.com/kubernetes/kubernetes/issues/127917",
    "https://github.com/kubernetes/enhancements/tree/master/keps/sig-apps/2307-job-tracking-without-lingering-pods",
  ],
  reasons: {
    JobFinished: "its pods keep their Job finalizer",
    JobNotFound: "its Job was not found, but a finalizer is holding it",
  },
  kubectlReasons: ["Terminating"],
};

export const trackingFinalizer: Check<Job> = {
  ...info,
  evaluate(job, cluster) {
    const pods = cluster
      .podsOf(job.metadata.uid)
      .filter((pod) => isTracked(pod) && (isFinishedPod(pod) || isDeleting(pod)))
      .toSorted(byPodName);
    const [first] = pods;
    const since = latestOf(finishedSince(job), ...pods.map(endSince));
    if (!first || !since) return undefined;
    return {
      reason: "JobFinished",
      ...since,
      message: `The finalizer ${TRACKING_FINALIZER} remains on ${pluralize(pods.length, "pod")}`,
      sharedText: TRACKING_FINALIZER,
      evidence: firstLines(pods.map(podLine)),
      next: stepsFor(first),
    };
  },
};

/** The same check for a deleted pod whose Job no longer exists. */
export const trackingFinalizerOrphanPod: Check<Pod> = {
  ...info,
  startsAt: (pod, _, now) => inGraceUntil([pod], now),
  evaluate(pod, _, now) {
    const since = deletedSince(pod);
    if (!since || since.sinceMs > now || !isTracked(pod)) return undefined;
    return {
      reason: "JobNotFound",
      ...since,
      message: `Job ${oneLine(controllerOf(pod)?.name ?? "")} was not found, but its finalizer ${TRACKING_FINALIZER} is holding the deleted pod`,
      evidence: [podLine(pod)],
      next: stepsFor(pod),
    };
  },
};

function endSince(pod: DeepReadonly<Pod>): Since | undefined {
  return latestOf(deletedSince(pod), isFinishedPod(pod) ? endOf(pod) : undefined);
}

function deletedSince({ metadata }: DeepReadonly<Pod>): Since | undefined {
  return sinceOf(metadata.deletionTimestamp, "pod metadata.deletionTimestamp");
}

function podLine(pod: DeepReadonly<Pod>): string {
  const { deletionTimestamp, finalizers = [] } = pod.metadata;
  const deleted = deletionTimestamp === undefined ? "not deleted" : `deleted ${oneLine(deletionTimestamp)}`;
  return `${nameOf("Pod", pod)}: phase ${oneLine(pod.status.phase ?? "not set")}, ${deleted}, finalizers ${oneLine(finalizers.join(" "))}`;
}

function stepsFor(pod: DeepReadonly<Pod>): RawFinding["next"] {
  return [
    printObject("pod", pod, "Check which finalizers the pod has.", ".metadata.finalizers"),
    changes.removeFinalizers(pod),
  ];
}
