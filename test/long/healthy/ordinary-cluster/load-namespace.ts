import { type ClusterAccess, eventually, type Json, pause, persistently } from "../../../real/harness/index.ts";

/** The namespace of the workload, and the actions on its Jobs. They outlast the restart of an API server. */
export class LoadNamespace {
  readonly #access: ClusterAccess;
  readonly namespace: string;

  constructor(access: ClusterAccess, namespace: string) {
    this.#access = access;
    this.namespace = namespace;
  }

  create(resource: "jobs" | "cronjobs", object: object): Promise<void> {
    return persistently(() => this.#access.raw.post(this.#path(resource), object));
  }

  patchJob(name: string, spec: object): Promise<void> {
    return persistently(() => this.#access.raw.patch(this.#path(`jobs/${name}`), { spec }));
  }

  deleteJob(name: string): Promise<void> {
    return this.#delete(this.#path(`jobs/${name}`), { propagationPolicy: "Foreground" });
  }

  deleteCronJobs(): Promise<void> {
    return this.#delete(this.#path("cronjobs"));
  }

  async deletePods(job: string): Promise<void> {
    for (const { metadata } of await this.#whenPods(job, (count) => count > 0))
      await this.#delete(`/api/v1/namespaces/${this.namespace}/pods/${metadata.name}`);
  }

  /** Suspends a running Job for at least 20 seconds. */
  async interrupt(job: string): Promise<void> {
    await this.#whenPods(job, (count) => count > 0);
    await this.patchJob(job, { suspend: true });
    await pause(20_000);
    await this.#whenPods(job, (count) => count === 0);
    await this.patchJob(job, { suspend: false });
  }

  /** Lets the later runs of a CronJob finish in time. One whose runs are all replaced is not healthy. */
  async shortenAfterFirstRun(name: string): Promise<void> {
    const path = this.#path(`cronjobs/${name}`);
    const hasRun = async (): Promise<boolean> => (await this.#access.raw.get(path))["status"].active !== undefined;
    await eventually(`the first run of ${name}`, hasRun, { timeoutMs: 120_000, everyMs: 2_000 });
    const spec = { jobTemplate: { spec: jobSpec({}, { takes: "10" }) } };
    await persistently(() => this.#access.raw.patch(path, { spec }));
  }

  /** On a busy machine, the Job controller may not have acted yet. */
  #whenPods(job: string, holds: (count: number) => boolean): Promise<Json[]> {
    const path = `/api/v1/namespaces/${this.namespace}/pods?labelSelector=batch.kubernetes.io/job-name=${job}`;
    const read = async (): Promise<Json[] | false> => {
      const { items = [] } = await this.#access.raw.get(path);
      // kube-scheduler may not have acted either, and a pod without a node has not begun its life.
      return holds(items.length) && items.every((pod) => pod["status"].startTime) && items;
    };
    return eventually(`the pods of ${job}`, read, { timeoutMs: 120_000, everyMs: 3_000 });
  }

  jobs(): Promise<Json[]> {
    const read = async (): Promise<Json[]> => (await this.#access.raw.get(this.#path("jobs"))).items ?? [];
    return eventually("the Jobs are listed", read, { timeoutMs: 120_000, everyMs: 1_000 });
  }

  /** An object that is gone is the work of an earlier attempt. */
  #delete(path: string, options: object = {}): Promise<void> {
    return persistently(async () => {
      const { status } = await this.#access.raw.exchange("DELETE", path, options);
      if (status >= 400 && status !== 404) throw new Error(`DELETE ${path}: ${status}`);
    });
  }

  #path(rest: string): string {
    return `/apis/batch/v1/namespaces/${this.namespace}/${rest}`;
  }
}

export function jobSpec(spec: object, labels: object, pod: object = {}): object {
  const containers = [{ name: "main", image: "registry.example.com/main:1" }];
  const template = { metadata: { labels }, spec: { restartPolicy: "Never", containers, ...pod } };
  return { ...spec, template };
}
