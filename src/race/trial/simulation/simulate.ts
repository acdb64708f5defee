import type { Api } from "../cluster/api.ts";
import type { Mirror, MirrorEntry } from "../cluster/mirror.ts";
import { claimController } from "./claims.ts";
import { SimulatedCluster, type SimulatorOptions } from "./controller.ts";
import { garbageCollector } from "./garbage-collector.ts";
import { jobController } from "./jobs.ts";
import { kubelet } from "./kubelet.ts";
import { isNamespaceDefault } from "./namespace-defaults.ts";
import { namespaceController } from "./namespaces.ts";
import { isPodOfJob } from "./pods.ts";
import { WORKLOAD_TYPES, workloadController } from "./workloads.ts";

const CONTROLLERS = [
  garbageCollector,
  workloadController,
  jobController,
  kubelet,
  claimController,
  namespaceController,
];

/** Starts the controllers, which act on the types that the mirror follows. They run until the signal aborts. */
export function simulate(api: Api, mirror: Mirror, options: SimulatorOptions): void {
  const simulation = new SimulatedCluster(api, mirror, options);
  for (const controller of CONTROLLERS) mirror.onChange(controller(simulation));
}

/** Whether the status of a resource type comes from the simulation or from Kubernetes, and not from the program. */
export function isSimulated(resource: string): boolean {
  return ["pods", "jobs.batch", "persistentvolumeclaims", ...WORKLOAD_TYPES].includes(resource);
}

/** Whether no write to the object is a fact: whether it exists when a correct program acts is a matter of timing. */
export function isNeverCompared(entry: MirrorEntry): boolean {
  return isPodOfJob(entry.object) || isNamespaceDefault(entry);
}
