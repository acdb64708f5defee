// Reports a pod that's stuck in an init container.
//
// Suppose that an init container waits for a database that never comes up. If it just keeps running, the age counts
// from its start. If it crashes and restarts, the age counts from when the pod first reached it, because each restart
// would otherwise reset the clock.
import { oneLine } from "../../library/base/index.ts";
import {
  type ContainerStatus,
  type DeepReadonly,
  isFinishedPod,
  type Job,
  type Pod,
} from "../../library/kube/index.ts";
import type { Check } from "../definition.ts";
import {
  bySinceAndPod,
  firstLines,
  kubectl,
  latestOf,
  nameOf,
  readEvents,
  type Since,
  pickSince,
  sinceOf,
  warningAfter,
} from "../../cluster/findings/index.ts";
import {
  unitOf,
  type ClusterView,
  containerOf,
  currentInitContainer,
  type ExitExplanation,
  exitOf,
  explainExit,
  isLeaving,
  isNativeSidecar,
  MIN_SLOW_MS,
  podStart,
  slowAfterMs,
  usualDurationMs,
  stepAfterKill,
  podTimeline,
  unfinishedLog,
  exitEventMessage,
} from "../../cluster/objects/index.ts";

export const initContainer: Check<Job> = {
  id: "init-container",
  title: "Init container does not complete",
  description: "An init container hasn't completed, so the main containers never start.",
  detects:
    "An init container is still running or keeps crashing, and has not exited with 0. Or the main containers are waiting for a native sidecar that has not started.",
  healthyCase: "The container is a native sidecar (an init container with `restartPolicy: Always`) that has started.",
  explanation:
    "Main containers start only after all init containers have exited with 0. An init container that waits for a service blocks the pod without failing. With `restartPolicy: OnFailure`, its crashes count toward `backoffLimit`, but a high limit lets the Job continue for hours. With `Never`, a crash fails the pod.",
  remedy: [
    "Read the init container's log.",
    "Check that whatever it is waiting for, such as a database or a migration, is available.",
    "Set an `activeDeadlineSeconds` so that the Job eventually fails.",
  ],
  thresholds: warningAfter(MIN_SLOW_MS),
  severity:
    "warning after 15m. An init container that just keeps running may take three times as long as the work's earlier runs, if that is longer",
  sources: ["https://github.com/y-scope/clp/issues/2043", "https://github.com/argoproj/argo-workflows/issues/14495"],
  reasons: {
    InitContainerCrashLoop: "its init container keeps crashing",
    InitContainerRunning: "its init container does not complete",
    SidecarNotStarted: "its native sidecar does not start",
  },
  kubectlReasons: ["PodInitializing", "CrashLoopBackOff", "BackOff", "OOMKilled", "Error"],
  evaluate(job, cluster, now) {
    const blocked = cluster
      .podsOf(job.metadata.uid)
      .flatMap((pod) => detectBlockedPod(pod) ?? [])
      .toSorted(bySinceAndPod);
    const [first] = blocked;
    if (!first) return undefined;
    const { what, ...steps } = explainBlocked(first, cluster);
    // Some tools do all their work in an init container. Looking at earlier runs takes time, so that waits until it matters.
    const isSlow = first.reason === "InitContainerRunning" && now - first.sinceMs >= MIN_SLOW_MS;
    const usualMs = isSlow ? usualDurationMs(cluster.recordOf(job, cluster.workloadOf(job).key)) : 0;
    return {
      reason: first.reason,
      ...pickSince(first),
      thresholds: warningAfter(slowAfterMs(usualMs)),
      message: `${PROBLEMS[first.reason](oneLine(first.status.name))}${what && `: it ${what}`}`,
      ...(first.reason === "InitContainerRunning" && {
        headline: `${unitOf({ pod: first.pod }) === "Job" ? "Job" : "Pod"} ${oneLine(job.metadata.name)} is still waiting for its init container`,
      }),
      pods: blocked.map(({ pod }) => pod),
      evidence: firstLines(blocked.map(({ line }) => line)),
      ...steps,
    };
  },
};

