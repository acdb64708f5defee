import type { V1CronJob } from "@kubernetes/client-node";
import { Counter, Registry } from "prom-client";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { InformerController, type InformerControllerOptions } from "../../../src/client-node.ts";
import { defineInterval, resources } from "../../../src/index.ts";
import { type LogFields, noopLog, sleep } from "../../../src/library/base/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { batchOf, informerOf, plainInformerOf } from "./application.ts";

const namespace = "shop";
const Poll = defineInterval({ name: "Poll", duration: "20s", type: "wait" });
const template = { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "main" }] } };

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
});
afterEach(() => cluster[Symbol.asyncDispose]());

const advance = (ms: number): Promise<void> => cluster.settle({ advance: ms });
const jobCount = (): number => cluster.objects.list(resources.jobs).length;
const addCronJob = (name = "a"): unknown =>
  cluster.objects.create(resources.cronJobs, { metadata: { name, namespace }, spec: { schedule: "@daily" } });
const touch = (): unknown =>
  cluster.objects.patch(resources.cronJobs, `${namespace}/a`, {
    metadata: { labels: { at: cluster.currentVersion() } },
  });

/** A controller that creates a Job for each CronJob that has none in its informer. Its informer of Jobs watches one namespace. */
async function application(
  setup: { isRecorded?: boolean; jobNamespace?: string; registry?: Registry } = {},
  more: Partial<InformerControllerOptions<V1CronJob, "Poll">> = {},
) {
  const { isRecorded = true, jobNamespace = namespace, registry = new Registry() } = setup;
  const batch = batchOf(cluster, isRecorded);
  const state = { reconciles: 0, jobLists: 0, errors: [] as unknown[], workMs: 0 };
  const listCronJobs = () => batch.listCronJobForAllNamespaces();
  const listJobs = () => ((state.jobLists += 1), batch.listNamespacedJob({ namespace }));
  const cronJobs = informerOf(cluster, "/apis/batch/v1/cronjobs", listCronJobs);
  const jobs = informerOf(cluster, `/apis/batch/v1/namespaces/${namespace}/jobs`, listJobs);
  const warnings: string[] = [];
  const warn = (message: string, fields?: LogFields): void =>
    void warnings.push(`${message} ${JSON.stringify(fields)}`);
  const controller = new InformerController("report", {
    for: cronJobs,
    owns: [jobs],
    intervals: [Poll],
    syncPeriod: 0,
    registry,
    env: { clock: cluster.clock, log: { ...noopLog, warn, error: warn } },
    async reconcile({ object: { metadata: { name = "", uid = "" } = {} } }) {
      state.reconciles += 1;
      if (jobs.list().some(({ metadata }) => metadata?.ownerReferences?.[0]?.uid === uid)) return "no requeue";
      if (state.workMs > 0) await sleep(cluster.clock, state.workMs);
      const ownerReferences = [{ apiVersion: "batch/v1", kind: "CronJob", name, uid, controller: true }];
      const body = { metadata: { generateName: `${name}-`, ownerReferences }, spec: { template } };
      return batch.createNamespacedJob({ namespace: jobNamespace, body }).catch((error: unknown) => {
        state.errors.push(error);
        throw error;
      });
    },
    ...more,
  });
  const stop = new AbortController();
  const running = controller.run(stop);
  await advance(1_000);
  const end = async (): Promise<void> => {
    stop.abort();
    await advance(1_000);
    await running;
  };
  return { controller, batch, jobs, state, warnings, registry, [Symbol.asyncDispose]: end };
}

