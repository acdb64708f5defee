// Time that a controller spent broken, or in a hot loop, must not lead to more workers.
import { describe, expect, it } from "vitest";
import { seededRandom } from "../../src/library/base/index.ts";
import { findOutage } from "../../src/tune/outage.ts";
import { expectAgreement } from "./agreement.ts";
import { scrapes } from "./scrapes.ts";
import { objectsOf, SimulatedController } from "./simulated-controller.ts";

const QUIET = { objects: objectsOf(20, 0.2), intervals: {}, workers: 1, period: 36_000, changesPerSecond: 0.1 };

async function ask(setup, minutes) {
  const controller = new SimulatedController(seededRandom(1));
  controller.run({ ...QUIET, ...setup }, minutes);
  const advice = await controller.tune();
  expectAgreement(advice);
  return advice;
}

describe.each([true, false])("a controller (package: %s)", (hasPackage) => {
  it.each([
    ["was blocked from its start", { blocked: [0, 12] }],
    ["was blocked later", { blocked: [5, 12] }],
    ["was failing", { failing: [2, 12] }],
  ])("that %s is measured from the repair", async (_, outage) => {
    const advice = await ask({ ...outage, hasPackage }, 20);
    expect(advice).toMatchObject({ state: "keeps-up", remedy: null, comparison: null, load: { errorShare: 0 } });
    expect(advice.load.headroom).toBeGreaterThan(0.9);
    expect(advice.notes).toContainEqual(expect.stringContaining("doesn't count as load"));
  });

  it("that is still failing has to be fixed", async () => {
    expect(await ask({ failing: [2], hasPackage }, 20)).toMatchObject({ remedy: "fix-errors", notes: [] });
  });

  it("whose slow reconcile keeps coming back gets workers", async () => {
    const objects = [...QUIET.objects, ...objectsOf(1, 200, "Slow")];
    const advice = await ask({ objects, intervals: { Slow: 600 }, hasPackage }, 50);
    expect(advice.remedy).toBe("add-workers");
    expect(advice.notes.join()).not.toContain("doesn't count as load");
  });
});

const during =
  (...ranges) =>
  (at) =>
    ranges.some(([from, to]) => at >= from && at < to);

describe("an outage", () => {
  const FAILING = { adds: 20, errors: 20 };

  it.each([
    ["is a long run of failures", during([20, 30]), FAILING, true],
    ["isn't one that keeps coming back", during([5, 15], [20, 30]), FAILING, false],
    ["isn't a short one", during([20, 22]), FAILING, false],
    ["isn't a few retries", during([20, 26]), { adds: 1, errors: 1 }, false],
    ["isn't over without successes", during([20, 40]), FAILING, false],
  ])("%s", (_, fails, step, isOutage) => {
    const history = scrapes(40, (at) => (fails(at) ? step : { adds: 20 }));
    expect(findOutage(history) !== undefined).toBe(isOutage);
  });

  it.each([
    [1, false],
    [5, true],
  ])("after a long first reconcile, with %i finished, is %s", (reconciles, isOutage) => {
    const history = scrapes(12, (at) => ({ reconciles: at === 10 ? reconciles : 0 }));
    const aged = history.map((scrape, at) => ({ ...scrape, longestRunning: 30 * (at % 10) }));
    expect(findOutage(aged) !== undefined).toBe(isOutage);
  });
});

describe("a plain controller that is always busy", () => {
  const [object] = objectsOf(1, 0.45, "Poll");
  const busy = { intervals: { Poll: 600 }, changesPerSecond: 0.02, hasPackage: false };

  it("gets no workers if it writes while its queue is empty", async () => {
    const advice = await ask({ ...busy, objects: [{ ...object, loops: true }, object] }, 30);
    expect(advice).toMatchObject({ state: "busy", workers: null, changes: [], conditionalChanges: [] });
    expect(advice.verdict).toContain("hot loop");
    expect(advice.checkFirst).toEqual([expect.stringContaining("each type that it writes")]);
  });

  it("may get workers if keys wait", async () => {
    const advice = await ask({ ...busy, objects: Array.from({ length: 30 }, () => ({ ...object, loops: true })) }, 30);
    expect(advice.conditionalChanges).toMatchObject([{ setting: "workers" }]);
  });
});
