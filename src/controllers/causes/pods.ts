// Picks the pod that represents a controller (the leader, a working one, or else the newest), and says why it's down
// and which log to read.
//
// A crash loop is the hard case. Suppose that an operator starts, becomes ready, and crashes 40 s later. Between
// crashes it looks healthy, and its workload's condition only dates the latest one. So a container that's running again
// still counts as down until it has clearly outlasted its last run, and we estimate when the loop began from the
// kubelet's backoff. If one run lasts much longer than the one before it, the finding can go back to pending.
import { compareText } from "../../library/base/index.ts";
import {
  type ContainerStatus,
  type DeepReadonly,
  type Event,
  isFinishedPod,
  type KubeObject,
  type Pod,
  parseQuantity,
} from "../../library/kube/index.ts";
import {
  changes,
  type ContainerLog,
  kubectl,
  type NextStep,
  quoted,
  readEvents,
  shell,
} from "../../cluster/findings/index.ts";
import {
  describeExit,
  describeStep,
  holderPodNames,
  isLeaving,
  logOfRun,
  mainContainerOf,
  PULL_REASONS,
  pullProblem,
  type RestartingContainer,
  restartingContainers,
  podTimeline,
  unfinishedLog,
  waitingContainers,
  waitingPods,
  exitEventMessage,
} from "../../cluster/objects/index.ts";
import type { DetailReader } from "../../cluster/sources/index.ts";
import type { ControllerProcess } from "../process/processes.ts";
import { kubectlKind, type AppsWorkload } from "../process/workloads.ts";
import { type CauseEvidence, stateEvidence } from "./evidence.ts";
import type { CauseText } from "./cause-text.ts";
import { timestampMs } from "../../cluster/expressions/index.ts";

/** The pods of a program at one moment. Times are wall time in milliseconds. */
export interface ProgramPods {
  /** Why its pods are not known. */
  readonly problem?: string;
  /** The log to read: that of the container's failed run, or else that of the running container. */
  readonly log?: ContainerLog | undefined;
  /** Its workload has no other pod. */
  readonly isOnlyPod?: boolean;
  /** Why the pod is down. Undefined if it runs. */
  readonly failure?: CauseText;
  readonly isOutOfMemory?: boolean;
  /** The latest time at which the container's crash loop can have begun. */
  readonly loopsSince?: number | undefined;
  /** The start of the run before this one, if that has failed within ten minutes. */
  readonly failedRunFrom?: number | undefined;
  /** When the running container has started. */
  readonly startedAt?: number;
}

interface PodContext {
  readonly workload: AppsWorkload;
  readonly eventsAbout: (pod: DeepReadonly<KubeObject>) => readonly DeepReadonly<Event>[];
  readonly isOnlyPod: boolean;
}

export function podsOf(
  process: ControllerProcess,
  details: DetailReader,
  now: number,
  isRoutine: boolean = false,
): ProgramPods {
  const { workload } = process;
  const selector = workload?.object.workload?.selector;
  if (!workload || !selector) return { problem: "their selector is unknown" };
  const { items, problem = "none was found" } = details.pods(
    workload.object.metadata.namespace ?? "",
    selector,
    isRoutine,
  );
  const all = items.filter((pod) => !isLeaving(pod) && !isFinishedPod(pod)).toSorted(newestPodFirst);
  const eventsAbout: PodContext["eventsAbout"] = ({ metadata: { namespace, name } }) =>
    details.events({ group: "", kind: "Pod", namespace, name }).items;
  const place = { workload, eventsAbout, isOnlyPod: all.length === 1 };
  const pod = choosePod(all, process, now);
  if (!pod) return { problem };
  return { isOnlyPod: place.isOnlyPod, ...(crashedPod(pod, place, now) ?? pendingPod(pod, place) ?? runningPod(pod)) };
}

function choosePod(
  all: readonly DeepReadonly<Pod>[],
  { workload, lease, state }: ControllerProcess,
  now: number,
): DeepReadonly<Pod> | undefined {
  const holders = state === "leading" ? holderPodNames(lease) : [];
  const leader = all.find(({ metadata }) => holders.includes(metadata.name));
  // During a rollout, an old pod may still work while the new one fails.
  const working = all.find((pod) => !findDownContainer(pod, now) && runningSince(pod) !== undefined);
  return leader ?? (workload?.object.downSince === undefined ? working : undefined) ?? all[0];
}

