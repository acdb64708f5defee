import { describe, expect, test } from "vitest";
import { Controller, type ControllerOptions, defineWatch } from "../../../src/library/controller/index.ts";
import { apiVersionOf, type Job, type OwnerReference, resources } from "../../../src/library/kube/index.ts";
import { jobFor, type Run, runs } from "./objects.ts";
import { Rig } from "./rig.ts";

const { jobs, configMaps } = resources;

/** Keys and triggers of all reconciles. */
class Reconciles {
  readonly seen: string[] = [];

  take(): string[] {
    return this.seen.splice(0);
  }
}

async function watching(rig: Rig, more: Partial<ControllerOptions<Run, never>> = {}): Promise<Reconciles> {
  const reconciles = new Reconciles();
  const runner = new Controller<Run>("runner", {
    for: runs,
    owns: [jobs],
    reconcile: ({ key, triggers }) => void reconciles.seen.push(`${key} ${triggers.map(({ type }) => type).join("+")}`),
    ...more,
  });
  await rig.run(runner);
  reconciles.take();
  return reconciles;
}

function ownerOf(run: Run, more: Partial<OwnerReference> = {}): OwnerReference {
  const { name, uid } = run.metadata;
  return { apiVersion: apiVersionOf(runs), kind: "Run", name, uid, controller: true, ...more };
}

function createJob(rig: Rig, run: Run, owner: OwnerReference): Job {
  const metadata = { name: "child", namespace: "shop", ownerReferences: [owner] };
  return rig.cluster.objects.create(jobs, { ...jobFor(run), metadata });
}

describe("an owned object", () => {
  test("triggers a reconcile of its owner when it is created, changed and deleted", async () => {
    await using rig = await Rig.make();
    const run = rig.createRun("export");
    const reconciles = await watching(rig);
    createJob(rig, run, ownerOf(run));
    await rig.settle();
    expect(reconciles.take()).toEqual(["shop/export add"]);
    rig.cluster.objects.patch(jobs, "shop/child", { spec: { suspend: false } });
    await rig.settle();
    expect(reconciles.take()).toEqual(["shop/export update"]);
    rig.cluster.objects.delete(jobs, "shop/child");
    await rig.settle();
    expect(reconciles.take()).toEqual(["shop/export delete"]);
  });

  test.each<[string, Partial<OwnerReference>, number]>([
    ["another version of the owner's type", { apiVersion: "example.com/v1beta1" }, 1],
    ["a deleted owner of the same name", { uid: "uid-of-another" }, 0],
    ["an owner that is not its controller", { controller: false }, 0],
    ["another kind", { kind: "Walk" }, 0],
    ["another API group", { apiVersion: "example.org/v1" }, 0],
    ["an object that does not exist", { name: "absent" }, 0],
  ])("that references %s", async (_, more, count) => {
    await using rig = await Rig.make();
    const run = rig.createRun("export");
    const reconciles = await watching(rig);
    createJob(rig, run, ownerOf(run, more));
    await rig.settle();
    expect(reconciles.take()).toHaveLength(count);
  });
});

describe("a reconcile", () => {
  test("after a change has priority over those of the initial list", async () => {
    await using rig = await Rig.make();
    for (const name of ["a", "b", "c"]) rig.createRun(name);
    const { promise: held, resolve: release } = Promise.withResolvers<void>();
    const keys: string[] = [];
    const reconciles = await watching(rig, {
      async reconcile({ key }) {
        keys.push(key);
        await held;
      },
    });
    expect(rig.status.queue.depthByPriority).toEqual({ [-100]: 2 });
    rig.createRun("urgent");
    await rig.settle();
    release();
    await rig.settle();
    expect(keys).toEqual(["shop/a", "shop/urgent", "shop/b", "shop/c"]);
    expect(reconciles.take()).toEqual([]);
  });

  test("after a missed event has the trigger relist", async () => {
    await using rig = await Rig.make();
    rig.createRun("export");
    const reconciles = await watching(rig);
    rig.cluster.faults.dropNext(runs, 1);
    rig.cluster.objects.patch(runs, "shop/export", { spec: { approved: false } });
    rig.cluster.faults.expire(runs);
    await rig.settle(60_000);
    expect(reconciles.take()).toEqual(["shop/export relist"]);
  });

  test("is triggered by a resync once, not again for owned objects", async () => {
    await using rig = await Rig.make({ syncPeriod: "10m" });
    const run = rig.createRun("export");
    createJob(rig, run, ownerOf(run));
    const reconciles = await watching(rig);
    await rig.settle(12 * 60_000);
    expect(reconciles.take()).toEqual(["shop/export resync"]);
  });
});

