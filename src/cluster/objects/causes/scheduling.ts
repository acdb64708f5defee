// Chooses the next steps for a pod that doesn't fit on any node, based on the scheduler's message.
//
// Take "0/5 nodes are available: 3 node(s) had untolerated taint {gpu: true}, 2 Insufficient memory". The scheduler
// counts each node once, under the first filter that it failed. The two nodes that got as far as the memory check are
// probably the ones that the pod is meant for, so we suggest requesting less memory first, and tolerating the taint
// last.
import { compareText } from "../../../library/base/index.ts";
import type { DeepReadonly, Event } from "../../../library/kube/index.ts";
import { type NextStep, quoted } from "../../findings/index.ts";
import type { ClusterView } from "../cluster/cluster-view.ts";
import { eventLine, latestFirst } from "../pod/events.ts";
import { atOrigin, inNamespace, printSpec, type MessageRule, stepsByRules, type PodOrJob } from "./rule.ts";
import { CLAIMS, claimSteps } from "./volumes.ts";

/** Matches the scheduler's note on why preemption does not help. In a shortened message, it would displace the reasons before it. */
export const NO_VICTIMS: RegExp = / (no new claims to deallocate, )?preemption: .*/s;

const NODES = "kubectl get nodes";
const LABELS = "kubectl get nodes --show-labels";
const TAINTS = "kubectl get nodes -o 'custom-columns=NAME:.metadata.name,TAINTS:.spec.taints'";
const VOLUME_AFFINITY =
  "kubectl get persistentvolumes -o 'custom-columns=NAME:.metadata.name,CLAIM:.spec.claimRef.name,NODES:.spec.nodeAffinity'";

const UNKNOWN_TAINTS =
  "Check the nodes' taints. If a node is not ready or is under pressure, repair it. Only add a toleration for a taint that reserves a node.";

function fixedStep(text: string, command: string): () => readonly NextStep[] {
  return () => [{ text, command }];
}

function requests(subject: PodOrJob, text: string): readonly NextStep[] {
  return [
    printSpec(subject, text, "containers[*].resources"),
    { text: "Compare them with the nodes' free capacity.", command: "kubectl describe nodes" },
  ];
}

/**
 * Known obstacles, in the order of their advice. The scheduler checks taints and labels first, then resources, volumes
 * and other pods. The nodes that get furthest are the ones that the pod is meant for, so this list runs roughly in
 * reverse.
 */
