// Simulates the controllers for Deployments, StatefulSets, ReplicaSets and DaemonSets.
//
// When the program creates a Deployment with three replicas, we create three pods, and report it as available once
// they're running. Each workload has its own loop, which ends when it's deleted. If someone else creates a workload's
// pods or writes its status, we assume that the program manages that type, and give it no pods for the rest of the
// trial.
import { type Json, recordsIn } from "../../../library/base/index.ts";
import { fieldsAt, USER_AGENT, type WholeObject } from "../cluster/api.ts";
import type { MirrorEntry } from "../cluster/mirror.ts";
import { typeName } from "../cluster/paths.ts";
import { condition, type SimulatedController, type SimulatedCluster, START_MS, TASK_MS } from "./controller.ts";
import { isFromSimulation } from "./pods.ts";
import { currentVersion, rolledOut, type Shortfall, syncPods, templateRevision } from "./workload-pods.ts";

type StatusOf = (workload: MirrorEntry, shortfall: Shortfall, now: string) => Json;

const STATUSES: Readonly<Record<string, StatusOf>> = {
  "deployments.apps": deploymentStatus,
  "statefulsets.apps": statefulSetStatus,
  "replicasets.apps": ({ object }, { held }) => replicaCounts(replicasOf(object), held),
  "daemonsets.apps": (_, { held, outdated }) => ({
    desiredNumberScheduled: 1,
    currentNumberScheduled: 1,
    updatedNumberScheduled: 1 - outdated,
    numberReady: 1 - held,
    numberAvailable: 1 - held,
    numberUnavailable: held || null,
  }),
};

export const WORKLOAD_TYPES: readonly string[] = Object.keys(STATUSES);

/** Gives each workload its pods, unless the program does that, and reports them once they have settled. */
export function workloadController(simulation: SimulatedCluster): SimulatedController {
  const { mirror, options } = simulation;
  return (entry) => {
    if (["pods", "replicasets.apps"].includes(typeName(entry.type)) && !isFromSimulation(entry.object))
      for (const owner of mirror.ownersOf(entry).filter(isWorkload)) options.managedTypes.add(typeName(owner.type));
    if (!isWorkload(entry)) return;
    if (hasForeignStatus(entry.object)) options.managedTypes.add(typeName(entry.type));
    simulation.once(`${entry.object.metadata.uid} pods`, () => keepPods(simulation, entry));
  };
}

function isWorkload({ type }: MirrorEntry): boolean {
  return WORKLOAD_TYPES.includes(typeName(type));
}

function hasForeignStatus(object: WholeObject): boolean {
  const writers = recordsIn(fieldsAt(object, "metadata")["managedFields"]);
  return writers.some(({ manager, subresource }) => subresource === "status" && manager !== USER_AGENT);
}

async function keepPods(simulation: SimulatedCluster, workload: MirrorEntry): Promise<void> {
  const { mirror, options } = simulation;
  // The program may itself be the controller for a workload without an owner, so give it time to act first.
  if (workload.object.metadata.ownerReferences === undefined) await simulation.pause(TASK_MS - START_MS);
  let reported = "";
  while ((await simulation.pause(START_MS)) && workload.deletedAt === undefined) {
    const { generation } = workload.object.metadata;
    const isManaged = [workload, ...mirror.ownersOf(workload)].some(({ type }) =>
      options.managedTypes.has(typeName(type)),
    );
    const shortfall = await syncPods(simulation, workload, isManaged ? 0 : replicasOf(workload.object));
    const state = JSON.stringify([generation, shortfall]);
    if (!shortfall || state === reported) continue;
    reported = state;
    simulation.start(() => report(simulation, workload, generation, shortfall));
  }
}

async function report(
  simulation: SimulatedCluster,
  workload: MirrorEntry,
  generation: number | undefined,
  shortfall: Shortfall,
): Promise<void> {
  if (!(await simulation.pause(START_MS))) return;
  const { type, object, deletedAt } = workload;
  if (deletedAt !== undefined || object.metadata.generation !== generation) return;
  const status = STATUSES[typeName(type)]?.(workload, shortfall, simulation.now());
  await simulation.writeStatus(type, object, { ...status, observedGeneration: generation });
}

function replicasOf(workload: WholeObject): number {
  return Number(fieldsAt(workload, "spec")["replicas"] ?? 1);
}

function replicaCounts(replicas: number, held: number): Json {
  return { replicas, readyReplicas: replicas - held, availableReplicas: replicas - held };
}

function deploymentStatus(deployment: MirrorEntry, { held, outdated }: Shortfall, now: string): Json {
  const wanted = replicasOf(deployment.object);
  const replicas = rolledOut(deployment) ? wanted : 0;
  const available =
    replicas - held === wanted
      ? condition("Available", now, "MinimumReplicasAvailable")
      : condition("Available", now, "MinimumReplicasUnavailable", "False");
  const progressing =
    fieldsAt(deployment.object, "spec")["paused"] === true
      ? condition("Progressing", now, "DeploymentPaused", "Unknown")
      : condition("Progressing", now, held > 0 ? "ReplicaSetUpdated" : "NewReplicaSetAvailable");
  return {
    ...replicaCounts(replicas, held),
    updatedReplicas: replicas - outdated,
    unavailableReplicas: held || null,
    conditions: [available, progressing],
  };
}

function statefulSetStatus(set: MirrorEntry, { held, outdated }: Shortfall): Json {
  const replicas = replicasOf(set.object);
  return {
    ...replicaCounts(replicas, held),
    currentReplicas: outdated > 0 ? outdated : replicas,
    updatedReplicas: replicas - outdated,
    currentRevision: templateRevision(outdated > 0 ? currentVersion(set) : set.object),
    updateRevision: templateRevision(set.object),
  };
}
