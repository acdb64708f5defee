import { eventually, type Json, type RealCluster } from "../harness/index.ts";

/** Dozens of scenarios wait concurrently, and frequent polls would starve the controllers that they wait for. */
export function waitUntil<T>(what: string, check: () => Promise<T | false>): Promise<T> {
  return eventually(what, check, { timeoutMs: 180_000, everyMs: 500 });
}

/** A node that is ready, and one that is not. */
export const WORKER = "worker-1";
export const LOST_WORKER = "worker-2";

/** The namespace of one scenario. Creates its objects, and reports what the scheduler and the kubelet would. */
export class TestNamespace {
  readonly cluster: RealCluster;
  readonly name: string;

  private constructor(cluster: RealCluster, name: string) {
    this.cluster = cluster;
    this.name = name;
  }

  /** Resolves when the namespace accepts pods. */
  static async create(cluster: RealCluster, name: string): Promise<TestNamespace> {
    const namespace = new TestNamespace(cluster, name);
    await cluster.raw.post("/api/v1/namespaces", {
      apiVersion: "v1",
      kind: "Namespace",
      metadata: { name },
    });
    await waitUntil(`the default ServiceAccount in ${name}`, async () => {
      const { status } = await cluster.raw.exchange("GET", `${namespace.core}/serviceaccounts/default`);
      return status === 200;
    });
    return namespace;
  }

  get core(): string {
    return `/api/v1/namespaces/${this.name}`;
  }

  get batch(): string {
    return `/apis/batch/v1/namespaces/${this.name}`;
  }

  /** Creates a Job with one pod at a time and a grace period of one second. `template` is merged into the pod template. */
  createJob(spec: object = {}, { name = "job", metadata = {}, template = {} }: JobParts = {}): Promise<Json> {
    const job = { apiVersion: "batch/v1", kind: "Job", metadata: { name, ...metadata }, spec: jobSpec(spec, template) };
    return this.cluster.raw.post(`${this.batch}/jobs`, job);
  }

  createCronJob(spec: object): Promise<Json> {
    return this.cluster.raw.post(`${this.batch}/cronjobs`, {
      apiVersion: "batch/v1",
      kind: "CronJob",
      metadata: { name: "cronjob" },
      spec: { jobTemplate: { spec: jobSpec({}, {}) }, ...spec },
    });
  }

  /** Stores a Job that the API server would reject, as an older version may have done. */
  async storeInvalid(spec: object): Promise<void> {
    const cronJob = await this.createCronJob({ schedule: "0 3 * * *" });
    const invalid = { ...cronJob, spec: { ...cronJob["spec"], ...spec } };
    const { status } = await this.cluster.raw.exchange("PUT", `${this.batch}/cronjobs/cronjob`, invalid);
    if (status !== 422) throw new Error(`the API server accepts ${JSON.stringify(spec)}: ${status}`);
    await this.cluster.writeToEtcd(`cronjobs/${this.name}/cronjob`, invalid);
  }

  job(name = "job"): Promise<Json> {
    return this.cluster.raw.get(`${this.batch}/jobs/${name}`);
  }

  cronJob(): Promise<Json> {
    return this.cluster.raw.get(`${this.batch}/cronjobs/cronjob`);
  }

  /** Waits until the Job fulfills a condition. */
  async waitForJob(what: string, holds: (job: Json) => unknown): Promise<void> {
    await waitUntil(`in ${this.name}: ${what}`, async () => Boolean(holds(await this.job())));
  }

  /** Sorted by age, oldest first. */
  async pods(): Promise<Json[]> {
    const { items = [] } = await this.cluster.raw.get(`${this.core}/pods`);
    return items.toSorted((a, b) => Number(a.metadata.resourceVersion) - Number(b.metadata.resourceVersion));
  }

  /** Waits until the Job controller has created this many pods. */
  waitForPods(count: number): Promise<Json[]> {
    return waitUntil(`${count} pods in ${this.name}`, async () => {
      const pods = await this.pods();
      return pods.length >= count && pods;
    });
  }

  async waitForPod(): Promise<Json> {
    const [pod] = await this.waitForPods(1);
    return pod as Json;
  }

