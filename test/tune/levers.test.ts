import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { renderRecommendation } from "../../src/cli/tables/tune.ts";
import { seededRandom } from "../../src/library/base/index.ts";
import { inputsFrom, recommend } from "../../src/library/tuning/index.ts";
import { objectsOf, SimulatedController, withIntervals } from "./simulated-controller.ts";

const POLLING = {
  objects: objectsOf(300, 2, "Drift"),
  intervals: { Drift: 60, Health: 30 },
  workers: 2,
  period: 36_000,
  changesPerSecond: 0.05,
  hasPriorities: true,
  hasPackage: true,
};
const TWO_INTERVALS = { objects: [...POLLING.objects, ...objectsOf(50, 0.1, "Health")] };

function after(...lives) {
  const controller = new SimulatedController(seededRandom(1));
  for (const life of lives) controller.run({ ...POLLING, ...life }, life.minutes);
  return controller;
}

describe("a controller that polls too much", () => {
  it("gets a verdict, both levers, and where the time goes, as the guide shows", async () => {
    const text = renderRecommendation(await after({ ...TWO_INTERVALS, countsCalls: true }).tune());
    const guide = readFileSync("docs/sync-period.md", "utf8");
    expect(guide).toContain(text);
  });

  it.each([true, false])("is as busy as forecast with the longer interval (package: %s)", async (hasPackage) => {
    const controller = after({ hasPackage });
    const advice = await controller.tune();
    const forecast = Number(/would then be busy (\d+)%/.exec(advice.reasons.join())[1]) / 100;
    const { busy, drains } = controller.run(withIntervals(controller.setup, advice), 120);
    expect(drains).toBe(true);
    expect(Math.abs(busy - forecast)).toBeLessThan(0.07);
    expect((await controller.tune()).limit).toBeNull();
  });

  it("has the given interval, else the exported one, and none that is invented", async () => {
    const given = await after({}).tune({ requeueAfterSeconds: 90 });
    expect(given).toMatchObject({ intervals: [{ seconds: 90 }], notes: [expect.stringContaining("exports 1m")] });
    expect((await after({}).tune()).inputs.requeueAfterSeconds).toEqual({
      value: 60,
      origin: "exported",
      source: "requeue_delay_seconds",
    });
    expect(await after({ hasPackage: false }).tune()).toMatchObject({ intervals: [{ seconds: null }] });
  });

  it.each([/stalewatch_work_/, /requeues_total/, /requeue_delay/, /requeue_lateness/, /queue_duration/])(
    "gets enough workers, and few spare ones, without %s",
    async (dropped) => {
      const advice = await after({}).tune({}, dropped);
      expect(advice.workers).toBeGreaterThanOrEqual(12);
      expect(advice.workers).toBeLessThan(17);
      expect(renderRecommendation(advice, true)).not.toMatch(/NaN|undefined|Infinity|null/);
    },
  );

  it("gets no setting from too little history", async () => {
    expect(await after({ minutes: 2 }).tune()).toMatchObject({ apply: null, intervals: [], state: "starting" });
  });

  it("gets a bounded step, and the rest once workers have helped", async () => {
    const large = { objects: objectsOf(1_000, 5, "Drift"), minutes: 60 };
    expect((await after(large).tune()).workers).toBe(17);
    expect((await after(large, { ...large, workers: 17 }).tune()).workers).toBeGreaterThan(100);
  });

  it("needs five times the workers for five times the objects", async () => {
    const controller = after({ ...TWO_INTERVALS, workers: 20 });
    expect((await controller.tune()).decision).toBe("keep");
    expect((await controller.tune({ objects: 1_750 })).workers).toBeCloseTo(70, -1);
  });
});

describe("a controller that has got more workers", () => {
  const [few, more] = [2, 6].map((workers) => ({ workers, limit: 1 }));

  it("gets a longer interval instead of further ones if they have not helped", async () => {
    expect(await after(few, more).tune()).toMatchObject({
      decision: "lengthen-interval",
      limit: "external",
      workers: null,
      apply: "RequeueAfter: 10 * time.Minute  // at least, for the Drift interval",
    });
  });

  it.each([
    ["they have helped", [few, { workers: 6 }]],
    ["the limit has been raised since", [few, more, { workers: 6 }]],
    ["reconciles became slow only later", [few, { workers: 6 }, { workers: 6, objects: objectsOf(300, 6, "Drift") }]],
  ])("gets further ones if %s", async (_, lives) => {
    expect((await after(...lives).tune()).decision).toBe("add-workers");
  });

  it("gets no setting if drift must not last longer", async () => {
    const advice = await after(few, more).tune({ repairWithinSeconds: 120 });
    expect(advice).toMatchObject({ apply: null, missing: [expect.stringContaining("within --repair-within")] });
  });
});

it.each([
  [60, "lengthen-interval", 1_800],
  [3_600, "keep", null],
])("a budget counts requeues after %i s", (interval, decision, requeueAfterSeconds) => {
  const flags = { objects: 6_000, reconcileSeconds: 0.1, workers: 20, syncPeriodSeconds: 36_000 };
  const inputs = inputsFrom("flag", { ...flags, callBudgetPerSecond: 5, requeueAfterSeconds: interval });
  const advice = recommend("orders", { inputs, missing: [] });
  expect(advice).toMatchObject({ decision, requeueAfterSeconds });
  expect(advice.reasons.join()).toMatch(/shortest safe requeue interval is 21m|make 3.5 calls per second/);
});

