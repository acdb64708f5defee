import { createHash } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { eventually } from "../../test/real/harness/daemon.ts";
import type { Json, RawClient } from "../../test/real/harness/raw-client.ts";
import { podOf } from "./objects.ts";

const JOBS = 10;
const PODS_PER_JOB = 10;
/** Number of concurrent requests. The API server of a busy machine ends the watches that cannot follow a larger burst. */
const WRITERS = 5;
const podsPath = ({ name }: Stage): string => `/api/v1/namespaces/${name}/pods`;
const jobsPath = ({ name }: Stage): string => `/apis/batch/v1/namespaces/${name}/jobs`;
/** The API server adds such a volume to each pod with a ServiceAccount. */
const TOKEN_VOLUME = {
  name: "kube-api-access-x7k2p",
  projected: {
    sources: [
      { serviceAccountToken: { expirationSeconds: 3_607, path: "token" } },
      { configMap: { name: "kube-root-ca.crt", items: [{ key: "ca.crt", path: "ca.crt" }] } },
      { downwardAPI: { items: [{ path: "namespace", fieldRef: { fieldPath: "metadata.namespace" } }] } },
    ],
  },
};

/** A stage in the life of a pod, in which its status alternates between a usual form and another one. */
export interface Stage {
  /** Also that of the namespace. */
  readonly name: string;
  readonly hasNode: boolean;
  /** The field manager of the status. */
  readonly manager: string;
  /** A change also changes the status of the condition, and with it lastTransitionTime. */
  readonly isTransition: boolean;
  /** The metric of kube-state-metrics with the time at which the usual status was written. */
  readonly peerMetric: string;
  statusOf(pod: Json, index: number, isUsual: boolean, now: string): object;
}

/** The readiness changes. */
export const RUNNING: Stage = {
  name: "running",
  hasNode: true,
  manager: "kubelet",
  isTransition: true,
  peerMetric: "kube_pod_status_ready_time",
  statusOf: runningStatus,
};

/** The reason why no node fits changes. */
export const UNSCHEDULED: Stage = {
  name: "unscheduled",
  hasNode: false,
  manager: "kube-scheduler",
  isTransition: false,
  peerMetric: "kube_pod_status_unscheduled_time",
  statusOf: unscheduledStatus,
};

/** What a client knows after it has received all changes. */
export interface Outcome {
  /** Number of changes of pods, and of the changes of Jobs that followed from them. */
  readonly events: number;
  /** Longer than requested if the machine is too busy. */
  readonly msPerChange: number;
  /** The resourceVersion of the last change of a pod. */
  readonly version: number;
  readonly stage: Stage;
  /** When each pod last got its usual status, in seconds since the epoch, by its name. */
  readonly usualAt: ReadonlyMap<string, number>;
}

/** Pods that the real Job controller has created, and whose status changes. */
export class ChangingPods {
  readonly #raw: RawClient;
  readonly #stage: Stage;
  readonly #pods: readonly Json[];
  readonly #usualAt: Map<string, number> = new Map();
  #version = 0;

  private constructor(raw: RawClient, stage: Stage, pods: readonly Json[]) {
    this.#stage = stage;
    this.#raw = raw;
    this.#pods = pods;
  }

  static async create(raw: RawClient, stage: Stage): Promise<ChangingPods> {
    await raw.post("/api/v1/namespaces", { metadata: { name: stage.name } });
    for (let index = 0; index < JOBS; index += 1) {
      const name = `${stage.name}-${index}`;
      const base = podOf(name, 0, "", { status: {} })["spec"] as { volumes: readonly object[] };
      const spec = { ...base, volumes: [...base.volumes, TOKEN_VOLUME], ...(!stage.hasNode && { nodeName: "" }) };
      const template = { metadata: { labels: { "app.kubernetes.io/name": "export" } }, spec };
      await raw.post(jobsPath(stage), {
        metadata: { name },
        spec: { parallelism: PODS_PER_JOB, completions: PODS_PER_JOB, template },
      });
    }
    const pods = await eventually("the Job controller has created all pods", async () => {
      const { items = [] } = await raw.get(podsPath(stage));
      return items.length === JOBS * PODS_PER_JOB && items;
    });
    const changing = new ChangingPods(raw, stage, pods);
    for (const pod of pods) await changing.#report(pod, true);
    return changing;
  }

