import { describe, expect, test } from "vitest";
import {
  annotationsChanged,
  Controller,
  type ControllerOptions,
  defineIndex,
  defineWatch,
  generationChanged,
  labelsChanged,
  resources,
} from "../../../src/index.ts";
import { jobFor, type Run, runs } from "./objects.ts";
import { Rig } from "./rig.ts";

const { configMaps, jobs, leases } = resources;
const labeled = { metadata: { labels: { team: "a" } } };
const specChanges = { resource: runs, predicate: generationChanged };

function recording(options: Partial<ControllerOptions<Run, never>> = {}, name = "runner") {
  const seen: string[] = [];
  const controller = new Controller(name, {
    for: runs,
    reconcile: ({ object, triggers }) =>
      void seen.push(...triggers.map(({ type }) => `${object.metadata.name} ${type}`)),
    ...options,
  });
  return { controller, take: () => seen.splice(0).toSorted() };
}

function fail(): never {
  throw new Error("bug");
}

describe("a predicate", () => {
  test.each([
    ["generationChanged", generationChanged, [1, 0, 0]],
    ["labelsChanged", labelsChanged, [0, 1, 0]],
    ["annotationsChanged", annotationsChanged, [0, 0, 1]],
    ["that throws", fail, [1, 1, 1]],
  ])("%s decides about updates", async (_, predicate, expected) => {
    await using rig = await Rig.make();
    const { metadata } = rig.createRun("x");
    const { controller, take } = recording({ for: { resource: runs, predicate } });
    await rig.run(controller);
    expect(take()).toEqual(["x add"]);
    const counts = [];
    for (const patch of [{ spec: { approved: false } }, labeled, { metadata: { annotations: { a: "b" } } }]) {
      rig.cluster.objects.patch(runs, metadata, patch);
      await rig.settle();
      counts.push(take().length);
    }
    expect(counts).toEqual(expected);
    expect(rig.lines.some((line) => line["callback"] === "predicate")).toBe(predicate === fail);
  });

  test("suppresses neither a new match of select, nor a deletion, nor a resync", async () => {
    await using rig = await Rig.make({ syncPeriod: "1m" });
    rig.createRun("x", { finalizers: ["example.com/keep"] });
    const { controller, take } = recording({
      for: { resource: runs, predicate: () => false },
      select: ({ metadata }) => metadata.labels !== undefined,
    });
    await rig.run(controller);
    rig.cluster.objects.patch(runs, "shop/x", labeled);
    await rig.settle();
    rig.cluster.objects.delete(runs, "shop/x");
    await rig.settle();
    expect(take()).toEqual(["x update", "x update"]);
    await rig.settle(130_000);
    expect(take()).toContain("x resync");
  });

  test("filters updates of owned objects, but not their release", async () => {
    await using rig = await Rig.make();
    rig.createRun("x");
    let reconciles = 0;
    const controller = new Controller("runner", {
      for: runs,
      owns: [configMaps, { resource: jobs, predicate: (job, old) => job.spec.suspend !== old.spec.suspend }],
      async reconcile({ object, write }) {
        reconciles += 1;
        if (reconciles === 1) await write.create(jobs, { ...jobFor(object), metadata: { name: "job" } });
      },
    });
    await rig.run(controller);
    const counts = [];
    for (const patch of [labeled, { spec: { suspend: false } }, { metadata: { ownerReferences: null } }]) {
      const before = reconciles;
      rig.cluster.objects.patch(jobs, "shop/job", patch);
      await rig.settle();
      counts.push(reconciles - before);
    }
    expect(counts).toEqual([0, 1, 1]);
  });

  test("neither delays a skipped reconcile nor counts as a lost trigger", async () => {
    await using rig = await Rig.make({ syncPeriod: "1m" });
    const { metadata } = rig.createRun("x");
    let reconciles = 0;
    const { controller } = recording({
      for: specChanges,
      async reconcile({ object, write }) {
        reconciles += 1;
        await write.patchStatus(object, { note: String(reconciles) });
      },
    });
    await rig.run(controller);
    rig.cluster.faults.delay(runs, 100);
    for (const ms of [0, 100]) {
      controller.enqueue(metadata);
      await rig.settle(ms);
    }
    expect(rig.status.reconciles).toMatchObject({ changed: 3, skipped: 1 });
    await rig.settle(130_000);
    expect(reconciles).toBeGreaterThan(3);
    expect(rig.status.recoveredTriggers).toEqual({ resync: 0, requeue: 0 });
  });
});

