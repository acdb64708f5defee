// Reports a Job whose finished pods are never added to its counters.
//
// A busy Job always has some uncounted pods, so the list only matters if it stays exactly the same. The API has no
// timestamp for that, so the age counts from when we first saw this set of UIDs, and starts over when it changes.
import { oneLine } from "../../library/base/index.ts";
import type { Job } from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import { byPodName, isTracked } from "../../cluster/objects/index.ts";
import { controllerCause, controllerSteps, criticalAfter, firstLines, nameOf } from "../../cluster/findings/index.ts";

export const uncountedPods: Check<Job> = {
  id: "uncounted-pods",
  title: "Finished pods are not counted",
  description: "The Job controller cannot add finished pods to the Job's status.",
  detects: "`status.uncountedTerminatedPods` is not empty and does not change.",
  healthyCase: "In a large Job, the list is never empty, but it changes with every status update.",
  explanation:
    "The Job controller first lists finished pods as uncounted, then removes their finalizers, and then adds them to the counters. If the list does not change, one of these updates keeps failing, or the controller is down. The Job cannot finish before its pods are counted.",
  remedy: [
    "Search the kube-controller-manager logs for this Job. They show the error from each attempt.",
    "Check that no webhook or policy rejects updates to pods or to the Job's status.",
  ],
  thresholds: criticalAfter(2 * 60_000),
  sources: [
    "https://github.com/kubernetes/kubernetes/issues/109164",
    "https://github.com/kubernetes/kubernetes/issues/125410",
  ],
  reasons: { UncountedPods: "its finished pods are not counted" },
  evaluate(job, cluster, now) {
    const { succeeded = [], failed = [] } = job.status.uncountedTerminatedPods ?? {};
    const uids = [...succeeded, ...failed].toSorted();
    if (uids.length === 0) return undefined;
    const listed = new Set(uids);
    const pods = cluster
      .podsOf(job.metadata.uid)
      .filter(({ metadata }) => listed.has(metadata.uid))
      .toSorted(byPodName);
    return {
      reason: "UncountedPods",
      ...cluster.unchangedSince(job, "uncounted pods", uids.join(" "), now),
      message: `The status does not count ${succeeded.length} successful and ${failed.length} failed pods`,
      evidence: [
        `${nameOf("Job", job)}: uncounted ${oneLine(uids.slice(0, 3).join(" "))}${uids.length > 3 ? " …" : ""}`,
        ...firstLines(
          pods.map((pod) => `${nameOf("Pod", pod)}: ${isTracked(pod) ? "has" : "has no"} tracking finalizer`),
        ),
      ],
      next: controllerSteps,
      cause: controllerCause.job,
    };
  },
};
