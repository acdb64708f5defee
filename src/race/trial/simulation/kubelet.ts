// Simulates the scheduler and the kubelet of the cluster's only node. No container ever runs.
//
// When the program creates a pod, we pause briefly, bind it to the node, and mark it Running and Ready. It then stays
// that way, unless it belongs to a Job. Scheduling gates and readiness gates hold a pod back, as they would in a real
// cluster.
import { type Json, recordsIn } from "../../../library/base/index.ts";
import { type Api, fieldsAt, type WholeObject } from "../cluster/api.ts";
import type { MirrorEntry } from "../cluster/mirror.ts";
import { typeName } from "../cluster/paths.ts";
import {
  condition,
  conditionsOf,
  type SimulatedController,
  hasCondition,
  pathTo,
  type SimulatedCluster,
  START_MS,
  withOtherConditions,
} from "./controller.ts";
import { COMPLETION, digestOf, isPodOfJob, PODS } from "./pods.ts";

export const NODE_NAME = "stalewatch-race";
/** An address from a range that's reserved for documentation, so it never belongs to a real host. */
export const NODE_ADDRESS = "192.0.2.1";
const NODE = {
  metadata: { name: NODE_NAME },
  status: {
    conditions: [{ type: "Ready", status: "True" }],
    addresses: [{ type: "InternalIP", address: NODE_ADDRESS }],
  },
};

/** Runs each pod without a scheduling gate. The pods of a Job start and end when jobs.ts says so. */
export function kubelet(simulation: SimulatedCluster): SimulatedController {
  const run = async (entry: MirrorEntry): Promise<void> => {
    const { generation } = entry.object.metadata;
    if (!(await simulation.pause(START_MS))) return;
    if (entry.endedAt === undefined && entry.object.metadata.generation === generation)
      await startPod(simulation, entry.object);
  };
  return (entry) => {
    if (typeName(entry.type) !== "pods" || entry.endedAt !== undefined) return;
    const pod = entry.object;
    const { uid, generation, resourceVersion } = pod.metadata;
    if (isGated(pod)) return simulation.once(`${uid} gated`, () => explainGates(simulation, pod));
    if (!isPodOfJob(pod)) simulation.once(`${uid} ${generation}`, () => run(entry));
    if (hasOutdatedReadiness(pod))
      simulation.once(`${uid} ${resourceVersion} readiness`, () =>
        writeCondition(simulation, pod, readiness(pod, simulation.now())),
      );
  };
}

export function isGated(pod: WholeObject): boolean {
  return recordsIn(fieldsAt(pod, "spec")["schedulingGates"]).length > 0;
}

/** Whether the pod cannot become ready until someone opens a gate. */
export function isHeld(pod: WholeObject): boolean {
  return isGated(pod) || !readinessGatesOf(pod).every(({ conditionType }) => hasCondition(pod, conditionType));
}

/** Creates the only node of the cluster, unless it exists. */
export async function addNode(api: Api): Promise<void> {
  await api.send("POST", "/api/v1/nodes", NODE);
}

export async function startPod(simulation: SimulatedCluster, pod: WholeObject): Promise<void> {
  // A program that replaces kube-controller-manager would evict the pods of a node without a kubelet.
  const isBound = ![...simulation.options.managedTypes].some((type) => type.endsWith(".apps"));
  if (isBound) await bind(simulation.api, pod);
  // The program may have set a readiness gate meanwhile.
  const latest = simulation.mirror.entries.get(pod.metadata.uid)?.object ?? pod;
  await simulation.writeStatus(PODS, pod, runningStatus(latest, simulation.now()));
}

export function endPod(simulation: SimulatedCluster, pod: WholeObject): Promise<void> {
  const now = simulation.now();
  const ended = (container: Json): Json => endedContainer(container, now);
  const conditions = [
    condition("PodReadyToStartContainers", now, undefined, "False"),
    condition("Initialized", now, "PodCompleted"),
    condition("Ready", now, "PodCompleted", "False"),
    condition("ContainersReady", now, "PodCompleted", "False"),
    condition("PodScheduled", now),
  ];
  return simulation.writeStatus(PODS, pod, {
    phase: "Succeeded",
    conditions: withOtherConditions(pod, conditions),
    ...containerStatuses(pod, ended, now),
  });
}

