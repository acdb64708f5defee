// Finds the containers that are crashing and being restarted.
//
// A container that crashes after 20 minutes of work is Running most of the time, so its current state proves little. It
// stays on the list while its last run is a failure, and `recoveredMs` tells the caller when the current run will have
// lasted long enough to count as a recovery.
import { type ContainerStatus, type DeepReadonly, isFinishedPod, type Pod } from "../../../library/kube/index.ts";
import { type Since, sinceOf } from "../../findings/index.ts";
import type { ContainerExit } from "../cluster/cluster-view.ts";
import { exitOf, type FailedRun } from "./container-exit.ts";
import { isLeaving, isNativeSidecar, isRunningNormally } from "./pod.ts";
import { hasEnded, isUntouched } from "./waiting.ts";

/** A container whose last run has failed, and that the kubelet starts again. */
export interface RestartingContainer extends FailedRun {
  readonly restarts: number;
  readonly ended: Since | undefined;
  /** When its current run will have lasted long enough to count as progress. Undefined while it does not run. */
  readonly recoveredMs: number | undefined;
}

/** The kubelet resets the restart backoff of a container that has run for ten minutes. */
const RECOVERED_AFTER_MS = 10 * 60_000;

/**
 * Returns when a run that began at `startedMs` counts as recovered: after ten minutes or twice the length of the failed
 * run, whichever is longer.
 */
export function recoveredAt(
  startedMs: number,
  failed: Pick<ContainerExit, "startedMs">,
  failedMs: number | undefined,
): number {
  const lastRunMs = (failedMs ?? Number.NaN) - (failed.startedMs ?? Number.NaN) || 0;
  return startedMs + Math.max(RECOVERED_AFTER_MS, 2 * lastRunMs);
}

/** Returns the crashing main containers and native sidecars. Sidecars count only after the main containers start and before they end. */
export function restartingContainers(pod: DeepReadonly<Pod>): readonly RestartingContainer[] {
  if (isRunningNormally(pod) || isLeaving(pod) || isFinishedPod(pod)) return [];
  const { initContainerStatuses = [], containerStatuses = [] } = pod.status;
  const main = containerStatuses.filter((status) => !hasEnded(pod, status));
  const isWorking = main.length > 0 && !containerStatuses.every(isUntouched);
  const sidecars = isWorking ? initContainerStatuses.filter(({ name }) => isNativeSidecar(pod, name)) : [];
  return [...main, ...sidecars].flatMap((status) => restarting(pod, status) ?? []);
}

function restarting(pod: DeepReadonly<Pod>, status: DeepReadonly<ContainerStatus>): RestartingContainer | undefined {
  const { name, state = {}, lastState, restartCount = 0 } = status;
  const last = state.terminated ?? lastState?.terminated ?? {};
  if (!last.exitCode && state.waiting?.reason !== "CrashLoopBackOff") return undefined;
  const exit = exitOf(pod, name, last);
  const ended = sinceOf(last.finishedAt, "pod status: end of a container");
  const startedMs = sinceOf(state.running?.startedAt, "")?.sinceMs;
  const recoveredMs = startedMs === undefined ? undefined : recoveredAt(startedMs, exit, ended?.sinceMs);
  return { pod, container: name, exit, previous: !state.terminated, restarts: restartCount, ended, recoveredMs };
}