const OBSTACLES: readonly MessageRule[] = [
  [
    /cannot allocate all claims|resourceclaim|device ?class/i,
    (subject) => [
      {
        text: "Check that a node has a free device for each of the pod's ResourceClaims.",
        command: inNamespace(subject)`get resourceclaims,resourceslices`,
      },
    ],
  ],
  [
    /existing pods anti-affinity/,
    (subject) => [
      {
        text: "Find the pod whose anti-affinity matches this pod's labels, and change one of the two.",
        command: inNamespace(subject)`get pods --show-labels`,
      },
    ],
  ],
  [
    /anti-affinity|pod affinity(?! terms conflict)/,
    (subject) => [
      printSpec(
        subject,
        "Check where the pods that match its affinity are running, or relax the affinity.",
        "affinity",
      ),
    ],
  ],
  [
    /topology spread constraints/,
    (subject) => [
      printSpec(
        subject,
        "Add a node with the missing topology label, or relax the constraint.",
        "topologySpreadConstraints",
      ),
    ],
  ],
  [
    /volume node affinity conflict|PersistentVolume's node affinity|no available volume zone/,
    (subject) =>
      claimSteps(
        subject,
        "Compare the zones of the pod's PersistentVolumes: a single node with free capacity must be able to reach them all.",
        VOLUME_AFFINITY,
      ),
  ],
  [
    /didn't find available persistent volumes/,
    (subject) =>
      claimSteps(
        subject,
        "Add a PersistentVolume that fits the claim's StorageClass, size and mode, on a node that the pod can run on.",
        inNamespace(subject)`get persistentvolumeclaims,persistentvolumes`,
      ),
  ],
  [
    /did not have enough free storage/,
    (subject) =>
      claimSteps(subject, "Add storage, or reduce the claim's request.", "kubectl get csistoragecapacities -A"),
  ],
  [
    /max volume count/,
    fixedStep("Add nodes: the existing ones cannot attach any more volumes.", "kubectl get volumeattachments"),
  ],
  [
    /ReadWriteOncePod|no available disk/,
    (subject) => claimSteps(subject, "Stop the other pod that uses the volume, or wait for it."),
  ],
  [
    /Insufficient ([^\s,]+\/[^\s,]*[^\s,.])/,
    (subject, name) =>
      requests(
        subject,
        `Check that a node offers ${quoted(name)}: its device plugin must be running, and a device must be free.`,
      ),
  ],
  [
    /Insufficient (cpu|memory|ephemeral-storage|hugepages-\w+)(?:.*Insufficient (cpu|memory|ephemeral-storage))?/,
    (subject, ...names) => requests(subject, `Request less ${names.join(" and ")}, free up capacity, or add nodes.`),
  ],
  [
    /Too many pods|Insufficient pods/,
    fixedStep(
      "Add nodes, or raise maxPods: the existing nodes are at their pod limit.",
      "kubectl get nodes -o custom-columns=NAME:.metadata.name,PODS:.status.allocatable.pods",
    ),
  ],
  [
    /free ports/,
    (subject) => [printSpec(subject, "Remove the hostPort, or stop the pod that uses it.", "containers[*].ports")],
  ],
  [
    /required features/,
    fixedStep(
      "Upgrade or add a node, so that one has the features that the pod needs.",
      "kubectl get nodes -o custom-columns=NAME:.metadata.name,FEATURES:.status.declaredFeatures",
    ),
  ],
  [
    /node\.cloudprovider\.kubernetes\.io\/uninitialized/,
    fixedStep(
      "Check that the cloud controller manager is running: it has not initialized the nodes.",
      "kubectl -n kube-system get pods",
    ),
  ],
  [
    /node\.kubernetes\.io\/(disk|memory|pid)-pressure/,
    (_, what) => [{ text: `Relieve the ${what} pressure on the nodes.`, command: TAINTS }],
  ],
  [
    /node\.kubernetes\.io\/(?:not-ready|unreachable|network-unavailable)|agent-not-ready|were not ready/,
    fixedStep("Repair or replace the nodes that are not ready.", NODES),
  ],
  [/were unschedulable|node\.kubernetes\.io\/unschedulable/, fixedStep("Uncordon a node, or add one.", NODES)],
  [/no nodes available|^0\/0 nodes/, fixedStep("Add a node: the cluster has none.", NODES)],
];