/** Returns evidence if the pod is down. A crash loop raises a finding by itself, because the workload may look available in between. */
export function evidenceInPods(
  { failure, isOutOfMemory, loopsSince }: ProgramPods,
  now: number,
): readonly CauseEvidence[] {
  if (!failure) return [];
  const evidence = stateEvidence(isOutOfMemory ? "out-of-memory" : "pod-down", failure, now);
  if (loopsSince === undefined) return [evidence];
  return [{ ...evidence, alone: { reason: "CrashLoop", message: "Its pod is crashing", since: loopsSince } }];
}

function newestPodFirst({ metadata: a }: DeepReadonly<Pod>, { metadata: b }: DeepReadonly<Pod>): number {
  return compareText(b.creationTimestamp ?? "", a.creationTimestamp ?? "") || compareText(a.name, b.name);
}

/** The kubelet resets the backoff of a container that has run for this long. */
const LONG_RUN_MS = 10 * 60_000;
/** However short its last run was, a restarted container must run this long to count as recovered. */
const MIN_PROOF_MS = 30_000;

/**
 * Returns the container that's down. In a loop of short runs, one that's running again still counts, until it has
 * lasted twice as long as its last run.
 */
function findDownContainer(pod: DeepReadonly<Pod>, now: number): RestartingContainer | undefined {
  return restartingContainers(pod).find((run) => {
    const startedAt = runningSince(pod, run.container);
    if (startedAt === undefined) return true;
    const lastRunMs = runLengthMs(run);
    return run.restarts > 1 && lastRunMs < LONG_RUN_MS && now - startedAt < Math.max(MIN_PROOF_MS, 2 * lastRunMs);
  });
}

function runLengthMs({ ended, exit }: RestartingContainer): number {
  return (ended?.sinceMs ?? 0) - (exit.startedMs ?? 0);
}

function crashedPod(pod: DeepReadonly<Pod>, place: PodContext, now: number): ProgramPods | undefined {
  const run = findDownContainer(pod, now);
  if (!run) return undefined;
  const words = exitEventMessage(run, place);
  const { log } = logOfRun(run, words);
  const text = `container ${quoted(run.container)} ${describeExit(run.exit, words)}`;
  const read = log
    ? [logStep(place.workload, { log, isOnlyPod: place.isOnlyPod }, "Read the log from the last crash.")]
    : [];
  const events = readEvents("Pod", pod);
  const isOutOfMemory = run.exit.reason === "OOMKilled";
  const next = isOutOfMemory ? stepsForMemory(run, place.workload) : words ? [events, ...read] : [...read, events];
  return { log, failure: { text, next }, isOutOfMemory, loopsSince: estimateLoopStart(run) };
}

/** We suggest doubling the memory limit, but to no less than this. */
const MIN_MEBIBYTES = 256;

function stepsForMemory({ pod, container, exit }: RestartingContainer, workload: AppsWorkload): readonly NextStep[] {
  const mebibytes = Math.ceil((2 * parseQuantity(exit.memoryLimit ?? "")) / 2 ** 20);
  const events = readEvents("Pod", pod);
  if (!Number.isSafeInteger(mebibytes))
    return [{ ...events, text: "Check its memory request, and raise it: its node ran out of memory." }];
  const limit = `${Math.max(MIN_MEBIBYTES, mebibytes)}Mi`;
  return [
    { ...events, text: "Check its memory limit and its restart count." },
    changes.raiseMemoryLimit(workload.object, kubectlKind(workload), container, limit),
  ];
}

/** The kubelet waits ten seconds after the first failures, and doubles that each time. */
const FIRST_BACKOFF_MS = 10_000;
const MAX_BACKOFF_MS = 5 * 60_000;

/** Estimates the start of a crash loop from its backoff. The workload's condition shows only the last failure if the pod gets ready. */
function estimateLoopStart(run: RestartingContainer): number | undefined {
  const { state = {}, lastState } = run.pod.status.containerStatuses?.find(({ name }) => name === run.container) ?? {};
  const { startedAt, finishedAt } = lastState?.terminated ?? {};
  const endedMs = timestampMs(finishedAt);
  if (endedMs === undefined || (state.terminated && runLengthMs(run) >= LONG_RUN_MS)) return undefined;
  const backoffMs = backoffAfter(endedMs, state);
  if (backoffMs === undefined) return undefined;
  // The first restart is immediate, so a backoff proves a failure before the last run.
  if (backoffMs < FIRST_BACKOFF_MS) return endedMs;
  const startedMs = timestampMs(startedAt) || endedMs;
  // A long run has reset the backoff, so the loop has begun with its end.
  return endedMs - startedMs >= LONG_RUN_MS ? endedMs : startedMs - (backoffMs - FIRST_BACKOFF_MS);
}