  /** Gives one pod after the other the other status, and then the usual one again. All pods have the usual one at the end. */
  async change(perSecond: number, seconds: number): Promise<Outcome> {
    const stop = new AbortController();
    const jobs = jobsPath(this.#stage);
    const { resourceVersion } = (await this.#raw.get(`${jobs}?limit=1`)).metadata;
    let changes = 0;
    let changesOfJobs = 0;
    const counting = (async (): Promise<void> => {
      for await (const _ of this.#raw.lines(`${jobs}?watch=true&resourceVersion=${resourceVersion}`, stop.signal))
        changesOfJobs += 1;
    })().catch((thrown: unknown) => {
      if (!stop.signal.aborted) throw thrown;
    });
    const start = performance.now();
    const unusual = new Set<Json>();
    const toggle = async (pod: Json): Promise<void> => {
      const due = start + (changes++ * 1_000) / perSecond;
      const isUsual = unusual.delete(pod);
      if (!isUsual) unusual.add(pod);
      await sleep(Math.max(0, due - performance.now()));
      await this.#report(pod, isUsual);
    };
    const toggleAll = async (): Promise<void> => {
      await inParallel(async () => {
        while (performance.now() - start < seconds * 1_000)
          await toggle(this.#pods[changes % this.#pods.length] as Json);
      });
      await inParallel(async () => {
        for (const pod of unusual) await toggle(pod);
      });
      // Shows in the metrics of kube-state-metrics that it has received all changes.
      changes += 1;
      await this.#report(this.#pods.at(-1) as Json, true, true);
    };
    await Promise.race([counting, toggleAll()]).finally(() => stop.abort());
    const msPerChange = (performance.now() - start) / changes;
    await counting;
    return {
      events: changes + changesOfJobs,
      msPerChange,
      version: this.#version,
      stage: this.#stage,
      usualAt: this.#usualAt,
    };
  }

  async #report(pod: Json, isUsual: boolean, isTransition = this.#stage.isTransition): Promise<void> {
    const { name } = pod.metadata;
    const seconds = (isTransition ? undefined : this.#usualAt.get(name)) ?? Math.floor(Date.now() / 1_000);
    const status = this.#stage.statusOf(pod, this.#pods.indexOf(pod), isUsual, new Date(seconds * 1_000).toISOString());
    const path = `${podsPath(this.#stage)}/${name}/status?fieldManager=${this.#stage.manager}`;
    const { metadata } = await this.#raw.patch(path, { status }, "strategic-merge");
    this.#version = Math.max(this.#version, Number(metadata.resourceVersion));
    if (isUsual) this.#usualAt.set(name, seconds);
  }
}

async function inParallel(writer: () => Promise<void>): Promise<void> {
  await Promise.all(Array.from({ length: WRITERS }, writer));
}

function unscheduledStatus(_pod: Json, _index: number, isUsual: boolean, now: string): object {
  const message = `0/10 nodes are available: 10 Insufficient ${isUsual ? "cpu" : "memory"}.`;
  const condition = {
    type: "PodScheduled",
    status: "False",
    reason: "Unschedulable",
    message,
    lastTransitionTime: now,
  };
  return { conditions: [{ ...condition, observedGeneration: 1 }] };
}

function runningStatus(pod: Json, index: number, ready: boolean, now: string): object {
  const { uid, creationTimestamp: startTime } = pod.metadata;
  const { name, image, resources, volumeMounts } = pod["spec"].containers[0];
  const [hostIP, podIP] = [`10.0.3.${index % JOBS}`, `10.1.2.${index}`];
  const readiness = ready
    ? { status: "True", reason: null, message: null }
    : { status: "False", reason: "ContainersNotReady", message: `containers with unready status: [${name}]` };
  const conditions = [
    ...["PodReadyToStartContainers", "Initialized", "PodScheduled"].map((type) => ({
      type,
      status: "True",
      lastTransitionTime: startTime,
    })),
    ...["Ready", "ContainersReady"].map((type) => ({ type, ...readiness, lastTransitionTime: now })),
  ];
  const container = {
    name,
    image,
    imageID: `registry.example/export@sha256:${sha256(image)}`,
    containerID: `containerd://${sha256(uid)}`,
    ready,
    started: true,
    restartCount: 0,
    state: { running: { startedAt: startTime } },
    allocatedResources: resources.requests,
    resources,
    volumeMounts,
    user: { linux: { uid: 65_532, gid: 65_532, supplementalGroups: [65_532] } },
  };
  return {
    observedGeneration: 1,
    phase: "Running",
    startTime,
    hostIP,
    hostIPs: [{ ip: hostIP }],
    podIP,
    podIPs: [{ ip: podIP }],
    conditions: conditions.map((condition) => ({ ...condition, observedGeneration: 1 })),
    containerStatuses: [container],
  };
}

function sha256(text: string): string {
  return createHash("sha256").update(text).digest("hex");
}
