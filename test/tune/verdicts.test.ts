// Each cause gets its own remedy within five minutes, and its healthy twin gets none.
import { describe, expect, it } from "vitest";
import { renderRanking } from "../../src/cli/tables/ranking.ts";
import { renderRecommendation } from "../../src/cli/tables/tune.ts";
import { seededRandom } from "../../src/library/base/index.ts";
import { estimateDemand } from "../../src/library/tuning/demand.ts";
import { assess, inputsFrom, recommend } from "../../src/library/tuning/index.ts";
import { objectsOf, SimulatedController } from "./simulated-controller.ts";

const USUAL = {
  intervals: {},
  workers: 1,
  period: 36_000,
  changesPerSecond: 0.05,
  hasPriorities: true,
  hasPackage: true,
};
const looping = (count) => objectsOf(count, 0.5).map((object) => ({ ...object, loops: true }));
const polling = (count, seconds, Poll) => ({ objects: objectsOf(count, seconds, "Poll"), intervals: { Poll } });
const calling = (limit) => ({ ...polling(120, 0.02, 10), workers: 8, limit, countsCalls: true });
const LONG_LIST = { objects: objectsOf(2_000, 0.5), changesPerSecond: 0.5 };

function after(setup, minutes = 5, dropped = /^$/) {
  const controller = new SimulatedController(seededRandom(1));
  controller.run({ ...USUAL, ...setup }, minutes);
  return controller.tune({}, dropped);
}

const textOf = (advice) => renderRecommendation(advice).replaceAll(/\s+/g, " ");

it.each([
  ["a hot loop", { objects: looping(12) }, "overloaded", "skip-own-writes", /GenerationChangedPredicate/],
  ["one looping object", { objects: looping(1), workers: 4 }, "impaired", "skip-own-writes", /1 object, which its log/],
  [
    "a noisy watch",
    { objects: objectsOf(60, 0.2), noiseSeconds: 4 },
    "overloaded",
    "filter-watch",
    /watch of configmaps/,
  ],
  [
    "real changes",
    { objects: objectsOf(60, 1), changesPerSecond: 3 },
    "overloaded",
    "add-workers",
    /Changes to orders/,
  ],
  [
    "polling",
    polling(100, 0.9, 30),
    "overloaded",
    "add-workers",
    /Or change the Poll interval from 30s to .* RequeueAfter/,
  ],
  ["a requeue after 5 ms", { ...polling(2, 0.05, 0.005), workers: 4 }, "impaired", "lengthen-interval", /busy loop/],
  [
    "a short period",
    { objects: objectsOf(60, 1), period: 30 },
    "overloaded",
    "lengthen-interval",
    /Only a guess: .*--repair-within/,
  ],
  [
    "a slow object",
    { objects: [...objectsOf(1, 45, "Slow"), ...objectsOf(50, 0.1)], intervals: { Slow: 30 }, changesPerSecond: 0.2 },
    "impaired",
    "add-workers",
    /slow reconciles, which take \d\ds or more/,
  ],
  ["a long start", LONG_LIST, "starting", null, /first list.* Ask again in 1\dm/],
  [
    "a long start without priorities",
    { ...LONG_LIST, hasPriorities: false },
    "starting",
    "use-priority-queue",
    /UsePrio/,
  ],
  ["light polling", polling(100, 0.1, 60), "keeps-up", null, /has kept up.* separate question/],
  ["light noise", { objects: objectsOf(60, 0.01), noiseSeconds: 4 }, "keeps-up", null, /filter that watch/],
  ["a fixed retry", polling(30, 0.05, 5), "keeps-up", null, /every 5s.* back off/],
])("%s", async (_, setup, state, remedy, text) => {
  const advice = await after(setup);
  expect(advice, textOf(advice)).toMatchObject({ state, remedy });
  expect(textOf(advice)).toMatch(text);
  expect(advice.workers === null).toBe(remedy !== "add-workers");
  expect(advice.decision === "change-code").toBe(
    ["skip-own-writes", "filter-watch", "use-priority-queue"].includes(remedy),
  );
  expect(renderRecommendation(advice, true)).not.toMatch(/NaN|undefined|Infinity|null/);
  // The JSON has each warning of the text.
  const [, warnings = ""] =
    /Check first: (.*?) (Set:|Change the|Only if|Only a guess|Not ruled out|Whether the sync|The sync period)/.exec(
      textOf(advice),
    ) ?? [];
  expect(warnings).toBe(advice.checkFirst.map((check) => `- ${check}`).join(" "));
});

