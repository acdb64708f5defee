// Simulates the kubelet and kube-controller-manager, as far as an operator needs them to get past its first step.
import { type Clock, pause, recordsIn } from "../../../runtime/base/index.ts";
import { type Api, fieldsAt, USER_AGENT } from "../api.ts";
import type { MirrorEntry, Mirror } from "../mirror.ts";
import { pathOf, typeName } from "../paths.ts";
import { JOB_MS, START_MS, type StatusPlan } from "./controller.ts";
import { garbageCollector } from "./garbage-collector.ts";
import { jobPlan } from "./jobs.ts";
import { bind, mayEnd, runningPod, taskPlan } from "./kubelet.ts";
import { isFromSimulation, syncPods } from "./workload-pods.ts";
import { replicasOf, WORKLOAD_PLANS } from "./workloads.ts";

const PLANS: Readonly<Record<string, StatusPlan>> = {
  pods: (pod, now) => [[START_MS, runningPod(pod, now)]],
  "jobs.batch": jobPlan,
  ...WORKLOAD_PLANS,
  persistentvolumeclaims: () => [[START_MS, { phase: "Bound" }]],
};

/** Whether the status of a resource type comes from the simulation or from Kubernetes, and not from the program. */
export function isSimulated(resource: string): boolean {
  return Object.hasOwn(PLANS, resource);
}

export interface SimulatorOptions {
  readonly endsPods: boolean;
  /** The types of workloads whose children or status the program writes. All runs add to one set, because a delayed program comes too late. */
  readonly managedTypes: Set<string>;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** Starts the simulation: workloads get pods, both become ready, Jobs succeed, and orphans are deleted. Runs until the signal aborts. */
export function simulate(api: Api, mirror: Mirror, { endsPods, managedTypes, clock, signal }: SimulatorOptions): void {
  const started = new Set<string>();
  const once = (key: string, work: () => Promise<unknown>): void => {
    if (started.has(key)) return;
    started.add(key);
    work().catch((error: unknown) => (mirror.failure ??= error));
  };
  const collectGarbage = garbageCollector(api, mirror, once, clock, signal);
  const play = async (entry: MirrorEntry, plan: StatusPlan): Promise<void> => {
    const { namespace, name, generation } = entry.object.metadata;
    for (const [afterMs, status] of plan(entry.object, new Date(clock.now()).toISOString().replace(/\.\d+/, ""))) {
      if (!(await pause(clock, afterMs, signal))) return;
      if (entry.endedAt !== undefined || entry.object.metadata.generation !== generation) return;
      // A program that replaces kube-controller-manager would evict the pods of a node without a kubelet.
      if (typeName(entry.type) === "pods" && managedTypes.size === 0) await bind(api, entry);
      // The program may have deleted the object, or written a status that this one does not fit.
      await api.require("PATCH", `${pathOf(entry.type, namespace, name)}/status`, { status }, 404, 409, 422);
    }
  };
  const advance = (entry: MirrorEntry): void => {
    const { uid, generation } = entry.object.metadata;
    const plan = endsPods && mayEnd(entry) ? taskPlan : PLANS[typeName(entry.type)];
    if (plan) once(`${uid} ${generation}`, () => play(entry, plan));
  };
  const keepPods = async (workload: MirrorEntry): Promise<void> => {
    // The program may be the controller of a workload without an owner, and must get there first.
    if (workload.object.metadata.ownerReferences === undefined) await pause(clock, JOB_MS - START_MS, signal);
    while ((await pause(clock, START_MS, signal)) && workload.deletedAt === undefined) {
      const isManaged = [workload, ...mirror.ownersOf(workload)].some(({ type }) => managedTypes.has(typeName(type)));
      const count = isManaged ? 0 : replicasOf(workload.object);
      if (!(await syncPods(api, mirror, workload, count))) advance(workload);
    }
  };
  mirror.onChange((entry) => {
    collectGarbage();
    if (["pods", "replicasets.apps"].includes(typeName(entry.type)) && !isFromSimulation(entry.object))
      for (const owner of mirror.ownersOf(entry).filter(isWorkload)) managedTypes.add(typeName(owner.type));
    if (isWorkload(entry) && hasForeignStatus(entry)) managedTypes.add(typeName(entry.type));
    if (isWorkload(entry)) once(`${entry.object.metadata.uid} pods`, () => keepPods(entry));
    else advance(entry);
  });
}

function isWorkload({ type }: MirrorEntry): boolean {
  return type.group === "apps" && isSimulated(typeName(type));
}

function hasForeignStatus({ object }: MirrorEntry): boolean {
  const writers = recordsIn(fieldsAt(object, "metadata")["managedFields"]);
  return writers.some(({ manager, subresource }) => subresource === "status" && manager !== USER_AGENT);
}