/**
 * Returns the kubelet's backoff: from its message while the container waits, and then from the time until the next run.
 * The kubelet may show that run as terminated for the whole of the next backoff.
 */
function backoffAfter(endedMs: number, state: DeepReadonly<NonNullable<ContainerStatus["state"]>>): number | undefined {
  const nextMs = timestampMs((state.running ?? state.terminated)?.startedAt);
  if (nextMs !== undefined) return Math.min(MAX_BACKOFF_MS, nextMs - endedMs);
  const message = state.waiting?.message ?? "";
  const [, minutes = "0", seconds] = /^back-off (?:(\d)m)?(\d\d?)s /.exec(message) ?? [];
  return seconds === undefined ? undefined : (Number(minutes) * 60 + Number(seconds)) * 1_000;
}

function pendingPod(pod: DeepReadonly<Pod>, { workload, eventsAbout }: PodContext): ProgramPods | undefined {
  const [pull] = waitingContainers([pod], PULL_REASONS);
  if (pull) {
    // The name of an image may contain any of the words.
    const why = pullProblem(pull.message.replaceAll(pull.image, ""));
    const text = `image ${quoted(pull.image)} cannot be pulled${why ? `: ${why}` : ""}`;
    const read = { ...readEvents("Pod", pod), text: "Read the pull error." };
    return { failure: { text, next: [read, changes.undoRollout(workload.object, kubectlKind(workload))] } };
  }
  const [step] = waitingPods([pod]);
  if (!step) return undefined;
  const { message } = describeStep(step, podTimeline(pod, eventsAbout(pod)));
  return { failure: { text: message.charAt(0).toLowerCase() + message.slice(1), next: [readEvents("Pod", pod)] } };
}

function runningPod(pod: DeepReadonly<Pod>): ProgramPods {
  const container = containerOfProgram(pod);
  const startedAt = runningSince(pod);
  const failed = restartingContainers(pod).find((run) => run.container === container && runLengthMs(run) < LONG_RUN_MS);
  return container === undefined || startedAt === undefined
    ? { problem: "none runs" }
    : { log: unfinishedLog(pod, container), startedAt, failedRunFrom: failed?.exit.startedMs };
}

function containerOfProgram(pod: DeepReadonly<Pod>): string | undefined {
  const names = pod.spec.containers?.map(({ name }) => name) ?? [];
  const preferred = pod.metadata.annotations?.["kubectl.kubernetes.io/default-container"];
  return names.find((name) => name === preferred) ?? mainContainerOf(pod) ?? names[0];
}

function runningSince(
  pod: DeepReadonly<Pod>,
  container: string | undefined = containerOfProgram(pod),
): number | undefined {
  const running = pod.status.containerStatuses?.find(({ name }) => name === container)?.state?.running;
  return running && (Date.parse(running.startedAt ?? "") || 0);
}

/** Names the pod only if there are several, because a command with the workload's name still works after a rollout. */
function logCommand(workload: AppsWorkload, { log, isOnlyPod }: ProgramPods): string {
  const { object } = workload;
  const source =
    log && !isOnlyPod
      ? kubectl(object)`logs ${log.pod}`
      : kubectl(object)`logs ${kubectlKind(workload)}/${object.metadata.name}`;
  return log ? `${source} ${shell`-c ${log.container}`}${log.previous ? " --previous" : ""}` : source;
}

export function logStep(workload: AppsWorkload, pods: ProgramPods, text: string): NextStep {
  return { text, command: `${logCommand(workload, pods)} --tail=100` };
}

export function saveLogStep(workload: AppsWorkload, pods: ProgramPods): NextStep {
  const command = `${logCommand(workload, pods)} ${shell`> ${workload.object.metadata.name}.log`}`;
  return { text: "Save its log, and read the last lines.", command };
}
