// The catch-all check for a Job that is stuck at some step, when no more specific check explains why.
//
// Suppose that a pod has been in ContainerCreating for 20 minutes, with an error that we've never seen. We can still
// name the step, say who is responsible for it, and quote the last event. `findStalledPod` does that for a Job with
// unfinished pods. Otherwise the next move is the Job controller's, which `findStalledJob` covers.
//
// A wait is dated by the objects' timestamps where possible. Failing that, it counts from when we first saw the current
// state, and starts over when that state changes.
import { oneLine } from "../library/base/index.ts";
import type { DeepReadonly, Event, Job, Pod } from "../library/kube/index.ts";
import type { Check } from "./definition.ts";
import {
  announcedNode,
  type ClusterView,
  conditionOf,
  describeStep,
  endOf,
  hasAdmissionGate,
  hasUnfinishedPods,
  hasUnreadPods,
  imagePullWork,
  inGraceUntil,
  isExplainedByStatus,
  isFinishing,
  isManagedElsewhere,
  isUntouched,
  listPods,
  lookupFrom,
  MAX_BACKOFF_MS,
  type WaitingPod,
  type PodTimeline,
  SLOW_WORK_MS,
  startedSince,
  podTimeline,
  waitingPods,
} from "../cluster/objects/index.ts";
import {
  controllerCause,
  controllerSteps,
  firstLines,
  latestOf,
  nameOf,
  type RawFinding,
  readEvents,
  type Since,
  sinceOf,
  warningAfter,
} from "../cluster/findings/index.ts";

/** How long a pod may wait at one step before we warn. */
const POD_STEP_MS = 15 * 60_000;

/** Longer than the Job controller's backoff and the thresholds of the checks that blame it. */
const JOB_STEP_MS = 30 * 60_000;

/** The threshold when a gate or `spec.managedBy` hands the step to a controller whose pace we don't know. */
const DELEGATED_STEP_MS = 60 * 60_000;

/** Every Job waits briefly at each step, so a wait shorter than these isn't even a pending finding. */
const POD_PENDING_MS = 10_000;
const JOB_PENDING_MS = 30_000;

/** The key under which `cluster.unchangedSince` remembers when a step began. */
const STATE_NAME = "no progress";

export const noProgress: Check<Job> = {
  id: "no-progress",
  title: "Job makes no progress",
  description: "The Job is stuck at one step of its lifecycle, and no other check explains why.",
  detects:
    "The Job is not finished or suspended, and it or one of its pods has waited too long for the next step: pod created, scheduled, sandbox and volumes ready, image pulled, init containers done, started, finished, counted.",
  healthyCase:
    "The main containers are running, or `spec.parallelism` is 0. Pulling an image, or waiting for a node that an autoscaler has announced (`TriggeredScaleUp`, `Nominated`), counts as progress for 45 minutes.",
  explanation:
    "Kubernetes doesn't put a time limit on the steps between pod creation and Job completion, and a pod that " +
    "never starts does not count toward `backoffLimit`. The finding names the step, the component responsible for it, " +
    "and the last message from Kubernetes about it. In a dump or after a " +
    "sidecar restart, that message is missing if the event has expired. The finding blames the node, or a scheduler that has " +
    "reported an error, only if other owners' pods have the same message and " +
    "that message doesn't mention an object or setting specific to this pod. The pods of a Job with " +
    "`spec.manualSelector` may be missing from Stalewatch's cache. If not all of these pods are ready, Stalewatch " +
    "lists them every minute, using a label from `spec.selector.matchLabels`.",
  remedy: [
    "Read the pod's or the Job's events.",
    "Check that the scheduler, kubelet or controller named in the finding is running, and read its log.",
    "If the step is slow by design, raise this check's threshold for the namespace or for the Job's labels.",
  ],
  thresholds: warningAfter(POD_STEP_MS),
  severity:
    "warning after 15m for a pod step, 30m for a Job controller step, and 1h for a scheduling gate or a controller in " +
    "`spec.managedBy`. If the pod may be pulling an image and Stalewatch can't see the pod or its events, the threshold is 45m",
  sources: [
    "https://kubernetes.io/docs/concepts/workloads/pods/pod-lifecycle/",
    "https://kubernetes.io/docs/concepts/scheduling-eviction/pod-scheduling-readiness/",
  ],
  reasons: {
    PodNotCreated: "no pod has been created for it",
    SchedulingGated: "a scheduling gate is holding its pod",
    PodNotScheduled: "its scheduler has not placed its pod",
    PodGroupNotScheduled: "its pod is waiting for its PodGroup",
    PodNotReported: "the kubelet isn't reporting its pod's status",
    SandboxNotReady: "its pod does not start",
    ImagePullNotFinished: "its image pull has not finished",
    PostStartHookNotFinished: "its container's postStart hook has not returned",
    InitNotDone: "its pod is stuck on an init container",
    ContainerNotStarted: "its container does not start",
    PodNotFinished: "its containers have exited, but its pod has not finished",
    PodsNotKnown: "its pods are not ready, and could not be read",
    JobNotFinished: "its pods have finished, but it has not",
    StatusNotUpdated: "the controller in spec.managedBy reports no progress",
  },
  kubectlReasons: [
    "Pending",
    "ContainerCreating",
    "FailedCreatePodSandBox",
    "FailedPrepareDynamicResources",
    "NetworkNotReady",
  ],
  startsAt(job, cluster, now) {
    const pods = cluster.podsOf(job.metadata.uid);
    const starts = waitsForPods(job, cluster)
      ? waitingPods(pods).map((step) => sinceOfStep(job, step, cluster, now).sinceMs + POD_PENDING_MS)
      : [computePendingTime(job, findStalledJob(job, cluster, now)), inGraceUntil(pods, now) ?? now];
    return starts.filter((at) => at > now).reduce((a, b) => Math.min(a, b), Number.POSITIVE_INFINITY);
  },
  evaluate(job, cluster, now, pending = []) {
    if (waitsForPods(job, cluster)) return findStalledPod(job, cluster, now, pending);
    const stalled = pending.length > 0 ? undefined : findStalledJob(job, cluster, now);
    return now < computePendingTime(job, stalled) ? undefined : stalled;
  },
};

