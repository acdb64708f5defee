// Creates and replaces the pods of a simulated Deployment or other workload.
//
// When the program changes a StatefulSet's image, we delete all pods with the old template at once, and recreate them
// on a later tick. We honor what an operator may use to steer a rollout: `paused`, `OnDelete` and partitions. A
// Deployment owns its pods directly, without a ReplicaSet.
import { type Json, recordsIn } from "../../../library/base/index.ts";
import { fieldsAt, type WholeObject } from "../cluster/api.ts";
import type { MirrorEntry } from "../cluster/mirror.ts";
import { pathOf } from "../cluster/paths.ts";
import { pathTo, type SimulatedCluster } from "./controller.ts";
import { isGated, isHeld } from "./kubelet.ts";
import { controlledBy, digestOf, isFromSimulation, MAX_PODS, PODS, REVISION } from "./pods.ts";

/** How many of a workload's pods aren't in their final state. */
export interface Shortfall {
  /** Those that a gate keeps from being ready. */
  readonly held: number;
  /** Those that keep an earlier template. */
  readonly outdated: number;
}

export function templateRevision(workload: WholeObject): string {
  return digestOf(fieldsAt(fieldsAt(workload, "spec"), "template"))
    .toString("hex")
    .slice(0, 10);
}

/**
 * Returns the latest version of a workload that is not paused. A Deployment that has always been paused has none, and
 * no pods.
 */
export function rolledOut({ object, versions }: MirrorEntry): WholeObject | undefined {
  return [...versions, object].findLast((version) => fieldsAt(version, "spec")["paused"] !== true);
}

/** Returns the last version of a StatefulSet that was rolled out to all of its pods. */
export function currentVersion({ object, versions }: MirrorEntry): WholeObject {
  const { currentRevision } = fieldsAt(object, "status");
  return versions.findLast((version) => templateRevision(version) === currentRevision) ?? versions[0] ?? object;
}

/**
 * Creates the missing pods of a workload, and deletes surplus or outdated ones. Returns undefined while a pod is
 * starting or leaving.
 */
export async function syncPods(
  simulation: SimulatedCluster,
  workload: MirrorEntry,
  count: number,
): Promise<Shortfall | undefined> {
  const { api, mirror } = simulation;
  await mirror.follow(PODS);
  const { type, object } = workload;
  const pods = mirror.dependentsOf(workload).filter((pod) => isFromSimulation(pod.object));
  const missing = wantedPods(workload, pods, Math.min(count, MAX_PODS));
  const isRolling = type.kind !== "ReplicaSet" && updateStrategyOf(object)["type"] !== "OnDelete";
  const rolling = new Set(isRolling ? [...missing.keys()].slice(partitionOf(object)) : []);
  const kept = pods.filter(({ deletedAt }) => deletedAt === undefined).map((pod) => pod.object);
  let isWaiting = pods.some(({ deletedAt, removedAt }) => deletedAt !== undefined && removedAt === undefined);
  for (const pod of kept) {
    const { name, uid } = pod.metadata;
    const version = missing.get(name);
    const isWanted = version !== undefined && (!rolling.has(name) || hasTemplateOf(version, pod));
    missing.delete(name);
    if (!isWanted) await api.send("DELETE", pathTo(PODS, pod), { preconditions: { uid } });
    isWaiting ||= !isWanted || isStarting(pod);
  }
  for (const [name, version] of missing) if (await addPod(simulation, workload, version, name)) isWaiting = true;
  if (isWaiting) return undefined;
  return { held: kept.filter(isHeld).length, outdated: kept.filter((pod) => !hasTemplateOf(object, pod)).length };
}

/**
 * Creates a pod, or adopts an orphan with its name. Returns false if that's rejected. The workload carries on without
 * the pod, because this cluster may simply lack something that it needs.
 */
