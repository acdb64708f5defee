import { omitUndefined } from "../../../library/base/index.ts";
import type { DeepReadonly, Pod } from "../../../library/kube/index.ts";
import {
  DEFAULT_SCHEDULER,
  describeObject,
  firstLines,
  nameOf,
  type NextStep,
  printObject,
  quoted,
  type RawFinding,
  readEvents,
  schedulerCause,
  showEvents,
} from "../../findings/index.ts";
import { memoryClause, uselessMemoryLimit } from "../causes/containers.ts";
import { namesOwnFault } from "../causes/own-faults.ts";
import { LACKS_OBJECT, missingObjectIn, stepForMissing } from "../causes/references.ts";
import { atOrigin, inNamespace, printSpec } from "../causes/rule.ts";
import { type KubeMessage, stepsForCause } from "../causes/steps.ts";
import type { TimelineEntry } from "./timeline-entries.ts";
import { eventLine, gistOf } from "./events.ts";
import { checkNode, suspectNode } from "./node.ts";
import { containerOf } from "./pod.ts";
import type { PodTimeline } from "./timeline.ts";
import { isUntouched, podCondition, type WaitingPod, type AwaitedStep } from "./waiting.ts";

type StepText = Pick<RawFinding, "reason" | "message" | "sharedText" | "next" | "cause" | "node" | "suspect">;

/** Describes the step that a pod waits for, who must take it, and the last message. `timeline` is undefined if events are unknown. */
export function describeStep(
  waiting: WaitingPod,
  timeline: PodTimeline | undefined,
): StepText & Pick<RawFinding, "evidence"> {
  const { pod, step } = waiting;
  const open = (timeline?.open ?? []).filter((entry) => isAboutStep(waiting, entry));
  const [last] = open;
  const { node, suspect, ...text } =
    (STARTING.has(step) ? startingText(waiting, timeline, last) : undefined) ?? plainText(waiting, last);
  const warnings = open.flatMap(({ outcome, event }) => (event && outcome !== "begun" ? eventLine(event) : []));
  return {
    ...text,
    ...(!isOwnFault(waiting, last) && omitUndefined({ node, suspect })),
    evidence: [
      `${nameOf("Pod", pod)}: phase ${quoted(pod.status.phase) || "not set"}, node ${quoted(pod.spec.nodeName) || "not set"}`,
      ...firstLines(warnings),
    ],
  };
}

/** Whether what the pod asks for or runs is at fault, and not its node or its scheduler. */
function isOwnFault(waiting: WaitingPod, last: TimelineEntry | undefined): boolean {
  const { pod, step, container } = waiting;
  if (step === "sandbox" && uselessMemoryLimit({ pod }) !== undefined) return true;
  if (step === "initialized" && container?.state?.running) return true;
  return namesOwnFault(wordsInStatus(waiting) || (last?.message ?? ""));
}

/** A scheduler that has written about the pod runs. The API server writes the reason `SchedulingGated`. */
function hasSchedulerWritten({ pod, step }: WaitingPod, last: TimelineEntry | undefined): boolean {
  const { reason = "SchedulingGated" } = podCondition(pod, "PodScheduled") ?? {};
  return step === "scheduled" && (reason !== "SchedulingGated" || last?.reason === "FailedScheduling");
}

function schedulerErrorText(pod: DeepReadonly<Pod>): StepText {
  const scheduler = schedulerName(pod);
  const text = `If the message points to an object or a pod field, fix it. Otherwise, check the ${scheduler} logs.`;
  return {
    reason: "PodNotScheduled",
    message: `Scheduler ${scheduler} tried and failed to place the pod`,
    next: [describeObject("pod", pod, text)],
    suspect: schedulerCause(scheduler),
  };
}

/** kube-scheduler writes nothing about a pod while its PodGroup is missing or has too few pods, so its silence is not a fault. */
function groupText(pod: DeepReadonly<Pod>): StepText {
  const text = "Check that this PodGroup exists, and that it has at least minCount pods.";
  return {
    reason: "PodGroupNotScheduled",
    message: "The pod is waiting to be scheduled with its PodGroup, which may be missing or have too few pods",
    next: [
      printObject("pod", pod, "Look up which PodGroup the pod belongs to.", ".spec.schedulingGroup"),
      { text, command: inNamespace({ pod })`get podgroups.scheduling.k8s.io -o yaml` },
      checkScheduler(DEFAULT_SCHEDULER),
    ],
  };
}

