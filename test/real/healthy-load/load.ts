import { type ClusterAccess, eventually, type Json, Kubelet, pause, type PodStep } from "../harness/index.ts";
import { type JobLife, lives } from "./lives.ts";

export const JOBS = 500;

/** Each Job is created again after this time. */
const ROUND_SECONDS = 300;
/** The Jobs of a round are created within this time. */
const SPREAD_SECONDS = 90;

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

/** Three CronJobs that run every minute, one with each concurrencyPolicy. Only the first run of the last one is replaced. */
const CRON_JOBS = [
  { concurrencyPolicy: "Allow", seconds: 80 },
  { concurrencyPolicy: "Forbid", seconds: 30 },
  { concurrencyPolicy: "Replace", seconds: 3_600 },
];

/** Runs the workload in this namespace. Fails if the API server rejects an action. */
export async function load(access: ClusterAccess, place: LoadNamespace, seconds: number): Promise<void> {
  await using _kubelet = new Kubelet(access, { namespace: place.namespace, plan: planner() });
  for (const { concurrencyPolicy, seconds: takes } of CRON_JOBS) {
    const name = concurrencyPolicy.toLowerCase();
    const spec = {
      schedule: "* * * * *",
      concurrencyPolicy,
      jobTemplate: { spec: jobSpec({}, { takes: String(takes) }) },
    };
    await place.create("cronjobs", { apiVersion: "batch/v1", kind: "CronJob", metadata: { name }, spec });
  }
  const started = performance.now();
  const done: Promise<unknown>[] = [place.shortenAfterFirstRun("replace")];
  for (const { at, act } of actions(seconds)) {
    await pause(Math.max(0, started + at * 1_000 - performance.now()));
    done.push(act(place));
  }
  await Promise.all(done);
  await pause(Math.max(0, started + seconds * 1_000 - performance.now()));
}

interface Action {
  /** Seconds after the start. */
  readonly at: number;
  readonly act: (place: LoadNamespace) => Promise<unknown>;
}

/** Returns all actions in order. The last round starts early enough to finish. */
function actions(seconds: number): readonly Action[] {
  const all: Action[] = [];
  for (let round = 0; round * ROUND_SECONDS < seconds; round += 1) {
    for (let index = 0; index < JOBS; index += 1) {
      const life = lives[index % lives.length] as JobLife;
      const job = `${life.name}-${index}-${round}`;
      const at = round * ROUND_SECONDS + (index * SPREAD_SECONDS) / JOBS;
      all.push({ at, act: (place) => place.create("jobs", jobOf(life, job, workSeconds(index))) });
      for (const { after, act } of life.acts ?? []) all.push({ at: at + after, act: (place) => act(place, job) });
    }
  }
  return all.toSorted((a, b) => a.at - b.at);
}

/** Between 5 and 44 seconds. */
function workSeconds(index: number): number {
  return 5 + ((index * 7) % 40);
}

function jobOf({ name: life, spec = {}, pod = {} }: JobLife, name: string, seconds: number): object {
  const labels = { life, takes: String(seconds) };
  const limited = { ttlSecondsAfterFinished: 2 * ROUND_SECONDS, ...spec };
  return { apiVersion: "batch/v1", kind: "Job", metadata: { name, labels }, spec: jobSpec(limited, labels, pod) };
}

function jobSpec(spec: object, labels: object, pod: object = {}): object {
  const containers = [{ name: "main", image: "registry.example.com/main:1" }];
  const template = { metadata: { labels }, spec: { restartPolicy: "Never", containers, ...pod } };
  return { ...spec, template };
}

function planner(): (pod: Json) => readonly PodStep[] {
  const made = new Map<string, number>();
  return ({ metadata: { labels = {}, annotations = {} } }) => {
    const job = labels["batch.kubernetes.io/job-name"] ?? "";
    const before = made.get(job) ?? 0;
    made.set(job, before + 1);
    const seconds = Number(labels["takes"]);
    const index = annotations["batch.kubernetes.io/job-completion-index"] ?? "";
    const life = lives.find(({ name }) => name === labels["life"]);
    return life?.steps({ made: before, index, seconds }) ?? ["running", { seconds }, "succeeded"];
  };
}