describe.each([
  ["no library", { hasPackage: false }, undefined],
  ["a library of 0.7.0", {}, /stalewatch_(change|write_loop)/],
])("with %s", (_, setup, dropped) => {
  it("a hot loop gets the way to tell it from real changes, and no more workers than objects", async () => {
    const advice = await after({ objects: looping(12), workers: 4, ...setup }, 15, dropped);
    expect(advice).toMatchObject({ apply: null, changes: [], conditionalChanges: [{ from: 4, to: 12 }] });
    expect(textOf(advice)).toMatch(/just like a hot loop.*"kubectl get .* Only if there is no hot loop, change/);
  });

  it("a calm controller gets no such warning", async () => {
    expect(await after({ objects: objectsOf(12, 0.5), ...setup }, 15, dropped)).toMatchObject({ checkFirst: [] });
  });

  it("a start needs no change, and isn't called changes", async () => {
    const advice = await after({ ...LONG_LIST, ...setup }, 5, dropped);
    expect(advice.ledger.entries[0].causes).toEqual(["first list"]);
    expect(renderRanking({ controllers: [{ ...advice, labels: {} }], leftOut: [], missing: [] })).toMatch(
      /^0 of 1 controller needs a change[^]*orders is starting/,
    );
  });
});

it.each([true, false])("a wave of requeues is no overload at any moment (package: %s)", async (hasPackage) => {
  for (let minutes = 16; minutes < 31; minutes += 1) {
    const advice = await after({ ...polling(300, 1, 900), hasPackage }, minutes);
    expect(advice.remedy, textOf(advice)).toBeNull();
  }
});

it("gives no all-clear from the first minute after a start", async () => {
  const { state, askAgainSeconds } = await after(polling(10, 0.1, 20), 1.5);
  expect(state).toBe("starting");
  expect((await after(polling(10, 0.1, 20), 1.5 + askAgainSeconds / 60)).state).toBe("keeps-up");
});

it("says when a start will end", async () => {
  const { askAgainSeconds } = await after(LONG_LIST);
  expect((await after(LONG_LIST, 5 + askAgainSeconds / 60 - 2)).state).toBe("starting");
  expect((await after(LONG_LIST, 5 + askAgainSeconds / 60 + 5)).state).toBe("keeps-up");
});

it("warns about a hot loop if the library can't see the events, as with a custom informer", async () => {
  const controller = new SimulatedController(seededRandom(1));
  controller.run({ ...USUAL, objects: objectsOf(60, 1), changesPerSecond: 3 }, 5);
  const { checkFirst } = await controller.tune({}, /stalewatch_change/);
  expect(checkFirst).toEqual([expect.stringMatching(/^Without the events behind them/)]);
});

describe("without the client's histograms", () => {
  it("a backlog at a default rate limit gets no workers, even before it counts as an overload", async () => {
    for (const minutes of [2, 3, 5])
      expect(await after(calling(5), minutes)).toMatchObject({ limit: "rate-limiter", workers: 8 });
  });

  it("any other rate of calls comes with a warning", async () => {
    expect(textOf(await after(calling(7)))).toMatch(/Not ruled out: - A client rate limit of about 7 /);
  });

  it("a start that happens to make five calls per second needs no change", async () => {
    const start = { objects: objectsOf(5_000, 0.2), countsCalls: true };
    expect(await after(start)).toMatchObject({ state: "starting", remedy: null });
  });
});

describe("without a library, a sync period as short as the scrape interval", () => {
  const setup = { ...USUAL, objects: objectsOf(800, 0.06), period: 30, hasPackage: false, hasPriorities: false };

  it("isn't called a hot loop if the controller has never written", async () => {
    const advice = await after({ ...setup, countsCalls: true }, 5, /PATCH/);
    expect(textOf(advice)).toMatch(/If the work turns out to be real.* A sync period that is too short/);
    expect(textOf(advice)).not.toMatch(/hot loop/);
  });

  it.each([
    [30, "period"],
    [36_000, "workers"],
  ])("gets its remedy from the flags (%i s)", async (syncPeriodSeconds, limit) => {
    const controller = new SimulatedController(seededRandom(1));
    controller.run(setup, 6);
    const advice = await controller.tune({ syncPeriodSeconds, objects: 800 });
    expect(advice, textOf(advice)).toMatchObject({ limit });
  });
});

it("forgets a short overload three minutes after the restart that ended it", async () => {
  const controller = new SimulatedController(seededRandom(1));
  controller.run({ ...USUAL, ...polling(60, 0.15, 2), workers: 2 }, 6);
  controller.run({ ...USUAL, ...polling(60, 0.15, 10), workers: 2 }, 4.5);
  expect(await controller.tune()).toMatchObject({ state: "keeps-up", checkFirst: [] });
});

it("doesn't call more workers than objects safe", () => {
  const inputs = inputsFrom("flag", { objects: 2_000, reconcileSeconds: 30, syncPeriodSeconds: 30 });
  const advice = recommend("", { inputs, missing: [] });
  expect(advice.workers).toBe(2_000);
  expect(advice.reasons.filter((reason) => reason.startsWith("With "))).toEqual([
    expect.stringMatching(/^With 2000 workers, the period must be at least/),
  ]);
});

it("says if --history is too short, or if --workers isn't what the controller runs", async () => {
  const controller = new SimulatedController(seededRandom(1));
  controller.run({ ...USUAL, ...polling(100, 0.9, 30) }, 5);
  const notesOf = async (flags, historySeconds) => (await controller.tune(flags, undefined, historySeconds)).notes;
  expect(await notesOf({}, 60)).toEqual(["--history is too short for a verdict. Set it to at least 210s."]);
  expect(await notesOf({ workers: 20 })).toEqual([expect.stringContaining("is 20, but the controller exports 1.")]);
  expect(await notesOf({ workers: 1 }, 210)).toEqual([]);
});

it.each([
  [false, null],
  [true, "fix-errors"],
])("judges a quiet controller's errors since its restart (still failing: %s)", async (fails, remedy) => {
  const controller = new SimulatedController(seededRandom(1));
  const objects = objectsOf(20, 0.1, "Poll");
  controller.run({ ...USUAL, objects: objects.map((one) => ({ ...one, fails: true })), intervals: { Poll: 20 } }, 10);
  controller.run({ ...USUAL, objects: objects.map((one) => ({ ...one, fails })), intervals: { Poll: 600 } }, 18);
  expect(await controller.tune()).toMatchObject({ remedy });
});

it("doesn't call the sync period a separate question while an overload has no remedy", async () => {
  const controller = new SimulatedController(seededRandom(1));
  controller.run({ ...USUAL, ...polling(100, 0.9, 30) }, 5);
  const text = textOf(await controller.tune({ workers: 20 }));
  expect(text).toMatch(/can't keep up.* To suggest a fix, tune still needs/);
  expect(text).not.toMatch(/separate question/);
});

it.each([
  [2, undefined],
  [20, 30],
])("takes the cost of a resync from %i reconciles only if those are enough", (reconciles, seconds) => {
  const reconcilesPerSecond = reconciles / 600;
  const resyncs = { cause: "resyncs", interval: null, reconcilesPerSecond, busyWorkers: 30 * reconcilesPerSecond };
  const counted = { seconds: 600, work: [{ ...resyncs, reconcileSeconds: 30 }], changes: [] };
  const situation = assess("orders", { inputs: {}, missing: [{ reason: "first-list" }], exportedObjects: 20, counted });
  expect(estimateDemand(situation, 600)?.periodic[0].reconcileSeconds).toBe(seconds);
});
