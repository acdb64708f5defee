import { describe, expect, it, test } from "vitest";
import { Controller, defineWatch, removeFinalizer } from "../../../../src/library/controller/index.ts";
import { resources, subresourceOf } from "../../../../src/library/kube/index.ts";
import { jobFor, type Run, runs } from "../objects.ts";
import { Rig } from "../rig.ts";
import { trials } from "../../../trials.ts";

const { configMaps, deployments, jobs, namespaces, pods } = resources;
const OWNERS = trials({ quick: 100, full: 1_000 });
const stale = { controller: "runner", group: "batch", resource: "jobs" };

/** Creates a Job for each Run, unless the cache contains one, and sets the status. */
function runner(waitForCache = false): Controller<Run> {
  return new Controller("runner", {
    waitForCache,
    for: runs,
    owns: [jobs],
    concurrency: 4,
    async reconcile({ object: run, cached, write }) {
      if (cached(jobs).ownedBy(run).length === 0) {
        await write.create(jobs, jobFor(run));
      }
      await write.patchStatus(run, { phase: "Started" });
    },
  });
}

/** Creates the Runs while the cache of Jobs is delayed by 500 ms. */
async function childrenOf(owners: number, featureGates: string): Promise<Rig> {
  const rig = await Rig.make({ featureGates });
  await rig.run(runner());
  rig.cluster.faults.delay(jobs, 500);
  for (let nth = 0; nth < owners; nth++) rig.createRun(`run-${nth}`);
  await rig.settle(60_000);
  return rig;
}

describe("a controller that creates one Job per object, while the cache of Jobs is delayed,", () => {
  test("creates exactly one, because it waits for its own writes", async () => {
    await using rig = await childrenOf(OWNERS, "");
    const owners = rig.jobs().map(({ metadata }) => metadata.ownerReferences?.[0]?.name);
    expect(owners).toHaveLength(OWNERS);
    expect(new Set(owners).size).toBe(OWNERS);

    const skips = rig.meter.value("stale_sync_skips_total", stale) ?? 0;
    const waits = rig.meter.observed("stale_sync_wait_seconds", stale);
    expect(skips).toBeGreaterThanOrEqual(OWNERS);
    expect(waits).toHaveLength(OWNERS);
    expect(Math.max(...waits)).toBeLessThanOrEqual(0.25);
    expect(Math.min(...waits)).toBeGreaterThan(0);
    expect(rig.status.reconciles.skipped).toBe(skips);
    expect(rig.status.waitingForCache).toBe(0);
    // The gate enqueued the keys, not the fallback.
    const lag = { controller: "runner", interval: "LagRequeue" };
    expect(rig.meter.value("requeues_total", { ...lag, outcome: "fired" })).toBe(0);
    expect(rig.meter.value("requeues_total", { ...lag, outcome: "superseded" })).toBe(skips);
  });

  test("creates duplicates if the feature gate is off", async () => {
    await using rig = await childrenOf(OWNERS, "StaleControllerConsistencyRun=false");
    expect(rig.jobs().length).toBeGreaterThan(OWNERS);
    expect(rig.meter.value("stale_sync_skips_total", stale)).toBe(0);
    expect(rig.status.reconciles.skipped).toBe(0);
  });
});

describe("a write that reads show", () => {
  it.each<[string, (rig: Rig) => unknown]>([
    ["late", ({ cluster }) => cluster.faults.delay(jobs, 30_000)],
    ["frozen", ({ cluster }) => cluster.faults.halfOpen(jobs)],
    ["forbidden", forbidWatch],
  ])("holds its object for a quarter of a second from the response, if the watch is %s", async (_, fault) => {
    await using rig = await Rig.make();
    await rig.run(runner());
    fault(rig);
    rig.createRun("export");
    await rig.settle(249);
    expect(rig.status.reconciles).toMatchObject({ changed: 1, skipped: 1, unchanged: 0 });
    await rig.settle(1);
    expect(rig.status.reconciles).toMatchObject({ changed: 1, skipped: 1, unchanged: 1 });
    rig.cluster.objects.patch(runs, "shop/export", { metadata: { labels: { touched: "yes" } } });
    await rig.settle();
    expect(rig.status.reconciles).toMatchObject({ skipped: 1, unchanged: 2 });
    expect(rig.jobs()).toHaveLength(1);
  });

  it("still gets its cache relisted, and blames the missing permission", async () => {
    await using rig = await Rig.make();
    await rig.run(runner());
    forbidWatch(rig);
    rig.createRun("export");
    const relists = (): number => rig.meter.total("stalewatch_relists_total", { resource: "jobs" });
    await rig.settle(85_000);
    const stale = rig.lines.filter(({ message }) => message === "Cache is stale");
    expect([stale, relists()]).toMatchObject([[{ state: "lagging", reason: "forbidden" }], 0]);
    await rig.settle(35_000);
    expect(relists()).toBe(1);
  });
});

