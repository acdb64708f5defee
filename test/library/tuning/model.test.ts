import { expect, test } from "vitest";
import { predict, predictOrSimulate, type Workload } from "../../../src/library/tuning/index.ts";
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

test("a simulation decides if there are few objects per worker", () => {
  const workload: Workload = {
    objects: 11,
    workers: 10,
    reconcileSeconds: 10,
    changeSeconds: 10,
    changesPerSecond: 0,
    errorShare: 0,
    resync: "batch",
    priorityQueue: true,
  };
  // The last object waits for the fastest of ten reconciles, which takes much more than a tenth of one.
  expect(predict(workload, 600).drainSeconds).toBeCloseTo(1);
  expect(predictOrSimulate(workload, 600).drainSeconds).toBeGreaterThan(3);
  const many = { ...workload, objects: 110 };
  expect(predictOrSimulate(many, 600)).toEqual(predict(many, 600));
});
