import { compareText, oneLine } from "../../../runtime/base/index.ts";
import {
  type ContainerStatus,
  type DeepReadonly,
  isFinishedPod,
  type Job,
  type Pod,
} from "../../../runtime/kube/index.ts";
import {
  bySinceAndPod,
  firstLines,
  nameOf,
  type RawFinding,
  readEvents,
  readLog,
  sinceIn,
  sinceOf,
  warningAfter,
} from "../../findings/index.ts";
import {
  type ClusterView,
  describeExit,
  isDeleting,
  podStart,
  startedSince,
  stepsAfterExit,
  wordsAboutExit,
} from "../../objects/index.ts";
import type { Check } from "../definition.ts";

/** A few failures are normal. */
const MAX_FAILURES = 5;

/** A `backoffLimit` from here on is never reached. */
const UNREACHABLE_LIMIT = 1_000_000;

/** The kubelet resets the restart backoff of a container that has run for ten minutes. */
const RECOVERED_AFTER_MS = 10 * 60_000;

/** The same work needs the same memory, so fewer restarts prove a loop. */
const MAX_OOM_KILLS = 2;

export const crashLoop: Check<Job> = {
  id: "crash-loop",
  title: "Job keeps crashing",
  description: "Containers or pods keep failing without reaching `backoffLimit`.",
  detects:
    "A container has restarted more than 5 times and still crashes, or more than twice if it last ran out of memory. Or more than 5 pods have failed, none has succeeded, and the Job does not reach its `backoffLimit`.",
  healthyCase:
    "A container succeeds after a few restarts, or has run for ten minutes since its last crash, and twice as long as before it.",
  explanation:
    "The container fails each time, and is started again. With `restartPolicy: OnFailure`, restarts count toward `backoffLimit`, but a high limit or a replaced pod lets the Job continue for hours or forever.",
  remedy: [
    "Read the log of the last crash.",
    "Correct the image or the pod template where the Job comes from, and delete this Job.",
    "Set a `backoffLimit` and an `activeDeadlineSeconds` that end such a Job.",
  ],
  thresholds: warningAfter(30 * 60_000),
  sources: [
    "https://github.com/kubernetes/kubernetes/issues/54870",
    "https://github.com/kubevela/terraform-controller/pull/94",
  ],
  reasons: { CrashLoop: "its container keeps crashing", PodsFailing: "its pods keep failing" },
  kubectlReasons: ["CrashLoopBackOff", "BackOff", "Error", "OOMKilled", "RunContainerError", "StartError", "Evicted"],
  evaluate(job, cluster, now) {
    return crashingContainer(cluster.podsOf(job.metadata.uid), cluster, now) ?? failingPods(job);
  },
};

function crashingContainer(
  pods: readonly DeepReadonly<Pod>[],
  cluster: ClusterView,
  now: number,
): RawFinding | undefined {
  const crashing = pods
    .filter((pod) => !isDeleting(pod) && !isFinishedPod(pod))
    .flatMap((pod) => {
      const since = podStart(pod);
      const status = pod.status.containerStatuses?.filter(isCrashing).toSorted(mostRestartsFirst)[0];
      return since && status && now < recoveredAt(status) ? { pod, status, ...since } : [];
    })
    .toSorted(bySinceAndPod);
  const [first] = crashing;
  if (!first) return undefined;
  const exit = first.status.lastState?.terminated ?? {};
  const words = wordsAboutExit(first.pod, exit, cluster);
  return {
    reason: "CrashLoop",
    ...sinceIn(first),
    untilMs: Math.min(...crashing.map(({ status }) => recoveredAt(status))),
    message: `Container ${oneLine(first.status.name)} keeps crashing, with ${first.status.restartCount} restarts${exit.exitCode ? `: it ${describeExit(exit, words)}` : ""}`,
    pods: crashing.map(({ pod }) => pod),
    evidence: firstLines(
      crashing.map(({ pod, status: { name: container, restartCount, lastState } }) => {
        const { exitCode = 0, reason = "" } = lastState?.terminated ?? {};
        return `${nameOf("Pod", pod)}: container ${oneLine(container)}, ${restartCount} restarts, last exit code ${exitCode} ${oneLine(reason)}`;
      }),
    ),
    next: stepsAfterExit(first.pod, first.status.name, exit, true, words),
  };
}

function isCrashing({ restartCount = 0, state, lastState }: DeepReadonly<ContainerStatus>): boolean {
  const crashed = (lastState?.terminated?.exitCode ?? 0) !== 0 || state?.waiting?.reason === "CrashLoopBackOff";
  return restartCount > (lastState?.terminated?.reason === "OOMKilled" ? MAX_OOM_KILLS : MAX_FAILURES) && crashed;
}

/** A container that crashes only after hours has not recovered before it has run much longer than last time. */
function recoveredAt({ state, lastState }: DeepReadonly<ContainerStatus>): number {
  const started = sinceOf(state?.running?.startedAt, "pod status: start of the container");
  const { startedAt = "", finishedAt = "" } = lastState?.terminated ?? {};
  // A container that could not start has the year 1970 as its start.
  const lastRunMs = (Date.parse(startedAt) > 0 && Date.parse(finishedAt) - Date.parse(startedAt)) || 0;
  return started ? started.sinceMs + Math.max(RECOVERED_AFTER_MS, 2 * lastRunMs) : Number.POSITIVE_INFINITY;
}

function mostRestartsFirst(a: DeepReadonly<ContainerStatus>, b: DeepReadonly<ContainerStatus>): number {
  return (b.restartCount ?? 0) - (a.restartCount ?? 0) || compareText(a.name, b.name);
}

function failingPods(job: DeepReadonly<Job>): RawFinding | undefined {
  const { backoffLimit = 0, backoffLimitPerIndex } = job.spec;
  const { failed = 0, succeeded = 0 } = job.status;
  const since = startedSince(job);
  const isEndless = backoffLimit >= UNREACHABLE_LIMIT && backoffLimitPerIndex === undefined;
  if (!isEndless || failed <= MAX_FAILURES || succeeded > 0 || !since) return undefined;
  return {
    reason: "PodsFailing",
    ...since,
    message: `No pod has succeeded, ${failed} pods have failed, and backoffLimit is ${backoffLimit}`,
    evidence: [`${nameOf("Job", job)}: failed ${failed}, succeeded 0`],
    next: [readLog(job), readEvents("Job", job)],
  };
}
