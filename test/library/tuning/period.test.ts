import { expect, test } from "vitest";
import { inputsFrom, recommend } from "../../../src/library/tuning/index.ts";

// In each case, no usual period is both safe and short enough for the repair.
test.each([
  ["whole minutes if those are safe", 900, 320, 240],
  ["whole seconds if a minute would be too short", 320, 122, 110],
])("the period is rounded down to %s", (_, objects, repairWithinSeconds, seconds) => {
  const inputs = inputsFrom("flag", { objects, repairWithinSeconds, reconcileSeconds: 0.1, syncPeriodSeconds: 3_600 });
  expect(recommend("orders", { inputs, missing: [] }).recommendedSeconds).toBe(seconds);
});

test("a period below a second isn't rounded down to 0, even if it needs more workers", () => {
  const inputs = inputsFrom("flag", { objects: 20, repairWithinSeconds: 0.55, reconcileSeconds: 0.1 });
  expect(recommend("orders", { inputs, missing: [] })).toMatchObject({ remedy: "add-workers", workers: 9 });
});