function waitsForPods(job: DeepReadonly<Job>, cluster: ClusterView): boolean {
  return hasUnfinishedPods(job, cluster) && !isFinishing(job);
}

function computePendingTime({ spec, status }: DeepReadonly<Job>, stalled: RawFinding | undefined): number {
  if (!stalled) return Number.POSITIVE_INFINITY;
  const mayBackOff = Boolean(status.failed) || spec.podFailurePolicy !== undefined;
  return stalled.sinceMs + (stalled.reason === "PodNotCreated" && mayBackOff ? MAX_BACKOFF_MS : JOB_PENDING_MS);
}

/**
 * Reports a pod that is waiting at some step. Skips pods that are queued in Kueue, and pods that another check's
 * pending finding covers, because the user may have raised that check's threshold.
 */
function findStalledPod(
  job: DeepReadonly<Job>,
  cluster: ClusterView,
  now: number,
  pending: readonly RawFinding[],
): RawFinding | undefined {
  const explained = new Set(pending.flatMap(({ pods = [] }) => pods));
  const waiting = waitingPods(cluster.podsOf(job.metadata.uid)).filter(
    ({ pod }) => !explained.has(pod) && !hasAdmissionGate(pod),
  );
  // Prefer a pod without a gate. A gated pod has a longer threshold, and would hide one that is due sooner.
  const first = waiting.find(({ step }) => step !== "ungated") ?? waiting[0];
  const since = first && sinceOfStep(job, first, cluster, now);
  if (!since || now < since.sinceMs + POD_PENDING_MS) return undefined;
  const lookupMs = lookupFrom(since.sinceMs, cluster);
  const events = now < lookupMs || first.step === "ungated" ? undefined : cluster.eventsAbout(first.pod);
  const story = events && podTimeline(first.pod, events);
  const { evidence, ...text } = describeStep(first, story);
  const others = waiting.filter((other) => other !== first && other.step === first.step);
  return {
    ...text,
    ...since,
    evidence: [
      ...evidence,
      ...firstLines(others.map(({ pod }) => `${nameOf("Pod", pod)} is waiting at the same step`)),
    ],
    ...(first.step === "ungated" && { thresholds: warningAfter(DELEGATED_STEP_MS) }),
    ...(first.step === "scheduled" && events && announcedNode(events, now)),
    ...(mayPull(first) &&
      (events ? imagePullWork(unfinishedPull(story), events, now) : { pendingUntilMs: since.sinceMs + SLOW_WORK_MS })),
    ...(now < lookupMs && { untilMs: lookupMs }),
  };
}

function unfinishedPull(story: PodTimeline | undefined): DeepReadonly<Event> | undefined {
  return story?.open.find(({ outcome }) => outcome === "begun")?.event;
}

