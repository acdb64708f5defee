// Runs the Job checks on pods alone, for a dump without their Jobs, or for a pod that the user names.
//
// Suppose that someone only has the output of `kubectl get pods -o yaml`. We wrap each pod in a stand-in Job, so that
// checks such as `image-pull` work unchanged. Whether a failed pod was retried, or a later run succeeded, has to be
// inferred from the other pods and the names of their Jobs.
import {
  controllerOf,
  type DeepReadonly,
  isFinishedPod,
  type Job,
  type Pod,
  resources,
} from "../../library/kube/index.ts";
import {
  type Check,
  containerConfig,
  crashLoop,
  imagePull,
  initContainer,
  jobFailed,
  noProgress,
  podNotTerminating,
  podOrder,
  sidecarNotExiting,
  unschedulable,
  volumeMount,
} from "../../checks/index.ts";
import { nameOf, readEvents } from "../../cluster/findings/index.ts";
import {
  type ClusterView,
  createdMs,
  describePodFailure,
  endOf,
  failureOf,
  indexOfPod,
  isDeleting,
  isTracked,
  type ClusterSnapshot,
  terminationFields,
  INFO_AFTER_MS,
} from "../../cluster/objects/index.ts";
import type { EvaluatedType } from "./evaluated-types.ts";

/** Returns the checks for pods whose Job a dump lacks. The checks of Jobs run on each such pod as if it were a Job with one pod. */
export function podsWithoutJob(snapshot: ClusterSnapshot): EvaluatedType<Pod> {
  // Finding unresolved failures sorts all pods, so put it off until a pod lacks its Job. Most dumps have no such pod.
  let unresolved: ReadonlySet<string> | undefined;
  const isUnresolved = ({ metadata }: DeepReadonly<Pod>): boolean => {
    unresolved ??= findUnresolvedFailures(snapshot.listDecodable(resources.pods).filter(isOfJob));
    return unresolved.has(metadata.uid);
  };
  return {
    resource: resources.pods,
    order: [
      { stage: "being deleted", applies: isDeleting, checks: podOrder.flatMap(({ checks }) => checks), final: true },
      { stage: "not finished", applies: (pod) => !isFinishedPod(pod), checks: jobChecks.map(forPod), final: true },
      { stage: "failed", applies: isUnresolved, checks: [podFailed], final: true },
    ],
    reads: [],
    select(pod) {
      const owner = controllerOf(pod);
      if (!owner) return isTracked(pod);
      const { namespace = "" } = pod.metadata;
      return (
        owner.kind === "Job" &&
        snapshot.find(resources.jobs, { namespace, name: owner.name })?.metadata.uid !== owner.uid
      );
    },
  };
}

/** Returns the UIDs of the failed pods that weren't retried, and whose CronJob hasn't had a successful pod since. */
function findUnresolvedFailures(pods: readonly DeepReadonly<Pod>[]): ReadonlySet<string> {
  const oldestFirst = pods.toSorted((a, b) => createdMs(a) - createdMs(b));
  const lastTries = new Map(oldestFirst.map((pod) => [taskOf(pod), createdMs(pod)]));
  const succeeded = oldestFirst.filter(({ status }) => status.phase === "Succeeded");
  const lastSuccesses = new Map(succeeded.map((pod) => [cronRunOf(pod).series, cronRunOf(pod).minute]));
  const unrepeated = pods.filter((pod) => {
    if (pod.status.phase !== "Failed") return false;
    const lastTryMs = lastTries.get(taskOf(pod)) ?? 0;
    // A pod that was created before this one failed ran alongside it, so it isn't a retry.
    const isRetried = lastTryMs > createdMs(pod) && lastTryMs >= (endOf(pod)?.sinceMs ?? 0);
    const { series, minute } = cronRunOf(pod);
    return !isRetried && (lastSuccesses.get(series) ?? 0) <= minute;
  });
  return new Set(unrepeated.map(({ metadata }) => metadata.uid));
}

/** A retry has the same Job and the same index. */
function taskOf(pod: DeepReadonly<Pod>): string {
  return `${controllerOf(pod)?.uid} ${indexOfPod(pod)}`;
}

/**
 * How long after its scheduled time a run's pod may be created. The Job may wait in a queue, and retries come later
 * still.
 */
const MAX_POD_DELAY_MS = 31 * 24 * 60 * 60_000;
/** How long before its scheduled time a pod may seem to be created, because the two clocks involved can differ. */
const MAX_SKEW_MS = 60 * 60_000;

