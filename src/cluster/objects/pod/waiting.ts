// Works out which step of its life a pod is waiting for, and since when.
//
// Suppose that a pod was scheduled at 09:00, and its init container finished at 09:20, but the main container hasn't
// started. It's waiting for `started`, and has been since 09:20. Each step restarts the clock, so a pod that's slow but
// making progress doesn't look stuck. Nothing is remembered: all times come from the pod itself.
import { compareText } from "../../../library/base/index.ts";
import {
  type Condition,
  type ContainerStatus,
  type DeepReadonly,
  isFinishedPod,
  type Pod,
} from "../../../library/kube/index.ts";
import { afterSince, latestOf, type Since, sinceOf } from "../../findings/index.ts";
import { hasLostNode } from "./node.ts";
import { isLeaving, isMarkedNotReady, isNativeSidecar, podCreated, podStart } from "./pod.ts";

/** What must happen next in the life of a pod, in order. `reported`: the kubelet updates the pod's status. */
export type AwaitedStep = "ungated" | "scheduled" | "reported" | "sandbox" | "initialized" | "started" | "finished";

/** A pod that waits for Kubernetes, or for a container before its main ones. */
export interface WaitingPod {
  readonly pod: DeepReadonly<Pod>;
  readonly step: AwaitedStep;
  /** When the previous step finished. Undefined if the pod has no valid timestamp at all. */
  readonly since: Since | undefined;
  /** The container that the step is about. */
  readonly container?: DeepReadonly<ContainerStatus>;
}

/** Returns the pods that are waiting for a step, longest wait first. */
export function waitingPods(pods: readonly DeepReadonly<Pod>[]): readonly WaitingPod[] {
  const sinceMs = ({ since }: WaitingPod): number => since?.sinceMs ?? 0;
  return pods
    .flatMap((pod) => nextPodStep(pod) ?? [])
    .sort((a, b) => sinceMs(a) - sinceMs(b) || compareText(a.pod.metadata.name, b.pod.metadata.name));
}

/**
 * Returns the step that a pod waits for. Undefined if it has finished, is being deleted, or runs its main containers. Reads only the
 * structure of the status, and no reason or message that a later version of Kubernetes could add.
 */
function nextPodStep(pod: DeepReadonly<Pod>): WaitingPod | undefined {
  if (isFinishedPod(pod) || isLeaving(pod)) return undefined;
  return isScheduled(pod) ? findStepOnNode(pod) : unscheduledStep(pod);
}

function findStepOnNode(pod: DeepReadonly<Pod>): WaitingPod | undefined {
  const { phase, startTime, initContainerStatuses = [], containerStatuses = [] } = pod.status;
  if (hasLostNode(pod) || isMarkedNotReady(pod)) {
    return { pod, step: "reported", since: lastTransition(pod, "Ready") ?? podStart(pod) };
  }
  if (containerStatuses.length === 0 && phase === "Running") return undefined;
  const since = latestOf(lastTransition(pod, "PodScheduled"), podStart(pod));
  if (startTime === undefined && containerStatuses.length === 0) return { pod, step: "reported", since };
  const hasSandbox = podCondition(pod, "PodReadyToStartContainers")?.status === "True";
  if (!hasSandbox && [...initContainerStatuses, ...containerStatuses].every(isUntouched)) {
    return { pod, step: "sandbox", since };
  }
  return containerStep(pod, latestOf(since, hasSandbox ? lastTransition(pod, "PodReadyToStartContainers") : undefined));
}

function unscheduledStep(pod: DeepReadonly<Pod>): WaitingPod {
  const step = pod.spec.schedulingGates?.length || isGated(pod) ? "ungated" : "scheduled";
  return { pod, step, since: latestOf(lastTransition(pod, "PodScheduled"), podCreated(pod)) };
}

/** The API server sets this reason, and only the scheduler replaces it. */
function isGated(pod: DeepReadonly<Pod>): boolean {
  return podCondition(pod, "PodScheduled")?.reason === "SchedulingGated";
}

