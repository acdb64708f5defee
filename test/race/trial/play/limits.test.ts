import { expect, it } from "vitest";
import { scenarioFailed, slownessAfter } from "../../../../src/race/trial/play/limits.ts";

it.each([
  [0, 1],
  [5_000, 1],
  [10_000, 2],
  [20_000, 4],
  [60_000, 4],
])("after a start of %i ms, the time limits grow by the factor %i", (startMs, factor) => {
  expect(slownessAfter(startMs)).toBe(factor);
});

it.each([
  [{ text: "exited with 1" }, "exited with 1"],
  [undefined, "did not finish within 10m"],
])("a scenario with the end %j has failed because it %s", (end, text) => {
  expect(scenarioFailed({ end, log: () => ["bye"] })).toEqual({ kind: "scenario", text, log: ["bye"] });
});
