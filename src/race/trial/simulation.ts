// Simulates the kubelet and kube-controller-manager, as far as an operator needs them to get past its first step.
import { createHash } from "node:crypto";
import { type Clock, type Json, pause, recordsIn } from "../../runtime/base/index.ts";
import { type Api, fieldsAt, USER_AGENT, type WholeObject } from "./api.ts";
import { isOfGarbageCollector, type MirrorEntry, type Mirror } from "./mirror.ts";
import { pathOf, typeName } from "./paths.ts";
import { isFromSimulation, syncPods, templateRevision } from "./workload-pods.ts";

const START_MS = 200;
/** Shorter than the quiet time that ends a step. */
const JOB_MS = 1_000;
const NODE = {
  metadata: { name: "stalewatch-race" },
  // The address is reserved for documentation.
  status: {
    conditions: [{ type: "Ready", status: "True" }],
    addresses: [{ type: "InternalIP", address: "192.0.2.1" }],
  },
};

/** Returns the statuses that an object goes through, each with the time before it. `now` is in RFC 3339. */
type StatusPlan = (object: WholeObject, now: string) => readonly (readonly [afterMs: number, status: Json])[];

const PLANS: Readonly<Record<string, StatusPlan>> = {
  pods: (pod, now) => [[START_MS, runningPod(pod, now)]],
  "jobs.batch": jobPlan,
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
  persistentvolumeclaims: () => [[START_MS, { phase: "Bound" }]],
};

/** Whether the status of a resource type comes from the simulation or from Kubernetes, and not from the program. */
export function isSimulated(resource: string): boolean {
  return Object.hasOwn(PLANS, resource);
}

