// Works out whether a pod's node is alive.
//
// Suppose that a deleted pod won't terminate. If its node is down, that's the cause. We may not have permission to read
// Nodes, so we fall back on the node's Lease, and then on the marks that the node controller leaves in the pod's own
// status. Only the Node itself can prove that it's ready.
import { oneLine } from "../../../library/base/index.ts";
import { type Condition, type DeepReadonly, type Pod, resources } from "../../../library/kube/index.ts";
import { type NextStep, type RawFinding, rfc3339, shell, type Since, sinceOf } from "../../findings/index.ts";
import { type ClusterView, lookupResources } from "../cluster/cluster-view.ts";
import { NODE_LEASES } from "../cluster/lease.ts";
import { isEvictedByTaint, isMarkedNotReady } from "./pod.ts";

export interface NodeState {
  /** Safe to print. */
  readonly name: string;
  /** Completes "node worker-3 …", such as "does not exist". Undefined if the node is ready. */
  readonly problem: string | undefined;
  /** The node's last heartbeat or, if that's unknown, when the problem began. */
  readonly since?: Since | undefined;
}

/** A kubelet renews its Lease every ten seconds. After this long, the node controller has given up on it too. */
export const NODE_SILENT_MS: number = 60_000;

/**
 * Looks up the state of the pod's node. Returns undefined if the pod has no node, or its state is unknown.
 *
 * `signMs` is when the pod first looked wrong. The Lease only counts as evidence if its renewals stopped before that.
 */
export function nodeOf(
  pod: DeepReadonly<Pod>,
  cluster: ClusterView,
  signMs: number,
  now: number,
): NodeState | undefined {
  const { nodeName } = pod.spec;
  if (!nodeName) return undefined;
  const name = oneLine(nodeName);
  const node = cluster.find(lookupResources.nodes, { name: nodeName });
  if (node === null) return { name, problem: "does not exist" };
  const ready = node?.status.conditions?.find(({ type }) => type === "Ready");
  if (ready?.status === "True") return { name, problem: undefined };
  const renewed = renewalOf(nodeName, cluster);
  const heartbeat = renewed && renewed.sinceMs < Math.min(signMs, now - NODE_SILENT_MS) ? renewed : undefined;
  if (node) return notReady(name, ready, heartbeat);
  if (heartbeat) {
    const problem = `is unreachable: it has not renewed its Lease since ${rfc3339(heartbeat.sinceMs)}`;
    return { name, problem, since: heartbeat };
  }
  const problem = renewed ? undefined : inferProblemFromPod(pod);
  return problem === undefined ? undefined : { name, problem };
}

function renewalOf(name: string, cluster: ClusterView): Since | undefined {
  const lease = cluster.find(resources.leases, { namespace: NODE_LEASES, name });
  return sinceOf(lease?.spec.renewTime, "Lease of the node, spec.renewTime");
}

function notReady(name: string, ready: DeepReadonly<Condition> | undefined, heartbeat: Since | undefined): NodeState {
  const since = heartbeat ?? sinceOf(ready?.lastTransitionTime, "node condition Ready");
  return { name, problem: `has Ready=${oneLine(ready?.status ?? "absent")}`, since };
}

function inferProblemFromPod(pod: DeepReadonly<Pod>): string | undefined {
  if (hasLostNode(pod)) return "does not respond";
  // A user can set such a taint too, but only the node controller marks a pod as unready while its containers are
  // ready.
  return isEvictedByTaint(pod) && isMarkedNotReady(pod)
    ? "is not ready: the taint manager has deleted the pod"
    : undefined;
}

/** Whether the node controller has marked the pod, because its kubelet does not respond. */
export function hasLostNode({ status }: DeepReadonly<Pod>): boolean {
  return status.phase === "Unknown" || status.reason === "NodeLost";
}

/** Ends a sentence about a pod with the state of its node. Empty if the node is not known. */
export function nodeClause(node: NodeState | undefined): string {
  return node ? `, and node ${node.name} ${node.problem ?? "is ready"}` : "";
}

/** Names the pod's node as a possible cause, for a finding that nothing about the pod itself explains. */
export function suspectNode({ spec }: DeepReadonly<Pod>): Pick<RawFinding, "node"> {
  return spec.nodeName ? { node: oneLine(spec.nodeName) } : {};
}

/** A step that shows whether the node is ready. */
export function checkNode({ spec: { nodeName } }: DeepReadonly<Pod>, text: string): readonly NextStep[] {
  return nodeName ? [{ text, command: shell`kubectl get node ${nodeName}` }] : [];
}
