import type { V1CronJob, V1Job } from "@kubernetes/client-node";
import * as fc from "fast-check";
import { Registry } from "prom-client";
import { describe, expect, it } from "vitest";
import { InformerController } from "../../../src/client-node.ts";
import { defineResource, type Resource, resources } from "../../../src/index.ts";
import { type LogFields, noopLog, seededRandom, sleep } from "../../../src/library/base/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { trials } from "../../trials.ts";
import { batchOf, informerOf } from "./application.ts";

const namespace = "shop";
const template = { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "main" }] } };

type Limiter = (call: () => Promise<unknown>) => Promise<unknown>;

const LIMITERS = {
  none: (): Limiter => (call) => call(),
  /** A task starts in the context of the task before it. */
  chained(): Limiter {
    const waiting: (() => Promise<void>)[] = [];
    let isBusy = false;
    const next = (): void => {
      const task = waiting.shift();
      isBusy = task !== undefined;
      void task?.().finally(next);
    };
    return (call) =>
      new Promise((resolve, reject) => {
        waiting.push(() => call().then(resolve, reject));
        if (!isBusy) next();
      });
  },
  /** A task starts in no context. */
  worker(): Limiter {
    let next = Promise.withResolvers<void>();
    const waiting: (() => Promise<void>)[] = [];
    void (async () => {
      for (;;) {
        await next.promise;
        next = Promise.withResolvers();
        for (const task of waiting.splice(0)) await task();
      }
    })();
    return (call) =>
      new Promise((resolve, reject) => {
        waiting.push(() => call().then(resolve, reject));
        next.resolve();
      });
  },
};

interface Setup {
  readonly limiter?: keyof typeof LIMITERS;
  readonly hasOwner?: boolean;
  readonly concurrency?: number;
  /** Suffixes of the Jobs of each CronJob. */
  readonly parts?: readonly string[];
  readonly isParallel?: boolean;
  readonly workMs?: () => number;
}

/** A controller that creates those Jobs of each CronJob that are not in its informer. */
async function application(setup: Setup = {}) {
  const { limiter = "none", hasOwner = true, concurrency = 2, parts = [""], workMs = () => 0 } = setup;
  const cluster = await EmbeddedCluster.start();
  const [batch, limited, registry] = [batchOf(cluster), LIMITERS[limiter](), new Registry()];
  const listCronJobs = () => batch.listCronJobForAllNamespaces();
  const listJobs = () => batch.listJobForAllNamespaces();
  const cronJobs = informerOf(cluster, "/apis/batch/v1/cronjobs", listCronJobs);
  const jobs = informerOf<V1Job>(cluster, "/apis/batch/v1/jobs", listJobs);
  const warnings: string[] = [];
  const warn = (message: string, fields?: LogFields): void =>
    void warnings.push(`${message} ${JSON.stringify(fields)}`);
  const createJob = ({ metadata: { name = "", uid = "" } = {} }: V1CronJob, part = ""): Promise<unknown> => {
    const ownerReferences = hasOwner ? [{ apiVersion: "batch/v1", kind: "CronJob", name, uid, controller: true }] : [];
    const metadata = { generateName: `${name}-`, labels: { of: name + part }, ownerReferences };
    return batch.createNamespacedJob({ namespace, body: { metadata, spec: { template } } });
  };
  const controller = new InformerController("report", {
    for: cronJobs,
    owns: [jobs],
    concurrency,
    syncPeriod: 0,
    registry,
    env: { clock: cluster.clock, log: { ...noopLog, warn, error: warn } },
    async reconcile({ object }) {
      const existing = new Set(jobs.list().map(({ metadata }) => metadata?.labels?.["of"]));
      const create = async (part: string): Promise<void> => {
        await sleep(cluster.clock, workMs());
        await limited(() => createJob(object, part));
      };
      const missing = parts.filter((part) => !existing.has(`${object.metadata?.name}${part}`));
      if (setup.isParallel) {
        const creates = missing.map(create);
        // Alone, `all` would end the reconcile at the first failure, with writes that it has not awaited.
        await Promise.allSettled(creates);
        await Promise.all(creates);
      } else for (const part of missing) await create(part);
    },
  });
  const stop = new AbortController();
  const running = controller.run(stop);
  const advance = (ms: number): Promise<void> => cluster.settle({ advance: ms });
  await advance(1_000);
  return {
    faults: cluster.faults,
    warnings,
    advance,
    createJob,
    /** Creates or changes a CronJob. */
    touch(name: string): void {
      const { objects } = cluster;
      const [key, metadata] = [`${namespace}/${name}`, { name, namespace, labels: { at: cluster.currentVersion() } }];
      if (objects.get(resources.cronJobs, key)) objects.patch(resources.cronJobs, key, { metadata });
      else objects.create(resources.cronJobs, { metadata, spec: { schedule: "@daily" } });
    },
    /** The CronJob and the suffix of each Job. */
    created: () =>
      cluster.objects
        .list(resources.jobs)
        .map(({ metadata }) => metadata.labels?.["of"] ?? "")
        .toSorted(),
    unattributed: async () =>
      /^stalewatch_unattributed_writes_total\{.*"jobs"\} (\d+)/m.exec(await registry.metrics())?.[1],
    async [Symbol.asyncDispose]() {
      stop.abort();
      await Promise.all([running, advance(60_000)]);
      await cluster[Symbol.asyncDispose]();
    },
  };
}

