import type { DeepReadonly, Event, Pod } from "../../../runtime/kube/index.ts";
import {
  DEFAULT_SCHEDULER,
  firstLines,
  nameOf,
  printObject,
  quoted,
  type RawFinding,
  readEvents,
  schedulerCause,
} from "../../findings/index.ts";
import { MEMORY_TOO_LOW } from "../causes/containers.ts";
import { stepsForCause } from "../causes/steps.ts";
import { checkNode, nodeCause } from "./lingering.ts";
import { eventLine, gistOf, lastMs, latestFirst, runningPull } from "./events.ts";
import { podCondition, type PodStep, type StepName } from "./waiting.ts";

type StepText = Pick<RawFinding, "reason" | "message" | "next" | "cause">;

/** Names the step that a pod waits for, who must take it, and what Kubernetes last said about it. `events` are undefined if not known. */
export function describeStep(
  waiting: PodStep,
  events: readonly DeepReadonly<Event>[] | undefined,
): StepText & Pick<RawFinding, "evidence"> {
  const { pod, step, since, container } = waiting;
  // Older warnings are about steps that are done. The times of events are not exact.
  const isCurrent = (event: DeepReadonly<Event>): boolean =>
    lastMs(event) === 0 || lastMs(event) >= (since?.sinceMs ?? 0) - 1_000;
  const warnings = (events ?? [])
    .filter((event) => event.type !== "Normal" && isCurrent(event) && isAbout(step, event))
    .sort(latestFirst);
  const pull = events && runningPull(events);
  const [last] = [...warnings, ...(pull ? [pull] : [])].sort(latestFirst);
  const words = step === "ungated" ? "" : gistOf(wordsInStatus(waiting) || last?.message || last?.reason);
  const text =
    step === "sandbox" && MEMORY_TOO_LOW.test(words)
      ? sandboxOutOfMemory(pod)
      : TEXTS[step](pod, quoted(container?.name));
  return {
    ...text,
    ...stepsOfCause(waiting, last),
    message: `${text.message}${words && `: ${words}`}`,
    evidence: [
      `${nameOf("Pod", pod)}: phase ${quoted(pod.status.phase) || "not set"}, node ${quoted(pod.spec.nodeName) || "not set"}`,
      ...firstLines(warnings.map(eventLine)),
    ],
  };
}

/** At the other steps, a warning is from an earlier step, or its sender has stopped. */
const STARTING: ReadonlySet<StepName> = new Set(["sandbox", "initialized", "started"]);

/** Empty if neither the container nor the last warning gives a known reason. */
function stepsOfCause(waiting: PodStep, last: DeepReadonly<Event> | undefined): Partial<Pick<RawFinding, "next">> {
  const { pod, step, container } = waiting;
  const said = wordsInStatus(waiting) ? container?.state?.waiting : last;
  const steps = said && STARTING.has(step) ? stepsForCause(said, { pod }) : [];
  return steps.length > 0 ? { next: [...steps, readEvents("Pod", pod)] } : {};
}

/** Has no `cause`, because the node is not at fault. */
function sandboxOutOfMemory(pod: DeepReadonly<Pod>): StepText {
  return { reason: "SandboxNotReady", message: "The pod's sandbox does not start", next: [readEvents("Pod", pod)] };
}

function isAbout(step: StepName, { reason }: DeepReadonly<Event>): boolean {
  return step === "scheduled" || reason !== "FailedScheduling";
}

function wordsInStatus({ pod, step, container }: PodStep): string {
  const { reason = "", message = "" } =
    (step === "scheduled" ? podCondition(pod, "PodScheduled") : container?.state?.waiting) ?? pod.status;
  return /^(ContainerCreating|PodInitializing)$/.test(reason) ? message : [reason, message].filter(Boolean).join(": ");
}

const TEXTS: Readonly<Record<StepName, (pod: DeepReadonly<Pod>, container: string) => StepText>> = {
  ungated(pod) {
    const gates = quoted(pod.spec.schedulingGates?.map((gate) => gate.name).join(", "));
    // Without gates, it is the scheduler's turn.
    if (gates === "") return TEXTS.scheduled(pod, "");
    return {
      reason: "SchedulingGated",
      message: `The scheduling gate ${gates} has not been removed from the pod`,
      next: [printObject("pod", pod, "Check that the controller that owns the gate runs.", ".spec.schedulingGates")],
      cause: `scheduling gate ${gates}`,
    };
  },
  scheduled(pod) {
    const scheduler = quoted(pod.spec.schedulerName) || DEFAULT_SCHEDULER;
    const command =
      scheduler === DEFAULT_SCHEDULER
        ? "kubectl -n kube-system get lease kube-scheduler -o yaml"
        : "kubectl get deployments -A";
    return {
      reason: "PodNotScheduled",
      message: `Scheduler ${scheduler} has not placed the pod`,
      next: [{ text: `Check that scheduler ${scheduler} runs.`, command }, readEvents("Pod", pod)],
      cause: schedulerCause(scheduler),
    };
  },
  reported: (pod) => ({
    reason: "PodNotReported",
    message: `${kubeletOf(pod)} does not report on the pod`,
    next: [...checkNode(pod, "Check that the node is ready."), readEvents("Pod", pod)],
    ...nodeCause(pod),
  }),
  sandbox: (pod) => ({
    reason: "SandboxNotReady",
    message: `${kubeletOf(pod)} has not set up the pod's sandbox and volumes`,
    next: [
      ...checkNode(pod, "Check the node's network plugin, drivers and container runtime."),
      readEvents("Pod", pod),
    ],
    ...nodeCause(pod),
  }),
  initialized: (pod, container) => ({
    reason: "InitNotDone",
    message: `${kubeletOf(pod)} does not get past init container ${container}`,
    next: [...checkNode(pod, "Check the node's container runtime."), readEvents("Pod", pod)],
  }),
  started: (pod, container) => ({
    reason: "ContainerNotStarted",
    message: `${kubeletOf(pod)} has not started ${container ? `container ${container}` : "the containers"}`,
    next: [...checkNode(pod, "Check the node's container runtime."), readEvents("Pod", pod)],
  }),
  finished: (pod, sidecar) => ({
    reason: "PodNotFinished",
    message: `${kubeletOf(pod)} has not ${sidecar ? `stopped sidecar ${sidecar}` : "finished the pod"}, although the main containers have ended`,
    next: [...checkNode(pod, "Check the node's container runtime."), readEvents("Pod", pod)],
    ...nodeCause(pod),
  }),
};

function kubeletOf({ spec }: DeepReadonly<Pod>): string {
  return spec.nodeName ? `The kubelet of node ${quoted(spec.nodeName)}` : "The kubelet";
}
