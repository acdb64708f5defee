import type { Job, Pod } from "../../../src/library/kube/index.ts";
import { CREATED, job } from "../../cluster/builders.ts";
import type { CheckCase } from "../check-case.ts";
import { condition, endedPod, nodeNamed, podOf, type Scene, time } from "../scene.ts";

const TEN_DAYS = 10 * 86_400;

/** A terminating pod whose grace period ends this many seconds after `CREATED`. */
const ending = (seconds: number): Pod => podOf({ metadata: { deletionTimestamp: time(seconds) } });

const withNode = (pod: Pod, ready: string, more: Partial<Scene> = {}): Scene => ({
  job: job(),
  pods: [pod],
  nodes: [nodeNamed("worker-1", ready)],
  ...more,
});

const replacing: Partial<Scene> = {
  job: job({ spec: { podReplacementPolicy: "Failed" }, status: { startTime: CREATED, terminating: 1 } }),
};

const tracked = ["batch.kubernetes.io/job-tracking"];
const complete = (more: Job["spec"] = {}): Job =>
  job({ spec: more, status: { startTime: CREATED, succeeded: 1, conditions: [condition("Complete", 100)] } });

const deleted = (finalizers: string[], deletionTimestamp = time(20)): Job =>
  job({ metadata: { deletionTimestamp, finalizers } });

const orphan = (finalizers: string[]): Scene => {
  return { subject: "pod", pods: [endedPod(40, { metadata: { deletionTimestamp: time(50), finalizers } })] };
};

const withinGrace = "the pod is within its grace period";

export const casesEnding: readonly CheckCase[] = [
  {
    id: "job-failed",
    scene: {
      job: job({ status: { conditions: [condition("Failed", 100)] } }),
      pods: [endedPod(90, { phase: "Failed" })],
    },
    reason: "Error",
    since: 100,
    healthy: {
      because: "a retry has succeeded",
      scene: { job: complete(), pods: [endedPod(90, { phase: "Failed" })] },
    },
  },
  {
    id: "pod-not-terminating",
    case: "on a ready node",
    scene: withNode(ending(40), "True"),
    reason: "GracePeriodExceeded",
    since: 40,
    node: "worker-1",
    healthy: { because: withinGrace, scene: withNode(ending(TEN_DAYS), "True") },
  },
  {
    id: "pod-not-terminating",
    case: "on a lost node",
    scene: withNode(ending(40), "Unknown"),
    reason: "NodeLost",
    since: 0,
    shownFrom: 40,
    cause: "node worker-1",
    healthy: { because: withinGrace, scene: withNode(ending(TEN_DAYS), "Unknown") },
  },
  {
    id: "pod-not-terminating",
    case: "of a deleted Job",
    scene: { subject: "pod", pods: [ending(40)] },
    reason: "GracePeriodExceeded",
    since: 40,
    node: "worker-1",
    healthy: {
      because: "its Job exists and has the finding",
      scene: { subject: "pod", job: job(), pods: [ending(40)] },
    },
  },
  {
    id: "unkillable-process",
    scene: withNode(ending(40), "True"),
    reason: "UnkillableProcess",
    since: 40,
    node: "worker-1",
    shownFrom: 86_400,
    healthy: { because: withinGrace, scene: withNode(ending(TEN_DAYS), "True") },
  },
  {
    id: "unkillable-process",
    case: "of a deleted Job",
    scene: withNode(ending(40), "True", {
      subject: "pod",
      job: { ...job(), metadata: { ...job().metadata, uid: "later" } },
    }),
    reason: "UnkillableProcess",
    since: 40,
    node: "worker-1",
    shownFrom: 86_400,
    healthy: { because: "its Job exists and has the finding", scene: withNode(ending(40), "True", { subject: "pod" }) },
  },
  {
    id: "pod-replacement",
    scene: withNode(ending(40), "True", replacing),
    reason: "GracePeriodExceeded",
    since: 40,
    node: "worker-1",
    healthy: { because: withinGrace, scene: withNode(ending(TEN_DAYS), "True", replacing) },
  },
  {
    id: "tracking-finalizer",
    case: "of a finished Job",
    scene: { job: complete(), pods: [endedPod(90, { metadata: { finalizers: tracked } })] },
    reason: "JobFinished",
    since: 100,
    healthy: { because: "the finalizer is removed", scene: { job: complete(), pods: [endedPod(90)] } },
  },
  {
    id: "tracking-finalizer",
    case: "of a deleted Job",
    scene: orphan(tracked),
    reason: "JobNotFound",
    since: 50,
    healthy: { because: "the finalizer is removed", scene: orphan([]) },
  },
  {
    id: "job-deletion-blocked",
    case: "foreground deletion",
    scene: { job: deleted(["foregroundDeletion"]), pods: [] },
    reason: "ForegroundDeletion",
    since: 20,
    healthy: {
      because: "a pod is within its grace period",
      scene: { job: deleted(["foregroundDeletion"]), pods: [ending(TEN_DAYS)] },
    },
  },
  {
    id: "job-deletion-blocked",
    case: "custom finalizer",
    scene: { job: deleted(["example.com/archive"]), pods: [] },
    reason: "CustomFinalizer",
    since: 20,
    cause: "finalizer example.com/archive",
    healthy: {
      because: "a pod is within its grace period",
      scene: { job: deleted(["example.com/archive"]), pods: [ending(TEN_DAYS)] },
    },
  },
  {
    id: "orphan-finalizer",
    scene: { job: deleted(["orphan"]), pods: [podOf()] },
    reason: "OrphanFinalizer",
    since: 20,
    cause: "finalizer orphan",
    healthy: {
      because: "it is not deleted",
      scene: { job: job({ metadata: { finalizers: ["orphan"] } }), pods: [podOf()] },
    },
  },
  {
    id: "ttl-ignored",
    scene: { job: complete({ ttlSecondsAfterFinished: 60 }), pods: [] },
    reason: "TTLExpired",
    since: 160,
    cause: "TTL controller",
    healthy: { because: "it has no TTL", scene: { job: complete(), pods: [] } },
  },
];
