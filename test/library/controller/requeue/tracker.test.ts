import { describe, expect, test } from "vitest";
import { sleep } from "../../../../src/library/base/index.ts";
import {
  Controller,
  type ControllerOptions,
  defineInterval,
  defineWatch,
  type ReconcileContext,
  type Requeue,
} from "../../../../src/library/controller/index.ts";
import { type ConfigMap, type DeepReadonly, type ObjectRef, resources } from "../../../../src/library/kube/index.ts";
import { type Run, runs } from "../objects.ts";
import { Rig } from "../rig.ts";

const { configMaps } = resources;
const Approval = defineInterval({ name: "Approval", type: "wait", duration: "90s" });
const Drift = defineInterval({ name: "Drift", type: "schedule", duration: "30m" });
const Failed = defineInterval({ name: "Failed", type: "backoff", duration: "1m" });
const own = { controller: "runner" };
const HOUR = 3_600_000;

function ended(rig: Rig, interval: string): Record<string, number | undefined> {
  const count = (outcome: string): number | undefined =>
    rig.meter.value("requeues_total", { ...own, interval, outcome });
  return { fired: count("fired"), superseded: count("superseded"), dropped: count("dropped") };
}

/**
 * Keeps the only worker busy with a second object while the requeue of the first one becomes due. Returns the reported and the real
 * lateness.
 */
async function lateness(busyMs: number, jumpMs = 0): Promise<{ reported: readonly number[]; real: number[] }> {
  await using rig = await Rig.make();
  const real: number[] = [];
  let dueAt: number | undefined;
  await rig.run(
    new Controller("runner", {
      for: runs,
      intervals: [Approval],
      async reconcile({ key, requeue, signal }) {
        const now = rig.clock.monotonic();
        if (key === "shop/busy") return sleep(rig.clock, 40_000 + busyMs, signal);
        if (dueAt !== undefined) return void real.push(now - dueAt);
        dueAt = now + Approval.ms;
        return requeue.after(Approval);
      },
    }),
  );
  rig.createRun("export");
  await rig.settle(50_000);
  rig.createRun("busy");
  await rig.settle();
  rig.clock.shiftWall(jumpMs);
  await rig.settle(10 * 60_000);
  return { reported: rig.meter.observed("requeue_lateness_seconds", { ...own, interval: "Approval" }), real };
}

async function requeueing(more: Partial<ControllerOptions<Run, "Approval">> = {}): Promise<Rig> {
  const rig = await Rig.make();
  rig.createRun("export");
  await rig.run(
    new Controller("runner", {
      for: runs,
      intervals: [Approval],
      reconcile: ({ requeue }) => requeue.after(Approval),
      ...more,
    }),
  );
  return rig;
}

function account(rig: Rig): unknown {
  return rig.status.intervals.find(({ interval }) => interval.name === "Approval");
}

describe("the lateness of a requeue", () => {
  test.each([0, 1, 250, 7_000, 180_000])("is the time for which the worker was busy: %i ms", async (ms) => {
    const { reported, real } = await lateness(ms);
    expect(real).toEqual([ms]);
    expect(reported).toEqual([ms / 1_000]);
  });

  test.each([-HOUR, HOUR])("does not change if the wall clock jumps by %i ms", async (jumpMs) => {
    const { reported } = await lateness(7_000, jumpMs);
    expect(reported).toEqual([7]);
  });
});

test("a controller without intervals exports requeues_total from its start", async () => {
  await using rig = await Rig.make();
  await rig.run(new Controller("runner", { for: runs, async reconcile() {} }));
  expect(ended(rig, "LagRequeue")).toEqual({ fired: 0, superseded: 0, dropped: 0 });
  expect(ended(rig, "GateRequeue")).toEqual({});
});

