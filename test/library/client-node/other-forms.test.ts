// Informers that the library builds, clients of client-node 0.x, and writes of other clients.
import { Registry } from "prom-client";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import {
  InformerController,
  informerSource,
  type OtherWrite,
  recordWrite,
  recordWrites,
} from "../../../src/client-node.ts";
import { type KubeObject, resources } from "../../../src/index.ts";
import { type LogFields, noopLog, type Transport } from "../../../src/library/base/index.ts";
import { HealingInformer } from "../../../src/library/client-node/healing-informer.ts";
import { targetOfType } from "../../../src/library/client-node/make-informer.ts";
import { KubeClient, type Resource, type Scope } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";

const namespace = "shop";
const spec = { template: { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "main" }] } } };

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
});
afterEach(() => cluster[Symbol.asyncDispose]());

const advance = (ms: number): Promise<void> => cluster.settle({ advance: ms });
const store = (job: object): KubeObject => cluster.objects.create(resources.jobs, job as never);
const jobCount = (): number => cluster.objects.list(resources.jobs).length;

/** Like `informerSource`, but in virtual time. Counts the relists. */
function built(resource: Resource, scope: Scope = {}) {
  const state = { lists: -1, connections: 0 };
  const direct = cluster.transport();
  const transport: Transport = {
    close: () => direct.close(),
    exchange: (request) => ((state.lists += Number(request.path.includes("limit=500"))), direct.exchange(request)),
  };
  const informer = new HealingInformer<KubeObject>({
    ...targetOfType(resource, scope),
    connect(env) {
      state.connections += 1;
      const close = (): Promise<void> => Promise.resolve(void (state.connections -= 1));
      return Promise.resolve({ client: new KubeClient({ transport, env }), address: () => "", close });
    },
  });
  return { informer, state };
}

/** Creates a Job with `create` for a CronJob, if the informer has none. */
async function application(create: (job: object) => unknown, jobs = built(resources.jobs)) {
  const warnings: string[] = [];
  const warn = (message: string, fields?: LogFields): void =>
    void warnings.push(`${message} ${JSON.stringify(fields)}`);
  const controller = new InformerController("report", {
    for: built(resources.cronJobs),
    owns: [jobs],
    env: { clock: cluster.clock, log: { ...noopLog, warn, error: warn } },
    async reconcile() {
      if (jobs.informer.list(namespace).length === 0)
        await create({ metadata: { generateName: "a-", namespace }, spec });
    },
  });
  const stop = new AbortController();
  const running = controller.run(stop);
  await advance(1_000);
  const end = async (): Promise<void> => {
    stop.abort();
    await Promise.all([running, advance(1_000)]);
  };
  return { controller, jobs, warnings, [Symbol.asyncDispose]: end };
}

/** Triggers two reconciles while Jobs are 5 s late. */
async function race(create: (job: object) => unknown): Promise<{ jobs: number; lists: number }> {
  await using app = await application(create);
  cluster.faults.delay(resources.jobs, 5_000);
  cluster.objects.create(resources.cronJobs, { metadata: { name: "a", namespace }, spec: { schedule: "@daily" } });
  await advance(1_000);
  app.controller.enqueue({ namespace, name: "a" });
  await advance(20_000);
  return { jobs: jobCount(), lists: app.jobs.state.lists };
}

const lose = (job: object): never => {
  store(job);
  throw new Error("socket hang up");
};

const creation = (object: object): OtherWrite => ({ verb: "create", resource: resources.jobs, object });

