// Reports a pod that keeps running after its work is done.
//
// Suppose that a migration exits with code 0, but the injected istio-proxy runs on, so the Job never completes. A pod
// doesn't say which container is the main one, so we guess from their order and names. If the main one seems to be the
// one that's still running, the finding waits much longer.
import { oneLine } from "../../library/base/index.ts";
import { type DeepReadonly, isFinishedPod, type Job, type Pod } from "../../library/kube/index.ts";
import {
  type AgeThresholds,
  bySinceAndPod,
  firstLines,
  kubectl,
  latestOf,
  nameOf,
  type Since,
  pickSince,
  sinceOf,
  warningAfter,
} from "../../cluster/findings/index.ts";
import {
  atOrigin,
  unitOf,
  exitOf,
  explainExit,
  type ClusterView,
  type FailedRun,
  hasEnded,
  isLeaving,
  mainContainerOf,
  unfinishedLog,
  podStart,
  exitEventMessage,
} from "../../cluster/objects/index.ts";
import type { Check } from "../definition.ts";

/** The thresholds while the main container is still running. It may be stuck or just busy, so this alerts late. */
const MAY_WORK: AgeThresholds = { ...warningAfter(2 * 60 * 60_000), infoMs: 60 * 60_000 };

export const sidecarNotExiting: Check<Job> = {
  id: "sidecar-not-exiting",
  title: "Sidecar keeps the Job running",
  description: "The main container has finished, but a sidecar keeps the pod running.",
  detects: "One of a pod's containers has exited and won't be restarted, and another one is still running.",
  healthyCase:
    "The sidecar is native (an init container with `restartPolicy: Always`) and does not keep the pod running, or it exits within minutes. Or the first container in the pod's spec is still running, and its name doesn't contain a word such as `proxy` or `agent`. That container is then probably the main container.",
  explanation:
    "A pod succeeds or fails only after all its containers have exited. The work has ended, but a proxy or an agent in the same pod runs forever, and so does the Job.",
  remedy: [
    "Make the sidecar native: an init container with `restartPolicy: Always`.",
    "Or stop it when the work is done. Service meshes have an endpoint for that.",
    "Don't delete the pod or kill the sidecar: unless it exits with code 0, the pod fails and the Job repeats the work.",
  ],
  thresholds: warningAfter(5 * 60_000),
  severity: "warning after 5m. `ContainerRunning` is info after 1h, and a warning after 2h",
  sources: [
    "https://github.com/istio/istio/issues/6324",
    "https://github.com/istio/istio/issues/11045",
    "https://github.com/istio/istio/issues/51883",
  ],
  reasons: {
    SidecarRunning: "its main container has finished, but a sidecar is still running",
    ContainerRunning: "one container has finished, but the pod's first container is still running",
    ContainerFailed: "a container has failed, but another one keeps its pod running",
  },
  kubectlReasons: ["NotReady"],
  evaluate(job, cluster) {
    const pods = cluster
      .podsOf(job.metadata.uid)
      .flatMap((pod) => podWithSidecar(pod) ?? [])
      .toSorted((a, b) => Number(a.mayWork) - Number(b.mayWork) || bySinceAndPod(a, b));
    const [first] = pods;
    if (!first) return undefined;
    const { pod, failed } = first;
    const [sidecar = ""] = first.running;
    const explanation = failed && explainExit(failed, exitEventMessage(failed, cluster));
    const ended = explanation
      ? `${oneLine(failed.container)} ${explanation.what}`
      : `${join(first.finished)} has finished`;
    const readLog = {
      text: `Check the ${oneLine(sidecar)} logs to see whether that container still has work to do.`,
      command: kubectl(job)`logs ${pod.metadata.name} -c ${sidecar} --tail=50`,
    };
    const facts = {
      ...pickSince(first),
      message: `Container ${ended}, but ${join(first.running)} is still running`,
      evidence: firstLines(
        pods.map((one) => `${nameOf("Pod", one.pod)}: finished ${join(one.finished)}; running ${join(one.running)}`),
      ),
    };
    if (first.mayWork)
      return {
        ...facts,
        reason: "ContainerRunning",
        thresholds: MAY_WORK,
        isNormalAtFirst: true,
        next: [readLog],
        log: unfinishedLog(pod, sidecar),
      };
    return {
      ...facts,
      reason: failed ? "ContainerFailed" : "SidecarRunning",
      next: [
        ...(explanation?.next ?? []),
        {
          text: `Make ${oneLine(sidecar)} a native sidecar ${atOrigin({ pod })}, or turn off its injection for ${unitOf({ pod })}s.`,
          command: `${kubectl(job)`get pod ${pod.metadata.name}`} -o jsonpath='${CONTAINER_STATES}'`,
        },
        readLog,
        {
          text: `To end this run, let the sidecar exit with code 0, for example through its quit endpoint. Any other code fails the pod${unitOf({ pod }) === "Job" ? ", and the Job repeats the work" : ""}.`,
        },
      ],
      ...(explanation?.log && { log: explanation.log }),
    };
  },
};

/** Returns a sentence to append if the work may be waiting for a container that has exited, such as a proxy. Otherwise returns "". */
export function describeExitedHelper(job: DeepReadonly<Job>, cluster: ClusterView): string {
  const first = cluster
    .podsOf(job.metadata.uid)
    .map(podWithSidecar)
    .find((pod) => pod?.mayWork);
  return first
    ? `. Container ${join(first.finished)} has exited, and ${join(first.running)} may be waiting for it`
    : "";
}

const CONTAINER_STATES = '{range .status.containerStatuses[*]}{.name}{" "}{.state}{"\\n"}{end}';

interface PodWithSidecar extends Since {
  readonly pod: DeepReadonly<Pod>;
  /** Names of containers. */
  readonly finished: readonly string[];
  readonly running: readonly string[];
  readonly failed: FailedRun | undefined;
  /** Whether the main container still runs and only a helper has finished, going by the order and names of the containers. */
  readonly mayWork: boolean;
}

function podWithSidecar(pod: DeepReadonly<Pod>): PodWithSidecar | undefined {
  const { containerStatuses = [] } = pod.status;
  if (containerStatuses.length < 2 || isLeaving(pod) || isFinishedPod(pod)) return undefined;
  const finished = containerStatuses.filter((status) => hasEnded(pod, status));
  const running = containerStatuses.filter(({ state }) => state?.running);
  if (finished.length === 0 || running.length === 0) return undefined;
  const ends = finished.map(({ state }) =>
    sinceOf(state?.terminated?.finishedAt, "pod status: end of the last container that finished"),
  );
  const since = latestOf(...ends) ?? podStart(pod);
  if (!since) return undefined;
  const [failed] = finished.flatMap(({ name, state }) =>
    state?.terminated?.exitCode
      ? { pod, container: name, exit: exitOf(pod, name, state.terminated), previous: false }
      : [],
  );
  const main = mainContainerOf(pod);
  return {
    pod,
    failed,
    mayWork: !failed && running.some(({ name }) => name === main),
    finished: finished.map(({ name }) => name),
    running: running.map(({ name }) => name),
    ...since,
  };
}

function join(names: readonly string[]): string {
  return oneLine(names.join(", "));
}
