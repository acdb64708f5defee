import { compareText, oneLine } from "../../base/index.ts";
import { type DeepReadonly, isFinishedPod, type Job, type Pod } from "../../kube/index.ts";
import type { Check } from "../check.ts";
import { bySince, latestOf, type Since, sinceOf } from "../since.ts";
import { isDeleting } from "../state/job.ts";
import { firstLines, nameOf, shell } from "../text.ts";
import { warningAfter } from "../thresholds.ts";

export const sidecarNotExiting: Check<Job> = {
  id: "sidecar-not-exiting",
  title: "Sidecar keeps the Job running",
  description: "The main container has finished, but a sidecar keeps the pod running.",
  detects: "One container of a pod has exited with 0, and another one still runs.",
  healthyCase:
    "The sidecar is native (an init container with `restartPolicy: Always`) and does not keep the pod running, or it exits within minutes.",
  explanation:
    "A pod succeeds only after all its containers have exited. The work is done, but a proxy or an agent in the same pod runs forever, and so does the Job.",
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
  reasons: { SidecarRunning: "its main container has finished, but a sidecar still runs" },
  kubectlReasons: ["NotReady"],
  evaluate(job, cluster) {
    const pods = cluster
      .podsOf(job.metadata.uid)
      .flatMap((pod) => podWithSidecar(pod) ?? [])
      .toSorted((a, b) => bySince(a, b) || compareText(a.pod.metadata.name, b.pod.metadata.name));
    const [first] = pods;
    if (!first) return undefined;
    const { namespace = "" } = job.metadata;
    const { name } = first.pod.metadata;
    const [sidecar = ""] = first.running;
    return {
      reason: "SidecarRunning",
      sinceMs: first.sinceMs,
      sinceSource: first.sinceSource,
      message: `Container ${list(first.finished)} has finished, but ${list(first.running)} still runs`,
      evidence: firstLines(
        pods.map(
          ({ pod, finished, running }) => `${nameOf("Pod", pod)}: finished ${list(finished)}; running ${list(running)}`,
        ),
      ),
      next: [
        {
          text: "Read the log of the sidecar.",
          command: shell`kubectl -n ${namespace} logs ${name} -c ${sidecar} --tail=50`,
        },
        {
          text: "Stop its process.",
          command: shell`kubectl -n ${namespace} exec ${name} -c ${sidecar} -- kill 1`,
        },
      ],
    };
  },
};

interface PodWithSidecar extends Since {
  readonly pod: DeepReadonly<Pod>;
  /** Names of containers. */
  readonly finished: readonly string[];
  readonly running: readonly string[];
}

function podWithSidecar(pod: DeepReadonly<Pod>): PodWithSidecar | undefined {
  const { containerStatuses = [] } = pod.status;
  if (containerStatuses.length < 2 || isDeleting(pod) || isFinishedPod(pod)) return undefined;
  const finished = containerStatuses.filter(({ state }) => state?.terminated && (state.terminated.exitCode ?? 0) === 0);
  const running = containerStatuses.filter(({ state }) => state?.running);
  const since = latestOf(
    ...finished.map(({ state }) =>
      sinceOf(state?.terminated?.finishedAt, "pod status: end of the last container that finished"),
    ),
  );
  if (!since || running.length === 0) return undefined;
  return { pod, finished: finished.map(({ name }) => name), running: running.map(({ name }) => name), ...since };
}

function list(names: readonly string[]): string {
  return oneLine(names.join(", "));
}