it.each([true, false])("names a predicate if it drops the resyncs (%s)", async (dropsResyncs) => {
  const { missing } = await after({
    intervals: {},
    period: 600,
    workers: 10,
    changesPerSecond: 0.01,
    dropsResyncs,
  }).tune();
  expect(missing.join().includes("GenerationChangedPredicate probably drops them")).toBe(dropsResyncs);
});

describe("a period that is not exported", () => {
  it("is not inferred from the bursts that slow objects cause", async () => {
    const objects = [...objectsOf(4, 300, "Drift"), ...objectsOf(100, 0.1, "Drift")];
    const advice = await after({ objects, workers: 2, hasPackage: false, minutes: 120 }).tune();
    expect(advice).toMatchObject({ syncPeriodSeconds: null, decision: "add-workers" });
  });

  it("is inferred from bursts that requeues cannot cause", async () => {
    const advice = await after({ intervals: { Drift: 3_600 }, period: 420, hasPackage: false, minutes: 90 }).tune();
    expect(advice).toMatchObject({ syncPeriodSeconds: 420, limit: "period" });
  });

  it("is replaced only if a requirement asks for it, and once it has been given", async () => {
    const controller = after({ intervals: {}, hasPackage: false, minutes: 90 });
    expect(await controller.tune({ objects: 300 })).toMatchObject({ missing: [], apply: null });
    const required = { objects: 300, repairWithinSeconds: 3_600 };
    expect(await controller.tune(required)).toMatchObject({ apply: null, guesses: [{ flag: "--sync-period" }] });
    expect((await controller.tune({ ...required, syncPeriodSeconds: 36_000 })).apply).toMatch(/^SyncPeriod/);
  });
});

it("tells a calm plain controller that it keeps up, and takes no wait of a resync for that of a change", async () => {
  const calm = { intervals: {}, period: 300, workers: 10, hasPackage: false, hasPriorities: false, minutes: 15 };
  expect(await after(calm).tune()).toMatchObject({ state: "keeps-up", remedy: null, changeWaitSeconds: null });
  expect(renderRecommendation(await after({ ...calm, workers: 1 }).tune())).not.toContain("has kept up");
});

function planned(flags, controller = "orders") {
  const usual = { objects: 6_000, reconcileSeconds: 0.1, workers: 20, callBudgetPerSecond: 5 };
  return recommend(controller, { inputs: inputsFrom("flag", { ...usual, ...flags }), missing: [] });
}

describe("longer intervals", () => {
  it.each([true, false])("are not needed for requeues that resyncs cancel (%s)", (priorityQueue) => {
    const { decision } = planned({ syncPeriodSeconds: 1_800, requeueAfterSeconds: 3_000, priorityQueue });
    expect(decision === "keep").toBe(priorityQueue);
  });

  it.each([
    [1_800, [1_800, 7_200]],
    [200, []],
  ])("leave one repair within %i s", (repairWithinSeconds, expected) => {
    const { intervals } = planned({ syncPeriodSeconds: 600, requeueAfterSeconds: 300, repairWithinSeconds });
    expect(intervals.map(({ recommendedSeconds }) => recommendedSeconds)).toEqual(expected);
  });

  it("leave a fixed period alone", () => {
    const flags = { requeueAfterSeconds: 3_600, callBudgetPerSecond: 0.3, repairWithinSeconds: 86_400 };
    expect(planned(flags, "secretstore").intervals).toMatchObject([{ cause: "requeues" }]);
  });

  it.each([
    [200, 43],
    [100, null],
  ])("come with the workers that %i changes per second need", (changesPerSecond, workers) => {
    const advice = planned({ syncPeriodSeconds: 36_000, requeueAfterSeconds: 60, changesPerSecond });
    expect(advice).toMatchObject({ decision: "lengthen-interval", workers });
  });
});

it("shortens no period before the workers for it are there", async () => {
  const { apply } = await after({ intervals: { Drift: 240 }, minutes: 90 }).tune({ repairWithinSeconds: 120 });
  expect(apply).toMatch(/^MaxConcurrentReconciles: 17 .*$/);
});

it("takes no wave of requeues for the number of objects", async () => {
  const advice = await after({ workers: 20, hasPackage: false, minutes: 90 }).tune();
  expect(advice.inputs.objects).toBeUndefined();
  expect(renderRecommendation(advice)).toContain("has kept up");
  expect(advice.missing.join()).toContain("could be either resyncs or requeues");
});

it("takes slow objects that get their turn more often for no limit elsewhere", async () => {
  const objects = [...objectsOf(60, 0.1, "Drift"), ...objectsOf(4, 20, "Health")];
  const slow = { objects, intervals: { Drift: 60, Health: 3 }, hasPackage: false, hasPriorities: false };
  expect((await after({ ...slow, workers: 2 }, { ...slow, workers: 3 }).tune()).limit).toBe("workers");
});

it.each([
  [12, 14],
  [15, null],
])("advises a plain controller that polls with %i workers %s", async (workers, advised) => {
  expect((await after({ workers, hasPackage: false, changesPerSecond: 0 }).tune()).workers).toBe(advised);
});

it("counts all intervals in the most objects that the workers can handle", async () => {
  expect((await after({ ...TWO_INTERVALS, workers: 20 }).tune()).mostObjects).toBeCloseTo(500, -2);
});
