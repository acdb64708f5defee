import { compareText, oneLine } from "../../base/index.ts";
import { type ContainerStatus, type DeepReadonly, isFinishedPod, type Job, type Pod } from "../../kube/index.ts";
import type { Check } from "../check.ts";
import { bySince, latestOf, type Since, sinceOf } from "../since.ts";
import { isDeleting } from "../state/job.ts";
import { podStart } from "../state/pod.ts";
import { firstLines, nameOf, readEvents, shell } from "../text.ts";
import { warningAfter } from "../thresholds.ts";

export const initContainer: Check<Job> = {
  id: "init-container",
  title: "Init container does not complete",
  description: "An init container does not complete, so the main containers never start.",
  detects: "An init container runs or crashes, and has not exited with 0.",
  healthyCase: "The container is a native sidecar: an init container with `restartPolicy: Always`.",
  explanation:
    "Main containers start only after all init containers have exited with 0. One that waits for a service blocks the pod without failing. With `restartPolicy: OnFailure`, restarts of one that crashes count toward `backoffLimit`, but a high limit lets the Job continue for hours. With `Never`, a crash fails the pod.",
  remedy: [
    "Read the log of the init container.",
    "Check that what it waits for, such as a database or a migration, is available.",
    "Set an `activeDeadlineSeconds` that ends such a Job.",
  ],
  thresholds: warningAfter(15 * 60_000),
  sources: ["https://github.com/y-scope/clp/issues/2043", "https://github.com/argoproj/argo-workflows/issues/14495"],
  reasons: {
    InitContainerCrashLoop: "its init container keeps crashing",
    InitContainerRunning: "its init container does not complete",
  },
  kubectlReasons: ["PodInitializing", "CrashLoopBackOff", "BackOff", "OOMKilled", "Error"],
  evaluate(job, cluster) {
    const blocked = cluster
      .podsOf(job.metadata.uid)
      .flatMap((pod) => blockedPod(pod) ?? [])
      .toSorted((a, b) => bySince(a, b) || compareText(a.pod.metadata.name, b.pod.metadata.name));
    const [first] = blocked;
    if (!first) return undefined;
    const { namespace = "" } = job.metadata;
    const { name } = first.pod.metadata;
    const problem = first.reason === "InitContainerCrashLoop" ? "keeps crashing" : "has not completed";
    return {
      reason: first.reason,
      sinceMs: first.sinceMs,
      sinceSource: first.sinceSource,
      message: `Init container ${oneLine(first.container)} ${problem}`,
      evidence: firstLines(blocked.map(({ line }) => line)),
      next: [
        {
          text: "Read the log of the init container.",
          command: shell`kubectl -n ${namespace} logs ${name} -c ${first.container}`,
        },
        readEvents("Pod", first.pod),
      ],
    };
  },
};

interface BlockedPod extends Since {
  readonly pod: DeepReadonly<Pod>;
  readonly container: string;
  readonly reason: "InitContainerCrashLoop" | "InitContainerRunning";
  /** A line of evidence. */
  readonly line: string;
}

/** Returns the pod if its current init container runs or crashes. */
function blockedPod(pod: DeepReadonly<Pod>): BlockedPod | undefined {
  if (isDeleting(pod) || isFinishedPod(pod)) return undefined;
  const sidecars = new Set(pod.spec.initContainers?.filter((c) => c.restartPolicy === "Always").map((c) => c.name));
  const statuses = (pod.status.initContainerStatuses ?? []).filter(({ name }) => !sidecars.has(name));
  const current = statuses.find((status) => !hasSucceeded(status));
  if (!current) return undefined;
  const crashes = isCrashing(current);
  const since = crashes
    ? reachedSince(pod, statuses.slice(0, statuses.indexOf(current)))
    : sinceOf(current.state?.running?.startedAt, "pod status: start of the init container");
  if (!since) return undefined;
  const { name, restartCount = 0 } = current;
  return {
    pod,
    container: name,
    reason: crashes ? "InitContainerCrashLoop" : "InitContainerRunning",
    line: `${nameOf("Pod", pod)}: init container ${oneLine(name)} ${stateOf(current)}, ${restartCount} restarts`,
    ...since,
  };
}

function hasSucceeded({ state }: DeepReadonly<ContainerStatus>): boolean {
  return state?.terminated !== undefined && (state.terminated.exitCode ?? 0) === 0;
}

function isCrashing({ state, restartCount = 0 }: DeepReadonly<ContainerStatus>): boolean {
  return restartCount > 0 || state?.terminated !== undefined || state?.waiting?.reason === "CrashLoopBackOff";
}

/** When the pod reached an init container, given those before it. Restarts do not change that. */
function reachedSince(pod: DeepReadonly<Pod>, earlier: readonly DeepReadonly<ContainerStatus>[]): Since | undefined {
  return latestOf(
    podStart(pod),
    ...earlier.map(({ state }) => sinceOf(state?.terminated?.finishedAt, "pod status: end of the container before it")),
  );
}

function stateOf({ state }: DeepReadonly<ContainerStatus>): string {
  if (state?.running) return "is running";
  if (state?.terminated) return `exited with ${state.terminated.exitCode ?? 0}`;
  return `is waiting, ${oneLine(state?.waiting?.reason ?? "no reason")}`;
}
