import { oneLine } from "../../../runtime/base/index.ts";
import { type DeepReadonly, isFinishedPod, type Job, type Pod } from "../../../runtime/kube/index.ts";
import {
  bySinceAndPod,
  firstLines,
  kubectl,
  latestOf,
  nameOf,
  type Since,
  sinceIn,
  sinceOf,
  warningAfter,
} from "../../findings/index.ts";
import {
  type ContainerExit,
  describeExit,
  hasEnded,
  isDeleting,
  podStart,
  stepsAfterExit,
} from "../../objects/index.ts";
import type { Check } from "../definition.ts";

export const sidecarNotExiting: Check<Job> = {
  id: "sidecar-not-exiting",
  title: "Sidecar keeps the Job running",
  description: "The main container has finished, but a sidecar keeps the pod running.",
  detects: "One container of a pod has exited and does not restart, and another one still runs.",
  healthyCase:
    "The sidecar is native (an init container with `restartPolicy: Always`) and does not keep the pod running, or it exits within minutes.",
  explanation:
    "A pod succeeds or fails only after all its containers have exited. The work has ended, but a proxy or an agent in the same pod runs forever, and so does the Job.",
  remedy: [
    "Make the sidecar native: an init container with `restartPolicy: Always`.",
    "Or stop it when the work is done. Service meshes have an endpoint for that.",
    "Do not delete the pod: the Job would repeat the work. Stop the sidecar's process instead.",
  ],
  thresholds: warningAfter(5 * 60_000),
  sources: [
    "https://github.com/istio/istio/issues/6324",
    "https://github.com/istio/istio/issues/11045",
    "https://github.com/istio/istio/issues/51883",
  ],
  reasons: {
    SidecarRunning: "its main container has finished, but a sidecar still runs",
    ContainerFailed: "a container has failed, but another one keeps its pod running",
  },
  kubectlReasons: ["NotReady"],
  evaluate(job, cluster) {
    const pods = cluster
      .podsOf(job.metadata.uid)
      .flatMap((pod) => podWithSidecar(pod) ?? [])
      .toSorted(bySinceAndPod);
    const [first] = pods;
    if (!first) return undefined;
    const { name } = first.pod.metadata;
    const [sidecar = ""] = first.running;
    const { failed } = first;
    const ended = failed ? `${oneLine(failed.name)} ${describeExit(failed)}` : `${list(first.finished)} has finished`;
    const command = kubectl(job)`logs ${name} -c ${sidecar} --tail=50`;
    return {
      reason: failed ? "ContainerFailed" : "SidecarRunning",
      ...sinceIn(first),
      message: `Container ${ended}, but ${list(first.running)} still runs`,
      evidence: firstLines(
        pods.map(
          ({ pod, finished, running }) => `${nameOf("Pod", pod)}: finished ${list(finished)}; running ${list(running)}`,
        ),
      ),
      next: [
        ...(failed ? stepsAfterExit(first.pod, failed.name, failed, false) : []),
        {
          text: `Stop the process of ${oneLine(sidecar)}, so that the Job can end. Deleting the pod would repeat the work.`,
          command: kubectl(job)`exec ${name} -c ${sidecar} -- kill 1`,
        },
        { text: "For later runs, make it a native sidecar, or turn off its injection for Jobs." },
        { text: "If it may still have work to do, read its log.", command },
      ],
    };
  },
};

interface PodWithSidecar extends Since {
  readonly pod: DeepReadonly<Pod>;
  /** Names of containers. */
  readonly finished: readonly string[];
  readonly running: readonly string[];
  readonly failed: (ContainerExit & { readonly name: string }) | undefined;
}

function podWithSidecar(pod: DeepReadonly<Pod>): PodWithSidecar | undefined {
  const { containerStatuses = [] } = pod.status;
  if (containerStatuses.length < 2 || isDeleting(pod) || isFinishedPod(pod)) return undefined;
  const finished = containerStatuses.filter((status) => hasEnded(pod, status));
  const running = containerStatuses.filter(({ state }) => state?.running);
  if (finished.length === 0 || running.length === 0) return undefined;
  const ends = finished.map(({ state }) =>
    sinceOf(state?.terminated?.finishedAt, "pod status: end of the last container that finished"),
  );
  const since = latestOf(...ends) ?? podStart(pod);
  if (!since) return undefined;
  const [failed] = finished.flatMap(({ name, state }) =>
    state?.terminated?.exitCode ? { name, ...state.terminated } : [],
  );
  return {
    pod,
    failed,
    finished: finished.map(({ name }) => name),
    running: running.map(({ name }) => name),
    ...since,
  };
}

function list(names: readonly string[]): string {
  return oneLine(names.join(", "));
}
