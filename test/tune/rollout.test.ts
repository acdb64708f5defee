// Whether `tune` says that the last rollout helped, and when it advises going back.
import { describe, expect, it } from "vitest";
import { renderRanking } from "../../src/cli/tables/ranking.ts";
import { renderRecommendation } from "../../src/cli/tables/tune.ts";
import { seededRandom } from "../../src/library/base/index.ts";
import { expectAgreement } from "./agreement.ts";
import { objectsOf, SimulatedController } from "./simulated-controller.ts";

const USUAL = { objects: objectsOf(100, 1, "Poll"), intervals: {}, workers: 4, period: 36_000, changesPerSecond: 1.2 };

/** Each life is what it changes about `USUAL`, and lasts 40 `minutes` by default. */
async function ask(lives, flags = {}) {
  const controller = new SimulatedController(seededRandom(1));
  for (const life of lives) controller.run({ ...USUAL, countsCalls: true, ...life }, life.minutes ?? 40);
  const advice = await controller.tune(flags);
  expectAgreement(advice);
  return advice;
}

const textOf = (advice) => renderRecommendation(advice).replaceAll(/\s+/g, " ");

describe.each([true, false])("a rollout (package: %s)", (hasPackage) => {
  const both = (before, after, flags?) =>
    ask(
      [
        { hasPackage, ...before },
        { hasPackage, ...after },
      ],
      flags,
    );

  it("with enough workers is better, and shows both sides", async () => {
    const advice = await both({ workers: 1 }, {});
    const { result, settings, before, after } = advice.comparison;
    expect([result, settings]).toEqual([
      "better",
      [{ setting: "workers", name: null, from: 1, to: 4, isGuess: false }],
    ]);
    expect([before.waitSeconds > 10, after.waitSeconds < 1]).toEqual([true, true]);
    expect(after.callsPerSecond).toBeCloseTo(1.2, 0);
    expect(textOf(advice)).toMatch(/Things got better .* workers from 1 to 4\..* workers busy 100% of 1 \d\d% of 4/);
  });

  it("with too few is worse, and gets the earlier number", async () => {
    const advice = await both({}, { workers: 1 });
    expect(advice).toMatchObject({ decision: "go-back", workers: 4, changes: [{ from: 1, to: 4 }] });
    const ranking = renderRanking({ controllers: [{ ...advice, labels: {} }], leftOut: [], missing: [] });
    expect(ranking).toMatch(/go back[^]*MaxConcurrentReconciles: 4/);
  });

  it("with fewer workers isn't taken back against a call budget", async () => {
    const advice = await both({}, { workers: 1 }, { callBudgetPerSecond: 1.1 });
    expect([advice.comparison.result, advice.remedy === "go-back"]).toEqual(["worse", false]);
  });

  it.each([
    ["that changes nothing", {}, {}, "same", null],
    ["with workers that aren't needed", {}, { workers: 8 }, "same", null],
    ["with slower code", {}, { objects: objectsOf(100, 4) }, "worse", null],
    ["whose reconciles fail fast", {}, { objects: objectsOf(100, 0.1), failing: [0] }, "worse", null],
    [
      "with fewer workers and fewer changes",
      { workers: 2 },
      { workers: 1, changesPerSecond: 0.1 },
      "unclear",
      "changes",
    ],
    ["with more workers and far more changes", {}, { workers: 5, changesPerSecond: 9 }, "unclear", "changes"],
    ["with more workers and more changes than before", { workers: 1 }, { changesPerSecond: 2 }, "better", null],
    [
      "with more workers and less work in each",
      { workers: 8 },
      { workers: 16, objects: objectsOf(100, 1.9) },
      "unclear",
      "unexplained",
    ],
    ["soon after another", { minutes: 2 }, {}, "unclear", "short"],
  ])("%s", async (_, before, after, result, doubt) => {
    const advice = await both(before, after);
    expect(advice.comparison).toMatchObject({ result, doubt });
    expect(advice.remedy).not.toBe("go-back");
  });

  it("with fewer objects gets no credit for its workers", async () => {
    const resyncing = { period: 300, changesPerSecond: 0.05, objects: objectsOf(240, 1), workers: 1 };
    const { comparison } = await both(resyncing, { ...resyncing, objects: objectsOf(60, 1), workers: 2 });
    expect(comparison).toMatchObject({ result: "unclear", doubt: "objects" });
  });

  it("is only judged after a whole period with a resync, and says when that is", async () => {
    const slow = { period: 600, changesPerSecond: 0.1, minutes: 70 };
    const { comparison } = await both(slow, { ...slow, minutes: 15 });
    expect(comparison).toMatchObject({ result: "too-early", after: null });
    const minutes = 15 + Math.ceil(comparison.secondsLeft / 60);
    expect(minutes).toBeLessThanOrEqual(32);
    const { before, after, result } = (await both(slow, { ...slow, minutes })).comparison;
    expect([result, after.seconds]).toEqual(["same", 600]);
    expect(after.reconcilesPerSecond).toBeCloseTo(before.reconcilesPerSecond, 1);
  });

  it("isn't judged in the middle of its first resync", async () => {
    const long = { period: 600, objects: objectsOf(400, 1), changesPerSecond: 0.1, minutes: 70 };
    expect((await both(long, { ...long, workers: 1, minutes: 23 })).comparison.result).toBe("too-early");
  });

  it("isn't judged before the first requeues have come back", async () => {
    const polling = { intervals: { Poll: 1_200 }, changesPerSecond: 0.01, minutes: 70 };
    expect((await both(polling, { ...polling, minutes: 15 })).comparison.result).toBe("too-early");
  });

  it("with a shorter period is only taken back if the earlier one was exported", async () => {
    const lives = [600, 120].map((period) => ({ period, workers: 1, changesPerSecond: 0.05, minutes: 70 }));
    const advice = await both(...lives);
    expect(advice.comparison).toMatchObject({
      result: "worse",
      settings: [{ setting: "sync-period", from: 600, to: 120, isGuess: !hasPackage }],
    });
    expect(advice.remedy === "go-back" && advice.changes).toMatchObject(hasPackage && [{ from: 120, to: 600 }]);
    expect((await both(...lives, { repairWithinSeconds: 180 })).remedy).not.toBe("go-back");
  });
});

