import { oneLine } from "../../library/base/index.ts";
import type { Job } from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import { controllerSteps, nameOf, sinceOf, warningAfter } from "../../cluster/findings/index.ts";

/** Keeps an object that was deleted with propagationPolicy Orphan until the garbage collector has updated its dependents. */
const ORPHAN = "orphan";

export const orphanFinalizer: Check<Job> = {
  id: "orphan-finalizer",
  title: "Deleted Job keeps its orphan finalizer",
  description: "The garbage collector hasn't removed the `orphan` finalizer from a deleted Job.",
  detects: "The Job has a `deletionTimestamp` and the `orphan` finalizer.",
  healthyCase: "The Job was deleted seconds ago, and the garbage collector is removing its owner references.",
  explanation:
    "The Job was deleted with the option to keep its pods. Only the garbage collector removes this finalizer. The garbage collector is down, has a long work queue, or does not know the resource type, so deleted Jobs accumulate.",
  remedy: [
    "Check that kube-controller-manager has a leader, and that its garbage collector has synced. Its log names the types that it cannot list.",
    "Remove the finalizer by hand once the pods are deleted or no longer have an owner reference to the Job.",
  ],
  isAboutCleanup: true,
  thresholds: warningAfter(10 * 60_000),
  sources: ["https://github.com/kubernetes/kubernetes/issues/59676"],
  reasons: { OrphanFinalizer: "the garbage collector hasn't removed its finalizer" },
  kubectlReasons: ["Terminating"],
  evaluate(job, cluster) {
    const { finalizers = [], deletionTimestamp } = job.metadata;
    const since = sinceOf(deletionTimestamp, "Job metadata.deletionTimestamp");
    if (!since || !finalizers.includes(ORPHAN)) return undefined;
    return {
      reason: "OrphanFinalizer",
      ...since,
      message: `The garbage collector has not removed the finalizer ${ORPHAN} from the deleted Job`,
      evidence: [
        `${nameOf("Job", job)}: finalizers ${oneLine(finalizers.join(" "))}, ${cluster.podsOf(job.metadata.uid).length} pods`,
      ],
      next: controllerSteps,
      cause: `finalizer ${ORPHAN}`,
    };
  },
};