const SELECTOR =
  /node affinity\/selector|enforced node affinity|affinity terms conflict|match node selector|satisfy plugin\(s\) \[NodeAffinity|requested (?:node|host) ?name/;

/**
 * Taints that a pod should rarely tolerate: control plane taints, and those that report a node's state, which
 * `OBSTACLES` covers.
 */
const OTHER_TAINT =
  /^(?:node-role\.kubernetes\.io\/(?:control-plane|master)$|node\.(?:cloudprovider\.)?kubernetes\.io\/)/;

/** What Cluster Autoscaler and Karpenter report when they want to add a node, but can't. */
const AUTOSCALERS: readonly MessageRule[] = [
  [
    /max node group size reached|max cluster \S+ limit|exceed limits for (?:nodepool|provisioner)/,
    fixedStep(
      "Raise the autoscaler's limit for the node group, or free up capacity: the group is at its maximum.",
      NODES,
    ),
  ],
  [
    /in backoff after failed scale-up|Node scale up .*failed/,
    fixedStep("Check your cloud quota and capacity: the autoscaler cannot add a node.", NODES),
  ],
  [
    /no instance type/,
    fixedStep(
      "Add an instance type that fits the pod to a NodePool, or change what the pod asks for.",
      "kubectl get nodepools -o yaml",
    ),
  ],
];

/** Returns evidence and steps if the autoscaler's last event says why it adds no node for the pod. */
export function autoscalerRefusal(
  events: readonly DeepReadonly<Event>[],
  subject: PodOrJob,
): { readonly line: string; readonly steps: readonly NextStep[] } | undefined {
  const [last] = events.filter(isOfAutoscaler).sort(latestFirst);
  const steps = last && stepsByRules(AUTOSCALERS, last.message ?? "", subject);
  return steps && { line: eventLine(last), steps };
}

function isOfAutoscaler({ reason = "", message = "" }: DeepReadonly<Event>): boolean {
  return /ScaleUp$|^Nominated$/.test(reason) || message.startsWith("Failed to schedule pod");
}

/** Newer schedulers do not name the taints. */
const HIDDEN_TAINTS = "untolerated taint(s)";

/** Taints are looked up only if all nodes fit into one page of a list. */
const MAX_NODES = 500;

/**
 * Fills in the taint names that newer schedulers leave out of their message. That requires listing the nodes, so we
 * only do it if no other obstacle explains the problem.
 */
export function withTaints(message: string, cluster: Pick<ClusterView, "nodes">): string {
  const count = Number(/^0\/(\d+) nodes/.exec(message)?.[1]);
  const hasOtherObstacle = OBSTACLES.some(([pattern]) => pattern.test(message));
  if (!message.includes(HIDDEN_TAINTS) || hasOtherObstacle || !(count <= MAX_NODES)) return message;
  const taints = (cluster.nodes() ?? [])
    .flatMap(({ spec }) => spec?.taints ?? [])
    .filter(({ effect }) => effect !== "PreferNoSchedule")
    .map(({ key, value = "" }) => `taint {${key}: ${value}}`);
  const named = [...new Set(taints)].toSorted(compareText).join(" or ");
  return named === "" ? message : message.replace(HIDDEN_TAINTS, () => `untolerated ${named}`);
}

/**
 * Returns every step for the most relevant obstacle, one for each of the others, and then those for taints and
 * selectors. A problem with a PersistentVolumeClaim replaces all of that.
 */
export function schedulingSteps(message: string, subject: PodOrJob): readonly NextStep[] {
  const why = message.replace(NO_VICTIMS, "");
  const claimSteps = stepsByRules(CLAIMS, why, subject);
  if (claimSteps) return claimSteps;
  const obstacles = OBSTACLES.map((rule) => stepsByRules([rule], why, subject) ?? []).filter(
    ({ length }) => length > 0,
  );
  const [first = [], ...others] = obstacles;
  const steps = [
    ...first,
    ...others.flatMap((more) => more.slice(0, 1)),
    ...choosePlacementSteps(why, subject, first.length > 0),
  ];
  return steps.length > 0 ? steps : requests(subject, "Compare the pod's requirements with the nodes.");
}

/**
 * Returns the steps for taints and node selectors. `isExplained` means that another obstacle has already matched.
 *
 * The scheduler doesn't check the labels of a node whose taint rules it out. So if the message mentions both, the
 * tainted node may be the very one that the selector asks for.
 */
function choosePlacementSteps(why: string, subject: PodOrJob, isExplained: boolean): readonly NextStep[] {
  const all = [...why.matchAll(/taint \{([^:}\s]+)/g)].map(([, key = ""]) => key);
  const own = all.filter((key) => !OTHER_TAINT.test(key));
  const hasSelector = SELECTOR.test(why);
  const isOnlyObstacle = !isExplained && !hasSelector;
  const keys = quoted((own.length === 0 && isOnlyObstacle ? all : own).join(" or "));
  const hasTaint = keys !== "" || (all.length === 0 && !isExplained && /had (?:untolerated )?taint/.test(why));
  const taint = keys ? `taint ${keys}` : "the taints";
  const advice = keys ? `Tolerate ${taint} ${atOrigin(subject)}, or add a node without it.` : UNKNOWN_TAINTS;
  const tolerate = hasTaint ? [{ text: advice, command: TAINTS }] : [];
  if (!hasSelector || isExplained) return tolerate;
  const text = `Check that a node has the labels that the pod selects${hasTaint ? `, and that the pod tolerates ${taint}` : ""}.`;
  return [
    { text, command: LABELS },
    printSpec(subject, "Check the pod's node selector and affinity.", "nodeSelector", "affinity.nodeAffinity"),
    ...tolerate,
  ];
}
