import { describe, expect, it } from "vitest";
import { measureHistory, type QueueScrape } from "../../src/tune/index.ts";
import { describeMissing, recommend } from "../../src/library/tuning/index.ts";
import { NOTHING } from "./scrapes.ts";

/** Scrapes every 30 s of a process with one worker. A resync has 3,000 keys of 50 ms, and each second has one change of 250 ms. */
function life(from: number, seconds: number, resyncsAt = [0], keys = 3_000): QueueScrape[] {
  const scrapes: QueueScrape[] = [];
  const now = { ...NOTHING };
  for (let second = 0; second < seconds; second += 1) {
    const added = second === 0 || resyncsAt.includes(second % 600) ? keys - now.depth : 0;
    const done = Math.min(15, now.depth + added);
    now.adds += added + 1;
    now.depth += added - done;
    now.reconciles += done + 1;
    now.workSeconds += done * 0.05 + 0.25;
    if ((from + second) % 30 === 15) scrapes.push({ ...now, atSeconds: from + second });
  }
  return scrapes;
}

const near = (value: number): object => ({ value: expect.closeTo(value, 3) });

describe("the history of a controller", () => {
  it.each([
    ["of one process", [life(0, 14_400)]],
    ["with restarts", [[...life(0, 5_010), ...life(5_010, 990), ...life(6_000, 8_400)]]],
    ["with a new pod", [life(0, 5_010), life(5_100, 9_300)]],
    ["with missed scrapes", [life(0, 14_400).filter((_, at) => at % 97 !== 40)]],
  ])("%s gives the same inputs and result", (_, instances) => {
    const advice = recommend("orders", measureHistory(instances, {}));
    expect(advice.inputs).toMatchObject({
      objects: near(3_000),
      workers: near(1),
      syncPeriodSeconds: near(600),
      reconcileSeconds: near(0.05),
      changeSeconds: near(0.25),
      changesPerSecond: near(1),
    });
    expect(advice).toMatchObject({ decision: "keep", rangeSeconds: [750, 86_400], measuredDrainSeconds: 210 });
  });

  it("has the objects of its latest resyncs", () => {
    const { inputs } = measureHistory([life(0, 14_400), life(14_400, 3_600, [0], 6_000)], { syncPeriodSeconds: 600 });
    expect(inputs.objects).toMatchObject(near(6_000));
  });

  it("has today's period after a change", () => {
    const { inputs } = measureHistory([life(0, 36_000), life(36_000, 4_200, [0, 300], 1_000)], {});
    expect(inputs).toMatchObject({ syncPeriodSeconds: near(300), objects: near(1_000) });
  });

  it("has no period once resyncs have ended", () => {
    expect(measureHistory([life(0, 14_400), life(14_400, 3_600, [])], {}).inputs.syncPeriodSeconds).toBeUndefined();
  });

  it.each([
    [620, []],
    [36_000, [expect.stringContaining("--sync-period is 10h, but the history shows a resync every 10m")]],
    [0, [expect.stringContaining("--sync-period is 0, but")]],
  ])("is compared with a period of %i s from a flag", (syncPeriodSeconds, notes) => {
    expect(measureHistory([life(0, 14_400)], { syncPeriodSeconds }).notes).toEqual(notes);
  });

  it("gives the load and its causes", () => {
    expect(recommend("orders", measureHistory([life(0, 14_400)], {})).load).toMatchObject({
      seconds: 3_600,
      utilization: 0.5,
      headroom: 0.5,
      largest: "resyncs",
      parts: [
        { causes: ["resyncs"], share: 0.833 },
        { causes: ["changes"], share: 0.167 },
      ],
    });
  });

  it.each([
    ["120 scrapes", [life(0, 3_570)], 600],
    ["Two sync periods", [life(0, 14_400)], 7_300],
    ["GenerationChangedPredicate", [life(0, 14_400, [])], 600],
    ["jumps 2 times per period", [life(0, 14_400, [0, 240])], 600],
    ["a full sync period", Array.from({ length: 20 }, (_, at) => life(at * 480, 480)), 600],
    ["Several processes", [life(0, 14_400), life(0, 14_400)], 600],
  ])("is not enough, and names %s", (expected, instances, syncPeriodSeconds) => {
    expect(measureHistory(instances, { syncPeriodSeconds, workers: 1 }).missing.map(describeMissing)).toEqual([
      expect.stringContaining(expected),
    ]);
  });
});