/** Whether the object is a pod with `restartPolicy: Never`. It may be a task or a server, so it ends only with `endsPods`. */
export function mayEnd({ type, object }: MirrorEntry): boolean {
  return typeName(type) === "pods" && fieldsAt(object, "spec")["restartPolicy"] === "Never";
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
  const remove = (entry: MirrorEntry): void => {
    const { namespace, name, uid } = entry.object.metadata;
    const isAwaited = mirror.ownersOf(entry).some((owner) => isLeaving(owner) && owner.removedAt === undefined);
    const propagationPolicy = isAwaited ? "Foreground" : "Background";
    const options = { gracePeriodSeconds: 0, propagationPolicy, preconditions: { uid } };
    const path = pathOf(entry.type, namespace, name);
    // Without the pause, a program that restores the object would do so hundreds of times.
    once(
      `${uid} removal`,
      async () => (await pause(clock, START_MS, signal)) && api.require("DELETE", path, options, 404, 409),
    );
  };
  /** The UIDs of the owners that were deleted without their children. */
  const orphaning = new Set<string>();
  const release = (entry: MirrorEntry): void => {
    const { namespace, name, uid, resourceVersion, finalizers: all = [] } = entry.object.metadata;
    const finalizers = all.filter((each) => !isOfGarbageCollector(each));
    if (all.includes("orphan")) orphaning.add(uid);
    if (finalizers.length === all.length) return;
    const blocks = ({ object }: MirrorEntry): boolean =>
      (object.metadata.ownerReferences ?? []).some((owner) => owner.uid === uid && owner.blockOwnerDeletion === true);
    if (mirror.dependentsOf(entry).some((each) => each.removedAt === undefined && isOrphan(each) && blocks(each)))
      return;
    const path = pathOf(entry.type, namespace, name);
    once(`${uid} ${resourceVersion} release`, () =>
      api.require("PATCH", path, { metadata: { resourceVersion, finalizers } }, 404, 409),
    );
  };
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
  const isOrphan = (entry: MirrorEntry): boolean => {
    const owners = entry.object.metadata.ownerReferences ?? [];
    return owners.length > 0 && owners.every(({ uid }) => isLeaving(mirror.entries.get(uid)) && !orphaning.has(uid));
  };
  mirror.onChange((entry) => {
    for (const each of mirror.entries.values()) {
      if (each.removedAt !== undefined) continue;
      if (each.deletedAt !== undefined) release(each);
      if (each.deletedAt === undefined ? isOrphan(each) : typeName(each.type) === "pods") remove(each);
    }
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

/** Whether an owner is gone, or waits in foreground deletion for its dependents to go. */
function isLeaving(entry: MirrorEntry | undefined): boolean {
  const isInForeground = entry?.object.metadata.finalizers?.includes("foregroundDeletion") === true;
  return entry?.removedAt !== undefined || (entry?.deletedAt !== undefined && isInForeground);
}

/** Creates the only node of the cluster, unless it exists. */
export async function addNode(api: Api): Promise<void> {
  await api.send("POST", "/api/v1/nodes", NODE);
}

async function bind(api: Api, { type, object }: MirrorEntry): Promise<void> {
  if (fieldsAt(object, "spec")["nodeName"]) return;
  const path = pathOf(type, object.metadata.namespace, object.metadata.name);
  await addNode(api);
  const binding = { metadata: { name: object.metadata.name }, target: NODE.metadata };
  const { status } = await api.send("POST", `${path}/binding`, binding);
  // The embedded API server has no bindings.
  if (status === 404) await api.send("PATCH", path, { spec: { nodeName: NODE.metadata.name } });
}

function condition(type: string, now: string, reason?: string): Json {
  return { type, status: "True", reason, lastTransitionTime: now };
}

function replicasOf(object: WholeObject): number {
  return Number(fieldsAt(object, "spec")["replicas"] ?? 1);
}

function readyReplicas(object: WholeObject): Json {
  const replicas = replicasOf(object);
  const observedGeneration = object.metadata.generation;
  return { replicas, readyReplicas: replicas, availableReplicas: replicas, observedGeneration };
}

function runningPod(pod: WholeObject, now: string): Json {
  const running = { imageID: "", ready: true, started: true, restartCount: 0, state: { running: { startedAt: now } } };
  const containers = recordsIn(fieldsAt(pod, "spec")["containers"]);
  return {
    phase: "Running",
    startTime: now,
    podIP: podAddress(pod),
    conditions: ["PodScheduled", "Initialized", "ContainersReady", "Ready"].map((type) => condition(type, now)),
    containerStatuses: containers.map(({ name, image }) => ({ name, image, ...running })),
  };
}

/** Returns an IP address in a network that is reserved for documentation. The pods of a workload get consecutive addresses. */
function podAddress({ metadata: { namespace, name } }: WholeObject): string {
  const [, stem = name, ordinal = 0] = /^(.*)-(\d{1,9})$/.exec(name) ?? [];
  const first = createHash("sha256").update(`${namespace}/${stem}`).digest().readUInt32BE();
  return `198.51.100.${1 + ((first + Number(ordinal)) % 254)}`;
}

function taskPlan(pod: WholeObject, now: string): ReturnType<StatusPlan> {
  const running = runningPod(pod, now);
  const ended = { ready: false, started: false, state: { terminated: { exitCode: 0, finishedAt: now } } };
  const containerStatuses = recordsIn(running["containerStatuses"]).map((status) => ({ ...status, ...ended }));
  const conditions = [{ ...condition("Ready", now, "PodCompleted"), status: "False" }];
  return [
    [START_MS, running],
    [JOB_MS, { phase: "Succeeded", conditions, containerStatuses }],
  ];
}

function jobPlan(job: WholeObject, now: string): ReturnType<StatusPlan> {
  const { suspend, managedBy, completions = 1 } = fieldsAt(job, "spec");
  if (suspend === true || (managedBy !== undefined && managedBy !== "kubernetes.io/job-controller")) return [];
  const { startTime = now } = fieldsAt(job, "status");
  const conditions = ["SuccessCriteriaMet", "Complete"].map((type) => condition(type, now, "CompletionsReached"));
  return [
    [START_MS, { startTime, active: 1, ready: 1 }],
    [JOB_MS, { active: 0, ready: 0, succeeded: completions, completionTime: now, conditions }],
  ];
}
