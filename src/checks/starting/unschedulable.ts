import type { Job } from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import {
  announcedNode,
  autoscalerRefusal,
  claimProblem,
  LACKS_OBJECT,
  missingObjectIn,
  allowForQueue,
  NO_VICTIMS,
  stepsForCause,
  unschedulablePods,
  withTaints,
} from "../../cluster/objects/index.ts";
import { firstLines, nameOf, quoted, readEvents, pickSince, warningAfter } from "../../cluster/findings/index.ts";

/**
 * Matches a message in which every node fails for one reason that doesn't depend on the pod's selectors or affinities.
 * Only then can we assume that pods with the same message share a cause.
 */
const ONE_OBSTACLE =
  /^0\/\d+ nodes are available: \d+ (?:node\(s\) had )?(untolerated taint \{[^}]*\}(?: or taint \{[^}]*\})*|Insufficient [^\s,]+|Too many pods)\.$/;

export const unschedulable: Check<Job> = {
  id: "unschedulable",
  title: "Pod cannot be scheduled",
  description: "No node fits the pod.",
  detects: "A pod is pending, and its `PodScheduled` condition is False with the reason `Unschedulable`.",
  healthyCase:
    "An autoscaler is adding a node. Its `TriggeredScaleUp` or `Nominated` event counts as progress for 45 minutes. Or at least one node lacks free resources, and the Jobs are taking turns: earlier runs of the same work also had to wait before they got a node.",
  explanation:
    "Every node lacks free CPU or memory, has a taint, or does not match the pod's selectors. The pod waits until a node fits. A pod that never starts does not count toward `backoffLimit`, so a Job without a deadline never fails.",
  remedy: [
    "Read the scheduler's message: it says how many nodes were ruled out for each reason. If the message does not name the taints, the finding lists them.",
    "Free up capacity or add nodes, or correct the requests, selectors or tolerations where the Job is defined.",
    "If the message names volumes, compare the pod's claims with the PersistentVolumes and their zones.",
    "If an autoscaler should have added a node, read its events and its status.",
  ],
  thresholds: warningAfter(15 * 60_000),
  sources: [
    "https://github.com/kubernetes-monitoring/kubernetes-mixin/blob/master/alerts/apps_alerts.libsonnet",
    "https://github.com/openshift/cluster-monitoring-operator/pull/72",
  ],
  reasons: { Unschedulable: "no node fits its pod" },
  kubectlReasons: ["FailedScheduling", "NotTriggerScaleUp", "Pending"],
  evaluate(job, cluster, now) {
    const pods = unschedulablePods(job, cluster).filter(({ condition }) => !claimProblem(condition));
    const [first] = pods;
    if (!first) return undefined;
    const events = cluster.eventsAbout(first.pod) ?? [];
    const message = withTaints(first.condition.message?.replace(NO_VICTIMS, "") ?? "", cluster);
    const why = quoted(message);
    const obstacle = ONE_OBSTACLE.exec(why)?.[1];
    const refusal = autoscalerRefusal(events, { pod: first.pod });
    return {
      reason: "Unschedulable",
      ...pickSince(first),
      ...allowForQueue(job, first, cluster, announcedNode(events, now)),
      pods: pods.map(({ pod }) => pod),
      message: `${missingObjectIn(message) ? LACKS_OBJECT : "No node fits the pod"}: ${why}`,
      ...(obstacle && { cause: `all nodes: ${obstacle}` }),
      evidence: firstLines(
        pods.map(({ pod, condition }) => `${nameOf("Pod", pod)}: PodScheduled=False, ${quoted(condition.message)}`),
      ).concat(refusal?.line ?? []),
      next: [
        ...(refusal?.steps ?? []),
        ...stepsForCause({ reason: "Unschedulable", message }, { pod: first.pod }),
        readEvents("Pod", first.pod),
      ],
    };
  },
};