it("takes back a shorter requeue interval, unless --repair-within calls for it", async () => {
  const lives = [300, 30].map((Poll) => ({ intervals: { Poll }, changesPerSecond: 0.05, hasPackage: true }));
  expect((await ask(lives)).changes).toMatchObject([{ setting: "requeue-interval", name: "Poll", from: 30, to: 300 }]);
  expect((await ask(lives, { repairWithinSeconds: 60 })).remedy).not.toBe("go-back");
});

it("calls failures worse whatever the settings, but has them fixed before it advises going back", async () => {
  const advice = await ask([{}, { workers: 8, failing: [0] }]);
  expect(advice).toMatchObject({ comparison: { result: "worse" }, remedy: "fix-errors" });
});

it("credits a longer interval with the work that it saves", async () => {
  const lives = [30, 300].map((Poll) => ({ intervals: { Poll }, changesPerSecond: 0.05, hasPackage: true }));
  expect((await ask(lives)).comparison.result).toBe("better");
});

it("leaves out a resync whose period is too long to cover", async () => {
  const rare = { period: 7_200, workers: 1, changesPerSecond: 0.05, objects: objectsOf(600, 1), hasPackage: true };
  expect((await ask([{ ...rare, minutes: 270 }, rare])).comparison.result).toBe("same");
});

it("doesn't advise going back once things are fine again", async () => {
  const controller = new SimulatedController(seededRandom(1));
  const setup = { ...USUAL, workers: 1, slowUntil: 230, objects: objectsOf(100, 0.2) };
  controller.run({ ...setup, workers: 2, slowUntil: 0 }, 40);
  controller.run(setup, 330);
  expect(await controller.tune()).toMatchObject({ comparison: { result: "worse" }, remedy: null });
});

it.each([
  ["without a restart", [{}]],
  ["of a controller that has deadlocked", [{}, { deadlocksAt: 20 }]],
])("there is no comparison %s", async (_, lives) => {
  expect((await ask(lives)).comparison).toBeNull();
});