/** Changes two CronJobs twice, while their Jobs are 5 s late. */
async function changeTwice(app: Awaited<ReturnType<typeof application>>): Promise<void> {
  app.faults.delay(resources.jobs, 5_000);
  app.faults.slowRequests({ match: { verb: "create" }, ms: 200 });
  for (const ms of [1_000, 10_000]) {
    for (const name of ["a", "b"]) app.touch(name);
    await app.advance(ms);
  }
}

describe("a write", () => {
  it.each([
    ["chained", true, "0"],
    ["worker", true, "0"],
    ["worker", false, "2"],
  ] as const)("through a %s limiter, with an owner (%s), is awaited", async (limiter, hasOwner, unattributed) => {
    await using app = await application({ limiter, hasOwner });
    await changeTwice(app);
    expect([app.created(), await app.unattributed()]).toEqual([["a", "b"], unattributed]);
    expect(app.warnings).toEqual(hasOwner ? [] : [expect.stringContaining("Cannot attribute a write")]);
  });

  it("outside of any reconcile is counted each time, and logged once", async () => {
    await using app = await application({ hasOwner: false });
    app.touch("first");
    await app.advance(1_000);
    await Promise.all([...["a", "b"].map((name) => app.createJob({ metadata: { name } })), app.advance(1_000)]);
    expect(await app.unattributed()).toBe("2");
    expect(app.warnings).toEqual([
      expect.stringMatching(/^Cannot attribute.*"create".*jobs.v1.batch.*await the write/),
    ]);
  });
});

it("no Job is created twice, with any order and concurrency of awaited writes, and any delay of the watch", async () => {
  const stories = fc.record({
    limiter: fc.constantFrom("none", "chained", "worker"),
    hasOwner: fc.boolean(),
    concurrency: fc.integer({ min: 1, max: 4 }),
    parts: fc.shuffledSubarray(["1", "2", "3"], { minLength: 1 }),
    isParallel: fc.boolean(),
    watchMs: fc.oneof(fc.nat(500), fc.nat(200_000)),
    responseMs: fc.nat(300),
    lostResponses: fc.nat(1),
    seed: fc.nat(),
    changes: fc.array(fc.tuple(fc.constantFrom("a", "b", "c", "d"), fc.nat(300)), { minLength: 4, maxLength: 12 }),
  });
  const property = fc.property(stories, async ({ watchMs, responseMs, lostResponses, seed, changes, ...setup }) => {
    const random = seededRandom(seed);
    await using app = await application({ ...setup, workMs: () => Math.floor(random() * 200) });
    app.faults.delay(resources.jobs, watchMs);
    if (lostResponses > 0) app.faults.loseAnswers({ match: { verb: "create" }, times: lostResponses });
    app.faults.slowRequests({ match: { verb: "create" }, ms: responseMs });
    for (const [name, ms] of changes) {
      app.touch(name);
      await app.advance(ms);
    }
    await app.advance(4 * watchMs + 20_000);
    const expected = new Set(changes.flatMap(([name]) => setup.parts.map((part) => name + part)));
    expect(app.created()).toEqual([...expected].toSorted());
  });
  await fc.assert(property, { seed: 1, numRuns: trials({ quick: 20, full: 300 }), endOnFailure: true });
});