describe("recordWrite", () => {
  it("is what prevents the second Job", async () => {
    expect(await race(store)).toEqual({ jobs: 2, lists: 0 });
  });

  it.each<[string, (job: object) => unknown, number]>([
    ["returns the object", store, 0],
    ["returns it as data", (job) => ({ data: store(job) }), 0],
    ["returns nothing", (job) => void store(job), 1],
    ["loses the response", lose, 1],
  ])("waits for a client that %s", async (_, send, lists) => {
    expect(await race((job) => recordWrite(creation(job), async () => send(job)))).toEqual({ jobs: 1, lists });
  });

  it("passes on the client's own rejection, and lists nothing for it", async () => {
    const [denied, errors] = [{ ok: false, status: 403 }, [] as unknown[]];
    const create = (job: object) =>
      recordWrite(creation(job), () => Promise.reject(denied)).catch((error) => errors.push(error));
    expect(await race(create)).toEqual({ jobs: 0, lists: 0 });
    expect(errors.map((error) => error === denied)).toEqual([true, true]);
  });

  it("only sends while no controller runs", async () => {
    expect(await recordWrite(creation({ metadata: { namespace } }), () => Promise.resolve(7))).toBe(7);
  });

  it.each([
    [{ verb: "apply" }, "a verb"],
    [{ resource: "jobs" }, "a resource"],
    [{ verb: "delete" }, "object.metadata.name:"],
    [{ object: {} }, "object.metadata.namespace"],
  ])("rejects %j", async (change, problem) => {
    const write = { ...creation({ metadata: { namespace } }), ...change } as OtherWrite;
    await expect(recordWrite(write, () => Promise.resolve())).rejects.toThrow(`recordWrite needs ${problem}`);
  });
});