describe("an index", () => {
  test("follows changes and relists, and omits an object for which it throws", async () => {
    await using rig = await Rig.make();
    const { objects, faults } = rig.cluster;
    const uses = defineIndex<Run>("uses", ({ metadata }) => metadata.annotations?.["uses"]?.split(",") ?? fail());
    const watch = defineWatch(configMaps, ({ metadata: { name, namespace } }, { cached }) => {
      return cached(runs)
        .byIndex(uses, name, namespace)
        .map(({ metadata }) => metadata);
    });
    const { controller, take } = recording({ watches: [watch] });
    const usersOf = async (name: string, namespace = "shop") => {
      await rig.settle(5_000);
      take();
      objects.create(configMaps, { metadata: { name, namespace } });
      await rig.settle();
      return take();
    };
    rig.createRun("broken");
    for (const name of ["x", "y"]) rig.createRun(name, { annotations: { uses: "a,b,c,d" } });
    await rig.run(controller);
    expect(await usersOf("a")).toEqual(["x add", "y add"]);
    expect(await usersOf("a", "other")).toEqual([]);
    expect(rig.lines).toContainEqual(expect.objectContaining({ level: "error", index: "uses", object: "shop/broken" }));
    objects.patch(runs, "shop/x", { metadata: { annotations: { uses: "c" } } });
    expect(await usersOf("b")).toEqual(["y add"]);
    objects.delete(runs, "shop/y");
    expect(await usersOf("c")).toEqual(["x add"]);
    faults.dropNext(runs, 1);
    rig.createRun("z", { annotations: { uses: "d" } });
    faults.expire(runs);
    expect(await usersOf("d")).toEqual(["z add"]);
  });

  test("must not be defined again in each reconcile", async () => {
    await using rig = await Rig.make();
    for (const name of ["x", "y"]) rig.createRun(name);
    const { controller } = recording({
      reconcile({ cached }) {
        const index = defineIndex<Run>("phase", ({ status }) => status?.phase);
        cached(runs).byIndex(index, "Done");
      },
    });
    await rig.run(controller);
    expect(rig.status.lastError?.message).toContain("two indexes of one cache have the name phase");
  });
});

describe("a rate limiter", () => {
  test.each([
    [{ baseDelay: "1s", maxDelay: "3s" }, ["x"], 3_000, ["1s", "2s", "3s"]],
    [{ baseDelay: "1s", qps: 0.1, burst: 2 }, ["w", "x", "y", "z"], 0, ["1s", "1s", "10s", "20s"]],
  ])("%j delays retries", async (rateLimiter, names, ms, expected) => {
    await using rig = await Rig.make();
    for (const name of names) rig.createRun(name);
    await rig.run(recording({ rateLimiter, reconcile: fail }).controller);
    await rig.settle(ms);
    expect(rig.lines.flatMap((line) => line["retryIn"] ?? [])).toEqual(expected);
  });

  test.each([{ qps: 0 }, { baseDelay: 0 }, { maxDelay: 1 }])("%j is invalid", (rateLimiter) => {
    expect(() => recording({ rateLimiter })).toThrow("rateLimiter of controller runner is invalid");
  });
});

test("a controller for every replica writes on standby, and stops when the lease is lost", async () => {
  const lease = { name: "runner", namespace: "system" };
  await using rig = await Rig.make({ leaderElection: { lease } });
  rig.cluster.objects.create(leases, { metadata: lease, spec: { holderIdentity: "other", leaseDurationSeconds: 15 } });
  rig.createRun("x");
  const local = recording({
    everyReplica: true,
    reconcile: async ({ object, write }) => void (await write.create(jobs, jobFor(object))),
  });
  const elected = recording({}, "elected");
  await rig.run(local.controller, elected.controller);
  expect([rig.manager.status().state, rig.jobs().length, elected.take()]).toEqual(["standby", 1, []]);
  await rig.settle(30_000);
  expect([rig.manager.status().state, rig.jobs().length, elected.take()]).toEqual(["running", 1, ["x add"]]);
  rig.cluster.faults.failRequests({ match: { resource: "leases" }, status: 500 });
  await rig.settle(30_000);
  await expect(rig.ended).rejects.toMatchObject({ code: "LEADERSHIP_LOST" });
});

test("enqueue works before the Manager runs", async () => {
  await using rig = await Rig.make();
  const { controller, take } = recording({ select: () => false });
  controller.enqueue(rig.createRun("x").metadata);
  await rig.run(controller);
  expect(take()).toEqual(["x manual"]);
});

test("a rejected selector blocks only its own controller", async () => {
  await using rig = await Rig.make();
  rig.createRun("x");
  const bad = recording({ owns: [{ resource: jobs, scope: { fieldSelector: "spec.color=red" } }] }, "bad");
  const good = recording();
  await rig.run(bad.controller, good.controller);
  expect(good.take()).toEqual(["x add"]);
  await rig.settle(130_000);
  expect([rig.manager.status().state, bad.take()]).toEqual(["running", []]);
  expect(rig.manager.hasSynced).toBe(false);
  expect(JSON.stringify(rig.lines.filter(({ level }) => level !== "debug"))).toContain("spec.color");
});