describe("a requeue", () => {
  test("fires when it is due", async () => {
    await using rig = await requeueing();
    await rig.settle(90_000);
    expect(ended(rig, "Approval")).toEqual({ fired: 1, superseded: 0, dropped: 0 });
    expect(account(rig)).toMatchObject({
      requested: 2,
      fired: 1,
      superseded: 0,
      dropped: 0,
      lateness: { mean: 0, max: 0 },
    });
  });

  test("is superseded by an earlier event", async () => {
    await using rig = await requeueing();
    await rig.settle(89_999);
    rig.cluster.objects.patch(runs, "shop/export", { spec: { approved: false } });
    await rig.settle(1);
    expect(ended(rig, "Approval")).toEqual({ fired: 0, superseded: 1, dropped: 0 });
    expect(account(rig)).toMatchObject({ requested: 2, superseded: 1 });
    const waiting = [...rig.status.waiting].map(({ key, trigger }) => [key, trigger.interval]);
    expect(waiting).toEqual([["shop/export", "Approval"]]);
  });

  test("is dropped at shutdown, and logged", async () => {
    await using rig = await requeueing();
    rig.stop.abort();
    await rig.settle();
    await rig.ended;
    expect(ended(rig, "Approval")).toEqual({ fired: 0, superseded: 0, dropped: 1 });
    expect(rig.lines).toContainEqual({
      level: "info",
      message: "Dropped delayed keys at shutdown",
      controller: "runner",
      waiting: 1,
    });
  });
});

type Copy = ReconcileContext<Run, "Approval" | "Drift" | "Failed">;

/** Copies the note of a ConfigMap to the status of the Run with the same name. */
async function copy({ object, cached, write }: Copy): Promise<Requeue | undefined> {
  const note = cached(configMaps).get(object.metadata)?.data?.["note"] ?? "none";
  if (object.status?.note !== note) await write.patchStatus(object, { note });
  return undefined;
}

const byName = ({ metadata }: DeepReadonly<ConfigMap>): ObjectRef[] => [
  { namespace: metadata.namespace ?? "", name: metadata.name },
];

interface Copying {
  readonly rig: Rig;
  /** While `now` is true, the watch maps changes with `by`, so that they enqueue no key. */
  readonly lose: { now: boolean; by: () => ObjectRef[] };
}

/** Starts with one Run and its ConfigMap, and resyncs every ten minutes. */
async function copying(reconcile: (context: Copy) => ReturnType<typeof copy> = copy): Promise<Copying> {
  const rig = await Rig.make({ syncPeriod: "10m", traced: true });
  const lose: Copying["lose"] = {
    now: false,
    by: () => {
      throw new Error("bug in map");
    },
  };
  const watch = defineWatch(configMaps, (object) => (lose.now ? lose.by() : byName(object)));
  rig.createRun("export");
  const metadata = { name: "export", namespace: "shop", labels: { team: "a" } };
  rig.cluster.objects.create(configMaps, { metadata, data: { note: "first" } });
  await rig.run(
    new Controller("runner", { for: runs, watches: [watch], intervals: [Approval, Drift, Failed], reconcile }),
  );
  expect(noteOf(rig)).toBe("first");
  return { rig, lose };
}

function noteOf(rig: Rig): string | undefined {
  return rig.cluster.objects.get(runs, "shop/export")?.status?.note;
}

function recoveredTriggers(rig: Rig): Record<string, number | undefined> {
  const count = (trigger: string): number | undefined =>
    rig.meter.value("stalewatch_recovered_triggers_total", { ...own, trigger });
  return { resync: count("resync"), requeue: count("requeue") };
}

async function change(rig: Rig, note: string): Promise<void> {
  rig.cluster.objects.patch(configMaps, "shop/export", { data: { note } });
  await rig.settle();
}

const NONE = { resync: 0, requeue: 0 };

