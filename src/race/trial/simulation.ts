// Simulates the kubelet and kube-controller-manager, as far as an operator needs them to get past its first step.
import { type Clock, type Json, pause, recordsIn } from "../../runtime/base/index.ts";
import { type Api, fieldsAt, type WholeObject } from "./api.ts";
import type { Life, Mirror } from "./mirror.ts";
import { pathOf, typeName } from "./paths.ts";

const START_MS = 200;
/** Shorter than the quiet time that ends a step. */
const JOB_MS = 1_000;

/** Returns the statuses that an object goes through, each with the time before it. `now` is in RFC 3339. */
type Plan = (object: WholeObject, now: string) => readonly (readonly [afterMs: number, status: Json])[];

const PLANS: Readonly<Record<string, Plan>> = {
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
    const revision = `${object.metadata.name}-${object.metadata.generation}`;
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

/** Its status comes from the simulation or from Kubernetes, and not from the program. */
export function isSimulated(resource: string): boolean {
  return Object.hasOwn(PLANS, resource);
}

/** Pods and workloads become ready, Jobs succeed, and objects go with their owners. Runs until the signal aborts. */
export function simulate(api: Api, mirror: Mirror, clock: Clock, signal: AbortSignal): void {
  const started = new Set<string>();
  const once = (key: string, work: () => Promise<unknown>): void => {
    if (started.has(key)) return;
    started.add(key);
    work().catch((error: unknown) => (mirror.failure ??= error));
  };
  const remove = ({ type, object: { metadata } }: Life): void => {
    const options = { gracePeriodSeconds: 0, propagationPolicy: "Background", preconditions: { uid: metadata.uid } };
    const path = pathOf(type, metadata.namespace, metadata.name);
    // Without the pause, a program that restores the object would do so hundreds of times.
    once(
      `${metadata.uid} removal`,
      async () => (await pause(clock, START_MS, signal)) && api.require("DELETE", path, options, 404, 409),
    );
  };
  /** The UIDs of the owners that were deleted without their children. */
  const orphaning = new Set<string>();
  const release = ({ type, object: { metadata } }: Life): void => {
    const { uid, resourceVersion, finalizers: all = [] } = metadata;
    const finalizers = all.filter((name) => name !== "orphan" && name !== "foregroundDeletion");
    if (all.includes("orphan")) orphaning.add(uid);
    if (finalizers.length === all.length) return;
    const path = pathOf(type, metadata.namespace, metadata.name);
    once(`${uid} ${resourceVersion} release`, () =>
      api.require("PATCH", path, { metadata: { resourceVersion, finalizers } }, 404, 409),
    );
  };
  const play = async (life: Life, plan: Plan): Promise<void> => {
    const { namespace, name, generation } = life.object.metadata;
    for (const [afterMs, status] of plan(life.object, new Date(clock.now()).toISOString().replace(/\.\d+/, ""))) {
      if (!(await pause(clock, afterMs, signal))) return;
      if (life.endedAt !== undefined || life.object.metadata.generation !== generation) return;
      // The program may have deleted the object, or written a status that this one does not fit.
      await api.require("PATCH", `${pathOf(life.type, namespace, name)}/status`, { status }, 404, 409, 422);
    }
  };
  const isOrphan = (life: Life): boolean => {
    const owners = life.object.metadata.ownerReferences ?? [];
    return (
      owners.length > 0 &&
      owners.every(({ uid }) => mirror.lives.get(uid)?.removedAt !== undefined && !orphaning.has(uid))
    );
  };
  mirror.onChange((life) => {
    const resource = typeName(life.type);
    const { uid, generation } = life.object.metadata;
    const candidates = life.removedAt === undefined ? [life] : mirror.lives.values();
    for (const each of candidates) if (each.deletedAt === undefined && isOrphan(each)) remove(each);
    const isTerminating = life.deletedAt !== undefined && life.removedAt === undefined;
    if (isTerminating) release(life);
    if (isTerminating && resource === "pods") remove(life);
    const plan = isSimulated(resource) ? PLANS[resource] : undefined;
    if (plan) once(`${uid} ${generation}`, () => play(life, plan));
  });
}

function condition(type: string, now: string, reason?: string): Json {
  return { type, status: "True", reason, lastTransitionTime: now };
}

function replicasOf(object: WholeObject): unknown {
  return fieldsAt(object, "spec")["replicas"] ?? 1;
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
    conditions: ["PodScheduled", "Initialized", "ContainersReady", "Ready"].map((type) => condition(type, now)),
    containerStatuses: containers.map(({ name, image }) => ({ name, image, ...running })),
  };
}

function jobPlan(job: WholeObject, now: string): ReturnType<Plan> {
  const { suspend, completions = 1 } = fieldsAt(job, "spec");
  if (suspend === true) return [];
  const { startTime = now } = fieldsAt(job, "status");
  const conditions = ["SuccessCriteriaMet", "Complete"].map((type) => condition(type, now, "CompletionsReached"));
  return [
    [START_MS, { startTime, active: 1, ready: 1 }],
    [JOB_MS, { active: 0, ready: 0, succeeded: completions, completionTime: now, conditions }],
  ];
}
