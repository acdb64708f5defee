import { oneLine } from "../../../runtime/base/index.ts";
import { type DeepReadonly, isFinishedPod, type Pod, resources } from "../../../runtime/kube/index.ts";
import { type ClusterView, lookupResources } from "../cluster/cluster-view.ts";
import {
  bySinceAndPod,
  kubectl,
  latestOf,
  nameOf,
  nextAfter,
  type NextStep,
  printObject,
  type RawFinding,
  rfc3339,
  shell,
  type Since,
  sinceIn,
  sinceOf,
} from "../../findings/index.ts";
import { conditionOf, isDeleting } from "../job/job.ts";
import { NODE_LEASES } from "../cluster/lease.ts";
import { isMarkedNotReady } from "./pod.ts";

/** A pod that should have terminated: its grace period is over, or its node is lost. */
export interface LingeringPod extends Since {
  readonly pod: DeepReadonly<Pod>;
}

/** Returns the oldest first. */
export function lingeringPods(pods: readonly DeepReadonly<Pod>[], now: number): readonly LingeringPod[] {
  return pods
    .flatMap((pod) => {
      const since = lingeringSince(pod);
      return since && !(isTerminating(pod) && since.sinceMs > now) ? { pod, ...since } : [];
    })
    .toSorted(bySinceAndPod);
}

function lingeringSince(pod: DeepReadonly<Pod>): Since | undefined {
  if (isTerminating(pod)) return graceEndOf(pod);
  if (!hasLostNode(pod)) return undefined;
  const ready = pod.status.conditions?.find(({ type }) => type === "Ready");
  return sinceOf(ready?.lastTransitionTime, "pod condition Ready");
}

/** The node controller has marked the pod, because its kubelet does not respond. */
export function hasLostNode({ status }: DeepReadonly<Pod>): boolean {
  return status.phase === "Unknown" || status.reason === "NodeLost";
}

export function isTerminating(pod: DeepReadonly<Pod>): boolean {
  return isDeleting(pod) && !isFinishedPod(pod);
}

/** A pod's deletionTimestamp is the end of its grace period, not the time of the deletion. */
export function graceEndOf(pod: DeepReadonly<Pod>): Since | undefined {
  return sinceOf(pod.metadata.deletionTimestamp, "pod metadata.deletionTimestamp, the end of its grace period");
}

/** Returns when the last grace period ends, or undefined if no pod is in one. */
export function inGraceUntil(pods: readonly DeepReadonly<Pod>[], now: number): number | undefined {
  const end = latestOf(...pods.filter(isTerminating).map(graceEndOf))?.sinceMs;
  return end !== undefined && end > now ? end : undefined;
}

/** Returns when the next grace period ends, or undefined if no pod is in one. */
export function nextGraceEnd(pods: readonly DeepReadonly<Pod>[], now: number): number | undefined {
  const ends = pods.filter(isTerminating).flatMap((pod) => graceEndOf(pod)?.sinceMs ?? []);
  return nextAfter(now, ends);
}

interface NodeState {
  /** Safe to print. */
  readonly name: string;
  /** Completes "node worker-3 …", such as "does not exist". Undefined if the node is ready. */
  readonly problem: string | undefined;
}

/** Returns undefined if the pod has no node, or if the node is not known. Needs a lookup. */
export function nodeOf(pod: DeepReadonly<Pod>, cluster: ClusterView): NodeState | undefined {
  const { spec } = pod;
  if (!spec.nodeName) return undefined;
  const node = cluster.find(lookupResources.nodes, { name: spec.nodeName });
  const name = oneLine(spec.nodeName);
  if (node === undefined) {
    const problem = signsOfLoss(pod, spec.nodeName, cluster);
    return problem === undefined ? undefined : { name, problem };
  }
  if (node === null) return { name, problem: "does not exist" };
  const ready = node.status.conditions?.find(({ type }) => type === "Ready");
  return { name, problem: ready?.status === "True" ? undefined : `has Ready=${oneLine(ready?.status ?? "absent")}` };
}

/** A kubelet renews its Lease every ten seconds, and the node controller gives up on it after less than this. */
const NODE_SILENT_MS = 60_000;

/** Looks for signs in other objects if the node cannot be read. */
function signsOfLoss(pod: DeepReadonly<Pod>, name: string, cluster: ClusterView): string | undefined {
  const renewed = sinceOf(cluster.find(resources.leases, { namespace: NODE_LEASES, name })?.spec.renewTime, "");
  if (renewed) {
    const isSilent = renewed.sinceMs + NODE_SILENT_MS < (lingeringSince(pod)?.sinceMs ?? 0);
    return isSilent ? `is unreachable: it has not renewed its Lease since ${rfc3339(renewed.sinceMs)}` : undefined;
  }
  // A user may set such a taint too. But only the node controller makes a pod unready while its containers are ready.
  const isEvicted = conditionOf(pod, "DisruptionTarget")?.reason === "DeletionByTaintManager";
  return isEvicted && isMarkedNotReady(pod) ? "is not ready: the taint manager has deleted the pod" : undefined;
}

/** Ends a sentence about a pod with the state of its node. Empty if the node is not known. */
export function nodeClause(node: NodeState | undefined): string {
  return node ? `, and node ${node.name} ${node.problem ?? "is ready"}` : "";
}

export function nodeCause({ spec }: DeepReadonly<Pod>): { cause?: string } {
  return spec.nodeName ? { cause: `node ${oneLine(spec.nodeName)}` } : {};
}

/** A line of evidence. */
export function lingeringLine({ pod }: LingeringPod): string {
  const { deletionTimestamp, finalizers = [] } = pod.metadata;
  const node = pod.spec.nodeName ? ` on node ${oneLine(pod.spec.nodeName)}` : "";
  const disruption = pod.status.conditions?.find(({ type }) => type === "DisruptionTarget")?.reason;
  return [
    `${nameOf("Pod", pod)}${node}: phase ${oneLine(pod.status.phase ?? "not set")}`,
    deletionTimestamp === undefined ? "not deleted" : `grace period ended at ${oneLine(deletionTimestamp)}`,
    ...(disruption ? [oneLine(disruption)] : []),
    ...(finalizers.length > 0 ? [`finalizers ${oneLine(finalizers.join(" "))}`] : []),
  ].join(", ");
}

/** The fields that all findings about a lingering pod share. */
export function lingeringFacts(
  first: LingeringPod,
  node?: NodeState,
): Pick<RawFinding, keyof Since | "next" | "cause"> {
  const { pod } = first;
  const read = printObject("pod", pod, "Look for finalizers and conditions of the pod.");
  const text = node
    ? "Read the kubelet's log on the node: a process or a mount hangs."
    : "Check that the node is ready.";
  const steps = node?.problem ? lostNodeSteps(pod) : checkNode(pod, text);
  return { ...sinceIn(first), next: [...steps, read], ...nodeCause(pod) };
}

/** The kubelet of a lost node never confirms that a pod has ended. */
function lostNodeSteps(pod: DeepReadonly<Pod>): readonly NextStep[] {
  return [
    ...checkNode(
      pod,
      "Bring the node back. If it is off for good, delete it or taint it node.kubernetes.io/out-of-service.",
    ),
    {
      text: "Or force the deletion of the pod, but only if none of its processes can still run.",
      command: kubectl(pod)`delete pod ${pod.metadata.name} --force --grace-period=0`,
    },
  ];
}

export function checkNode({ spec: { nodeName } }: DeepReadonly<Pod>, text: string): readonly NextStep[] {
  return nodeName ? [{ text, command: shell`kubectl describe node ${nodeName}` }] : [];
}