describe("a lost trigger", () => {
  test("is recovered by a resync that acts on the change", async () => {
    const { rig, lose } = await copying();
    await using _ = rig;
    lose.now = true;
    await change(rig, "second");
    lose.now = false;
    expect(noteOf(rig)).toBe("first");
    await rig.settle(2 * HOUR);
    expect(noteOf(rig)).toBe("second");
    expect(recoveredTriggers(rig)).toEqual({ resync: 1, requeue: 0 });
    expect(rig.status.recoveredTriggers).toEqual({ resync: 1, requeue: 0 });
    const marked = rig.tracer
      .reconciles("runner")
      .filter(({ attributes }) => attributes["stalewatch.recovered_trigger"]);
    expect(marked.map(({ attributes }) => attributes["stalewatch.triggers"])).toEqual([["resync"]]);
    const { resourceVersion } = rig.cluster.objects.get(configMaps, "shop/export")?.metadata ?? {};
    expect(rig.lines.filter(({ message }) => message === "Recovered lost trigger")).toEqual([
      {
        level: "warn",
        message: "Recovered lost trigger",
        controller: "runner",
        object: "shop/export",
        recoveredBy: "resync",
        trace_id: marked[0]?.context.traceId,
        span_id: marked[0]?.context.spanId,
        change: `configmaps.v1 shop/export at version ${resourceVersion}`,
      },
    ]);
  });

  test("is not reported if nothing was lost", async () => {
    const { rig } = await copying();
    await using _ = rig;
    await change(rig, "second");
    expect(noteOf(rig)).toBe("second");
    await rig.settle(2 * HOUR);
    expect(recoveredTriggers(rig)).toEqual(NONE);
  });

  test.each<[string, Partial<Copying["lose"]>]>([
    ["throws", {}],
    ["returns nothing", { by: () => [] }],
    ["returns another object", { by: () => [{ namespace: "shop", name: "other" }] }],
  ])("is recovered if map %s", async (_what, how) => {
    const { rig, lose } = await copying();
    await using _ = rig;
    Object.assign(lose, { now: true, ...how });
    await change(rig, "second");
    await rig.settle(2 * HOUR);
    expect(noteOf(rig)).toBe("second");
    expect(recoveredTriggers(rig)).toEqual({ resync: 1, requeue: 0 });
  });

  test("is recovered by a requeue, and counted by interval", async () => {
    const { rig, lose } = await copying(async (context) => {
      await copy(context);
      return context.requeue.after(Approval);
    });
    await using _ = rig;
    lose.now = true;
    await change(rig, "second");
    await rig.settle(90_000);
    expect(noteOf(rig)).toBe("second");
    expect(recoveredTriggers(rig)).toEqual({ resync: 0, requeue: 1 });
    expect(rig.status.intervals.filter((account) => account.recoveredTriggers > 0)).toMatchObject([
      { interval: { name: "Approval" }, recoveredTriggers: 1 },
    ]);
  });

  test.each([
    ["a schedule", Drift],
    ["a backoff", Failed],
  ] as const)("is not reported for %s, which would have run anyway", async (_what, interval) => {
    const { rig, lose } = await copying(async (context) => {
      await copy(context);
      return context.requeue.after(interval, 60_000);
    });
    await using _ = rig;
    lose.now = true;
    await change(rig, "second");
    await rig.settle(60_000);
    expect(noteOf(rig)).toBe("second");
    expect(recoveredTriggers(rig)).toEqual(NONE);
  });

  test("is not reported if the reconcile acts on a live read", async () => {
    let live = "first";
    const { rig } = await copying(async ({ object, write, requeue }) => {
      if (object.status?.note !== live) await write.patchStatus(object, { note: live });
      return requeue.after(Approval);
    });
    await using _ = rig;
    live = "second";
    await rig.settle(90_000);
    expect(noteOf(rig)).toBe("second");
    expect(recoveredTriggers(rig)).toEqual(NONE);
  });

  test("is not reported if the reconcile changes nothing", async () => {
    const { rig, lose } = await copying();
    await using _ = rig;
    lose.now = true;
    rig.cluster.objects.patch(configMaps, "shop/export", { metadata: { labels: { touched: "yes" } } });
    await rig.settle(2 * HOUR);
    expect(recoveredTriggers(rig)).toEqual(NONE);
  });

  test.each<[string, (context: Copy) => number]>([
    ["by its name", ({ cached, object }) => (cached(configMaps).get(object.metadata) ? 1 : 0)],
    ["by a label", ({ cached }) => cached(configMaps).byLabel("team", "a").length],
    ["in a list, if the map threw", ({ cached }) => cached(configMaps).list("shop").length],
  ])("is recovered for a deleted object that was read %s", async (_what, count) => {
    const { rig, lose } = await copying(async (context) => {
      const note = count(context) > 0 ? "first" : "deleted";
      if (context.object.status?.note !== note) await context.write.patchStatus(context.object, { note });
      return undefined;
    });
    await using _ = rig;
    lose.now = true;
    rig.cluster.objects.delete(configMaps, "shop/export");
    await rig.settle(2 * HOUR);
    expect(noteOf(rig)).toBe("deleted");
    expect(recoveredTriggers(rig)).toEqual({ resync: 1, requeue: 0 });
  });

  test("is not reported for a list of objects if map did not throw", async () => {
    const { rig, lose } = await copying(async ({ cached, object, write }) => {
      const note = cached(configMaps).list("shop")[0]?.data?.["note"] ?? "";
      if (object.status?.note !== note) await write.patchStatus(object, { note });
      return undefined;
    });
    await using _ = rig;
    Object.assign(lose, { now: true, by: () => [] });
    await change(rig, "second");
    await rig.settle(2 * HOUR);
    expect(noteOf(rig)).toBe("second");
    expect(recoveredTriggers(rig)).toEqual(NONE);
  });
});

