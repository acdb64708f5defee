import { expect, test } from "vitest";
import { trials } from "../../trials.ts";
import { compare, summaryOf } from "./comparison.ts";

test("the model agrees with a simulation of the real queue, and recognizes every overload", () => {
  const { draining, accurate, cautious, overloaded, recognized } = summaryOf(
    compare(trials({ quick: 40, full: 200 }), 1),
  );
  expect(accurate / draining).toBeGreaterThanOrEqual(0.95);
  expect(cautious / draining).toBeLessThan(0.2);
  expect(overloaded).toBeGreaterThan(5);
  expect(recognized).toBe(overloaded);
});
