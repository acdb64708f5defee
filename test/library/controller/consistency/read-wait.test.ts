// What a read sees of the writes that the gate doesn't cover: those of other controllers, of other objects and of the same reconcile.
import { describe, expect, it } from "vitest";
import { Controller, defineInterval, type ReconcileContext } from "../../../../src/library/controller/index.ts";
import { resources } from "../../../../src/library/kube/index.ts";
import { type Run, runs } from "../objects.ts";
import { Rig, type RigOptions } from "../rig.ts";

const { configMaps } = resources;
const Poll = defineInterval({ name: "Poll", type: "wait", duration: "10s" });
const mapNamed = (name: string, labels = {}) => ({ metadata: { name, namespace: "shop", labels } });
const waits = (rig: Rig, result: string) => rig.meter.total("stalewatch_read_waits_total", { result });

type Write = (write: ReconcileContext["write"]) => Promise<unknown>;

/** One controller writes ConfigMaps, which it doesn't cache, and then finishes its Run. That wakes a second one, which reads them. */
async function afterSibling(change: Write, lateMs: number, options: RigOptions = {}) {
  await using rig = await Rig.make(options);
  const seen: string[][] = [];
  rig.cluster.objects.create(configMaps, mapNamed("old", { old: "yes" }));
  const writer = new Controller("writer", {
    for: runs,
    async reconcile({ object, write }) {
      if (object.metadata.labels) return;
      await change(write);
      await write.patch(runs, object.metadata, { type: "merge", body: { metadata: { labels: { done: "yes" } } } });
    },
  });
  const reader = new Controller("reader", {
    for: runs,
    owns: [{ resource: configMaps, scope: { labelSelector: "!hidden" } }],
    reconcile({ object, cached }) {
      if (object.metadata.labels)
        seen.push(
          cached(configMaps)
            .list()
            .map(({ metadata }) => metadata.name)
            .toSorted(),
        );
    },
  });
  await rig.run(writer, reader);
  failReadBacks(rig);
  rig.cluster.faults.delay(configMaps, lateMs);
  rig.createRun("export");
  await rig.settle(5_000);
  const spans = rig.tracer.spans.filter(({ name }) => name === "wait for configmaps").length;
  const skips = rig.meter.total("stale_sync_skips_total", { controller: "reader" });
  return { seen: seen[0], caughtUp: waits(rig, "caught_up"), gaveUp: waits(rig, "gave_up"), spans, skips };
}

const create: Write = (write) => write.create(configMaps, mapNamed("new"), { owner: false });

const hidden: Write = (write) => write.create(configMaps, mapNamed("new", { hidden: "yes" }), { owner: false });

/** If its list fails, reads have to wait for the cache, as they do after a write in another API version. */
const deleteAll = (write: ReconcileContext["write"], labelSelector: string) =>
  write.deleteCollection(configMaps, { namespace: "shop", labelSelector });

function failReadBacks({ cluster }: Rig): void {
  cluster.faults.failRequests({ match: { verb: "list", namespace: "shop" }, status: 403 });
}

const purge: Write = (write) => deleteAll(write, "old");

describe("a reconcile that another controller has triggered", () => {
  it.each<[string, Write, string[]]>([
    ["create", create, ["new", "old"]],
    ["delete", (write) => write.delete(configMaps, { namespace: "shop", name: "old" }), []],
    [
      "create and delete",
      async (write) => {
        await create(write);
        await write.delete(configMaps, { namespace: "shop", name: "new" });
      },
      ["old"],
    ],
  ])("sees its %s, without a wait or a skip", async (_, change, seen) => {
    const result = await afterSibling(change, 30_000, { traced: true });
    expect(result).toEqual({ seen, caughtUp: 0, gaveUp: 0, spans: 0, skips: 0 });
  });

  it("waits for a write that reads can't show", async () => {
    const result = await afterSibling(purge, 300, { traced: true });
    expect(result).toEqual({ seen: [], caughtUp: 1, gaveUp: 0, spans: 1, skips: 0 });
  });

  it("doesn't wait with readWait: false", async () => {
    expect(await afterSibling(purge, 300, { readWait: false })).toMatchObject({ seen: ["old"], caughtUp: 0 });
  });

  it("doesn't wait for an object outside its cache", async () => {
    expect(await afterSibling(hidden, 300)).toMatchObject({ seen: ["old"], caughtUp: 0, gaveUp: 0 });
  });

  it("gives up after two seconds", async () => {
    expect(await afterSibling(purge, 30_000)).toMatchObject({ seen: ["old"], gaveUp: 1 });
  });
});

/** A background task deletes a collection with one Run, whose watch is a second late. The Run's wait requeue fires before that change arrives. */
async function startWait(rig: Rig): Promise<{ signals: AbortSignal[] }> {
  const signals: AbortSignal[] = [];
  rig.createRun("export", { finalizers: ["example.com/hold"] });
  const controller = new Controller("runner", {
    for: runs,
    intervals: [Poll],
    async reconcile({ object, write, requeue, signal }) {
      signals.push(signal);
      if (!object.metadata.deletionTimestamp) return requeue.after(Poll);
      await write.patchStatus(object, { phase: "done" });
      return undefined;
    },
  });
  await rig.run(controller);
  failReadBacks(rig);
  rig.cluster.faults.delay(runs, 1_000);
  await rig.settle(9_850);
  const written = rig.manager.access.write.deleteCollection(runs, { namespace: "shop", all: true });
  await rig.settle(100);
  await written;
  await rig.settle(200);
  return { signals };
}