function explainBlocked(first: BlockedPod, cluster: ClusterView): ExitExplanation {
  const { name: container, state, lastState } = first.status;
  const ended =
    first.reason === "InitContainerRunning" || (state?.running && first.reason === "SidecarNotStarted")
      ? undefined
      : (state?.terminated ?? lastState?.terminated);
  const run = ended && {
    pod: first.pod,
    container,
    exit: exitOf(first.pod, container, ended),
    previous: state?.running !== undefined,
  };
  const waiting = whileRunning(first, cluster);
  // The kubelet stops a sidecar that fails its startup probe, and the sidecar may then exit cleanly.
  const isExplained = !run || (waiting.what !== "" && !run.exit.exitCode);
  return isExplained ? waiting : explainExit(run, exitEventMessage(run, cluster));
}

function whileRunning({ pod, status, reason }: BlockedPod, cluster: ClusterView): ExitExplanation {
  const { name } = pod.metadata;
  const read = { text: "Read the init container's log.", command: kubectl(pod)`logs ${name} -c ${status.name}` };
  const isProbed = reason === "SidecarNotStarted" && containerOf(pod, status.name)?.startupProbe !== undefined;
  const failure =
    isProbed &&
    podTimeline(pod, cluster.eventsAbout(pod)).entries.findLast(
      ({ step, container }) => step === "probes" && container === status.name,
    );
  const probe = failure && stepAfterKill({ pod }, name, failure.message);
  const log = unfinishedLog(pod, status.name);
  return probe
    ? { what: "fails its startup probe", next: [probe, read], log }
    : { what: "", next: [read, readEvents("Pod", pod)], log };
}

const PROBLEMS = {
  InitContainerCrashLoop: (name: string): string => `Init container ${name} keeps crashing`,
  InitContainerRunning: (name: string): string => `Init container ${name} has not completed`,
  SidecarNotStarted: (name: string): string =>
    `The main containers are waiting for sidecar ${name}, which is not considered started yet`,
};

interface BlockedPod extends Since {
  readonly pod: DeepReadonly<Pod>;
  readonly status: DeepReadonly<ContainerStatus>;
  readonly reason: keyof typeof PROBLEMS;
  /** A line of evidence. */
  readonly line: string;
}

/** Returns the pod if its current init container runs or crashes. */
function detectBlockedPod(pod: DeepReadonly<Pod>): BlockedPod | undefined {
  const current = isLeaving(pod) || isFinishedPod(pod) ? undefined : currentInitContainer(pod);
  if (!current) return undefined;
  const statuses = pod.status.initContainerStatuses ?? [];
  const crashes = isCrashing(current);
  const since = crashes
    ? reachedSince(pod, statuses.slice(0, statuses.indexOf(current)))
    : sinceOf(current.state?.running?.startedAt, "pod status: start of the init container");
  if (!since) return undefined;
  const { name, restartCount = 0 } = current;
  const reason = crashes ? "InitContainerCrashLoop" : "InitContainerRunning";
  return {
    pod,
    status: current,
    reason: isNativeSidecar(pod, name) ? "SidecarNotStarted" : reason,
    line: `${nameOf("Pod", pod)}: init container ${oneLine(name)} ${describeState(current)}, ${restartCount} restarts`,
    ...since,
  };
}

function isCrashing({ state, restartCount = 0 }: DeepReadonly<ContainerStatus>): boolean {
  return restartCount > 0 || state?.terminated !== undefined || state?.waiting?.reason === "CrashLoopBackOff";
}

/** Returns when the pod first reached an init container, given the ones before it. Restarts don't affect this. */
function reachedSince(pod: DeepReadonly<Pod>, earlier: readonly DeepReadonly<ContainerStatus>[]): Since | undefined {
  return latestOf(
    podStart(pod),
    ...earlier.map(({ state }) => sinceOf(state?.terminated?.finishedAt, "pod status: end of the container before it")),
  );
}

function describeState({ state }: DeepReadonly<ContainerStatus>): string {
  if (state?.running) return "is running";
  if (state?.terminated) return `exited with ${state.terminated.exitCode ?? 0}`;
  return `is waiting, ${oneLine(state?.waiting?.reason ?? "no reason")}`;
}
