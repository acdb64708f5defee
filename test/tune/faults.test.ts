// A controller that isn't working gets no setting, and its twin that is only slow still does.
import { expect, it } from "vitest";
import { renderRanking } from "../../src/cli/tables/ranking.ts";
import { seededRandom } from "../../src/library/base/index.ts";
import { expectAgreement } from "./agreement.ts";
import { objectsOf, SimulatedController } from "./simulated-controller.ts";

const OVERLOADED = { objects: objectsOf(100, 1, "Poll"), intervals: { Poll: 30 }, workers: 2, period: 36_000 };

async function after(lives, alerts = []) {
  const controller = Object.assign(new SimulatedController(seededRandom(1)), { alerts });
  for (const [minutes, setup] of lives) controller.run({ ...OVERLOADED, ...setup }, minutes);
  const advice = await controller.tune();
  expectAgreement(advice);
  return advice;
}

const rankingOf = (advice) => renderRanking({ controllers: [{ ...advice, labels: {} }], leftOut: [], missing: [] });

it.each([
  [1, "catching-up"],
  [1.5, "catching-up"],
  [3, "not-working"],
])("%d minutes into a deadlock, the state is %s, and there's nothing to paste", async (minutes, state) => {
  expect(await after([[10 + minutes, { deadlocksAt: 10 }]])).toMatchObject({
    state,
    apply: null,
    load: { isBacklogged: true },
  });
});

it("counts a stall as the wait, which the histogram can't show", async () => {
  expect((await after([[20, { deadlocksAt: 10, workers: 10 }]])).wait.nowSeconds).toBeGreaterThan(500);
});

it("gives workers to a controller whose reconciles all take minutes", async () => {
  expect(await after([[60, { objects: objectsOf(20, 200, "Poll") }]])).toMatchObject({ remedy: "add-workers" });
});

it("doesn't call one long reconcile a deadlock while other workers are free", async () => {
  const rollout = { objects: objectsOf(1, 7_200), changesPerSecond: 0.1 };
  expect((await after([[4, rollout]])).state).not.toBe("not-working");
});

it.each([
  ["three restarts", [12, 12, 12, 12], "restarts"],
  ["two quick restarts", [20, 4, 4], "restarts"],
  ["one restart", [12, 12], "workers"],
  ["a crash loop that has ended", [4, 4, 4, 20], "workers"],
])("after %s, the limit is known", async (_, minutes, limit) => {
  expect(await after(minutes.map((length) => [length, { crashes: true }]))).toMatchObject({ limit });
});

it.each([
  ["StalewatchCacheStalled", "/", "cache"],
  ["StalewatchControllerRestarting", "/", "restarts"],
  ["StalewatchCacheStalled", "shop/other", "workers"],
  ["StalewatchQueueNotDraining", "/", "workers"],
])("with %s firing for %s, the limit is %s", async (alertname, program, limit) => {
  const advice = await after([[10]], [{ alertname, program_id: program }]);
  expect([advice.limit, advice.apply === null]).toEqual([limit, limit !== "workers"]);
});

it("ranks a controller that hasn't started with its cause, and without a headroom", async () => {
  const text = rankingOf(await after([[3, { neverSyncs: true }]]));
  expect(text).toMatch(/^orders +not started .* find the cache that hasn't synced$[^]*missing\s+CRD/m);
  expect(text).not.toContain("100%");
});

it("calls a controller idle once its first list is done", async () => {
  expect(await after([[5, { objects: objectsOf(60, 1), intervals: {} }]])).toMatchObject({ state: "idle" });
});

it.each([
  [600, true],
  [60, false],
])("names a controller that keeps up with %i calls per minute: %s", async (count, isNamed) => {
  const advice = await after([
    [20, { objects: objectsOf(count, 0.01, "Poll"), intervals: { Poll: 60 }, countsCalls: true }],
  ]);
  expect(/orders makes the most calls: \d+/.test(rankingOf(advice))).toBe(isNamed);
});
