// Simulates the controllers of the group `apps`.
import type { Json } from "../../../runtime/base/index.ts";
import { fieldsAt, type WholeObject } from "../api.ts";
import { condition, START_MS, type StatusPlan } from "./controller.ts";
import { templateRevision } from "./workload-pods.ts";

export const WORKLOAD_PLANS: Readonly<Record<string, StatusPlan>> = {
  "deployments.apps": (object, now) => {
    const conditions = [
      condition("Available", now, "MinimumReplicasAvailable"),
      condition("Progressing", now, "NewReplicaSetAvailable"),
    ];
    return [[START_MS, { ...readyReplicas(object), updatedReplicas: replicasOf(object), conditions }]];
  },
  "statefulsets.apps": (object) => {
    const revision = templateRevision(object);
    const counts = { currentReplicas: replicasOf(object), updatedReplicas: replicasOf(object) };
    return [[START_MS, { ...readyReplicas(object), ...counts, currentRevision: revision, updateRevision: revision }]];
  },
  "replicasets.apps": (object) => [[START_MS, readyReplicas(object)]],
  "daemonsets.apps": ({ metadata }) => {
    const scheduled = { desiredNumberScheduled: 1, currentNumberScheduled: 1, updatedNumberScheduled: 1 };
    return [[START_MS, { ...scheduled, numberReady: 1, numberAvailable: 1, observedGeneration: metadata.generation }]];
  },
};

export function replicasOf(object: WholeObject): number {
  return Number(fieldsAt(object, "spec")["replicas"] ?? 1);
}

function readyReplicas(object: WholeObject): Json {
  const replicas = replicasOf(object);
  const observedGeneration = object.metadata.generation;
  return { replicas, readyReplicas: replicas, availableReplicas: replicas, observedGeneration };
}
