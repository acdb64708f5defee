import type { Condition, ContainerState, Pod, PodStatus } from "../../library/kube/index.ts";

/** What the kubelet knows about a pod. All containers of a simulated pod are in the same state. */
export interface KubeletView {
  readonly phase: "Pending" | "Running" | "Succeeded" | "Failed";
  readonly hasSandbox: boolean;
  readonly state: ContainerState;
}

/** Returns the status that a kubelet reports. A condition keeps its time until its status changes. */
export function podStatusOf(pod: Pod, { phase, hasSandbox, state }: KubeletView, now: string): PodStatus {
  const names = (pod.spec.containers ?? []).map(({ name }) => name);
  const isRunning = state.running !== undefined;
  const readiness = readinessOf(state, names);
  const conditions: Condition[] = [
    { type: "PodReadyToStartContainers", status: hasSandbox ? "True" : "False" },
    { type: "Initialized", status: "True", ...(state.terminated?.exitCode === 0 && { reason: "PodCompleted" }) },
    { type: "Ready", ...readiness },
    { type: "ContainersReady", ...readiness },
    { type: "PodScheduled", status: "True" },
  ];
  const transitionOf = ({ type, status }: Condition): string =>
    pod.status.conditions?.find((old) => old.type === type && old.status === status)?.lastTransitionTime ?? now;
  const container = { state, ready: isRunning, started: isRunning, restartCount: 0, lastState: {} };
  return {
    phase,
    startTime: pod.status.startTime ?? now,
    conditions: conditions.map((condition) => ({ ...condition, lastTransitionTime: transitionOf(condition) })),
    containerStatuses: names.map((name) => ({ name, ...container })),
  };
}

function readinessOf({ running, terminated }: ContainerState, names: readonly string[]): Omit<Condition, "type"> {
  if (running) return { status: "True" };
  if (terminated?.startedAt)
    return { status: "False", reason: terminated.exitCode === 0 ? "PodCompleted" : "PodFailed" };
  const message = `containers with unready status: [${names.join(" ")}]`;
  return { status: "False", reason: "ContainersNotReady", message };
}
