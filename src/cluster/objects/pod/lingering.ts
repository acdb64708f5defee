import { oneLine } from "../../../library/base/index.ts";
import { type DeepReadonly, isFinishedPod, type Pod } from "../../../library/kube/index.ts";
import {
  bySinceAndPod,
  latestOf,
  nameOf,
  nextAfter,
  printObject,
  type RawFinding,
  showEvents,
  type Since,
  pickSince,
  sinceOf,
} from "../../findings/index.ts";
import { isDeleting } from "../job/job.ts";
import { checkNode, type NodeState, suspectNode } from "./node.ts";

/** A deleted pod that has not stopped, although its grace period has ended. */
export interface LingeringPod extends Since {
  readonly pod: DeepReadonly<Pod>;
}

/** Returns the pods that outlast their grace period, the oldest first. */
export function lingeringPods(pods: readonly DeepReadonly<Pod>[], now: number): readonly LingeringPod[] {
  return pods
    .flatMap((pod) => {
      const since = isTerminating(pod) ? graceEndOf(pod) : undefined;
      return since && since.sinceMs <= now ? { pod, ...since } : [];
    })
    .toSorted(bySinceAndPod);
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

export function lingeringLine({ pod }: LingeringPod): string {
  const { deletionTimestamp, finalizers = [] } = pod.metadata;
  const node = pod.spec.nodeName ? ` on node ${oneLine(pod.spec.nodeName)}` : "";
  const disruption = pod.status.conditions?.find(({ type }) => type === "DisruptionTarget")?.reason;
  return [
    `${nameOf("Pod", pod)}${node}: phase ${oneLine(pod.status.phase ?? "not set")}`,
    deletionTimestamp === undefined ? "not deleted" : `grace period until ${oneLine(deletionTimestamp)}`,
    ...(disruption ? [oneLine(disruption)] : []),
    ...(finalizers.length > 0 ? [`finalizers ${oneLine(finalizers.join(" "))}`] : []),
  ].join(", ");
}

/** The fields that all findings about a lingering pod share, if its node is not known to be lost. */
export function lingeringFacts(first: LingeringPod, node?: NodeState): Pick<RawFinding, keyof Since | "next" | "node"> {
  const { pod } = first;
  const read = printObject("pod", pod, "Check the pod's finalizers and conditions.");
  const text = "Read the kubelet's log on the node: a process or a mount is stuck.";
  const steps = node ? [showEvents(pod, pod.metadata.name, text)] : checkNode(pod, "Check that the node is ready.");
  return { ...pickSince(first), next: [...steps, read], ...suspectNode(pod) };
}