function checkScheduler(scheduler: string): NextStep {
  const command =
    scheduler === DEFAULT_SCHEDULER
      ? "kubectl -n kube-system get lease kube-scheduler -o yaml"
      : "kubectl get deployments -A";
  return { text: `Check that scheduler ${scheduler} is running.`, command };
}

function schedulerName({ spec }: DeepReadonly<Pod>): string {
  return quoted(spec.schedulerName) || DEFAULT_SCHEDULER;
}

function plainText(waiting: WaitingPod, last: TimelineEntry | undefined): StepText {
  const { pod, step, container } = waiting;
  const words = step === "ungated" ? "" : gistOf(wordsInStatus(waiting) || last?.message || last?.reason);
  // The scheduler does not even try a pod whose claim cannot be created.
  const missing = step === "scheduled" ? missingObjectIn(words) : undefined;
  if (missing) {
    const next = [stepForMissing(missing, { pod }), readEvents("Pod", pod)];
    return { reason: "PodNotScheduled", message: `${LACKS_OBJECT}: ${words}`, next };
  }
  const text = hasSchedulerWritten(waiting, last) ? schedulerErrorText(pod) : TEXTS[step](pod, quoted(container?.name));
  return words ? { ...text, message: `${text.message}: ${words}`, sharedText: words } : text;
}

/** The steps that the kubelet's events explain. At the others, a warning is from an earlier step, or its sender has stopped. */
const STARTING: ReadonlySet<AwaitedStep> = new Set(["sandbox", "initialized", "started"]);

/** Whether an entry is about the awaited step. Older warnings are about steps that are done. The times of events are not exact. */
function isAboutStep({ step, since }: WaitingPod, entry: TimelineEntry): boolean {
  if (step !== "scheduled" && entry.step === "scheduled") return false;
  return entry.outcome === "begun" || entry.atMs === 0 || entry.atMs >= (since?.sinceMs ?? 0) - 1_000;
}

/** The kubelet updates the status only after it has tried to start all containers, so only events show how far it is. */
function startingText(
  waiting: WaitingPod,
  timeline: PodTimeline | undefined,
  last: TimelineEntry | undefined,
): StepText | undefined {
  const { pod, step, container } = waiting;
  const inStatus = wordsInStatus(waiting) ? container?.state?.waiting : undefined;
  if (inStatus) return failureText(waiting, inStatus, undefined);
  const hook = timeline && last?.step === undefined ? hangingHookOf(pod, timeline) : undefined;
  if (hook) return hook;
  if (!last) return step === "sandbox" ? unexplainedText(pod, timeline) : undefined;
  return last.outcome === "begun" ? pullText(pod, last.subject) : failureText(waiting, last, last);
}

function failureText(waiting: WaitingPod, said: KubeMessage, last: TimelineEntry | undefined): StepText {
  const { pod, step } = waiting;
  const next = [...stepsForCause(said, { pod }), readEvents("Pod", pod)];
  if (step !== "sandbox") {
    const { reason, message } = plainText(waiting, last);
    return { reason, message, next };
  }
  const words = gistOf(said.message || said.reason);
  if (last?.step !== "sandbox") return { reason: "SandboxNotReady", message: `The pod does not start: ${words}`, next };
  const message = `The pod's sandbox does not start${memoryClause(pod)}: ${words}`;
  return { reason: "SandboxNotReady", message, sharedText: words, next, ...suspectNode(pod) };
}

function pullText(pod: DeepReadonly<Pod>, image: string): StepText {
  const text = "Check that the node can reach the registry, and how large the image is.";
  return {
    reason: "ImagePullNotFinished",
    message: `The pull of image ${quoted(image)} started, but has not finished`,
    next: [showEvents(pod, pod.metadata.name, text, "Pulling"), readEvents("Pod", pod)],
  };
}