describe("a watched object", () => {
  const mapped = defineWatch(configMaps, ({ metadata, data }) => {
    if (data?.["run"] === "broken") throw new Error("bug in map");
    return data?.["run"] ? [{ namespace: metadata.namespace ?? "", name: data["run"] }] : [];
  });

  test("triggers reconciles of the objects that map returns, before and after the change", async () => {
    await using rig = await Rig.make();
    for (const name of ["before", "after"]) rig.createRun(name);
    const reconciles = await watching(rig, { watches: [mapped] });
    const { objects } = rig.cluster;
    objects.create(configMaps, { metadata: { name: "map", namespace: "shop" }, data: { run: "before" } });
    await rig.settle();
    expect(reconciles.take()).toEqual(["shop/before add"]);
    objects.patch(configMaps, "shop/map", { data: { run: "after" } });
    await rig.settle();
    expect(reconciles.take().sort()).toEqual(["shop/after update", "shop/before update"]);
  });

  test.each([
    ["ignores an update that its predicate rejects", "old", []],
    ["maps an update that its predicate accepts", "new", ["shop/export update"]],
    ["maps an update if its predicate throws", "broken", ["shop/export update"]],
  ])("%s", async (_, value, expected) => {
    await using rig = await Rig.make();
    const { metadata } = rig.createRun("export");
    const watch = defineWatch(
      {
        resource: configMaps,
        predicate: ({ data }, old) => {
          if (data?.["value"] === "broken") throw new Error("bug in predicate");
          return data?.["value"] !== old.data?.["value"];
        },
      },
      () => [metadata],
    );
    const reconciles = await watching(rig, { watches: [watch] });
    const ref = { name: "map", namespace: "shop" };
    rig.cluster.objects.create(configMaps, { metadata: ref, data: { value: "old" } });
    await rig.settle();
    expect(reconciles.take()).toEqual(["shop/export add"]);
    rig.cluster.objects.patch(configMaps, ref, { data: { value, other: "changed" } });
    await rig.settle();
    expect(reconciles.take()).toEqual(expected);
  });

  test("does not affect others if map throws", async () => {
    await using rig = await Rig.make();
    rig.createRun("export");
    const reconciles = await watching(rig, { watches: [mapped] });
    for (const run of ["broken", "export"]) {
      rig.cluster.objects.create(configMaps, { metadata: { name: run, namespace: "shop" }, data: { run } });
    }
    await rig.settle();
    expect(reconciles.take()).toEqual(["shop/export add"]);
    expect(rig.lines.map(({ error }) => error)).toContain("bug in map");
  });
});

/** Creates a Job while the cache of Jobs is stale, then triggers a second reconcile. */
async function reconcileAfterCreate(labels: Record<string, string>): Promise<Rig> {
  const rig = await Rig.make();
  let calls = 0;
  const source = { resource: jobs, scope: { labelSelector: "team=a" } };
  await watching(rig, {
    owns: [source],
    async reconcile({ object, write }) {
      calls += 1;
      if (calls > 1) return;
      const draft = jobFor(object);
      await write.create(jobs, { ...draft, metadata: { name: "export", labels } });
    },
  });
  rig.cluster.faults.delay(jobs, 10_000);
  rig.createRun("export");
  await rig.settle();
  rig.cluster.objects.patch(runs, "shop/export", { spec: { approved: false } });
  await rig.settle();
  return rig;
}