function forbidWatch({ cluster: { faults } }: Rig): void {
  faults.failRequests({ match: { verb: "watch", resource: "jobs" }, status: 403 });
  faults.breakWatches(jobs);
}

describe("a key with a stale cache", () => {
  test("is checked again after LagRequeue, and enqueued by a bookmark", async () => {
    await using rig = await Rig.make();
    await rig.run(runner(true));
    rig.cluster.faults.dropNext(jobs, 1);
    rig.createRun("export");
    await rig.settle(12_000);
    // The event was lost and there is no bookmark yet: skipped immediately, and again every 5 s.
    const skippedEarly = rig.meter.value("stale_sync_skips_total", stale);
    expect(skippedEarly).toBe(3);
    expect(rig.meter.observed("stale_sync_wait_seconds", stale)).toEqual([]);
    await rig.settle(120_000);
    expect(rig.meter.observed("stale_sync_wait_seconds", stale)).toHaveLength(1);
    expect(rig.meter.value("stalewatch_reconcile_triggers_total", { controller: "runner", trigger: "caught_up" })).toBe(
      1,
    );
  });

  test("shows its wait while it lasts, for that cache only", async () => {
    await using rig = await Rig.make();
    await rig.run(runner(true));
    const longest = (labels = stale): number | undefined => {
      rig.meter.collect();
      return rig.meter.value("stalewatch_longest_stale_sync_wait_seconds", labels);
    };
    await rig.settle(600_000);
    expect(longest()).toBe(0);
    // The watch of a quiet cache would be renewed, and the delay would start again.
    rig.createRun("earlier");
    await rig.settle(10_000);
    rig.cluster.faults.delay(jobs, 60_000);
    rig.createRun("first");
    await rig.settle(20_000);
    rig.createRun("second");
    await rig.settle(20_000);
    expect(longest()).toBeCloseTo(40, 0);
    expect(longest({ ...stale, group: runs.group, resource: runs.resource })).toBe(0);
    await rig.settle(25_000);
    expect(longest()).toBeCloseTo(45, 0);
    await rig.settle(25_000);
    expect(longest()).toBe(0);
  });

  test("causes no requests while it is skipped", async () => {
    await using rig = await Rig.make();
    await rig.run(runner());
    rig.cluster.faults.delay(jobs, 500);
    rig.createRun("export");
    await rig.settle(100);
    const before = { ...rig.status.reconciles };
    rig.takeRequests();
    rig.cluster.objects.patch(runs, "shop/export", { metadata: { labels: { touched: "yes" } } });
    await rig.settle(100);
    expect(rig.takeRequests()).toEqual([]);
    expect(rig.status.reconciles).toEqual({ ...before, skipped: before.skipped + 1 });
    expect(rig.status.waitingForCache).toBe(1);
  });

  test("is ready after its object was deleted and recreated", async () => {
    await using rig = await Rig.make();
    await rig.run(runner(true));
    rig.cluster.faults.delay(jobs, 30_000);
    rig.createRun("export");
    await rig.settle(100);
    rig.cluster.objects.delete(runs, "shop/export");
    await rig.settle(100);
    expect(rig.status.waitingForCache).toBe(0);
    const recreated = rig.createRun("export");
    await rig.settle(100);
    const own = rig.jobs().filter(({ metadata }) => metadata.ownerReferences?.[0]?.uid === recreated.metadata.uid);
    expect(own).toHaveLength(1);
  });
});

