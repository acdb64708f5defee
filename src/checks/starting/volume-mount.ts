// Reports a pod that can't start because of a volume. This can happen at two stages.
//
// An unbound claim keeps the pod from being scheduled, and shows in its PodScheduled condition. A failed attach or
// mount comes later, and only shows in events, while the pod just says ContainerCreating.
import type { DeepReadonly, Job } from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import {
  claimProblem,
  type ClusterView,
  eventLine,
  gistOf,
  isMissingReference,
  lookupFrom,
  memoryClause,
  podStart,
  type WaitingPod,
  stepsForCause,
  podTimeline,
  unschedulablePods,
  waitingPods,
  withHookOrder,
} from "../../cluster/objects/index.ts";
import {
  bySince,
  firstLines,
  firstSeen,
  latestOf,
  nameOf,
  quoted,
  type RawFinding,
  readEvents,
  pickSince,
  warningAfter,
} from "../../cluster/findings/index.ts";

export const volumeMount: Check<Job> = {
  id: "volume-mount",
  title: "Volume cannot be mounted",
  description: "A volume cannot be bound, attached or mounted.",
  detects:
    "None of the pod's containers has started and the pod has `FailedMount` or `FailedAttachVolume` events, or the scheduler is waiting for a volume claim.",
  healthyCase:
    "A volume is being detached from a lost node, which takes six to ten minutes, or a claim is waiting for its first consumer.",
  explanation:
    "The claim is not bound, the disk is still attached to another node, or a ConfigMap, Secret or NFS export is missing. A pod that never starts does not count toward `backoffLimit`.",
  remedy: [
    "Read the event: it names the volume and the error.",
    "If a claim is not bound, check its events, its storage class and whether the provisioner is running.",
    "If a disk is attached to a lost node, make sure that the node is shut down, and then add the `node.kubernetes.io/out-of-service` taint to it.",
  ],
  thresholds: warningAfter(15 * 60_000),
  sources: [
    "https://github.com/kubernetes/kubernetes/issues/62816",
    "https://github.com/kubernetes/kubernetes/issues/53059",
    "https://github.com/tektoncd/pipeline/issues/4303",
  ],
  reasons: {
    VolumeClaimNotBound: "its volume claim is not bound",
    VolumeClaimNotFound: "its volume claim does not exist",
    FailedMount: "its volume cannot be mounted",
    FailedAttachVolume: "its volume cannot be attached",
  },
  kubectlReasons: ["ContainerCreating", "FailedScheduling", "FailedBinding", "ProvisioningFailed"],
  startsAt(job, cluster) {
    const [oldest] = startingPods(job, cluster);
    return oldest && lookupFrom(oldest.since?.sinceMs ?? 0, cluster);
  },
  evaluate(job, cluster, now) {
    return checkClaims(job, cluster) ?? checkMounts(job, cluster, now);
  },
};

function checkClaims(job: DeepReadonly<Job>, cluster: ClusterView): RawFinding | undefined {
  const waiting = unschedulablePods(job, cluster).filter(({ condition }) => claimProblem(condition));
  const [first] = waiting;
  const reason = first && claimProblem(first.condition);
  if (!reason) return undefined;
  const message = quoted(first.condition.message);
  return {
    reason,
    ...pickSince(first),
    message: `The pod is waiting for a volume claim: ${message}`,
    pods: waiting.map(({ pod }) => pod),
    evidence: [`${nameOf("Pod", first.pod)}: PodScheduled=False, ${message}`],
    next: withHookOrder(job, message, [
      ...stepsForCause({ reason: "Unschedulable", message: first.condition.message }, { pod: first.pod }),
      readEvents("Pod", first.pod),
    ]),
  };
}

/**
 * Reports mount and attach errors, however old their events are, because a disk that another node holds is only
 * reported once.
 */
function checkMounts(job: DeepReadonly<Job>, cluster: ClusterView, now: number): RawFinding | undefined {
  const starting = startingPods(job, cluster);
  const [oldest] = starting;
  if (!oldest || now < lookupFrom(oldest.since?.sinceMs ?? 0, cluster)) return undefined;
  const { open } = podTimeline(oldest.pod, cluster.eventsAbout(oldest.pod));
  const events = open.flatMap(({ step, event }) => (step === "volumes" && event ? event : []));
  const [latest] = events;
  const [first] = events.flatMap((event) => firstSeen(event) ?? []).toSorted(bySince);
  // An event from the future does not delay the finding.
  const since = latestOf(...[first].filter((time) => time && time.sinceMs <= now), podStart(oldest.pod));
  if (!latest || !since) return undefined;
  const { reason = "", message = "" } = latest;
  const disk = /(?:Multi-Attach error|Attach failed|Waiting for detach) for volume "([^"]+)"/.exec(message)?.[1];
  const isAttaching = reason === "FailedAttachVolume";
  return {
    reason: isAttaching ? reason : "FailedMount",
    ...since,
    ...(isMissingReference(message) && { detail: "NotFound" }),
    ...(first && { untilMs: first.sinceMs }),
    message: `A volume cannot be ${isAttaching ? "attached" : "mounted"}${memoryClause(oldest.pod)}: ${gistOf(message)}`,
    pods: starting.map(({ pod }) => pod),
    evidence: firstLines(events.map(eventLine)),
    next: withHookOrder(job, message, [...stepsForCause(latest, { pod: oldest.pod }), readEvents("Pod", oldest.pod)]),
    ...(disk === undefined ? {} : { cause: `volume ${quoted(disk)}` }),
  };
}

/** Returns scheduled pods without a sandbox, the oldest first. */
function startingPods(job: DeepReadonly<Job>, cluster: ClusterView): readonly WaitingPod[] {
  return waitingPods(cluster.podsOf(job.metadata.uid)).filter(({ step }) => step === "sandbox" || step === "reported");
}