it("a change of an owned object triggers its cluster-scoped owner, whose kind and scope the path does not show", async () => {
  await using cluster = await EmbeddedCluster.start();
  const { objects } = cluster;
  const teams = defineResource({
    group: "example.com",
    version: "v1",
    kind: "Team",
    resource: "teams",
    namespaced: false,
  });
  cluster.register(teams);
  const { uid } = objects.create(teams, { metadata: { name: "a" } }).metadata;
  const sourceOf = (type: Resource) => {
    const apiVersion = `${type.group}/${type.version}`;
    const list = () =>
      Promise.resolve({
        apiVersion,
        kind: `${type.kind}List`,
        items: objects.list(type) as never[],
        metadata: { resourceVersion: cluster.currentVersion() },
      });
    return informerOf<V1Job>(cluster, `/apis/${apiVersion}/${type.resource}`, list);
  };
  const [own, owned] = [sourceOf(teams), sourceOf(resources.jobs)];
  const keys: string[] = [];
  const env = { clock: cluster.clock, log: noopLog };
  const controller = new InformerController("team", {
    for: own,
    owns: [owned],
    reconcile: ({ key }) => keys.push(key),
    env,
  });
  const stop = new AbortController();
  const running = controller.run(stop);
  await cluster.settle({ advance: 1_000 });
  const ownerReferences = [{ apiVersion: "example.com/v1", kind: "Team", name: "a", uid, controller: true }];
  objects.create(resources.jobs, { metadata: { name: "a", namespace, ownerReferences } });
  await cluster.settle({ advance: 1_000 });
  stop.abort();
  await Promise.all([running, cluster.settle({ advance: 1_000 })]);
  expect(keys).toEqual(["a", "a"]);
});

it("a reconcile's write shows at once in its controller's informer, but not in that of another cluster", async () => {
  await using here = await EmbeddedCluster.start();
  await using there = await EmbeddedCluster.start();
  const stop = new AbortController();
  const runs = [here, there].map((cluster) => {
    const batch = batchOf(cluster);
    const jobs = informerOf<V1Job>(cluster, "/apis/batch/v1/jobs", () => batch.listJobForAllNamespaces());
    const controller = new InformerController("report", {
      for: informerOf(cluster, "/apis/batch/v1/cronjobs", () => batch.listCronJobForAllNamespaces()),
      owns: [jobs],
      env: { clock: cluster.clock, log: noopLog },
      reconcile: () => batch.createNamespacedJob({ namespace, body: { metadata: { name: "a" }, spec: { template } } }),
    });
    return { jobs, running: controller.run(stop) };
  });
  const advance = (): Promise<unknown> => Promise.all([here, there].map((one) => one.settle({ advance: 1_000 })));
  await advance();
  const cronJob = {
    metadata: { name: "a", namespace },
    spec: { schedule: "@daily", jobTemplate: { spec: { template } } },
  };
  here.faults.dropNext(resources.jobs, 1);
  here.objects.create(resources.cronJobs, cronJob);
  await advance();
  const counts = runs.map(({ jobs }) => jobs.list().length);
  stop.abort();
  await Promise.all([...runs.map(({ running }) => running), advance()]);
  expect(counts).toEqual([1, 0]);
});

it.each<[string, (batch: ReturnType<typeof batchOf>) => Promise<unknown>]>([
  ["a delete", (batch) => batch.deleteNamespacedJob({ namespace, name: "old", propagationPolicy: "Background" })],
  [
    "a collection delete",
    (batch) => batch.deleteCollectionNamespacedJob({ namespace, propagationPolicy: "Background" }),
  ],
])("a frozen informer shows %s when the call returns", async (_, send) => {
  await using cluster = await EmbeddedCluster.start();
  cluster.objects.create(resources.jobs, { metadata: { name: "old", namespace }, spec: { template } });
  const batch = batchOf(cluster);
  const jobs = informerOf<V1Job>(cluster, "/apis/batch/v1/jobs", () => batch.listJobForAllNamespaces());
  const counts: number[] = [];
  const stop = new AbortController();
  const running = new InformerController("report", {
    for: informerOf(cluster, "/apis/batch/v1/cronjobs", () => batch.listCronJobForAllNamespaces()),
    owns: [jobs],
    env: { clock: cluster.clock, log: noopLog },
    async reconcile() {
      counts.push(jobs.list().length);
      await send(batch);
      counts.push(jobs.list().length);
    },
  }).run(stop);
  await cluster.settle({ advance: 1_000 });
  cluster.faults.halfOpen(resources.jobs);
  cluster.objects.create(resources.cronJobs, { metadata: { name: "a", namespace }, spec: { schedule: "@daily" } });
  await cluster.settle({ advance: 1_000 });
  stop.abort();
  await Promise.all([running, cluster.settle({ advance: 1_000 })]);
  expect(counts).toEqual([1, 0]);
});
