import { expect, test } from "vitest";
import { followBusyType } from "../../monitor/lag/busy-type.ts";

test("a head table uses less than 2 MB after a day with 2,000 events per second, and still gives precise answers", () => {
  const { events, bytes, wrong, states } = followBusyType(24);
  expect(events).toBe(172_800_000);
  console.log(`${events} events: ${(bytes / 2 ** 20).toFixed(2)} MiB`);
  expect(bytes).toBeLessThan(2_000_000);
  expect(wrong).toEqual([]);
  expect(states).toBeGreaterThan(1_000);
});
