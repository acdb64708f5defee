import type { Job, Pod } from "../../library/kube/index.ts";
import { firstLines, nameOf, type RawFinding, warningAfter } from "../../cluster/findings/index.ts";
import {
  type ClusterView,
  lingeringFacts,
  lingeringLine,
  type LingeringPod,
  lingeringPods,
  nodeOf,
} from "../../cluster/objects/index.ts";
import type { Check, CheckInfo } from "../definition.ts";

/** Time after the end of the grace period. Until then, pod-not-terminating reports the pod. */
const UNKILLABLE_AFTER_MS = 24 * 60 * 60_000;

const info: CheckInfo = {
  id: "unkillable-process",
  title: "Pod process cannot be killed",
  description: "A pod has not terminated for a day, although its node is ready.",
  detects: "The pod's grace period ended at least a day ago, and its node is ready.",
  healthyCase:
    "The grace period ended less than a day ago, or the node is lost. `pod-not-terminating` reports both cases.",
  explanation:
    "A process in the pod is stuck in the kernel (state D), usually on a network file system that does not respond. It ignores all signals. It ends only when you fix what it's waiting for or restart the node.",
  remedy: [
    "On the node, look for the pod's processes in state D, and for the mount or device that they are waiting on.",
    "Fix the mount, or force-unmount it.",
    "If that does not help, drain and restart the node.",
  ],
  thresholds: warningAfter(UNKILLABLE_AFTER_MS),
  sources: ["https://github.com/kubevirt/project-infra/issues/5070"],
  reasons: { UnkillableProcess: "a process in the pod cannot be killed" },
  kubectlReasons: ["Terminating", "FailedKillPod"],
};

export const unkillableProcess: Check<Job> = {
  ...info,
  startsAt: (job, cluster, now) => unkillableFrom(lingeringPods(cluster.podsOf(job.metadata.uid), now)),
  evaluate: (job, cluster, now) => checkPods(lingeringPods(cluster.podsOf(job.metadata.uid), now), cluster, now),
};

/** The same check for a pod whose Job no longer exists. */
export const unkillableProcessOrphanPod: Check<Pod> = {
  ...info,
  startsAt: (pod, _, now) => unkillableFrom(lingeringPods([pod], now)),
  evaluate: (pod, cluster, now) => checkPods(lingeringPods([pod], now), cluster, now),
};

function unkillableFrom([first]: readonly LingeringPod[]): number | undefined {
  return first && first.sinceMs + UNKILLABLE_AFTER_MS;
}

function checkPods(pods: readonly LingeringPod[], cluster: ClusterView, now: number): RawFinding | undefined {
  const [first] = pods;
  if (!first || now - first.sinceMs < UNKILLABLE_AFTER_MS) return undefined;
  const node = nodeOf(first.pod, cluster, first.sinceMs, now);
  if (!node || node.problem) return undefined;
  return {
    reason: "UnkillableProcess",
    message: `${nameOf("Pod", first.pod)} won't terminate, although node ${node.name} is ready`,
    evidence: firstLines(pods.map(lingeringLine)),
    ...lingeringFacts(first, node),
  };
}