async function bind(api: Api, pod: WholeObject): Promise<void> {
  if (fieldsAt(pod, "spec")["nodeName"]) return;
  const path = pathTo(PODS, pod);
  await addNode(api);
  const binding = { metadata: { name: pod.metadata.name }, target: NODE.metadata };
  const { status } = await api.send("POST", `${path}/binding`, binding);
  // The embedded API server has no bindings.
  if (status === 404) await api.send("PATCH", path, { spec: { nodeName: NODE_NAME } });
}

/** Marks a pod as SchedulingGated, unless it already has conditions, as it does on a real API server. */
async function explainGates(simulation: SimulatedCluster, pod: WholeObject): Promise<void> {
  if (conditionsOf(pod).length === 0)
    await writeCondition(simulation, pod, condition("PodScheduled", simulation.now(), "SchedulingGated", "False"));
}

/** Writes nothing if the pod has changed, because the program may have written another condition. */
async function writeCondition({ api }: SimulatedCluster, pod: WholeObject, written: Json): Promise<void> {
  const { resourceVersion } = pod.metadata;
  const patch = { metadata: { resourceVersion }, status: { conditions: withOtherConditions(pod, [written]) } };
  await api.require("PATCH", `${pathTo(PODS, pod)}/status`, patch, 404, 409, 422);
}

function readinessGatesOf(pod: WholeObject): readonly Json[] {
  return recordsIn(fieldsAt(pod, "spec")["readinessGates"]);
}

function hasOutdatedReadiness(pod: WholeObject): boolean {
  const dependsOnGates = readinessGatesOf(pod).length > 0 && hasCondition(pod, "ContainersReady");
  return dependsOnGates && hasCondition(pod, "Ready") === isHeld(pod);
}

function readiness(pod: WholeObject, now: string): Json {
  return isHeld(pod) ? condition("Ready", now, "ReadinessGatesNotReady", "False") : condition("Ready", now);
}

function runningStatus(pod: WholeObject, now: string): Json {
  const reached = ["PodReadyToStartContainers", "PodScheduled", "Initialized", "ContainersReady"];
  const running = (container: Json): Json => ({
    ...containerStatus(container),
    ready: true,
    started: true,
    state: { running: { startedAt: now } },
  });
  const address = podAddress(pod);
  return {
    phase: "Running",
    startTime: now,
    podIP: address,
    podIPs: [{ ip: address }],
    hostIP: NODE_ADDRESS,
    hostIPs: [{ ip: NODE_ADDRESS }],
    conditions: withOtherConditions(pod, [...reached.map((type) => condition(type, now)), readiness(pod, now)]),
    ...containerStatuses(pod, running, now),
  };
}

/** Init containers have ended, except sidecars, which are in the same state as the main containers. */
function containerStatuses(pod: WholeObject, statusOf: (container: Json) => Json, now: string): Json {
  const spec = fieldsAt(pod, "spec");
  const initContainerStatuses = recordsIn(spec["initContainers"]).map((container) =>
    container["restartPolicy"] === "Always" ? statusOf(container) : { ...endedContainer(container, now), ready: true },
  );
  return {
    containerStatuses: recordsIn(spec["containers"]).map(statusOf),
    ...(initContainerStatuses.length > 0 && { initContainerStatuses }),
  };
}

function containerStatus({ name, image }: Json): Json {
  return { name, image, imageID: "", restartCount: 0 };
}

function endedContainer(container: Json, now: string): Json {
  const terminated = { exitCode: 0, reason: "Completed", startedAt: now, finishedAt: now };
  return { ...containerStatus(container), ready: false, started: false, state: { terminated } };
}

/**
 * Returns an IP address in a network that is reserved for documentation. The pods of a workload or a Job get
 * consecutive ones.
 */
function podAddress({ metadata: { namespace, name, labels, ownerReferences } }: WholeObject): string {
  const completion = labels?.[COMPLETION];
  const numbered = completion === undefined ? name : `${ownerReferences?.[0]?.name}-${completion}`;
  const [, stem = name, ordinal = 0] = /^(.*)-(\d{1,9})$/.exec(numbered) ?? [];
  const first = digestOf(`${namespace}/${stem}`).readUInt32BE();
  return `198.51.100.${1 + ((first + Number(ordinal)) % 254)}`;
}
