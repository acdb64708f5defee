// Chooses the container whose log a finding should show. This file reads no log.
import type { DeepReadonly, Pod } from "../../../library/kube/index.ts";
import type { ContainerLog, RawFinding } from "../../findings/index.ts";
import type { PodFailure } from "../cluster/cluster-view.ts";
import { createdMs, isDeleting } from "../job/job.ts";
import { logOfRun } from "./container-exit.ts";
import { failureOf } from "./failure.ts";
import { byPodName, isNativeSidecar } from "./pod.ts";
import { restartingContainers } from "./restarts.ts";

/** Words in the names of sidecars, which may be listed before the main container. */
const SIDECAR_NAME = /(?:^|-)(?:proxy|sidecar|agent|envoy|daprd)(?:-|$)/;

/** The container that does the work, as far as the order and the names show. */
export function mainContainerOf({ spec }: DeepReadonly<Pod>): string | undefined {
  return spec.containers?.find(({ name }) => !SIDECAR_NAME.test(name))?.name;
}

export function unfinishedLog(pod: DeepReadonly<Pod>, container: string): ContainerLog {
  return { pod: pod.metadata.name, container, previous: false, isUnfinished: true };
}

/** The log of the work that one of these pods is doing. Empty if none runs. */
export function runningLogIn(pods: readonly DeepReadonly<Pod>[]): Pick<RawFinding, "log"> {
  const [log] = pods.toSorted(byPodName).flatMap((pod) => runningLogOf(pod) ?? []);
  return log ? { log } : {};
}

/** The log of the last of these pods that has succeeded. */
export function succeededLogIn(pods: readonly DeepReadonly<Pod>[]): Pick<RawFinding, "log"> {
  const succeeded = pods.filter(({ status }) => status.phase === "Succeeded");
  const pod = succeeded.toSorted((a, b) => createdMs(a) - createdMs(b) || byPodName(a, b)).at(-1);
  const container = pod && (mainContainerOf(pod) ?? pod.spec.containers?.[0]?.name);
  return pod && container ? { log: { pod: pod.metadata.name, container, previous: false } } : {};
}

function runningLogOf(pod: DeepReadonly<Pod>): ContainerLog | undefined {
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status;
  const initializing = initContainerStatuses.filter(({ name }) => !isNativeSidecar(pod, name));
  const running = [...containerStatuses, ...initializing].filter(({ state }) => state?.running);
  const main = mainContainerOf(pod);
  const chosen = running.find(({ name }) => name === main) ?? running[0];
  return chosen && unfinishedLog(pod, chosen.name);
}

/** A run of a container whose log may soon be deleted. */
export interface EndedRun extends PodFailure {
  readonly log: ContainerLog;
}

export function failedRunIn(pod: DeepReadonly<Pod>): EndedRun | undefined {
  const failure = failureOf(pod);
  const exit = failure?.container;
  if (!exit) return failedSidecarIn(pod);
  const { log } = logOfRun({ pod, container: exit.name, exit, previous: exit.previous });
  if (!log) return undefined;
  return { ...failure, log: failure.stopped ? { ...log, isUnfinished: true } : log };
}

/** Finds a restarting container, such as a native sidecar, which `failureOf` ignores because it cannot fail its pod. */
function failedSidecarIn(pod: DeepReadonly<Pod>): EndedRun | undefined {
  const [run] = pod.status.initContainerStatuses ? restartingContainers(pod) : [];
  const log = run && logOfRun(run).log;
  return log && { pod: log.pod, atMs: run.ended?.sinceMs ?? 0, stopped: undefined, container: undefined, log };
}

/** Returns the container that still runs in a pod that is being deleted, such as after a deadline. */
export function stoppedRunIn(pod: DeepReadonly<Pod>): EndedRun | undefined {
  const log = isDeleting(pod) ? runningLogOf(pod) : undefined;
  if (!log) return undefined;
  const atMs = Date.parse(pod.metadata.deletionTimestamp ?? "") || 0;
  return { pod: log.pod, atMs, stopped: undefined, container: undefined, log };
}