  /** Binds a pod as the scheduler does. */
  async bind({ metadata: { name } }: Json, node: string = WORKER): Promise<void> {
    const target = { apiVersion: "v1", kind: "Node", name: node };
    await this.cluster.raw.post(`${this.core}/pods/${name}/binding`, {
      apiVersion: "v1",
      kind: "Binding",
      metadata: { name },
      target,
    });
  }

  /** Reports a pod status as the kubelet does, or as the scheduler does for a pod that fits on no node. */
  report({ metadata: { name } }: Json, status: object): Promise<Json> {
    return this.cluster.raw.patch(`${this.core}/pods/${name}/status`, { status });
  }

  /** Binds a new pod and reports it as running. */
  async start(pod: Json, node: string = WORKER): Promise<void> {
    await this.bind(pod, node);
    await this.report(pod, podStatus("Running", { main: running() }));
  }

  finish(pod: Json, phase: "Succeeded" | "Failed" = "Succeeded"): Promise<Json> {
    return this.report(pod, podStatus(phase, { main: terminated(phase === "Succeeded" ? 0 : 1) }));
  }

  /** Deletes a pod with its grace period, so that it stays until the kubelet confirms the deletion. */
  async evict({ metadata: { name } }: Json): Promise<void> {
    await this.cluster.raw.delete(`${this.core}/pods/${name}`);
  }

  deleteJob(propagationPolicy: "Background" | "Foreground" | "Orphan", name = "job"): Promise<Json> {
    return this.cluster.raw.delete(`${this.batch}/jobs/${name}`, { propagationPolicy });
  }

  async events(reason: string): Promise<Json[]> {
    const { items = [] } = await this.cluster.raw.get(`${this.core}/events`);
    return items.filter((event) => event["reason"] === reason);
  }
}

interface JobParts {
  readonly name?: string;
  readonly metadata?: object;
  readonly template?: { readonly metadata?: object; readonly spec?: object };
}

function jobSpec(spec: object, template: { readonly metadata?: object; readonly spec?: object }): object {
  const containers = [{ name: "main", image: "registry.example.com/main:1" }];
  const pod = { restartPolicy: "Never", terminationGracePeriodSeconds: 1, containers, ...template.spec };
  return { ...spec, template: { ...template, spec: pod } };
}

/** Formats a time as the API server does. */
export function timestamp(ms: number = Date.now()): string {
  return `${new Date(ms).toISOString().slice(0, 19)}Z`;
}

interface PodStatus {
  readonly phase: string;
  readonly startTime: string;
  readonly containerStatuses: readonly object[];
}

/** Returns a pod status with the state of each container. */
export function podStatus(phase: string, containers: Readonly<Record<string, object>>): PodStatus {
  const startTime = timestamp();
  return { phase, startTime, containerStatuses: Object.entries(containers).map(containerStatus) };
}

/** `state` may contain additional fields. */
export function containerStatus([name, state]: readonly [string, object]): object {
  return { name, image: "registry.example.com/main:1", imageID: "", restartCount: 0, ready: false, ...state };
}

export function running(): object {
  return { state: { running: { startedAt: timestamp() } } };
}

export function waiting(reason: string, message: string): object {
  return { state: { waiting: { reason, message } } };
}

export function terminated(exitCode: number): { readonly state: object } {
  const at = timestamp();
  const reason = exitCode === 0 ? "Completed" : "Error";
  return { state: { terminated: { exitCode, reason, startedAt: at, finishedAt: at } } };
}

/** Returns the status of a pod that fits on no node. */
export function unschedulable(message: string): object {
  const condition = { type: "PodScheduled", status: "False", reason: "Unschedulable", message };
  return { conditions: [{ ...condition, lastTransitionTime: timestamp() }] };
}

/** Returns the lastTransitionTime of a condition. */
export function transitionOf(object: Json, type: string): string {
  const conditions = (object["status"].conditions ?? []) as {
    type: string;
    status: string;
    lastTransitionTime: string;
  }[];
  return conditions.find((condition) => condition.type === type)?.lastTransitionTime ?? "";
}
