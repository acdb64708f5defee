// Finds the failure that explains why a pod, or a group of pods, failed.
//
// Usually that's the latest one. But suppose that one worker of a training Job crashes, and the others exit seconds
// later because they've lost their peer. Then the first crash is the cause, and its log is the one to read. The same
// goes for the containers within a pod.
import { compareText } from "../../../library/base/index.ts";
import type { ContainerStatus, DeepReadonly, Pod } from "../../../library/kube/index.ts";
import { quoted, sinceOf } from "../../findings/index.ts";
import type { ContainerExit, ContainerFailure, PodFailure } from "../cluster/cluster-view.ts";
import { conditionOf } from "../job/job.ts";
import { exitOf, hasNeverRun, hasProcess, isRemovedByRule, isSignaled } from "./container-exit.ts";
import { endOf, isNativeSidecar } from "./pod.ts";
import { fallsBackToLog, quotedTerminationMessage } from "./termination-message.ts";

/** Returns why a pod or a container in it failed. Undefined if none did, or if they only stopped because the pod was deleted. */
export function failureOf(pod: DeepReadonly<Pod>): PodFailure | undefined {
  const { phase, initContainerStatuses = [], containerStatuses = [] } = pod.status;
  const hasFailed = phase === "Failed" || containerStatuses.some(hasExited) || initContainerStatuses.some(hasExited);
  if (phase === "Succeeded" || !hasFailed) return undefined;
  // Skip native sidecars, which can't fail a pod and are killed when it ends. Of the rest, take the first to fail,
  // because it often brings down the others.
  const [container] = [...initContainerStatuses.filter(({ name }) => !isNativeSidecar(pod, name)), ...containerStatuses]
    .flatMap((status) => containerFailure(status, pod) ?? [])
    .toSorted((a, b) => removedLast(a, b) || a.atMs - b.atMs || compareText(a.name, b.name));
  const stopped = phase === "Failed" ? whyStopped(pod) : undefined;
  if (!stopped && !container) return undefined;
  const atMs = (stopped ? endOf(pod)?.sinceMs : container?.atMs) ?? 0;
  return { pod: quoted(pod.metadata.name), atMs, stopped, container };
}

/** Sorts containers that a restart rule has removed last, because they say nothing about the cause. */
export function removedLast(a: ContainerExit, b: ContainerExit): number {
  return Number(isRemovedByRule(a)) - Number(isRemovedByRule(b));
}

/**
 * If a pod fails within this time after one that ran alongside it, we assume that the first failure caused the second.
 */
const FOLLOWS_WITHIN_MS = 60_000;

/**
 * Returns the later failure, unless the earlier one probably caused it. An OOM kill or an eviction always counts as a
 * cause of its own. If both are the same failure of the same pod, returns `b`.
 */
export function decisiveFailure(a: PodFailure | undefined, b: PodFailure | undefined): PodFailure | undefined {
  if (!a || !b) return a ?? b;
  const [earlier, later] = (a.atMs - b.atMs || compareText(a.pod, b.pod)) > 0 ? [b, a] : [a, b];
  const ranMeanwhile = earlier.pod !== later.pod && (later.container?.startedMs ?? later.atMs) < earlier.atMs;
  const follows = ranMeanwhile && earlier.atMs < later.atMs && later.atMs - earlier.atMs <= FOLLOWS_WITHIN_MS;
  return follows && later.container?.reason !== "OOMKilled" && !later.stopped ? earlier : later;
}

/** The failure that explains the state of these pods, whatever their order. `known` may be that of a pod that is gone. */
export function lastFailureIn(pods: readonly DeepReadonly<Pod>[], known?: PodFailure): PodFailure | undefined {
  const failures = [...(known ? [known] : []), ...pods.flatMap((pod) => failureOf(pod) ?? [])];
  return failures
    .sort((a, b) => a.atMs - b.atMs || compareText(a.pod, b.pod))
    .reduce<PodFailure | undefined>(decisiveFailure, undefined);
}

function hasExited({ state, lastState }: DeepReadonly<ContainerStatus>): boolean {
  return Boolean(state?.terminated?.exitCode || lastState?.terminated?.exitCode);
}

function containerFailure(
  { name, state, lastState }: DeepReadonly<ContainerStatus>,
  pod: DeepReadonly<Pod>,
): ContainerFailure | undefined {
  // A container that was told to stop may exit with any code, so look at its previous run instead.
  const wasStopped = endedAfterDeletion(state, pod);
  const ended = (wasStopped ? undefined : state?.terminated) ?? lastState?.terminated;
  if (!ended?.exitCode) return undefined;
  const isLost = !hasProcess(ended) && !hasNeverRun(ended);
  return {
    ...exitOf(pod, name, ended),
    name: quoted(name),
    atMs: sinceOf(ended.finishedAt, "")?.sinceMs ?? 0,
    exitCode: ended.exitCode,
    reason: quoted(ended.reason),
    terminationMessage: isLost ? "" : quotedTerminationMessage(ended.message),
    ...(fallsBackToLog(pod, name) && { terminationMessageMayBeLog: true }),
    previous: ended !== state?.terminated,
    ...(pod.status.initContainerStatuses?.some((status) => status.name === name) && { isInit: true }),
  };
}

function endedAfterDeletion(state: DeepReadonly<ContainerStatus>["state"], { metadata }: DeepReadonly<Pod>): boolean {
  const { deletionTimestamp = "", deletionGracePeriodSeconds = 0 } = metadata;
  // The kubelet's final delete has a grace period of 0 and overwrites deletionTimestamp, so the times can't be
  // compared.
  if (metadata.deletionGracePeriodSeconds === 0 && isSignaled(state?.terminated ?? {})) return true;
  return (
    Date.parse(state?.terminated?.finishedAt ?? "") >=
    Date.parse(deletionTimestamp) - deletionGracePeriodSeconds * 1_000
  );
}

function whyStopped(pod: DeepReadonly<Pod>): PodFailure["stopped"] {
  const { reason, message } = pod.status.reason ? pod.status : (conditionOf(pod, "DisruptionTarget") ?? {});
  return reason ? { reason: quoted(reason), message: quoted(message) } : undefined;
}
