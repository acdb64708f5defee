import { evaluateObject, type ObjectResult } from "../../src/jobs/evaluation/evaluate-object.ts";
import type { Finding } from "../../src/cluster/findings/index.ts";
import { jobOrder, podOrder, workloadOrder } from "../../src/checks/index.ts";
import { lookupResources, type NodeSummary, type KueueWorkload } from "../../src/cluster/objects/index.ts";
import {
  type Condition,
  type Event,
  type Job,
  type ObjectMeta,
  type Pod,
  resources,
} from "../../src/library/kube/index.ts";
import { at, CREATED, meta } from "../cluster/builders.ts";
import { TestCluster } from "../cluster/test-cluster.ts";

/** The objects of a cluster. Types that are omitted are not known; of all others, there are no more objects. */
export interface Scene {
  readonly job?: Job;
  readonly pods?: readonly Pod[];
  readonly jobs?: readonly Job[];
  readonly events?: readonly Event[];
  readonly nodes?: readonly NodeSummary[];
  readonly workloads?: readonly KueueWorkload[];
  /** The counts of the LocalQueue `nightly` and its ClusterQueue. Null if the queue does not exist. */
  readonly pendingWorkloads?: Readonly<Record<"local" | "shared", number | null>>;
  /** The evaluated object. Defaults to the Job. */
  readonly subject?: "pod" | "workload";
}

export function clusterOf(scene: Scene): TestCluster {
  const { job, jobs = [], pods = [], events, nodes, workloads } = scene;
  const cluster = new TestCluster();
  cluster.declare(resources.jobs);
  for (const one of [...(job ? [job] : []), ...jobs]) cluster.set(resources.jobs, one);
  for (const pod of pods) cluster.set(resources.pods, pod);
  if (events) cluster.declare(resources.events);
  for (const event of events ?? []) cluster.set(resources.events, event);
  if (nodes) cluster.declare(lookupResources.nodes);
  for (const node of nodes ?? []) cluster.set(lookupResources.nodes, node);
  if (workloads) cluster.declare(lookupResources.workloads);
  for (const workload of workloads ?? []) cluster.set(lookupResources.workloads, workload);
  addQueues(cluster, scene);
  return cluster;
}

function addQueues(cluster: TestCluster, { pendingWorkloads }: Scene): void {
  if (!pendingWorkloads) return;
  const { local, shared } = pendingWorkloads;
  const { localQueues, clusterQueues } = lookupResources;
  const { namespace: _, ...metadata } = meta("batch");
  cluster.declare(localQueues);
  cluster.declare(clusterQueues);
  if (local !== null)
    cluster.set(localQueues, {
      metadata: meta("nightly"),
      spec: { clusterQueue: "batch" },
      status: { pendingWorkloads: local },
    });
  if (shared !== null) cluster.set(clusterQueues, { metadata, spec: {}, status: { pendingWorkloads: shared } });
}

/** Evaluates at each of these seconds after `CREATED`, and returns the last result. */
export function evaluationAt(scene: Scene, ...seconds: readonly number[]): ObjectResult {
  const cluster = clusterOf(scene);
  return seconds.map((second) => evaluateAt(scene, cluster, at(second))).at(-1) as ObjectResult;
}

export function findingAt(scene: Scene, ...seconds: readonly number[]): Finding | undefined {
  return evaluationAt(scene, ...seconds).finding;
}

function evaluateAt(
  { subject, job, pods = [], workloads = [] }: Scene,
  cluster: TestCluster,
  now: number,
): ObjectResult {
  if (subject === "pod") {
    return evaluateObject({ resource: resources.pods, object: pods[0] as Pod, order: podOrder }, cluster, now);
  }
  if (subject === "workload") {
    const object = workloads[0] as KueueWorkload;
    return evaluateObject({ resource: lookupResources.workloads, object, order: workloadOrder }, cluster, now);
  }
  return evaluateObject({ resource: resources.jobs, object: job as Job, order: jobOrder }, cluster, now);
}

/** Formats a time, in seconds after `CREATED`. */
export function time(seconds: number): string {
  return `${new Date(at(seconds)).toISOString().slice(0, 19)}Z`;
}

export function condition(
  type: string,
  seconds: number,
  more: { status?: string; reason?: string; message?: string } = {},
): Condition {
  return { type, status: "True", lastTransitionTime: time(seconds), ...more };
}

/** A running pod of `job()` on node worker-1. */
export function podOf(more: { metadata?: Partial<ObjectMeta>; spec?: Pod["spec"]; status?: Pod["status"] } = {}): Pod {
  return {
    metadata: meta("export-1-x", {
      ownerReferences: [
        { apiVersion: "batch/v1", kind: "Job", name: "export-1", uid: "uid-of-export-1", controller: true },
      ],
      ...more.metadata,
    }),
    spec: { containers: [{ name: "main" }], restartPolicy: "Never", nodeName: "worker-1", ...more.spec },
    status: { phase: "Running", startTime: CREATED, ...more.status },
  };
}

/** A finished pod of `job()`. */
export function endedPod(seconds: number, more: { metadata?: Partial<ObjectMeta>; phase?: string } = {}): Pod {
  const exitCode = more.phase === "Failed" ? 1 : 0;
  return podOf({
    metadata: more.metadata ?? {},
    status: {
      phase: more.phase ?? "Succeeded",
      startTime: CREATED,
      containerStatuses: [{ name: "main", state: { terminated: { exitCode, finishedAt: time(seconds) } } }],
    },
  });
}

/** An event about an object, seen from `first` to `last`. */
export function eventAbout(
  uidOf: string,
  reason: string,
  {
    message = "",
    first = 0,
    last = first,
    count = 1,
  }: { message?: string; first?: number; last?: number; count?: number },
): Event {
  return {
    metadata: meta(`${uidOf}.${reason}.${first}.${message.length}`),
    involvedObject: { namespace: "shop", name: uidOf, uid: `uid-of-${uidOf}` },
    type: /^(TriggeredScaleUp|Nominated|Pulling|Pulled|SuccessfulAttachVolume)$/.test(reason) ? "Normal" : "Warning",
    reason,
    message,
    firstTimestamp: time(first),
    lastTimestamp: time(last),
    count,
  };
}

/** An event about the pod with this name, which may no longer exist. */
export function podEvent(pod: string, reason: string, first: number, message = ""): Event {
  const event = eventAbout(pod, reason, { first, message });
  return { ...event, involvedObject: { ...event.involvedObject, kind: "Pod" } };
}

export function nodeNamed(name: string, ready: string): NodeSummary {
  const { namespace: _, ...metadata } = meta(name);
  return { metadata, status: { conditions: [condition("Ready", 0, { status: ready })] } };
}

/** Kueue's Workload of `job()`. */
export function workloadOf(status: KueueWorkload["status"], metadata: Partial<ObjectMeta> = {}): KueueWorkload {
  return {
    metadata: meta("job-export-1-9a1b2", {
      labels: { "kueue.x-k8s.io/job-uid": "uid-of-export-1" },
      ownerReferences: [
        { apiVersion: "batch/v1", kind: "Job", name: "export-1", uid: "uid-of-export-1", controller: true },
      ],
      ...metadata,
    }),
    spec: { queueName: "nightly" },
    status,
  };
}
