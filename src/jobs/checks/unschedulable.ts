import type { DeepReadonly, Job, Pod } from "../../kube/index.ts";
import type { Check } from "../check.ts";
import type { ClusterView } from "../cluster-view.ts";
import { lastSeen, latestOf, type Since } from "../since.ts";
import { claimProblem, unschedulablePods } from "../state/pod.ts";
import { firstLines, nameOf, quoted, readEvents } from "../text.ts";
import { warningAfter } from "../thresholds.ts";

export const unschedulable: Check<Job> = {
  id: "unschedulable",
  title: "Pod cannot be scheduled",
  description: "No node fits the pod.",
  detects: "A pod is pending, and its condition `PodScheduled` is False with the reason `Unschedulable`.",
  healthyCase:
    "The reason is `SchedulingGated`, which is intended. Or an autoscaler is adding a node: the age then counts from its event `TriggeredScaleUp`.",
  explanation:
    "Every node lacks free CPU or memory, has a taint, or does not match the pod's selectors. The pod waits until a node fits. A pod that never starts does not count toward `backoffLimit`, so a Job without a deadline never fails.",
  remedy: [
    "Read the scheduler's message: it counts the nodes by the reason why they do not fit.",
    "Free or add nodes, or correct the requests, selectors or tolerations where the Job comes from.",
    "If an autoscaler should have added a node, read its events and its status.",
  ],
  thresholds: warningAfter(15 * 60_000),
  sources: [
    "https://github.com/kubernetes-monitoring/kubernetes-mixin/blob/master/alerts/apps_alerts.libsonnet",
    "https://github.com/openshift/cluster-monitoring-operator/pull/72",
  ],
  reasons: { Unschedulable: "no node fits its pod" },
  kubectlReasons: ["FailedScheduling", "NotTriggerScaleUp", "Pending"],
  evaluate(job, cluster) {
    const pods = unschedulablePods(job, cluster).filter(({ condition }) => !claimProblem(condition));
    const [first] = pods;
    if (!first) return undefined;
    const { sinceMs, sinceSource } = latestOf(first, scaleUpSince(first.pod, cluster)) ?? first;
    return {
      reason: "Unschedulable",
      sinceMs,
      sinceSource,
      message: `No node fits the pod: ${quoted(first.condition.message)}`,
      evidence: firstLines(
        pods.map(({ pod, condition }) => `${nameOf("Pod", pod)}: PodScheduled=False, ${quoted(condition.message)}`),
      ),
      next: [
        readEvents("Pod", first.pod),
        { text: "Compare its requests with the nodes.", command: "kubectl describe nodes" },
      ],
    };
  },
};

/** An autoscaler needs minutes to add a node. The pod's condition does not change meanwhile. */
function scaleUpSince(pod: DeepReadonly<Pod>, cluster: ClusterView): Since | undefined {
  const events = cluster.eventsAbout(pod)?.filter(({ reason }) => reason === "TriggeredScaleUp");
  return latestOf(...(events ?? []).map(lastSeen));
}
