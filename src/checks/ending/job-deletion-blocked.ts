import { oneLine, pluralize } from "../../library/base/index.ts";
import { type DeepReadonly, type Job, type Pod } from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import { firstLines, latestOf, nameOf, printObject, sinceOf, warningAfter } from "../../cluster/findings/index.ts";
import {
  byPodName,
  graceEndOf,
  inGraceUntil,
  isTerminating,
  listPods,
  suspectNode,
} from "../../cluster/objects/index.ts";

/** Keeps an object that was deleted with propagationPolicy Foreground until the garbage collector has deleted its dependents. */
const FOREGROUND = "foregroundDeletion";

export const jobDeletionBlocked: Check<Job> = {
  id: "job-deletion-blocked",
  title: "Job cannot be deleted",
  description: "The Job was deleted, but a finalizer is holding it.",
  detects: "The Job has a `deletionTimestamp` and a finalizer, and no pod is within its grace period.",
  healthyCase: "The Job's pods are still within their grace period.",
  explanation:
    "Either the garbage collector cannot delete an object that the Job owns, or a controller hasn't removed its finalizer from the Job. Until then the Job's name is taken, and its namespace cannot be deleted.",
  remedy: [
    "For the `foregroundDeletion` finalizer, find the object that remains, such as a pod on a lost node, or the webhook that rejects its deletion.",
    "For any other finalizer, check that its controller is running.",
    "Remove a finalizer by hand only if its controller no longer exists.",
  ],
  isAboutCleanup: true,
  thresholds: warningAfter(10 * 60_000),
  sources: [
    "https://github.com/k8up-io/k8up/issues/689",
    "https://github.com/k8up-io/k8up/issues/554",
    "https://github.com/dc-tec/openbao-operator/pull/53",
    "https://github.com/chaos-mesh/chaos-mesh/issues/5079",
    "https://github.com/kubernetes/kubernetes/issues/61175",
    "https://github.com/kubernetes/kubernetes/issues/77081",
  ],
  reasons: {
    ForegroundDeletion: "an object that it owns blocks its deletion",
    CustomFinalizer: "a finalizer blocks its deletion",
  },
  kubectlReasons: ["Terminating"],
  startsAt: (job, cluster, now) => inGraceUntil(cluster.podsOf(job.metadata.uid), now),
  evaluate(job, cluster, now) {
    const { finalizers = [], deletionTimestamp } = job.metadata;
    const pods = cluster.podsOf(job.metadata.uid).toSorted(byPodName);
    if (finalizers.length === 0 || inGraceUntil(pods, now) !== undefined) return undefined;
    const since = latestOf(
      sinceOf(deletionTimestamp, "Job metadata.deletionTimestamp"),
      ...pods.filter(isTerminating).map(graceEndOf),
    );
    if (!since) return undefined;
    const [custom] = finalizers.filter((finalizer) => finalizer !== FOREGROUND).toSorted();
    const finalizer = oneLine(custom ?? FOREGROUND);
    // Only suspect the node if a pod has been deleted, because otherwise the kubelet has nothing to do.
    const terminating = pods.find(isTerminating);
    return {
      reason: custom === undefined ? "ForegroundDeletion" : "CustomFinalizer",
      ...since,
      sharedText: finalizer,
      message: `Finalizer ${finalizer} is holding the deleted Job${pods.length > 0 ? `, which still has ${pluralize(pods.length, "pod")}` : ""}`,
      evidence: [
        `${nameOf("Job", job)}: deletionTimestamp ${oneLine(deletionTimestamp ?? "")}, finalizers ${oneLine(finalizers.join(" "))}`,
        ...firstLines(pods.map(podLine)),
      ],
      next: [
        printObject("job", job, "Check which finalizers remain.", ".metadata.finalizers"),
        listPods(job, "Check which pods remain."),
      ],
      ...(custom !== undefined ? { cause: `finalizer ${finalizer}` } : terminating ? suspectNode(terminating) : {}),
    };
  },
};

function podLine(pod: DeepReadonly<Pod>): string {
  const { finalizers = [] } = pod.metadata;
  return `${nameOf("Pod", pod)}: phase ${oneLine(pod.status.phase ?? "not set")}, finalizers ${oneLine(finalizers.join(" ")) || "none"}`;
}
