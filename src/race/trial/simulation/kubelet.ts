// Simulates the scheduler and the kubelet of the only node.
import { createHash } from "node:crypto";
import { type Json, recordsIn } from "../../../runtime/base/index.ts";
import { type Api, fieldsAt, type WholeObject } from "../api.ts";
import type { MirrorEntry } from "../mirror.ts";
import { pathOf, typeName } from "../paths.ts";
import { condition, JOB_MS, START_MS, type StatusPlan } from "./controller.ts";

export const NODE_NAME = "stalewatch-race";
const NODE = {
  metadata: { name: NODE_NAME },
  // The address is reserved for documentation.
  status: {
    conditions: [{ type: "Ready", status: "True" }],
    addresses: [{ type: "InternalIP", address: "192.0.2.1" }],
  },
};

/** Whether the object is a pod with `restartPolicy: Never`. It may be a task or a server, so it ends only with `endsPods`. */
export function mayEnd({ type, object }: MirrorEntry): boolean {
  return typeName(type) === "pods" && fieldsAt(object, "spec")["restartPolicy"] === "Never";
}

/** Creates the only node of the cluster, unless it exists. */
export async function addNode(api: Api): Promise<void> {
  await api.send("POST", "/api/v1/nodes", NODE);
}

export async function bind(api: Api, { type, object }: MirrorEntry): Promise<void> {
  if (fieldsAt(object, "spec")["nodeName"]) return;
  const path = pathOf(type, object.metadata.namespace, object.metadata.name);
  await addNode(api);
  const binding = { metadata: { name: object.metadata.name }, target: NODE.metadata };
  const { status } = await api.send("POST", `${path}/binding`, binding);
  // The embedded API server has no bindings.
  if (status === 404) await api.send("PATCH", path, { spec: { nodeName: NODE_NAME } });
}

export function runningPod(pod: WholeObject, now: string): Json {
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

export function taskPlan(pod: WholeObject, now: string): ReturnType<StatusPlan> {
  const running = runningPod(pod, now);
  const ended = { ready: false, started: false, state: { terminated: { exitCode: 0, finishedAt: now } } };
  const containerStatuses = recordsIn(running["containerStatuses"]).map((status) => ({ ...status, ...ended }));
  const conditions = [{ ...condition("Ready", now, "PodCompleted"), status: "False" }];
  return [
    [START_MS, running],
    [JOB_MS, { phase: "Succeeded", conditions, containerStatuses }],
  ];
}