/** Whether the pod may be pulling an image. Its status then looks the same as that of a pod without a sandbox. */
function mayPull({ step, container }: WaitingPod): boolean {
  return step === "sandbox" || (container !== undefined && isUntouched(container));
}

function sinceOfStep(job: DeepReadonly<Job>, { since, step }: WaitingPod, cluster: ClusterView, now: number): Since {
  return since ?? startedSince(job) ?? cluster.unchangedSince(job, STATE_NAME, step, now);
}

function findStalledJob(job: DeepReadonly<Job>, cluster: ClusterView, now: number): RawFinding | undefined {
  const pods = cluster.podsOf(job.metadata.uid);
  const isDone = needsNoMorePods(job);
  if ((job.spec.parallelism === 0 && !isDone) || inGraceUntil(pods, now) !== undefined) return undefined;
  const counts = podCounts(job);
  const evidence = [`${nameOf("Job", job)}: ${counts}, ${pods.length} pods`];
  const observed = (): Since => cluster.unchangedSince(job, STATE_NAME, `${job.status.startTime} ${counts}`, now);
  if (isManagedElsewhere(job))
    return hasRemoteWork(job) ? undefined : { ...stalledManager(job), ...observed(), evidence };
  if (hasUnreadPods(job, cluster))
    return isExplainedByStatus(job) ? undefined : { ...unreadPods(job), ...observed(), evidence };
  if ((job.status.active || job.status.terminating) && !cluster.knowsPodsOf(job.metadata.uid)) return undefined;
  const since = findLastProgress(job, pods) ?? observed();
  return {
    reason: isDone ? "JobNotFinished" : "PodNotCreated",
    ...since,
    message: isDone
      ? "The Job doesn't need any more pods, but the Job controller has not marked it as finished"
      : "The Job needs a pod, but the Job controller has not created one",
    evidence,
    next: [...controllerSteps, readEvents("Job", job)],
    cause: controllerCause.job,
    thresholds: warningAfter(JOB_STEP_MS),
  };
}

function needsNoMorePods(job: DeepReadonly<Job>): boolean {
  return isFinishing(job) || (job.status.succeeded ?? 0) >= (job.spec.completions ?? 1);
}

function podCounts({ spec: { completions = 1 }, status }: DeepReadonly<Job>): string {
  const { active = 0, ready = 0, succeeded = 0, failed = 0 } = status;
  return `active ${active}, ready ${ready}, succeeded ${succeeded} of ${completions}, failed ${failed}`;
}

/**
 * Returns when the Job started or its last pod ended. Undefined if a pod's deletion or a resume may have come later,
 * because we have no time for those.
 */
function findLastProgress(job: DeepReadonly<Job>, pods: readonly DeepReadonly<Pod>[]): Since | undefined {
  const { startTime, succeeded = 0, failed = 0 } = job.status;
  // The status does not count failures that a policy ignores.
  const knowsAllPods = pods.length >= succeeded + failed && (needsNoMorePods(job) || !job.spec.podFailurePolicy);
  if (startTime === undefined || conditionOf(job, "Suspended") || !knowsAllPods) return undefined;
  return latestOf(sinceOf(startTime, "Job status.startTime"), ...pods.map(endOf));
}

function unreadPods(job: DeepReadonly<Job>): Omit<RawFinding, keyof Since | "evidence"> {
  return {
    reason: "PodsNotKnown",
    message:
      "Not all pods are ready, and the reason is unknown: they could not be listed with the Job's manual selector",
    next: [listPods(job, "Check the pods.")],
    thresholds: warningAfter(SLOW_WORK_MS),
  };
}

/** Whether the status counts ready pods, which may run in another cluster. Not every controller sets `ready`. */
function hasRemoteWork({ status: { active = 0, ready } }: DeepReadonly<Job>): boolean {
  return (ready ?? active) > 0;
}

function stalledManager(job: DeepReadonly<Job>): Omit<RawFinding, keyof Since | "evidence"> {
  const manager = oneLine(job.spec.managedBy ?? "");
  return {
    reason: "StatusNotUpdated",
    message: `Controller ${manager} reports no ready pod, and has not finished the Job`,
    next: [
      { text: "Check that the controller is running.", command: "kubectl get deployments -A" },
      readEvents("Job", job),
    ],
    cause: `manager ${manager}`,
    thresholds: warningAfter(DELEGATED_STEP_MS),
  };
}
