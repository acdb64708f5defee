import { type ClusterAccess, eventually, type Json, pause } from "../../../real/harness/index.ts";

/** The namespace of the workload, and the actions on its Jobs. */
export class LoadNamespace {
  readonly #access: ClusterAccess;
  readonly namespace: string;

  constructor(access: ClusterAccess, namespace: string) {
    this.#access = access;
    this.namespace = namespace;
  }

  create(resource: "jobs" | "cronjobs", object: object): Promise<Json> {
    return this.#access.raw.post(`/apis/batch/v1/namespaces/${this.namespace}/${resource}`, object);
  }

  patchJob(name: string, spec: object): Promise<Json> {
    return this.#access.raw.patch(this.#job(name), { spec });
  }

  deleteJob(name: string): Promise<Json> {
    return this.#access.raw.delete(this.#job(name), { propagationPolicy: "Foreground" });
  }

  async deletePods(job: string): Promise<void> {
    const pods = await this.#whenPods(job, (count) => count > 0);
    await Promise.all(
      pods.map(({ metadata: { name } }) =>
        this.#access.raw.delete(`/api/v1/namespaces/${this.namespace}/pods/${name}`),
      ),
    );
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
    const path = `/apis/batch/v1/namespaces/${this.namespace}/cronjobs/${name}`;
    const hasRun = async (): Promise<boolean> => (await this.#access.raw.get(path))["status"].active !== undefined;
    await eventually(`the first run of ${name}`, hasRun, { timeoutMs: 120_000, everyMs: 2_000 });
    await this.#access.raw.patch(path, { spec: { jobTemplate: { spec: jobSpec({}, { takes: "10" }) } } });
  }

  /** On a busy machine, the Job controller may not have acted yet. */
  #whenPods(job: string, holds: (count: number) => boolean): Promise<Json[]> {
    const path = `/api/v1/namespaces/${this.namespace}/pods?labelSelector=batch.kubernetes.io/job-name=${job}`;
    const read = async (): Promise<Json[] | false> => {
      const { items = [] } = await this.#access.raw.get(path);
      return holds(items.length) && items;
    };
    return eventually(`the pods of ${job}`, read, { timeoutMs: 120_000, everyMs: 3_000 });
  }

  async jobs(): Promise<Json[]> {
    return (await this.#access.raw.get(`/apis/batch/v1/namespaces/${this.namespace}/jobs`)).items ?? [];
  }

  #job(name: string): string {
    return `/apis/batch/v1/namespaces/${this.namespace}/jobs/${name}`;
  }
}

export function jobSpec(spec: object, labels: object, pod: object = {}): object {
  const containers = [{ name: "main", image: "registry.example.com/main:1" }];
  const template = { metadata: { labels }, spec: { restartPolicy: "Never", containers, ...pod } };
  return { ...spec, template };
}