describe("recordWrites with client-node 0.x", () => {
  /** Creates clients and calls interceptors as that version does. test/real has the package itself. */
  class Api {
    readonly #interceptors: ((options: object) => void)[] = [];
    addInterceptor(interceptor: (options: object) => void): void {
      this.#interceptors.push(interceptor);
    }
    setDefaultAuthentication(): void {}
    async create(body: object, send: (job: object) => unknown, qs = {}): Promise<unknown> {
      await Promise.resolve();
      const uri = `https://cluster.test/apis/batch/v1/namespaces/${namespace}/jobs`;
      for (const intercept of this.#interceptors) intercept({ method: "POST", uri, qs, body });
      return { response: { statusCode: 201 }, body: send(body) };
    }
  }
  const kubeConfig = {
    makeApiClient<T extends Pick<Api, "setDefaultAuthentication">>(type: new (server: string) => T): T {
      const client = new type("https://cluster.test");
      client.setDefaultAuthentication();
      return client;
    },
  };

  it.each([
    ["a response", store, 0],
    ["a lost response", lose, 1],
  ])("waits after %s", async (_, send, lists) => {
    const api = recordWrites(recordWrites(kubeConfig)).makeApiClient(Api);
    expect(api).toBeInstanceOf(Api);
    expect(await race((job) => api.create(job, send))).toEqual({ jobs: 1, lists });
  });

  it("does not wait for a dry run", async () => {
    const api = recordWrites(kubeConfig).makeApiClient(Api);
    expect(await race((job) => api.create(job, lose, { dryRun: "All" }).catch(() => {}))).toEqual({
      jobs: 2,
      lists: 0,
    });
  });

  it.each([
    ["no makeApiClient", () => recordWrites({} as never)],
    [
      "no interceptors",
      () =>
        recordWrites(kubeConfig).makeApiClient(
          class {
            setDefaultAuthentication(): void {}
          },
        ),
    ],
    [
      "an unknown configuration",
      () => recordWrites({ makeApiClient: (type: new (_: object) => object) => new type({}) }).makeApiClient(Api),
    ],
  ])("names the supported versions to one with %s", (_, use) => {
    const remedy = "use @kubernetes/client-node 0.17 to 0.22, 1 or 2";
    expect(use).toThrow(expect.objectContaining({ code: "UNSUPPORTED_VERSION", remedy }));
  });
});

const job = (name: string): KubeObject => store({ metadata: { name, namespace, annotations: { a: "b" } }, spec });

describe("a built informer", () => {
  it("still shares its objects with the controller after a relist", async () => {
    const cronJobs = built(resources.cronJobs);
    const isShared: boolean[] = [];
    const controller = new InformerController("report", {
      for: cronJobs,
      env: { clock: cluster.clock, log: noopLog },
      reconcile: ({ object }) => void isShared.push(object === cronJobs.informer.get("a", namespace)),
    });
    cluster.objects.create(resources.cronJobs, { metadata: { name: "a", namespace }, spec: { schedule: "@daily" } });
    const stop = new AbortController();
    const running = controller.run(stop);
    await advance(1_000);
    cluster.faults.expire();
    await advance(60_000);
    controller.enqueue({ namespace, name: "a" });
    await advance(1_000);
    stop.abort();
    await Promise.all([running, advance(1_000)]);
    expect(isShared).toEqual([true, true]);
  });

  it("exports the scope of its requests until it stops", async () => {
    const registry = new Registry();
    const controller = new InformerController("report", {
      for: built(resources.jobs, { namespace, labelSelector: "tier=gold" }),
      reconcile() {},
      registry,
      env: { clock: cluster.clock, log: noopLog },
    });
    const scopes = async () => (await registry.metrics()).match(/^stalewatch_cache_scope_info.*/gm);
    const stop = new AbortController();
    const running = controller.run(stop);
    await advance(1_000);
    expect(await scopes()).toEqual([
      'stalewatch_cache_scope_info{name="report",group="batch",version="v1",resource="jobs",cache_namespace="shop",label_selector="tier=gold",field_selector=""} 1',
    ]);
    stop.abort();
    await Promise.all([running, advance(1_000)]);
    expect(await scopes()).toBeNull();
  });

  it("has whole objects, and runs until its last controller ends", async () => {
    const [jobs, stored] = [built(resources.jobs), job("a")];
    {
      await using _ = await application(store, jobs);
      await (await application(store, jobs))[Symbol.asyncDispose]();
      const later = job("b");
      await advance(1_000);
      expect(jobs.informer.get("a", namespace)).toMatchObject({
        kind: "Job",
        spec: stored["spec" as never],
        metadata: { annotations: { a: "b" } },
      });
      expect([jobs.informer.get("b", namespace)?.metadata.uid, jobs.informer.list("other")]).toEqual([
        later.metadata.uid,
        [],
      ]);
      expect(jobs.state.connections).toBe(1);
    }
    expect(jobs.state.connections).toBe(0);
  });

  it("lists again after 410 Expired, and reports the differences", async () => {
    for (const name of ["gone", "same", "changed"]) job(name);
    await using app = await application(store);
    const events: string[] = [];
    for (const verb of ["add", "update", "delete"])
      app.jobs.informer.on(verb, ({ metadata }: KubeObject) => events.push(`${verb} ${metadata.name}`));
    cluster.faults.dropNext(resources.jobs, 3);
    cluster.objects.delete(resources.jobs, `${namespace}/gone`);
    cluster.objects.patch(resources.jobs, `${namespace}/changed`, { metadata: { labels: { a: "b" } } });
    job("new");
    cluster.faults.expire(resources.jobs);
    await advance(5_000);
    expect(events.toSorted()).toEqual(["add new", "delete gone", "update changed"]);
  });

  it("stops waiting for a write that a restore of etcd has undone", async () => {
    await using app = await application((created) => recordWrite(creation(created), async () => store(created)));
    const blocker = job("blocker");
    await advance(1_000);
    cluster.objects.create(resources.cronJobs, { metadata: { name: "a", namespace }, spec: { schedule: "@daily" } });
    await advance(1_000);
    cluster.objects.delete(resources.jobs, blocker.metadata);
    const snapshot = cluster.currentVersion();
    // Only bookmarks take the informers beyond the snapshot.
    for (const name of "abcdef") cluster.objects.create(resources.namespaces, { metadata: { name } });
    await advance(65_000);
    cluster.faults.halfOpen(resources.jobs);
    app.controller.enqueue({ namespace, name: "a" });
    await advance(1_000);
    expect(jobCount()).toBe(1);
    cluster.faults.rollback(snapshot);
    cluster.faults.breakWatches();
    expect(jobCount()).toBe(0);
    app.controller.enqueue({ namespace, name: "a" });
    await advance(30_000);
    expect(jobCount()).toBe(1);
  });

  it("names the missing permission, and starts again by itself", async () => {
    job("a");
    cluster.faults.failRequests({ match: { resource: "jobs" }, status: 403, times: 3 });
    await using app = await application(store);
    await advance(30_000);
    expect(app.jobs.informer.list()).toHaveLength(1);
    expect(app.warnings.join()).toContain("403 Forbidden");
    expect(app.warnings.join()).not.toContain("start()");
  });

  it("rejects a misspelled scope and a missing resource type", () => {
    const kubeConfig = { getClusters: () => [] } as never;
    expect(() => informerSource(kubeConfig, resources.jobs, { labels: "a" } as never)).toThrow(/labels/);
    expect(() => informerSource(kubeConfig, "/apis/batch/v1/jobs" as never)).toThrow(
      /needs a KubeConfig and a resource type/,
    );
  });
});
