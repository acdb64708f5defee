import type { DeepReadonly, Job, Pod } from "../../library/kube/index.ts";
import type { Check, CheckInfo } from "../definition.ts";
import {
  type ClusterView,
  lingeringFacts,
  lingeringLine,
  type LingeringPod,
  lingeringPods,
  lostNodeOf,
  nextNodeCheck,
  nodeClause,
  nodeOf,
} from "../../cluster/objects/index.ts";
import { firstLines, nameOf, type RawFinding, warningAfter } from "../../cluster/findings/index.ts";

const info: CheckInfo = {
  id: "pod-not-terminating",
  title: "Pod does not terminate",
  description: "A pod is still running after its grace period, or its node is lost.",
  detects:
    "The pod's `deletionTimestamp` is in the past and its containers are still running. Or the node controller has marked or evicted the pod, and the pod's node is not ready. For a lost node, the finding's age is measured from the node's last heartbeat. If another check had already warned about the Job before the node was lost, Stalewatch keeps reporting that finding.",
  healthyCase:
    "The pod is within its grace period, which may last hours. `deletionTimestamp` is the end of that period, not the time of the deletion.",
  explanation:
    "The kubelet has not reported that the pod terminated. Either the node is lost, so its containers may or may not be running, or a process, a mount or the container runtime is stuck. The Job waits for the pod, or runs a replacement at the same time.",
  remedy: [
    "Check that the node is ready and its kubelet is running.",
    "If the node is lost for good, delete the Node object or add the `node.kubernetes.io/out-of-service` taint. Its pods are then removed.",
    "If the node is ready, read the kubelet's log for the pod. Force-delete it only if none of its processes can still be running.",
  ],
  thresholds: warningAfter(5 * 60_000),
  sources: [
    "https://github.com/kubernetes/kubernetes/issues/72226",
    "https://github.com/kubernetes/kubernetes/issues/118286",
    "https://github.com/kubernetes/enhancements/tree/master/keps/sig-storage/2268-non-graceful-shutdown",
    "https://github.com/kubevirt/project-infra/issues/5070",
    "https://github.com/DataBiosphere/toil/issues/4246",
  ],
  reasons: {
    GracePeriodExceeded: "the pod is still running after its grace period",
    NodeLost: "the pod's node is lost",
  },
  kubectlReasons: ["Terminating", "Unknown", "FailedKillPod"],
};

export const podNotTerminating: Check<Job> = {
  ...info,
  startsAt: (job, cluster, now) => nextNodeCheck(cluster.podsOf(job.metadata.uid), now),
  evaluate: (job, cluster, now) => checkTermination(cluster.podsOf(job.metadata.uid), cluster, now),
};

/** The same check for a pod whose Job no longer exists. */
export const podNotTerminatingOrphanPod: Check<Pod> = {
  ...info,
  startsAt: (pod, _, now) => nextNodeCheck([pod], now),
  evaluate: (pod, cluster, now) => checkTermination([pod], cluster, now),
};

function checkTermination(
  all: readonly DeepReadonly<Pod>[],
  cluster: ClusterView,
  now: number,
): RawFinding | undefined {
  const lost = lostNodeOf(all, cluster, now);
  if (lost) return { reason: "NodeLost", ...lost };
  const pods = lingeringPods(all, now);
  const overdue = describeOverduePods(pods, "has not terminated", cluster, now);
  return overdue && { reason: "GracePeriodExceeded", pods: pods.map(({ pod }) => pod), ...overdue };
}

/** Describes pods that have outlasted their grace period, the oldest first. `problem` follows the name of that pod in the message. */
export function describeOverduePods(
  pods: readonly LingeringPod[],
  problem: string,
  cluster: ClusterView,
  now: number,
): Omit<RawFinding, "reason"> | undefined {
  const [first] = pods;
  if (!first) return undefined;
  const node = nodeOf(first.pod, cluster, first.sinceMs, now);
  return {
    message: `${nameOf("Pod", first.pod)} ${problem}${nodeClause(node)}`,
    evidence: firstLines(pods.map(lingeringLine)),
    ...lingeringFacts(first, node),
  };
}
