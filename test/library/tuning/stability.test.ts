// Plans from flags, follows the advice, and asks again.
import { expect, test } from "vitest";
import { seededRandom } from "../../../src/library/base/index.ts";
import { inputsFrom, recommend } from "../../../src/library/tuning/index.ts";
import { trials } from "../../trials.ts";

const ask = (values) =>
  recommend("orders", { inputs: inputsFrom("flag", { externalDrift: false, ...values }), missing: [] });
const INPUTS = {
  workers: "workers",
  "sync-period": "syncPeriodSeconds",
  "requeue-interval": "requeueAfterSeconds",
  "client-rate-limit": "kubeApiQps",
};

function followed(values, { changes }) {
  return { ...values, ...Object.fromEntries(changes.map(({ setting, to }) => [INPUTS[setting], to])) };
}

/** Without a current period, there is always one to set. */
const hasChange = ({ changes }) => changes.some(({ from }) => from !== null);

const BUDGET = {
  objects: 6_000,
  reconcileSeconds: 0.2,
  callBudgetPerSecond: 3_000 / 3_600,
  callBudgetWindowSeconds: 3_600,
};

test.each([
  ["an interval", { requeueAfterSeconds: 3_600 }],
  ["a period", { syncPeriodSeconds: 3_600 }],
])("%s leaves a margin below the call budget", (_, today) => {
  expect(ask({ ...BUDGET, ...today }).changes).toMatchObject([{ to: 3 * 3_600 }]);
});

test("an interval has no margin if --repair-within leaves none", () => {
  expect(ask({ ...BUDGET, requeueAfterSeconds: 3_600, repairWithinSeconds: 7_200 }).changes).toMatchObject([
    { to: 7_200 },
  ]);
});

test("an interval that just meets the budget needs no change", () => {
  expect(ask({ ...BUDGET, requeueAfterSeconds: 7_200 })).toMatchObject({ limit: null, goals: [{ result: "met" }] });
});

test("asked again with its own advice, tune is content", () => {
  const random = seededRandom(1);
  const pick = (...values) => values[Math.floor(random() * values.length)];
  const unstable = [];
  for (let trial = 0; trial < trials({ quick: 500, full: 20_000 }); trial += 1) {
    const values = {
      objects: pick(100, 1_000, 3_000, 6_000, 20_000),
      reconcileSeconds: pick(0.01, 0.2, 1),
      workers: pick(1, 2, 10),
      syncPeriodSeconds: pick(undefined, 60, 600, 3_600, 36_000),
      requeueAfterSeconds: pick(undefined, 30, 300, 3_600),
      callBudgetPerSecond: pick(undefined, 3_000 / 3_600, 5, 50),
      callBudgetWindowSeconds: 3_600,
      repairWithinSeconds: pick(undefined, undefined, 1_800, 7_200),
    };
    const advice = ask(values);
    const again = hasChange(advice) && ask(followed(values, advice));
    // Once there are enough workers, the period is rated as a separate question, and may turn out to be wasteful.
    const isSeparate = again && advice.remedy === "add-workers" && again.remedy === "change-period" && !again.limit;
    if (again && !isSeparate && (hasChange(again) || again.decision === "not-enough-data"))
      unstable.push(JSON.stringify([values, advice.apply, again.apply, again.missing]));
  }
  expect(unstable).toEqual([]);
});