test.each([
  ["does not wait for an object that its field selector excludes", "other", 0],
  ["waits for one that it includes", "settings", 1],
])("a controller %s", async (_what, name, waiting) => {
  await using rig = await Rig.make();
  const controller = new Controller<Run>("runner", {
    for: runs,
    watches: [defineWatch({ resource: configMaps, scope: { fieldSelector: "metadata.name=settings" } }, () => [])],
    reconcile: async ({ cached, write }) => {
      if (cached(configMaps).list().length === 0)
        await write.create(configMaps, { metadata: { name } }).catch(() => {});
    },
  });
  await rig.run(controller);
  rig.cluster.faults.delay(configMaps, 1_000);
  rig.createRun("export");
  await rig.settle();
  rig.cluster.objects.patch(runs, "shop/export", { metadata: { labels: { touched: "yes" } } });
  await rig.settle();
  expect(rig.status.waitingForCache).toBe(waiting);
});

test.each([
  ["does not wait for the scale of an object that its selector excludes", "app=other", 0],
  ["waits for that of one that it includes", "app=web", 1],
])("with waitForCache, a controller %s", async (_what, labelSelector, waiting) => {
  await using rig = await Rig.make();
  const [web, labels] = [{ namespace: "shop", name: "web" }, { app: "web" }];
  const template = { metadata: { labels }, spec: { containers: [{ name: "a", image: "a" }] } };
  const spec = { replicas: 1, selector: { matchLabels: labels }, template };
  rig.cluster.objects.create(deployments, { metadata: { ...web, labels }, spec });
  const controller = new Controller<Run>("runner", {
    for: runs,
    waitForCache: true,
    watches: [defineWatch({ resource: deployments, scope: { labelSelector } }, () => [])],
    async reconcile({ write }) {
      await write.patch(subresourceOf(deployments, "scale"), web, { type: "merge", body: { spec: { replicas: 3 } } });
    },
  });
  await rig.run(controller);
  rig.cluster.faults.delay(deployments, 5_000);
  rig.createRun("export");
  await rig.settle(1_000);
  controller.enqueue({ namespace: "shop", name: "export" });
  await rig.settle(1_000);
  expect(rig.status.waitingForCache).toBe(waiting);
});

describe("after a write that removes an object which was already terminating, a controller", () => {
  const FINALIZER = "example.com/hold";
  const held = { name: "held", namespace: "shop", finalizers: [FINALIZER] };

  test("does not reconcile its own object again, and counts the change", async () => {
    await using rig = await Rig.make();
    const controller = new Controller<Run>("runner", {
      for: runs,
      async reconcile({ object, write }) {
        if (object.metadata.deletionTimestamp) await removeFinalizer(write, runs, object, FINALIZER);
      },
    });
    rig.createRun("export", { finalizers: [FINALIZER] });
    await rig.run(controller);
    rig.cluster.faults.delay(runs, 1_000);
    rig.cluster.objects.delete(runs, "shop/export");
    await rig.settle(1_000);
    controller.enqueue({ namespace: "shop", name: "export" });
    await rig.settle(10_000);
    expect(rig.status.reconciles).toMatchObject({ changed: 1, skipped: 1, error: 0 });
    expect(rig.status.waitingForCache).toBe(0);
  });

  test.each([
    ["the last finalizer", held],
    ["a delete without grace period", { ...held, finalizers: [] }],
  ])("waits until the cache lacks another object: %s", async (_what, metadata) => {
    await using rig = await Rig.make();
    const controller = new Controller<Run>("runner", {
      for: runs,
      watches: [defineWatch(pods, () => [])],
      async reconcile({ cached, write }) {
        for (const pod of cached(pods).list()) {
          if (await removeFinalizer(write, pods, pod, FINALIZER)) continue;
          await write.delete(pods, pod.metadata, { gracePeriodSeconds: 0 });
        }
      },
    });
    // Only a pod on a node has a grace period.
    const node = metadata.finalizers.length === 0 && { nodeName: "node" };
    rig.cluster.objects.create(pods, { metadata, spec: { ...node, containers: [{ name: "a", image: "a" }] } });
    await rig.client.delete(pods, metadata);
    await rig.run(controller);
    rig.cluster.faults.delay(pods, 1_000);
    rig.createRun("export");
    await rig.settle();
    controller.enqueue({ namespace: "shop", name: "export" });
    await rig.settle(10_000);
    expect(rig.cluster.objects.list(pods)).toEqual([]);
    expect(rig.status.reconciles).toMatchObject({ changed: 1, skipped: 1, unchanged: 1, error: 0 });
  });
});

