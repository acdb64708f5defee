// The pods that the simulation creates. Their names depend on neither time nor chance, so each run has the same.
import { createHash } from "node:crypto";
import type { Json } from "../../../library/base/index.ts";
import type { OwnerReference } from "../../../library/kube/index.ts";
import type { WholeObject } from "../cluster/api.ts";
import type { MirrorEntry } from "../cluster/mirror.ts";
import type { ApiType } from "../cluster/paths.ts";

export const PODS: ApiType = { group: "", version: "v1", resource: "pods" };
/** The limit per workload or Job. Its status still counts all that it asks for. */
export const MAX_PODS = 100;
/** The label of the pod of a workload, with the hash of its template. */
export const REVISION = "simulation.stalewatch.dev/revision";
/** The label of the pod of a Job, with the number of the completion that it is for. */
export const COMPLETION = "simulation.stalewatch.dev/completion";

/** Whether the object is a pod that the simulation has created. */
export function isFromSimulation(object: WholeObject): boolean {
  return object.metadata.labels?.[REVISION] !== undefined || isPodOfJob(object);
}

export function isPodOfJob({ metadata }: WholeObject): boolean {
  return metadata.labels?.[COMPLETION] !== undefined;
}

export function controlledBy({ type, object: { metadata } }: MirrorEntry): readonly OwnerReference[] {
  const owner = {
    apiVersion: `${type.group}/${type.version}`,
    kind: type.kind,
    name: metadata.name,
    uid: metadata.uid,
  };
  return [{ ...owner, controller: true, blockOwnerDeletion: true }];
}

export function digestOf(value: Json | string): Buffer {
  // An import of `hash` would fail on an old Node, before the package can say which version it needs.
  return createHash("sha256")
    .update(typeof value === "string" ? value : JSON.stringify(value))
    .digest();
}