/** Finds the step of a pod that's past its sandbox. `ready` is the earliest time at which a container could start. */
function containerStep(pod: DeepReadonly<Pod>, ready: Since | undefined): WaitingPod | undefined {
  const { initContainerStatuses = [], containerStatuses = [] } = pod.status;
  const init = currentInitContainer(pod);
  const container = init ?? containerStatuses.find((status) => isDue(pod, status));
  if (container) {
    const before = initContainerStatuses.slice(0, init && initContainerStatuses.indexOf(init));
    const since = latestOf(ready, ...[...before, container].map(lastChangeOf));
    return { pod, step: init ? "initialized" : "started", since, container };
  }
  if (containerStatuses.length === 0) return { pod, step: "started", since: ready };
  if (containerStatuses.some(({ state }) => state?.running)) return undefined;
  const ended = latestOf(ready, ...containerStatuses.map(lastChangeOf));
  const sidecar = initContainerStatuses.find(({ state }) => state?.running);
  if (!sidecar) return { pod, step: "finished", since: ended };
  const graceMs = (pod.spec.terminationGracePeriodSeconds ?? 0) * 1_000;
  return { pod, step: "finished", since: afterSince(ended, graceMs, "its grace period") ?? ended, container: sidecar };
}

/** Returns the init container that the main containers wait for: it has not completed or, as a native sidecar, has not started. */
export function currentInitContainer(pod: DeepReadonly<Pod>): DeepReadonly<ContainerStatus> | undefined {
  const { initContainerStatuses = [], containerStatuses = [] } = pod.status;
  return initContainerStatuses.find(({ name, state, started }) => {
    if (!isNativeSidecar(pod, name)) return !state?.terminated || Boolean(state.terminated.exitCode);
    // Later, a sidecar may restart without blocking anything.
    return (!state?.running || started === false) && containerStatuses.every(isUntouched);
  });
}

/** Whether the kubelet has yet to start the container, or to start it again. */
function isDue(pod: DeepReadonly<Pod>, status: DeepReadonly<ContainerStatus>): boolean {
  return !status.state?.running && !hasEnded(pod, status);
}

/** Whether the container has exited, and the kubelet does not start it again. */
export function hasEnded({ spec }: DeepReadonly<Pod>, { name, state }: DeepReadonly<ContainerStatus>): boolean {
  if (!state?.terminated) return false;
  const policy = spec.containers?.find((container) => container.name === name)?.restartPolicy ?? spec.restartPolicy;
  return !state.terminated.exitCode || policy === "Never";
}

function isScheduled(pod: DeepReadonly<Pod>): boolean {
  const { startTime, phase, containerStatuses = [] } = pod.status;
  const isReported = startTime !== undefined || phase === "Running" || containerStatuses.length > 0;
  return isReported || Boolean(pod.spec.nodeName) || podCondition(pod, "PodScheduled")?.status === "True";
}

/** Whether the kubelet has yet to try starting the container. Until it does, it reports one of these two reasons. */
export function isUntouched({ state, lastState }: DeepReadonly<ContainerStatus>): boolean {
  const reason = state?.waiting?.reason ?? "ContainerCreating";
  const hasRun = Boolean(state?.running ?? state?.terminated ?? lastState?.terminated);
  return !hasRun && (reason === "ContainerCreating" || reason === "PodInitializing");
}

function lastChangeOf({ state, lastState }: DeepReadonly<ContainerStatus>): Since | undefined {
  const ended = state?.terminated ?? lastState?.terminated;
  return latestOf(
    sinceOf(ended?.finishedAt, "pod status: end of a container"),
    sinceOf(state?.running?.startedAt, "pod status: start of a container"),
  );
}

export function podCondition({ status }: DeepReadonly<Pod>, type: string): DeepReadonly<Condition> | undefined {
  return status.conditions?.find((condition) => condition.type === type);
}

export function lastTransition(pod: DeepReadonly<Pod>, type: string): Since | undefined {
  return sinceOf(podCondition(pod, type)?.lastTransitionTime, `pod condition ${type}`);
}