describe("an object that is deleted while a cache lacks its writes", () => {
  const FINALIZER = "example.com/hold";

  /** Returns how many seconds the deletion took, and how many Jobs were left behind. */
  async function deleteWithChild(deleteAfterMs: number, losesResponse = false): Promise<[number, number]> {
    await using rig = await Rig.make();
    const controller = new Controller<Run>("runner", {
      for: runs,
      owns: [jobs],
      async reconcile({ object, cached, write }) {
        const [job] = cached(jobs).byLabel("run", "export");
        if (!object.metadata.deletionTimestamp) {
          const draft = { ...jobFor(object), metadata: { generateName: "export-", labels: { run: "export" } } };
          if (!job) await write.create(jobs, draft, { owner: false });
        } else {
          if (job) await write.delete(jobs, job.metadata, { propagationPolicy: "Background" });
          await removeFinalizer(write, runs, object, FINALIZER);
        }
      },
    });
    await rig.run(controller);
    rig.cluster.faults.delay(jobs, 3_600_000);
    if (losesResponse) rig.cluster.faults.loseAnswers({ match: { verb: "create" }, times: 1 });
    rig.createRun("export", { finalizers: [FINALIZER] });
    await rig.settle(deleteAfterMs);
    rig.cluster.objects.delete(runs, "shop/export");
    await rig.settle();
    let seconds = 0;
    for (; seconds < 200 && rig.cluster.objects.get(runs, "shop/export"); seconds += 1) await rig.settle(1_000);
    return [seconds, rig.jobs().length];
  }

  test("waits briefly, and then cleans up what only its pending writes show", async () => {
    expect(await deleteWithChild(100)).toEqual([1, 0]);
  });

  test("doesn't wait for an older write", async () => {
    expect(await deleteWithChild(3_000)).toEqual([0, 0]);
  });

  test("waits for the relist if the outcome of a write is unknown", async () => {
    const [seconds, left] = await deleteWithChild(3_000, true);
    expect([seconds > 80, seconds < 120, left]).toEqual([true, true, 0]);
  });
});

test("a controller creates no duplicate after the event for its Job was lost", async () => {
  await using rig = await Rig.make();
  await rig.run(runner());
  rig.cluster.faults.dropNext(jobs, 1);
  rig.createRun("export");
  await rig.settle(900_000);
  expect(rig.jobs()).toHaveLength(1);
});

test("onDeleted runs once for an object that the process has deleted, when its event arrives", async () => {
  await using rig = await Rig.make();
  const calls: string[] = [];
  const controller = new Controller<Run>("runner", {
    for: runs,
    reconcile: () => void calls.push("reconcile"),
    onDeleted: () => void calls.push("onDeleted"),
  });
  const { metadata } = rig.createRun("export");
  await rig.run(controller);
  rig.cluster.faults.delay(runs, 1_000);
  await rig.manager.access.write.delete(runs, metadata);
  controller.enqueue(metadata);
  await rig.settle(500);
  expect(calls).toEqual(["reconcile"]);
  await rig.settle(1_000);
  expect(calls).toEqual(["reconcile", "onDeleted"]);
});

test("a controller does not wait for the end of a namespace that it has deleted and released", async () => {
  await using rig = await Rig.make();
  const finalizers = ["example.com/hold"];
  rig.cluster.objects.create(namespaces, { metadata: { name: "old", finalizers } });
  rig.cluster.objects.create(configMaps, { metadata: { name: "blocks", namespace: "old", finalizers } });
  const controller = new Controller<Run>("runner", {
    for: runs,
    watches: [defineWatch(namespaces, () => [])],
    async reconcile({ write }) {
      await write.patch(namespaces, { name: "old" }, { type: "merge", body: { metadata: { finalizers: [] } } });
      await write.delete(namespaces, { name: "old" });
    },
  });
  await rig.run(controller);
  rig.createRun("export");
  for (let nth = 0; nth < 2; nth++) {
    await rig.settle(1_000);
    controller.enqueue({ namespace: "shop", name: "export" });
  }
  await rig.settle(1_000);
  expect(rig.cluster.objects.get(namespaces, "old")?.metadata.deletionTimestamp).toBeDefined();
  expect(rig.status).toMatchObject({ waitingForCache: 0, reconciles: { skipped: 0, error: 0 } });
});
