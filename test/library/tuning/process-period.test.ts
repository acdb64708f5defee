import { expect, it } from "vitest";
import {
  assess,
  inputsFrom,
  type ProcessRecommendation,
  type Values,
  withProcessPeriod,
} from "../../../src/library/tuning/index.ts";

/** The recommendations for a controller whose resync takes 100 s of its period of 60 s, and for a light one. */
function adviceFor(light: Partial<Values>, heavy: Partial<Values> = {}): ProcessRecommendation[] {
  const process = Object.entries({ heavy: { objects: 100, ...heavy }, light }).map(([name, values]) => {
    const inputs = inputsFrom("flag", {
      objects: 1,
      reconcileSeconds: 1,
      syncPeriodSeconds: 60,
      resync: "spread",
      ...values,
    });
    return assess(name, { inputs, missing: [] });
  });
  return process.map((member) => withProcessPeriod(member, process));
}

it("gives all the longest period that one needs, and names that one", () => {
  const [heavy, light] = adviceFor({});
  expect(light).toMatchObject({
    decision: "change",
    recommendedSeconds: 600,
    apply: heavy?.apply,
    periodDecidedBy: "heavy",
  });
});

it("leaves a controller with a period of its own alone", () => {
  expect(adviceFor({ syncPeriodSeconds: 61 })).toMatchObject([{ recommendedSeconds: 600 }, { decision: "keep" }]);
});

it("stops at the upper limit of a neighbor", () => {
  expect(adviceFor({ repairWithinSeconds: 400 })).toMatchObject([
    { recommendedSeconds: 300, periodDecidedBy: "light" },
    { recommendedSeconds: 300 },
  ]);
});

it.each([1, 0])("advises workers if a neighbor with %i objects allows no safe period", (objects) => {
  const [heavy] = adviceFor({ externalDrift: true, objects });
  expect(heavy).toMatchObject({ decision: "add-workers", workers: 3, recommendedSeconds: null });
  expect(heavy?.reasons[0]).toMatch(/light allows at most 1m.*--repair-within/);
});

it("takes the period that comes with more workers", () => {
  const lines = adviceFor({ repairWithinSeconds: 50 }, { repairWithinSeconds: 50 }).map(({ apply }) => apply);
  expect(lines.join("\n").match(/syncPeriod: \S+/g)).toEqual(['syncPeriod: "45s"', 'syncPeriod: "45s"']);
});