describe("the second reconcile", () => {
  test("is skipped until the cache contains the new Job", async () => {
    await using rig = await reconcileAfterCreate({ team: "a" });
    expect(rig.status.reconciles).toMatchObject({ changed: 1, unchanged: 0, skipped: 1 });
  });

  test("is not skipped if the cache never contains the new Job", async () => {
    await using rig = await reconcileAfterCreate({ team: "b" });
    expect(rig.status.reconciles).toMatchObject({ changed: 1, unchanged: 1, skipped: 0 });
  });

  test("is no longer skipped after a resourceVersion regression", async () => {
    await using rig = await Rig.make();
    rig.createRun("export", { approved: false });
    await watching(rig, {
      async reconcile({ object, cached, write }) {
        if (!object.spec.approved || cached(jobs).ownedBy(object).length > 0) return;
        await write.create(jobs, jobFor(object));
      },
    });
    const version = rig.cluster.currentVersion();
    rig.cluster.faults.delay(jobs, 400_000);
    for (const note of ["first", "second"]) {
      rig.cluster.objects.patch(runs, "shop/export", { spec: { approved: true }, metadata: { labels: { note } } });
      await rig.settle();
    }
    expect(rig.jobs()).toHaveLength(1);
    expect(rig.status.waitingForCache).toBe(1);
    rig.cluster.faults.rollback(version);
    rig.cluster.faults.delay(jobs, 0);
    await rig.settle(200_000);
    expect(rig.jobs()).toEqual([]);
    expect(rig.status.waitingForCache).toBe(0);
    const { skipped } = rig.status.reconciles;
    rig.cluster.objects.patch(runs, "shop/export", { spec: { approved: true } });
    await rig.settle();
    expect(rig.jobs()).toHaveLength(1);
    expect(rig.status.reconciles.skipped).toBe(skipped);
  });
});

test("select limits the reconciled objects", async () => {
  await using rig = await Rig.make();
  const reconciles = await watching(rig, { select: ({ metadata }) => metadata.labels?.["run"] === "yes" });
  rig.createRun("export");
  await rig.settle();
  expect(reconciles.take()).toEqual([]);
  const label = (run: string | null): Promise<void> => {
    rig.cluster.objects.patch(runs, "shop/export", { metadata: { labels: { run } } });
    return rig.settle();
  };
  await label("yes");
  expect(reconciles.take()).toEqual(["shop/export update"]);
  await label("no");
  expect(reconciles.take()).toEqual(["shop/export update"]);
  await label(null);
  expect(reconciles.take()).toEqual([]);
});

test("onDeleted is called for an object that select no longer matches", async () => {
  await using rig = await Rig.make();
  const run = rig.createRun("export");
  const deleted: string[] = [];
  await watching(rig, { select: ({ spec }) => spec.approved, onDeleted: ({ name }) => void deleted.push(name) });
  rig.cluster.objects.patch(runs, run.metadata, { spec: { approved: false } });
  await rig.settle();
  rig.cluster.objects.delete(runs, run.metadata);
  await rig.settle();
  expect(deleted).toEqual(["export"]);
});

test("select also limits reconciles that owned and watched objects trigger", async () => {
  await using rig = await Rig.make();
  const [selected, other] = [rig.createRun("selected"), rig.createRun("other", { approved: false })];
  const reconciles = await watching(rig, {
    select: ({ spec }) => spec.approved,
    watches: [defineWatch(configMaps, () => [selected.metadata, other.metadata])],
  });
  for (const run of [selected, other]) {
    const metadata = { name: run.metadata.name, namespace: "shop", ownerReferences: [ownerOf(run)] };
    rig.cluster.objects.create(jobs, { ...jobFor(run), metadata });
  }
  await rig.settle();
  expect(reconciles.take()).toEqual(["shop/selected add"]);
  rig.cluster.objects.create(configMaps, { metadata: { name: "map", namespace: "shop" } });
  await rig.settle();
  expect(reconciles.take()).toEqual(["shop/selected add"]);
});

const reject = (): Promise<never> => Promise.reject(new Error("bug"));

describe("an async function that rejects", () => {
  test.each<[string, object, Record<string, unknown>]>([
    ["onOwnedChange", { onOwnedChange: reject }, { callback: "onOwnedChange", object: "shop/child", error: "bug" }],
    [
      "select",
      { select: reject },
      { callback: "select", object: "shop/export", error: expect.stringContaining("returned a promise") as unknown },
    ],
    [
      "map",
      { watches: [{ on: configMaps, map: reject }] },
      { callback: "map", object: "shop/map", error: expect.stringContaining("returned a promise") as unknown },
    ],
    ["onDeleted", { onDeleted: reject }, { message: "Reconciler error", object: "shop/export", error: "bug" }],
  ])("is logged if it is %s", async (_, options, line) => {
    await using rig = await Rig.make();
    const run = rig.createRun("export");
    await watching(rig, options);
    createJob(rig, run, ownerOf(run));
    rig.cluster.objects.create(configMaps, { metadata: { name: "map", namespace: "shop" } });
    await rig.settle();
    rig.cluster.objects.delete(runs, "shop/export");
    await rig.settle();
    expect(rig.lines).toContainEqual(expect.objectContaining({ level: "error", controller: "runner", ...line }));
  });
});