describe("a reconcile that is waiting for a write", () => {
  it("doesn't take the change that it has waited for as a lost trigger", async () => {
    await using rig = await Rig.make();
    await startWait(rig);
    await rig.settle(5_000);
    expect(waits(rig, "caught_up")).toBe(1);
    expect(rig.status.recoveredTriggers).toEqual({ resync: 0, requeue: 0 });
  });

  it("doesn't start once its controller has been aborted", async () => {
    await using rig = await Rig.make({ shutdownTimeoutMs: 100 });
    const { signals } = await startWait(rig);
    rig.stop.abort();
    await rig.settle(5_000);
    expect(signals).toHaveLength(1);
  });
});

/** Reconciles this many Runs with one worker, and returns how long that took. */
async function timeOf(count: number, lateMs: number, work: (context: ReconcileContext<Run>) => Promise<unknown>) {
  await using rig = await Rig.make();
  const startedAt = rig.clock.monotonic();
  let endedAt = Number.NaN;
  const reconcile = async (context: ReconcileContext<Run>) => {
    await work(context);
    endedAt = rig.clock.monotonic();
  };
  await rig.run(new Controller("runner", { for: runs, owns: [configMaps], reconcile }));
  failReadBacks(rig);
  rig.cluster.faults.delay(configMaps, lateMs);
  for (let index = 0; index < count; index += 1) rig.createRun(`run-${index}`);
  await rig.settle(20_000);
  return { ms: endedAt - startedAt, late: waits(rig, "cache_late") };
}

const createOwn = ({ object, write }: ReconcileContext<Run>) =>
  write.create(configMaps, mapNamed(object.metadata.name), { owner: false });

async function createAndPurge({ write }: ReconcileContext<Run>): Promise<void> {
  await write.create(configMaps, { metadata: { generateName: "a-", labels: { old: "yes" } } }, { owner: false });
  await purge(write);
}

describe("caughtUp", () => {
  it("doesn't wait for a reconcile's own create, or for those of other objects", async () => {
    const counts: [boolean, number][] = [];
    const { ms } = await timeOf(3, 300, async (context) => {
      await createOwn(context);
      counts.push([await context.caughtUp(), context.cached(configMaps).list().length]);
    });
    expect(ms).toBe(0);
    expect(counts).toEqual([
      [true, 1],
      [true, 2],
      [true, 3],
    ]);
  });

  it("waits for at most two seconds per reconcile", async () => {
    const results: boolean[] = [];
    const { ms } = await timeOf(1, 1_500, async (context) => {
      for (let round = 0; round < 3; round += 1) {
        await createAndPurge(context);
        results.push(await context.caughtUp());
      }
    });
    // The first two deletes also give their events 100 ms, before they try a list.
    expect([ms, results]).toEqual([2_200, [true, false, false]]);
  });

  it("doesn't wait while the cache is known to be late", async () => {
    const result = await timeOf(50, 30_000, (context) => createAndPurge(context).then(context.caughtUp));
    // The rest is the rate limit of the lists.
    expect(result).toEqual({ ms: 2_550, late: 49 });
  });

  it.each([300, 1_500, 30_000])("costs nothing if it isn't called, with a watch that is %i ms late", async (lateMs) => {
    expect(await timeOf(50, lateMs, createOwn)).toEqual({ ms: 0, late: 0 });
  });

  it("waits for every write if the feature gate is off, because reads then show none", async () => {
    await using rig = await Rig.make({ featureGates: "StaleControllerConsistencyRun=false" });
    const counts: number[] = [];
    const reconcile = async (context: ReconcileContext<Run>) => {
      await createOwn(context);
      counts.push(context.cached(configMaps).list().length);
      await context.caughtUp();
      counts.push(context.cached(configMaps).list().length);
    };
    await rig.run(new Controller("runner", { for: runs, owns: [configMaps], reconcile }));
    rig.cluster.faults.delay(configMaps, 300);
    rig.createRun("export");
    await rig.settle(1_000);
    expect(counts).toEqual([0, 1]);
  });
});

describe("cached", () => {
  it("shows in the trace how many reads were corrected", async () => {
    await using rig = await Rig.make({ traced: true });
    const reconcile = async (context: ReconcileContext<Run>) => {
      context.cached(configMaps).list();
      await createOwn(context);
      context.cached(configMaps).list();
    };
    await rig.run(new Controller("runner", { for: runs, owns: [configMaps], reconcile }));
    rig.cluster.faults.delay(configMaps, 300);
    rig.createRun("first");
    rig.createRun("second");
    await rig.settle(1_000);
    const spans = rig.tracer.spans.filter(({ name }) => name === "runner reconcile");
    expect(spans.map(({ attributes }) => attributes["stalewatch.corrected_reads"])).toEqual([1, 2]);
    expect(rig.meter.total("stalewatch_corrected_reads_total", { controller: "runner" })).toBe(3);
  });

  it("lets code outside a reconcile repeat a get-or-create", async () => {
    await using rig = await Rig.make();
    rig.createRun("export");
    await rig.run(new Controller("idle", { for: configMaps, reconcile() {} }));
    rig.cluster.faults.delay(configMaps, 300);
    const { cached, write } = rig.manager.access;
    const getOrCreate = async () => {
      if (cached(configMaps).get("shop/settings")) return "found";
      await write.create(configMaps, mapNamed("settings"));
      return "created";
    };
    const results = getOrCreate().then(async (first) => [first, await getOrCreate()]);
    await rig.settle(1_000);
    expect(await results).toEqual(["created", "found"]);
    expect(() => cached(runs)).toThrow(expect.objectContaining({ code: "NOT_CACHED" }));
    rig.meter.collect();
    expect(rig.meter.total("stalewatch_cache_objects", { resource: "configmaps" })).toBe(1);
  });
});