/**
 * Infers the CronJob and the scheduled time from the name of a pod's Job.
 *
 * A CronJob ends each Job's name with the scheduled time, in minutes since 1970. A name such as `export-20260301` looks
 * the same, but read as minutes, it's nowhere near the pod's creation. Such a Job is a series of its own, with minute
 * 0.
 */
export function cronRunOf(pod: DeepReadonly<Pod>): { readonly series: string; readonly minute: number } {
  const job = `${pod.metadata.namespace}/${controllerOf(pod)?.name ?? ""}`;
  const [, series = job, minute] = /^(.*-)(\d{8})$/.exec(job) ?? [];
  const delayMs = createdMs(pod) - Number(minute) * 60_000;
  const isScheduled = delayMs >= -MAX_SKEW_MS && delayMs <= MAX_POD_DELAY_MS;
  return isScheduled ? { series, minute: Number(minute) } : { series: job, minute: 0 };
}

/** Returns the checks for the pods with this name, with or without a Job. */
export function namedPods(name: string): EvaluatedType<Pod> {
  return {
    resource: resources.pods,
    order: [
      ...podOrder.map((stage) => ({ ...stage, final: false })),
      { stage: "finished", applies: isFinishedPod, checks: [podFailed], final: true },
      ...[podNotTerminating, ...jobChecks].map((check) => ({
        stage: "any",
        applies: () => true,
        checks: [forPod(check)],
        final: false,
      })),
    ],
    reads: [],
    select: ({ metadata }) => metadata.name === name,
  };
}

const podFailed: Check<Pod> = {
  ...jobFailed,
  evaluate(pod, cluster) {
    const since = endOf(pod);
    if (pod.status.phase !== "Failed" || !since) return undefined;
    const unknown = {
      reason: "PodFailed",
      message: "The pod has failed, and its status does not say why",
      next: [readEvents("Pod", pod)],
    };
    const failure = describePodFailure(pod, standInJob(pod), cluster) ?? unknown;
    return {
      ...failure,
      ...since,
      state: "failed",
      ...(isOfJob(pod) && cronRunOf(pod).minute === 0 && { infoFromMs: since.sinceMs + INFO_AFTER_MS }),
      evidence: [`${nameOf("Pod", pod)}: phase Failed`],
      ...terminationFields(failureOf(pod)?.container),
    };
  },
};

function isOfJob(pod: DeepReadonly<Pod>): boolean {
  return controllerOf(pod)?.kind === resources.jobs.kind;
}

/** Checks that need only the pods of a Job. */
const jobChecks = [
  imagePull,
  containerConfig,
  volumeMount,
  unschedulable,
  initContainer,
  sidecarNotExiting,
  crashLoop,
  noProgress,
];

function forPod(check: Check<Job>): Check<Pod> {
  return {
    ...check,
    evaluate: (pod, cluster, now, pending) => check.evaluate(standInJob(pod), viewOf(pod, cluster), now, pending),
    startsAt: (pod, cluster, now) => check.startsAt?.(standInJob(pod), viewOf(pod, cluster), now),
  };
}

/** Returns what the pod shows of its Job. */
function standInJob(pod: DeepReadonly<Pod>): DeepReadonly<Job> {
  const { name, uid } = (isOfJob(pod) && controllerOf(pod)) || pod.metadata;
  return { metadata: { ...pod.metadata, name, uid }, spec: {}, status: {} };
}

/** Returns a view of the cluster in which the Job has only this pod. Its other pods have findings of their own. */
function viewOf(pod: DeepReadonly<Pod>, cluster: ClusterView): ClusterView {
  return {
    podsOf: () => [pod],
    isOnce: true,
    nodes: () => cluster.nodes(),
    mayBeRecreated: () => false,
    knowsPodsOf: () => true,
    lastFailureOf: () => undefined,
    failureEventOf: () => undefined,
    hasScheduledAfter: () => false,
    workloadOf: (job) => cluster.workloadOf(job),
    recordOf: (job, key) => cluster.recordOf(job, key),
    eventsOfRun: () => undefined,
    jobsOf: (uid) => cluster.jobsOf(uid),
    knowsJobsOf: (uid) => cluster.knowsJobsOf(uid),
    find: (resource, ref) => cluster.find(resource, ref),
    byLabel: (resource, ref) => cluster.byLabel(resource, ref),
    eventsAbout: (object) => cluster.eventsAbout(object),
    ownerOf: (object) => cluster.ownerOf(object),
    unchangedSince: (object, what, token, now) => cluster.unchangedSince(object, what, token, now),
    seenSince: (object, what, token, now) => cluster.seenSince(object, what, token, now),
  };
}