async function addPod(
  { api, mirror }: SimulatedCluster,
  workload: MirrorEntry,
  version: WholeObject,
  name: string,
): Promise<boolean> {
  const { namespace } = workload.object.metadata;
  const { status } = await api.send("POST", pathOf(PODS, namespace), newPod(workload, version, name));
  if (status !== 409) return status === 201;
  const orphan = [...mirror.entries.values()].find(
    (pod) => pod.object.metadata.name === name && pod.object.metadata.namespace === namespace && isLeftBehind(pod),
  );
  if (!orphan) return false;
  const adoption = { metadata: { ownerReferences: controlledBy(workload) } };
  return (await api.send("PATCH", pathTo(PODS, orphan.object), adoption)).status === 200;
}

function isLeftBehind({ object, deletedAt }: MirrorEntry): boolean {
  return deletedAt === undefined && isFromSimulation(object) && !object.metadata.ownerReferences?.length;
}

function isStarting(pod: WholeObject): boolean {
  return fieldsAt(pod, "status")["phase"] === "Pending" && !isGated(pod);
}

function hasTemplateOf(workload: WholeObject, pod: WholeObject): boolean {
  return pod.metadata.labels?.[REVISION] === templateRevision(workload);
}

function updateStrategyOf(workload: WholeObject): Json {
  return fieldsAt(fieldsAt(workload, "spec"), "updateStrategy");
}

/** Returns how many pods of a StatefulSet a rolling update leaves out. */
function partitionOf(workload: WholeObject): number {
  return Number(fieldsAt(updateStrategyOf(workload), "rollingUpdate")["partition"] ?? 0);
}

/**
 * Returns the names that the pods of a workload should have, each with the version of the workload whose template it
 * gets.
 */
function wantedPods(workload: MirrorEntry, pods: readonly MirrorEntry[], count: number): Map<string, WholeObject> {
  const latest = rolledOut(workload);
  if (!latest) return new Map();
  const partition = partitionOf(workload.object);
  const earlier = partition > 0 ? currentVersion(workload) : latest;
  return new Map(podNames(workload, pods, count).map((name, index) => [name, index < partition ? earlier : latest]));
}

/** Only a StatefulSet reuses the name of a deleted pod. */
function podNames({ type, object }: MirrorEntry, pods: readonly MirrorEntry[], count: number): readonly string[] {
  const start = Number(fieldsAt(fieldsAt(object, "spec"), "ordinals")["start"] ?? 0);
  const isStateful = type.kind === "StatefulSet";
  const prefix = isStateful ? object.metadata.name : `${object.metadata.name}-${type.kind.toLowerCase()}`;
  const used = pods.flatMap((pod) => (isStateful || pod.deletedAt === undefined ? [] : pod.object.metadata.name));
  const names = Array.from({ length: count + used.length }, (_, index) => `${prefix}-${start + index}`);
  return names.filter((name) => !used.includes(name)).slice(0, count);
}

function newPod(workload: MirrorEntry, version: WholeObject, name: string): Json {
  const { serviceName, volumeClaimTemplates } = fieldsAt(version, "spec");
  const template = fieldsAt(fieldsAt(version, "spec"), "template");
  const metadata = fieldsAt(template, "metadata");
  const spec = fieldsAt(template, "spec");
  const revision = templateRevision(version);
  const isStateful = workload.type.kind === "StatefulSet";
  const identity = {
    "controller-revision-hash": revision,
    "statefulset.kubernetes.io/pod-name": name,
    "apps.kubernetes.io/pod-index": name.slice(name.lastIndexOf("-") + 1),
  };
  const labels = { ...fieldsAt(metadata, "labels"), ...(isStateful && identity), [REVISION]: revision };
  // The API server refuses a mount without a volume.
  const claims = recordsIn(volumeClaimTemplates);
  const claimed = claims.map((claim) => ({ name: fieldsAt(claim, "metadata")["name"], emptyDir: {} }));
  const volumes = [...new Map([...recordsIn(spec["volumes"]), ...claimed].map((each) => [each.name, each])).values()];
  return {
    metadata: { ...metadata, name, labels, ownerReferences: controlledBy(workload) },
    spec: { ...spec, volumes, ...(isStateful && { hostname: name, subdomain: serviceName }) },
  };
}
