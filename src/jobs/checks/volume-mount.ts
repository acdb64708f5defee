import { compareText, oneLine } from "../../base/index.ts";
import type { ContainerStatus, DeepReadonly, Event, Job, Pod } from "../../kube/index.ts";
import type { Check } from "../check.ts";
import type { ClusterView } from "../cluster-view.ts";
import type { RawFinding } from "../finding.ts";
import { bySince, firstSeen, lastSeen, latestOf, sinceOf } from "../since.ts";
import { isDeleting } from "../state/job.ts";
import { claimProblem, podStart, unschedulablePods } from "../state/pod.ts";
import { firstLines, nameOf, quoted, readEvents, shell } from "../text.ts";
import { warningAfter } from "../thresholds.ts";

export const volumeMount: Check<Job> = {
  id: "volume-mount",
  title: "Volume cannot be mounted",
  description: "A volume cannot be bound, attached or mounted.",
  detects:
    "No container of the pod has started and it has `FailedMount` or `FailedAttachVolume` events, or the scheduler waits for a volume claim.",
  healthyCase:
    "A volume is detached from a lost node, which takes six to ten minutes, or a claim waits for its first consumer.",
  explanation:
    "The claim is not bound, the disk is still attached to another node, or a ConfigMap, Secret or NFS export is missing. A pod that never starts does not count toward `backoffLimit`.",
  remedy: [
    "Read the event: it names the volume and the error.",
    "If a claim is not bound, check its events, its storage class and whether the provisioner runs.",
    "If a disk is attached to another node that is lost, add the taint `node.kubernetes.io/out-of-service` to that node.",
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
    const starts = startingPods(job, cluster).map(scheduledMs);
    return starts.length > 0 ? Math.min(...starts) + LOOKUP_AFTER_MS : undefined;
  },
  evaluate(job, cluster, now) {
    return unboundClaim(job, cluster) ?? failedMount(job, cluster, now);
  },
};

function unboundClaim(job: DeepReadonly<Job>, cluster: ClusterView): RawFinding | undefined {
  const first = unschedulablePods(job, cluster).find(({ condition }) => claimProblem(condition));
  const reason = first && claimProblem(first.condition);
  if (!reason) return undefined;
  const message = quoted(first.condition.message);
  return {
    reason,
    sinceMs: first.sinceMs,
    sinceSource: first.sinceSource,
    message: `The pod waits for a volume claim: ${message}`,
    evidence: [`${nameOf("Pod", first.pod)}: PodScheduled=False, ${message}`],
    next: stepsFor(first.pod),
  };
}

/** Most volumes are mounted by then, so the pod's events are not worth a lookup before. */
const LOOKUP_AFTER_MS = 2 * 60_000;

/**
 * The kubelet retries every two minutes. After 25 events about an object, its event recorder drops all but one event in five minutes.
 */
const MAX_EVENT_GAP_MS = 15 * 60_000;

const REASONS: ReadonlySet<string> = new Set(["FailedMount", "FailedAttachVolume"]);

function failedMount(job: DeepReadonly<Job>, cluster: ClusterView, now: number): RawFinding | undefined {
  const [oldest] = startingPods(job, cluster);
  if (!oldest || now < scheduledMs(oldest) + LOOKUP_AFTER_MS) return undefined;
  const events = (cluster.eventsAbout(oldest) ?? [])
    .filter(({ reason }) => REASONS.has(reason ?? ""))
    .toSorted(latestFirst);
  const [latest] = events;
  const last = latest && lastSeen(latest);
  if (!latest || !last || now - last.sinceMs > MAX_EVENT_GAP_MS) return undefined;
  const [first] = events.flatMap((event) => firstSeen(event) ?? []).toSorted(bySince);
  const since = latestOf(first, podStart(oldest));
  if (!since) return undefined;
  const { reason = "", message } = latest;
  const disk = /(?:Multi-Attach error|Attach failed) for volume "([^"]+)"/.exec(message ?? "")?.[1];
  return {
    reason,
    ...since,
    message: `A volume cannot be ${reason === "FailedMount" ? "mounted" : "attached"}: ${quoted(message)}`,
    evidence: firstLines(events.map((event) => `Event ${event.reason}: ${quoted(event.message)}`)),
    next: stepsFor(oldest),
    ...(disk === undefined ? {} : { cause: `volume ${oneLine(disk)}` }),
  };
}

function stepsFor(pod: DeepReadonly<Pod>): RawFinding["next"] {
  return [
    readEvents("Pod", pod),
    {
      text: "Check the volume claims.",
      command: shell`kubectl -n ${pod.metadata.namespace ?? ""} get persistentvolumeclaims`,
    },
  ];
}

function latestFirst(a: DeepReadonly<Event>, b: DeepReadonly<Event>): number {
  return (lastSeen(b)?.sinceMs ?? 0) - (lastSeen(a)?.sinceMs ?? 0) || compareText(a.message ?? "", b.message ?? "");
}

/** Returns scheduled pods without a started container, the oldest first. */
function startingPods(job: DeepReadonly<Job>, cluster: ClusterView): readonly DeepReadonly<Pod>[] {
  return cluster
    .podsOf(job.metadata.uid)
    .filter((pod) => pod.status.phase === "Pending" && !isDeleting(pod) && isScheduled(pod) && !hasStarted(pod))
    .toSorted((a, b) => scheduledMs(a) - scheduledMs(b) || compareText(a.metadata.name, b.metadata.name));
}

function isScheduled({ spec, status }: DeepReadonly<Pod>): boolean {
  return spec.nodeName !== undefined || status.startTime !== undefined;
}

function scheduledMs(pod: DeepReadonly<Pod>): number {
  const scheduled = pod.status.conditions?.find(({ type, status }) => type === "PodScheduled" && status === "True");
  return (sinceOf(scheduled?.lastTransitionTime, "pod condition PodScheduled") ?? podStart(pod))?.sinceMs ?? 0;
}

function hasStarted({ status }: DeepReadonly<Pod>): boolean {
  return ![...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])].every(isCreating);
}

function isCreating({ state, lastState }: DeepReadonly<ContainerStatus>): boolean {
  const waitingReason = state?.waiting?.reason ?? "ContainerCreating";
  const isNew = state?.running === undefined && state?.terminated === undefined && lastState?.terminated === undefined;
  return isNew && (waitingReason === "ContainerCreating" || waitingReason === "PodInitializing");
}