describe("an event that does not reach the cache", () => {
  test("is found by a relist, and is not a lost trigger", async () => {
    const { rig } = await copying();
    await using _ = rig;
    rig.cluster.faults.dropNext(configMaps, 1);
    await change(rig, "second");
    await rig.settle(60_000);
    expect(noteOf(rig)).toBe("first");
    rig.cluster.faults.expire(configMaps);
    await rig.settle(HOUR);
    expect(noteOf(rig)).toBe("second");
    expect(rig.meter.total("stalewatch_relists_total", { resource: "configmaps" })).toBe(1);
    expect(recoveredTriggers(rig)).toEqual(NONE);
  });

  test("is not a lost trigger, even if a requeue fires before the relist has enqueued its keys", async () => {
    await using rig = await Rig.make();
    const { promise: held, resolve: release } = Promise.withResolvers<void>();
    let relisted = false;
    const watch = defineWatch(configMaps, (object) => {
      if (relisted && object.metadata.name === "a") release();
      return byName(object);
    });
    for (const name of ["busy", "z"]) rig.createRun(name);
    const names = ["a", ...Array.from({ length: 1_000 }, (_, nth) => `m-${nth}`), "z"];
    for (const name of names) {
      rig.cluster.objects.create(configMaps, { metadata: { name, namespace: "shop" }, data: { note: "first" } });
    }
    const reconciles: string[] = [];
    await rig.run(
      new Controller("runner", {
        for: runs,
        watches: [watch],
        intervals: [Approval],
        async reconcile(context) {
          if (context.key === "shop/busy") return context.object.spec.approved ? undefined : held;
          reconciles.push(context.triggers.map(({ type }) => type).join());
          const note = context.cached(configMaps).get(context.object.metadata)?.data?.["note"] ?? "";
          if (context.object.status?.note !== note) await context.write.patchStatus(context.object, { note });
          return context.requeue.after(Approval);
        },
      }),
    );
    reconciles.length = 0;
    rig.cluster.faults.dropNext(configMaps, 2);
    for (const name of ["a", "z"]) rig.cluster.objects.patch(configMaps, `shop/${name}`, { data: { note: "second" } });
    rig.cluster.objects.patch(runs, "shop/busy", { spec: { approved: false } });
    await rig.settle(95_000);
    relisted = true;
    rig.cluster.faults.expire(configMaps);
    await rig.settle(60_000);
    expect(reconciles[0]).toBe("requeue");
    expect(rig.cluster.objects.get(runs, "shop/z")?.status?.note).toBe("second");
    expect(rig.meter.total("stalewatch_relists_total", { resource: "configmaps" })).toBe(1);
    expect(recoveredTriggers(rig)).toEqual(NONE);
  });
});

describe("a reconcile that was skipped because of a stale cache", () => {
  test("does not recover a lost trigger", async () => {
    const { rig } = await copying();
    await using _ = rig;
    rig.cluster.faults.dropNext(runs, 1);
    rig.cluster.faults.withholdBookmarks(runs);
    await change(rig, "second");
    await change(rig, "third");
    expect(rig.status.reconciles.skipped).toBe(1);
    rig.cluster.objects.create(runs, { metadata: { name: "other", namespace: "shop" }, spec: { approved: true } });
    await rig.settle();
    expect(noteOf(rig)).toBe("third");
    await rig.settle(2 * HOUR);
    expect(recoveredTriggers(rig)).toEqual(NONE);
  });
});
