// Simulates the pods of Deployments and other workloads. Their names depend on neither time nor chance, so each run has the same.
import { createHash } from "node:crypto";
import { type Json, recordsIn } from "../../../runtime/base/index.ts";
import { type Api, fieldsAt, type WholeObject } from "../api.ts";
import type { MirrorEntry, Mirror } from "../mirror.ts";
import { pathOf } from "../paths.ts";

const PODS = { group: "", version: "v1", resource: "pods" };
const REVISION = "simulation.stalewatch.dev/revision";
/** The limit per workload. Its status still counts all replicas. */
const MAX_PODS = 100;

export function isFromSimulation({ metadata }: WholeObject): boolean {
  return metadata.labels?.[REVISION] !== undefined;
}

export function templateRevision(workload: WholeObject): string {
  // An import of `hash` would fail on an old Node, before the package can say which version it needs.
  const template = JSON.stringify(fieldsAt(workload, "spec")["template"]);
  return createHash("sha256").update(template).digest("hex").slice(0, 10);
}

/** Creates the missing pods of a workload, and deletes surplus or outdated ones. Returns whether a pod is still starting or leaving. */
export async function syncPods(api: Api, mirror: Mirror, workload: MirrorEntry, count: number): Promise<boolean> {
  await mirror.follow(PODS);
  const { type, object } = workload;
  const pods = mirror.dependentsOf(workload).filter((pod) => isFromSimulation(pod.object));
  const missing = new Set(podNames(workload, pods, Math.min(count, MAX_PODS)));
  const strategy = fieldsAt(fieldsAt(object, "spec"), "updateStrategy")["type"];
  const isRolling = type.kind !== "ReplicaSet" && strategy !== "OnDelete";
  let isWaiting = pods.some(({ deletedAt, removedAt }) => deletedAt !== undefined && removedAt === undefined);
  for (const pod of pods.filter(({ deletedAt }) => deletedAt === undefined)) {
    const { namespace, name, uid, labels } = pod.object.metadata;
    const isWanted = missing.delete(name) && (!isRolling || labels?.[REVISION] === templateRevision(object));
    if (!isWanted) await api.send("DELETE", pathOf(PODS, namespace, name), { preconditions: { uid } });
    isWaiting ||= !isWanted || fieldsAt(pod.object, "status")["phase"] === "Pending";
  }
  for (const name of missing) {
    const { status } = await api.send("POST", pathOf(PODS, object.metadata.namespace), newPod(workload, name));
    // A workload does not wait for a pod that is refused, because this cluster may lack what the pod needs.
    isWaiting ||= status === 201;
  }
  return isWaiting;
}

/** Returns the names that the pods of a workload should have. Only a StatefulSet reuses the name of a deleted pod. */
function podNames({ type, object }: MirrorEntry, pods: readonly MirrorEntry[], count: number): readonly string[] {
  const start = Number(fieldsAt(fieldsAt(object, "spec"), "ordinals")["start"] ?? 0);
  const isStateful = type.kind === "StatefulSet";
  const prefix = isStateful ? object.metadata.name : `${object.metadata.name}-${type.kind.toLowerCase()}`;
  const used = pods.flatMap((pod) => (isStateful || pod.deletedAt === undefined ? [] : pod.object.metadata.name));
  const names = Array.from({ length: count + used.length }, (_, index) => `${prefix}-${start + index}`);
  return names.filter((name) => !used.includes(name)).slice(0, count);
}

function newPod({ type: { kind }, object }: MirrorEntry, name: string): Json {
  const template = fieldsAt(fieldsAt(object, "spec"), "template");
  const metadata = fieldsAt(template, "metadata");
  const spec = fieldsAt(template, "spec");
  const revision = templateRevision(object);
  const identity = { "controller-revision-hash": revision, "statefulset.kubernetes.io/pod-name": name };
  const labels = { ...fieldsAt(metadata, "labels"), ...(kind === "StatefulSet" && identity), [REVISION]: revision };
  const owner = { apiVersion: "apps/v1", kind, name: object.metadata.name, uid: object.metadata.uid };
  const ownerReferences = [{ ...owner, controller: true, blockOwnerDeletion: true }];
  // The API server refuses a mount without a volume.
  const claims = recordsIn(fieldsAt(object, "spec")["volumeClaimTemplates"]);
  const ofClaims = claims.map((claim) => ({ name: fieldsAt(claim, "metadata")["name"], emptyDir: {} }));
  const volumes = [...new Map([...recordsIn(spec["volumes"]), ...ofClaims].map((each) => [each.name, each])).values()];
  return { metadata: { ...metadata, name, labels, ownerReferences }, spec: { ...spec, volumes } };
}
