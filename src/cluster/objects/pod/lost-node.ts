// Recognizes pods that can't finish because their node is gone.
//
// When a node loses power, its pods first turn unready, then are evicted by a taint, and then stay Terminating. Those
// are all one problem, so any of these signs makes us look up the node, and the finding is dated by the earliest
// evidence instead of starting over at each stage.
import { type DeepReadonly, isFinishedPod, type Pod } from "../../../library/kube/index.ts";
import {
  bySince,
  bySinceAndPod,
  changes,
  firstLines,
  nameOf,
  nextAfter,
  nodeCause,
  type RawFinding,
  type Since,
  pickSince,
} from "../../findings/index.ts";
import type { ClusterView } from "../cluster/cluster-view.ts";
import { graceEndOf, isTerminating, lingeringLine, nextGraceEnd } from "./lingering.ts";
import { checkNode, hasLostNode, NODE_SILENT_MS, nodeOf } from "./node.ts";
import { isEvictedByTaint, isMarkedNotReady } from "./pod.ts";
import { lastTransition } from "./waiting.ts";

type LostNode = Pick<RawFinding, keyof Since | "message" | "evidence" | "next" | "cause" | "pods" | "isNodeLost">;

/** Returns the finding for pods whose node is lost. Its age counts from the node's last heartbeat, whatever happened to them since. */
export function lostNodeOf(
  pods: readonly DeepReadonly<Pod>[],
  cluster: ClusterView,
  now: number,
): LostNode | undefined {
  const lost = pods
    .flatMap((pod) => {
      const sign = findSignOfLoss(pod, now);
      const node = sign && nodeOf(pod, cluster, sign.sinceMs, now);
      if (!sign || !node?.problem) return [];
      return { pod, node, ...(node.since && node.since.sinceMs < sign.sinceMs ? node.since : sign) };
    })
    .toSorted(bySinceAndPod);
  const [first] = lost;
  if (!first) return undefined;
  const { pod, node } = first;
  const repair =
    "Bring the node back. If it is shut down for good, delete it or taint it with node.kubernetes.io/out-of-service.";
  const check =
    node.problem === "does not exist"
      ? [{ text: "Confirm that the node is gone for good.", command: "kubectl get nodes" }]
      : checkNode(pod, repair);
  return {
    ...pickSince(first),
    message: `Node ${node.name} ${node.problem}, so ${nameOf("Pod", pod)} cannot finish`,
    evidence: firstLines(lost.map(lingeringLine)),
    next: [...check, changes.forceDeletion(pod)],
    cause: nodeCause(node.name),
    pods: lost.map((one) => one.pod),
    isNodeLost: true,
  };
}

/** Returns since when the pod has shown signs of a lost node. Without any, the node isn't worth looking up. */
function findSignOfLoss(pod: DeepReadonly<Pod>, now: number): Since | undefined {
  if (isFinishedPod(pod)) return undefined;
  const graceEnd = isTerminating(pod) ? graceEndOf(pod) : undefined;
  const signs = [
    hasLostNode(pod) || isMarkedNotReady(pod) ? lastTransition(pod, "Ready") : undefined,
    isEvictedByTaint(pod) ? lastTransition(pod, "DisruptionTarget") : undefined,
    graceEnd && graceEnd.sinceMs <= now ? graceEnd : undefined,
  ];
  return signs.filter((sign) => sign !== undefined).sort(bySince)[0];
}

/** Returns when to evaluate these pods again. No watch event marks the end of a grace period, or a minute without a heartbeat. */
export function nextNodeCheck(pods: readonly DeepReadonly<Pod>[], now: number): number | undefined {
  const proofs = pods.map((pod) => (findSignOfLoss(pod, now)?.sinceMs ?? Number.NEGATIVE_INFINITY) + NODE_SILENT_MS);
  return nextAfter(now, [nextGraceEnd(pods, now), ...proofs]);
}
