import { expect, test } from "vitest";
import { systemClock, TimeSlices } from "../../../src/library/base/index.ts";

test.each([
  [0, 0],
  [1, 2],
  [10, 8],
])("eight steps of %i ms give the event loop %i turns", async (stepMs, expected) => {
  let now = 0;
  const slices = new TimeSlices({ ...systemClock, monotonic: () => now });
  let turns = 0;
  for (let step = 0; step < 8; step += 1) {
    now += stepMs;
    const turn = setImmediate(() => (turns += 1));
    await slices.yieldIfOver();
    clearImmediate(turn);
  }
  expect(turns).toBe(expected);
});
