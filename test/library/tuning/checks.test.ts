import { expect, test } from "vitest";
import { findHiddenCause } from "../../../src/library/tuning/checks.ts";
import type { Plan } from "../../../src/library/tuning/remedy.ts";
import type { Situation } from "../../../src/library/tuning/situation.ts";

test.each([
  ["writes in every reconcile", 1, 1, null, true],
  ["writes in every second reconcile", 1, 0.5, null, false],
  ["reconciles no more often than leader election writes", 0.5, 0.5, null, false],
  ["gets another remedy", 1, 1, "change-period", false],
])("a controller that %s is suspected of a loop or not", (_, reconcilesPerSecond, writesPerSecond, remedy, is) => {
  const pressure = { reconcilesPerSecond, process: { writesPerSecond }, now: { isBusy: true } };
  const situation = { measurement: { pressure }, largest: { causes: ["changes"], name: null } } as unknown as Situation;
  expect(findHiddenCause(situation, { remedy, limit: null } as Plan) === "loop").toBe(is);
});
