import {
  controllerOf,
  type DeepReadonly,
  isFinishedPod,
  type Job,
  type Pod,
  resources,
} from "../../../runtime/kube/index.ts";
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
import { nameOf, type RawFinding, readEvents } from "../../findings/index.ts";
import {
  type ClusterView,
  describePodFailure,
  endOf,
  failureOf,
  isDeleting,
  isTracked,
  type Snapshot,
} from "../../objects/index.ts";
import type { EvaluatedType } from "./evaluated-types.ts";

/** A dump may contain pods without their Jobs. Their problems are then reported for the pods. */
export function podsWithoutJob(snapshot: Snapshot): EvaluatedType<Pod> {
  return {
    resource: resources.pods,
    order: [
      { stage: "being deleted", applies: isDeleting, checks: podOrder.flatMap(({ checks }) => checks), final: true },
      { stage: "not finished", applies: (pod) => !isFinishedPod(pod), checks: jobChecks.map(forPod), final: true },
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

/** The pods with this name, with or without a Job. */
export function namedPods(name: string): EvaluatedType<Pod> {
  return {
    resource: resources.pods,
    order: [
      ...podOrder.map((ofOrphans) => ({ ...ofOrphans, final: false })),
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
    const failure = describePodFailure(pod, jobOf(pod), cluster) ?? unknown;
    const terminationMessage = failureOf(pod)?.container?.terminationMessage;
    return withoutJob(pod, {
      ...failure,
      ...since,
      state: "failed",
      evidence: [`${nameOf("Pod", pod)}: phase Failed`],
      ...(terminationMessage && { terminationMessage }),
    });
  },
};

/** The steps of the checks speak of a Job. */
function withoutJob(pod: DeepReadonly<Pod>, finding: RawFinding | undefined): RawFinding | undefined {
  if (!finding || controllerOf(pod)?.kind === resources.jobs.kind) return finding;
  return {
    ...finding,
    next: finding.next.map((step) => ({ ...step, text: step.text.replaceAll("the Job", "the pod") })),
  };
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
    evaluate: (pod, cluster, now, pending) =>
      withoutJob(pod, check.evaluate(jobOf(pod), viewOf(pod, cluster), now, pending)),
    startsAt: (pod, cluster, now) => check.startsAt?.(jobOf(pod), viewOf(pod, cluster), now),
  };
}

/** Returns what the pod shows of its Job. */
function jobOf(pod: DeepReadonly<Pod>): DeepReadonly<Job> {
  const { name, uid } = controllerOf(pod) ?? pod.metadata;
  return { metadata: { ...pod.metadata, name, uid }, spec: {}, status: {} };
}

/** The Job's other pods have findings of their own. */
function viewOf(pod: DeepReadonly<Pod>, cluster: ClusterView): ClusterView {
  return {
    podsOf: () => [pod],
    isOnce: true,
    nodes: () => cluster.nodes(),
    mayBeRecreated: () => false,
    knowsPodsOf: () => true,
    lastFailureOf: () => undefined,
    lastWordsAbout: () => undefined,
    newestRunOf: () => undefined,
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