/** The status of a container changes only after its postStart hook has returned. */
function hangingHookOf(pod: DeepReadonly<Pod>, { entries }: PodTimeline): StepText | undefined {
  const { initContainerStatuses = [], containerStatuses = [] } = pod.status;
  const hanging = [...initContainerStatuses, ...containerStatuses].find(
    (status) =>
      isUntouched(status) &&
      containerOf(pod, status.name)?.lifecycle?.postStart !== undefined &&
      entries.some(({ reason, container }) => reason === "Started" && container === status.name),
  );
  if (!hanging) return undefined;
  const text = `Make the postStart hook return, or remove it ${atOrigin({ pod })}.`;
  return {
    reason: "PostStartHookNotFinished",
    message: `Container ${quoted(hanging.name)} has started, but its postStart hook has not returned`,
    next: [printSpec({ pod }, text, "initContainers[*].lifecycle", "containers[*].lifecycle"), readEvents("Pod", pod)],
  };
}

function unexplainedText(pod: DeepReadonly<Pod>, timeline: PodTimeline | undefined): StepText {
  const why = timeline ? "no event says why" : "its events have not been read";
  return {
    reason: "SandboxNotReady",
    message: `The pod's containers have not started, and the cause is unknown: ${why}`,
    next: [readEvents("Pod", pod), ...checkNode(pod, "Check that the node is ready.")],
    ...(timeline && suspectNode(pod)),
  };
}

function wordsInStatus({ pod, step, container }: WaitingPod): string {
  const { reason = "", message = "" } =
    (step === "scheduled" ? podCondition(pod, "PodScheduled") : container?.state?.waiting) ?? pod.status;
  return /^(ContainerCreating|PodInitializing)$/.test(reason) ? message : [reason, message].filter(Boolean).join(": ");
}

const TEXTS: Readonly<Record<AwaitedStep, (pod: DeepReadonly<Pod>, container: string) => StepText>> = {
  ungated(pod) {
    const gates = quoted(pod.spec.schedulingGates?.map((gate) => gate.name).join(", "));
    // Without gates, it is the scheduler's turn.
    if (gates === "") return TEXTS.scheduled(pod, "");
    return {
      reason: "SchedulingGated",
      message: `The scheduling gate ${gates} has not been removed from the pod`,
      next: [printObject("pod", pod, "Check that the gate's controller is running.", ".spec.schedulingGates")],
      cause: `scheduling gate ${gates}`,
    };
  },
  scheduled(pod) {
    const scheduler = schedulerName(pod);
    if (scheduler === DEFAULT_SCHEDULER && pod.spec.schedulingGroup) return groupText(pod);
    return {
      reason: "PodNotScheduled",
      message: `Scheduler ${scheduler} has not placed the pod`,
      next: [checkScheduler(scheduler), readEvents("Pod", pod)],
      cause: schedulerCause(scheduler),
    };
  },
  reported: (pod) => ({
    reason: "PodNotReported",
    message: `${kubeletOf(pod)} isn't reporting the pod's status`,
    next: [...checkNode(pod, "Check that the node is ready."), readEvents("Pod", pod)],
    ...suspectNode(pod),
  }),
  sandbox: (pod) => unexplainedText(pod, undefined),
  initialized: (pod, container) => ({
    reason: "InitNotDone",
    message: `${kubeletOf(pod)} has not moved past init container ${container}`,
    ...byKubelet(pod),
  }),
  started: (pod, container) => ({
    reason: "ContainerNotStarted",
    message: `${kubeletOf(pod)} has not started ${container ? `container ${container}` : "the containers"}`,
    ...byKubelet(pod),
  }),
  finished: (pod, sidecar) => ({
    reason: "PodNotFinished",
    message: `${kubeletOf(pod)} has not ${sidecar ? `stopped sidecar ${sidecar}` : "finished the pod"}, although the main containers have exited`,
    ...byKubelet(pod),
  }),
};

function byKubelet(pod: DeepReadonly<Pod>): Pick<StepText, "next" | "node"> {
  const check = checkNode(pod, "If they do not say why, check the node and its container runtime.");
  return { next: [readEvents("Pod", pod), ...check], ...suspectNode(pod) };
}

function kubeletOf({ spec }: DeepReadonly<Pod>): string {
  return spec.nodeName ? `The kubelet on node ${quoted(spec.nodeName)}` : "The kubelet";
}
