import type { ClusterView } from "../../src/cluster/objects/index.ts";
import { evaluateObject } from "../../src/jobs/evaluation/evaluate-object.ts";
import { jobOrder } from "../../src/checks/index.ts";
import type { ThresholdRules } from "../../src/cluster/findings/index.ts";
import { type Job, type ObjectMeta, type Pod, resources } from "../../src/library/kube/index.ts";
import { TestCluster } from "./test-cluster.ts";

export const CREATED = "2026-01-02T03:04:05Z";
export const createdMs: number = Date.parse(CREATED);

export function meta(name: string, more: Partial<ObjectMeta> = {}): ObjectMeta {
  return { name, namespace: "shop", uid: `uid-of-${name}`, resourceVersion: "10", creationTimestamp: CREATED, ...more };
}

/** A Job that the controller has started: one pod active since its creation. */
export function job(more: { metadata?: Partial<ObjectMeta>; spec?: Job["spec"]; status?: Job["status"] } = {}): Job {
  return {
    metadata: meta("export-1", more.metadata),
    spec: { parallelism: 1, completions: 1, backoffLimit: 6, suspend: false, ...more.spec },
    status: more.status ?? { startTime: CREATED, active: 1, ready: 0 },
  };
}

/** A pod of `job()` whose one container waits with `reason`. */
export function waitingPod(reason: string, more: { metadata?: Partial<ObjectMeta>; status?: Pod["status"] } = {}): Pod {
  return {
    metadata: meta("export-1-x", {
      ownerReferences: [
        { apiVersion: "batch/v1", kind: "Job", name: "export-1", uid: "uid-of-export-1", controller: true },
      ],
      ...more.metadata,
    }),
    spec: { containers: [{ name: "main", image: "registry.example/export:v9" }], restartPolicy: "Never" },
    status: {
      phase: "Pending",
      startTime: CREATED,
      containerStatuses: [{ name: "main", state: { waiting: { reason, message: "it says why" } } }],
      ...more.status,
    },
  };
}

export function at(seconds: number): number {
  return createdMs + seconds * 1_000;
}

/** A cluster with these pods. No events are known. */
function clusterWith(pods: readonly Pod[]): TestCluster {
  const cluster = new TestCluster();
  for (const pod of pods) cluster.set(resources.pods, pod);

  return cluster;
}

export function evaluateJob(
  object: Job,
  around: readonly Pod[] | ClusterView,
  now: number,
  thresholds: ThresholdRules = [],
): ReturnType<typeof evaluateObject> {
  const cluster = "podsOf" in around ? around : clusterWith(around);
  return evaluateObject({ resource: resources.jobs, object, order: jobOrder }, cluster, now, thresholds);
}
