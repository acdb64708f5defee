import { oneLine } from "../../runtime/base/index.ts";
import { type DeepReadonly, isFinishedPod, type Pod } from "../../runtime/kube/index.ts";
import { type ClusterView, lookupResources } from "./cluster-view.ts";
import {
  bySinceAndPod,
  latestOf,
  nameOf,
  nextAfter,
  type NextStep,
  printObject,
  type RawFinding,
  shell,
  type Since,
  sinceIn,
  sinceOf,
} from "../findings/index.ts";
import { isDeleting } from "./job.ts";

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
export function nodeOf({ spec }: DeepReadonly<Pod>, cluster: ClusterView): NodeState | undefined {
  if (!spec.nodeName) return undefined;
  const node = cluster.find(lookupResources.nodes, { name: spec.nodeName });
  if (node === undefined) return undefined;
  const name = oneLine(spec.nodeName);
  if (node === null) return { name, problem: "does not exist" };
  const ready = node.status.conditions?.find(({ type }) => type === "Ready");
  return { name, problem: ready?.status === "True" ? undefined : `has Ready=${oneLine(ready?.status ?? "absent")}` };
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
export function lingeringFacts(first: LingeringPod): Pick<RawFinding, keyof Since | "next" | "cause"> {
  const { pod } = first;
  const read = printObject("pod", pod, "Look for finalizers and conditions of the pod.");
  return { ...sinceIn(first), next: [...checkNode(pod, "Check that the node is ready."), read], ...nodeCause(pod) };
}

export function checkNode({ spec: { nodeName } }: DeepReadonly<Pod>, text: string): readonly NextStep[] {
  return nodeName ? [{ text, command: shell`kubectl describe node ${nodeName}` }] : [];
}
