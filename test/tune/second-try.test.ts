// One change must be enough for a controller whose requeues keep its first list from the only worker.
import { describe, expect, it } from "vitest";
import { renderRanking } from "../../src/cli/tables/ranking.ts";
import { renderDetails, renderRecommendation } from "../../src/cli/tables/tune.ts";
import { measureHistory } from "../../src/tune/history.ts";
import { seededRandom } from "../../src/library/base/index.ts";
import type { Recommendation } from "../../src/library/tuning/index.ts";
import { scrapes } from "./scrapes.ts";
import { objectsOf, SimulatedController } from "./simulated-controller.ts";

const POLLER = {
  objects: objectsOf(200, 0.5, "Poll"),
  intervals: { Poll: 15 },
  period: 36_000,
  hasPriorities: true,
  prefersRequeues: true,
  hasPackage: true,
};

type Life = readonly [workers: number, minutes: number, setup?: object];

function simulate(...lives: readonly Life[]): SimulatedController {
  const controller = new SimulatedController(seededRandom(1));
  for (const [workers, minutes, setup] of lives) controller.run({ ...POLLER, workers, ...setup }, minutes);
  return controller;
}

function after(...lives: readonly Life[]): Promise<Recommendation> {
  return simulate(...lives).tune();
}

function rankingOf(advice: Recommendation): string {
  return renderRanking({ controllers: [{ ...advice, labels: {} }], leftOut: [], missing: [] }).replaceAll(/\s+/g, " ");
}

describe("a plain controller whose requeue interval was inferred before the overload", () => {
  const plain = { intervals: { Poll: 300 }, hasPackage: false };
  const healthy: Life = [2, 19, { ...plain, objects: objectsOf(120, 0.3, "Poll") }];

  it.each([
    ["also gets a change per second", 1, 6, 12],
    ["gets no changes", 0, 3, 4],
  ])("and that %s needs only one change", async (_name, changesPerSecond, fewest, most) => {
    const overloaded = { ...plain, objects: objectsOf(120, 5.1, "Poll"), changesPerSecond };
    const { workers, inputs } = await after(healthy, [2, 50, overloaded]);
    expect(inputs.requeueAfterSeconds?.value).toBeCloseTo(300, -2);
    expect(workers).toBeGreaterThanOrEqual(fewest);
    expect(workers).toBeLessThanOrEqual(most);
  });
});

describe("a plain controller that restarts with more objects than it can resync", () => {
  const plain = { intervals: {}, period: 300, changesPerSecond: 0.02, hasPackage: false, hasPriorities: false };
  const healthy: Life = [2, 60, { ...plain, objects: objectsOf(120, 1.5) }];
  const grown = { ...plain, objects: objectsOf(900, 1.5) };

  it.each([
    [{}, "--sync-period and --objects"],
    [{ objects: 900 }, "--sync-period"],
    [{ syncPeriodSeconds: 300 }, "--objects"],
  ])("gets no workers while its bursts may be resyncs, and with %j is asked for %s", async (flags, asked) => {
    const advice = await simulate(healthy, [2, 50, grown]).tune(flags);
    expect(advice).toMatchObject({ state: "overloaded", workers: null });
    expect(advice.verdict).toContain(`To find out now, set ${asked}.`);
  });

  it("gets a longer period with both flags", async () => {
    const advice = await simulate(healthy, [2, 50, grown]).tune({ objects: 900, syncPeriodSeconds: 300 });
    expect(advice).toMatchObject({ limit: "period", workers: null, recommendedSeconds: 3_600 });
  });

  it("gets advice once it has run for an hour", async () => {
    const advice = await after(healthy, [2, 70, grown]);
    expect(advice).toMatchObject({ state: "overloaded", missing: [] });
    expect(advice.limit).not.toBeNull();
  });
});

describe("after a change of the workers", () => {
  it.each([2, 4])("evaluates only the %i minutes since, and says when to ask again", async (minutes) => {
    const advice = await after([1, 30], [9, minutes]);
    expect(advice).toMatchObject({ apply: null, waitSeconds: (10 - minutes) * 60 });
    expect(advice.load?.headroom).toBeCloseTo(0.28, 1);
    expect(rankingOf(advice).match(/ask again in \w+/gi)).toEqual(minutes === 2 ? ["Ask again in 90s"] : null);
    expect(rankingOf(advice)).not.toContain("stuck worker");
  });

  it("says when to ask again even if no reconcile has finished yet", async () => {
    const slow = { objects: objectsOf(10, 100), intervals: {} };
    const advice = await after([1, 70, slow], [4, 1, slow]);
    expect(renderRecommendation(advice)).toMatch(/too early to tell[^]*Ask\sagain\sin/);
  });

  it("takes no advice from the old process at the first scrape of the new one", async () => {
    expect(await after([1, 30], [9, 0.5])).toMatchObject({
      apply: null,
      limit: null,
      missing: [expect.stringContaining("Try again")],
    });
  });

  it.each([{}, { objects: 500 }])("knows from earlier resyncs that the period is too short now (%o)", async (flags) => {
    const setup = { objects: objectsOf(500, 6), intervals: {}, period: 3_600, changesPerSecond: 0.03 };
    const controller = new SimulatedController(seededRandom(1));
    controller.run({ ...setup, workers: 8 }, 400);
    controller.run({ ...setup, workers: 1 }, 115);
    const advice = await controller.tune(flags);
    expect(advice).toMatchObject({ limit: "period", syncPeriodSeconds: 3_600, measuredDrainSeconds: null });
    expect(rankingOf(advice)).toMatch(/^1 of 1 controller/);
  });

  it("keeps the time before a restart with the same workers", async () => {
    expect(await after([12, 30], [12, 2])).toMatchObject({ decision: "keep", notes: [] });
  });
});

it.each([0, 3])(
  "keeps an overloaded replica that misses a scrape, next to one with other workers and %i adds",
  (adds) => {
    const overloaded = scrapes(199, () => ({ adds: 60, workSeconds: 30, depth: 200 })).map((one) => ({
      ...one,
      workers: 1,
    }));
    const other = scrapes(200, () => ({ adds })).map((one) => ({ ...one, workers: 4 }));
    expect(measureHistory([overloaded, other], { workers: 4 }).pressure?.isOverloaded).toBe(true);
  },
);

describe("objects that stay queued", () => {
  it.each([6, 20])("are part of the verdict after %i minutes", async (minutes) => {
    expect(renderRecommendation(await after([1, minutes]))).toMatch(/About\s16\d\sobjects\sstay/);
  });

  it.each<Life>([
    [1, 20, { prefersRequeues: false }],
    [10, 20],
  ])("are not reported if each has its turn with %i workers", async (...life) => {
    expect(renderDetails(await after(life))).toMatch(/- A key waits/);
  });
});

it.each([true, false])("counts each polling object once (starved: %s)", async (prefersRequeues) => {
  const { workers, reasons } = await after([1, 20, { prefersRequeues }]);
  expect(reasons.join()).toMatch(/ (199|200|201) objects every 15s/);
  expect(workers).toBe(10);
});

describe.each([true, false])("workers for which no key waits (package: %s)", (hasPackage) => {
  it("stay if they are 72% busy", async () => {
    const advice = await after([1, 20, { hasPackage }], [9, 20, { hasPackage }]);
    expect(advice).toMatchObject({ apply: null, limit: null, workers: null });
    expect(rankingOf(advice)).toMatch(/^0 of 1 controller/);
  });

  it("are too few if they are 81% busy", async () => {
    expect((await after([8, 20, { hasPackage }])).workers).toBe(10);
  });
});