it.each([
  ["its own error", false, (error: Error) => error],
  ["an error that quotes it", true, (error: Error) => new Error(`cannot save: ${error.message}`)],
])("a conflict of client-node counts with %s", async (_, isRecorded, wrap) => {
  const batch = batchOf(cluster, isRecorded);
  const reconcile = async ({ object }: { object: V1CronJob }): Promise<void> => {
    if (object.metadata?.labels) return;
    touch();
    const metadata = { namespace, name: "a", resourceVersion: object.metadata?.resourceVersion ?? "" };
    const body = { metadata, spec: object.spec };
    await batch
      .replaceNamespacedCronJob({ namespace, name: "a", body })
      .catch((error: Error) => Promise.reject(wrap(error)));
  };
  await using app = await application({}, { reconcile });
  addCronJob();
  await advance(1_000);
  const page = await app.registry.metrics();
  expect(page).toContain('stalewatch_reconcile_conflicts_total{controller="report"} 1\n');
  expect(page).toContain('controller_runtime_reconcile_errors_total{controller="report"} 1\n');
});

describe("with Jobs 5 s late, a controller", () => {
  it.each([
    [true, 1],
    [false, 2],
  ])("whose writes are recorded (%s) creates %i Jobs", async (isRecorded, count) => {
    await using _ = await application({ isRecorded });
    cluster.faults.delay(resources.jobs, 5_000);
    addCronJob();
    await advance(1_000);
    touch();
    await advance(10_000);
    expect(jobCount()).toBe(count);
  });

  it("exports the library's metrics in its own registry", async () => {
    await using app = await application();
    cluster.faults.delay(resources.jobs, 5_000);
    addCronJob();
    await advance(100);
    touch();
    await advance(10_000);
    const page = await app.registry.metrics();
    expect(page).toMatch(/^stale_sync_skips_total\{controller="report",group="batch",resource="jobs"\} [1-9]/m);
    const version = cluster.objects.list(resources.jobs)[0]?.metadata.resourceVersion;
    expect(page).toContain(
      `\nstore_resource_version{name="report",group="batch",version="v1",resource="jobs"} ${version}\n`,
    );
    expect(page).toContain('rest_client_requests_total{code="201",method="POST",host="cluster.test"} 1');
    expect(page).toMatch(/^stalewatch_cache_scope_info\{.*"jobs",cache_namespace="shop"/m);
    expect(page).toMatch(/^stalewatch_build_info\{.* 1$/m);
    expect(app.warnings).toEqual([]);
    expect(app.state.jobLists).toBe(1);
  });

  it("shows a reconcile what was just written for another object, and lets it change that copy", async () => {
    const seen: number[] = [];
    await using app = await application(
      {},
      {
        async reconcile({ object }) {
          const jobs = app.jobs.list();
          seen.push(jobs.length);
          for (const { metadata } of jobs) Object.assign(metadata?.labels ?? {}, { changed: "" });
          const metadata = { name: object.metadata?.name ?? "", labels: { a: "b" } };
          await app.batch.createNamespacedJob({ namespace, body: { metadata, spec: { template } } });
        },
      },
    );
    cluster.faults.delay(resources.jobs, 5_000);
    for (const name of "abc") addCronJob(name);
    await advance(1_000);
    expect([seen, app.warnings]).toEqual([[0, 1, 2], []]);
  });

  it("waits for a write that a reconcile sends after its timeout", async () => {
    await using app = await application({}, { reconcileTimeout: "1s" });
    app.state.workMs = 2_000;
    cluster.faults.delay(resources.jobs, 5_000);
    addCronJob();
    await advance(3_000);
    touch();
    await advance(20_000);
    expect(jobCount()).toBe(1);
  });

  it("never sees a Job that it has deleted before the informer had it", async () => {
    const seen: number[] = [];
    await using app = await application(
      {},
      {
        async reconcile({ requeue }) {
          seen.push(app.jobs.list().length);
          if (seen.length > 1) return undefined;
          await app.batch.deleteNamespacedJob({ namespace, name: "old", propagationPolicy: "Background" });
          return requeue.after(Poll, 3_000);
        },
      },
    );
    cluster.faults.delay(resources.jobs, 5_000);
    cluster.objects.create(resources.jobs, { metadata: { name: "old", namespace } });
    await advance(3_000);
    addCronJob();
    await advance(20_000);
    expect(seen).toEqual([0, 0]);
  });

  it("does not see a Job again that it has deleted", async () => {
    const seen: number[] = [];
    await using app = await application(
      {},
      {
        async reconcile() {
          seen.push(app.jobs.list().length);
          for (const { metadata } of app.jobs.list())
            await app.batch.deleteNamespacedJob({
              namespace,
              name: metadata?.name ?? "",
              propagationPolicy: "Background",
            });
        },
      },
    );
    cluster.objects.create(resources.jobs, { metadata: { name: "old", namespace } });
    await advance(1_000);
    cluster.faults.delay(resources.jobs, 5_000);
    addCronJob();
    await advance(1_000);
    touch();
    await advance(10_000);
    expect(seen).toEqual([1, 0]);
  });
});

describe("a controller", () => {
  it("requeues by a named interval, and lists nothing while it is idle", async () => {
    await using app = await application({}, { reconcile: ({ requeue }) => requeue.after(Poll) });
    addCronJob();
    await advance(610_000);
    expect(await app.registry.metrics()).toMatch(/^requeues_total\{controller="report",interval="Poll"[^}]*\} 3[01]$/m);
    expect([app.warnings, app.state.jobLists]).toEqual([[], 1]);
  });

  it("follows an informer that lists again", async () => {
    await using app = await application();
    addCronJob();
    await advance(1_000);
    cluster.faults.dropNext(resources.jobs, 1);
    cluster.objects.delete(resources.jobs, cluster.objects.list(resources.jobs)[0]!.metadata, {
      propagationPolicy: "Background",
    });
    await advance(1_000);
    expect(jobCount()).toBe(0);
    cluster.faults.expire(resources.jobs);
    await advance(10_000);
    expect([jobCount(), app.warnings]).toEqual([1, []]);
  });

  it("doesn't wait for a write outside of its informer's path", async () => {
    await using app = await application({ jobNamespace: "default" });
    addCronJob();
    await advance(1_000);
    touch();
    await advance(1_000);
    expect(app.state.reconciles).toBe(2);
  });

  it("repairs an informer that has lost the event for its write", async () => {
    await using app = await application();
    cluster.faults.dropNext(resources.jobs, 1);
    addCronJob();
    await advance(1_000);
    touch();
    await advance(120_000);
    expect([app.state.reconciles > 1, jobCount(), app.jobs.list().length]).toEqual([true, 1, 1]);
  });

  it("continues with an informer that was started before it, without another list or event", async () => {
    const [registry, events, env] = [new Registry(), [] as string[], { clock: cluster.clock, log: noopLog }];
    const list = () => (events.push("list"), batchOf(cluster).listCronJobForAllNamespaces());
    const informer = informerOf(cluster, "/apis/batch/v1/cronjobs", list, { env });
    informer.on("change", () => events.push("change"));
    addCronJob();
    await Promise.all([informer.start(), advance(1_000)]);
    const stop = new AbortController();
    const reconcile = (): unknown => events.push("reconcile");
    const running = new InformerController("report", { for: informer, reconcile, registry, env }).run(stop);
    await advance(1_000);
    expect(await registry.metrics()).toMatch(/^store_resource_version\{name="report",.*"cronjobs"/m);
    stop.abort();
    await Promise.all([running, advance(1_000)]);
    touch();
    await advance(1_000);
    await informer.stop();
    expect(events).toEqual(["list", "change", "reconcile", "change"]);
  });

  it("rejects a second run, and continues the first", async () => {
    await using app = await application();
    await expect(app.controller.run()).rejects.toThrow("cannot run controller report twice");
    addCronJob();
    await advance(1_000);
    expect(jobCount()).toBe(1);
  });

  it("follows an informer that is stopped and started at once", async () => {
    await using app = await application();
    await advance(5_000);
    await Promise.all([app.jobs.stop(), app.jobs.start(), advance(60_000)]);
    addCronJob();
    await advance(1_000);
    touch();
    await advance(1_000);
    expect([app.warnings, app.state.reconciles, jobCount()]).toEqual([[], 3, 1]);
  });

  it("shares its informers and its registry with another one, and outlives it", async () => {
    await using app = await application();
    const keys: string[] = [];
    const other = new InformerController("other", {
      for: app.jobs,
      syncPeriod: "1m",
      reconcile: ({ key }) => keys.push(key),
      registry: app.registry,
      env: { clock: cluster.clock, log: noopLog },
    });
    const stop = new AbortController();
    const running = other.run(stop);
    addCronJob();
    await advance(1_000);
    expect((await app.registry.metrics()).match(/^store_resource_version\{.*"jobs"/gm)).toHaveLength(1);
    await advance(140_000);
    stop.abort();
    await Promise.all([running, advance(1_000)]);
    addCronJob("b");
    await advance(1_000);
    // Only the other controller has resyncs.
    expect([keys.length, app.state.reconciles, app.warnings]).toEqual([2, 4, []]);
  });

  it("gets client-node's own error for a rejected write", async () => {
    await using app = await application();
    cluster.faults.failRequests({ match: { verb: "create" }, status: 403, times: 1 });
    addCronJob();
    await advance(5_000);
    expect(app.state.errors).toMatchObject([{ code: 403, body: expect.stringContaining("injected failure") }]);
    expect([jobCount(), app.state.jobLists]).toEqual([1, 1]);
  });
});

describe("one message is logged, and reconciles continue,", () => {
  it.each([
    ["executed", () => cluster.faults.loseAnswers({ match: { verb: "create" }, times: 1 })],
    ["not executed", () => cluster.faults.failRequests({ match: { verb: "create" }, status: 504, times: 1 })],
  ])("if a write without a clear response was %s", async (_, fault) => {
    await using app = await application();
    cluster.faults.delay(resources.jobs, 5_000);
    fault();
    addCronJob();
    await advance(20_000);
    expect(app.warnings).toEqual([expect.stringContaining("Reconciler error")]);
    expect(jobCount()).toBe(1);
    expect(app.state.jobLists).toBeLessThanOrEqual(2);
  });

  it("if the registry has some of the names", async () => {
    const registry = new Registry();
    for (const name of ["workqueue_adds_total", "requeues_total"])
      new Counter({ name, help: "Mine.", registers: [registry] }).inc(7);
    await using app = await application({ registry });
    addCronJob();
    await advance(10_000);
    expect(app.warnings).toEqual([
      expect.stringMatching(
        /registry has already.*(workqueue_adds_total.*requeues_total|requeues_total.*workqueue_adds_total)/,
      ),
    ]);
    expect(await registry.metrics()).toMatch(/^workqueue_adds_total 7$[^]*^workqueue_depth\{/m);
    expect(jobCount()).toBe(1);
  });
});

it("a registry for OpenMetrics gets each counter with one _total", async () => {
  await using app = await application({ registry: new Registry(Registry.OPENMETRICS_CONTENT_TYPE) });
  for (const page of [await app.registry.metrics(), await app.registry.metrics()]) {
    expect(page).toContain("# TYPE stale_sync_skips counter\nstale_sync_skips_total{");
    expect(page).not.toContain("_total_total");
  }
});

it("an informer of client-node is rejected with the import to change", () => {
  const informer = plainInformerOf(cluster, "/apis/batch/v1/jobs", () => Promise.resolve({ items: [] }));
  for (const source of [informer, { informer, resource: resources.jobs }])
    expect(() => new InformerController("report", { for: source, reconcile() {} })).toThrow(
      'import makeInformer from "stalewatch/client-node" instead of "@kubernetes/client-node"',
    );
});

it("run rejects if an informer's path and list function are about different types", async () => {
  const informer = informerOf(cluster, "/apis/batch/v1/jobs", () => batchOf(cluster).listCronJobForAllNamespaces());
  const env = { clock: cluster.clock, log: noopLog };
  const running = new InformerController("report", { for: informer, reconcile() {}, env }).run();
  await Promise.all([expect(running).rejects.toThrow(/v1\/jobs.*CronJobList/), advance(1_000)]);
});
