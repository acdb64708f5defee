// A burst of errors that has ended raises no alert, unless it keeps coming back.
import { expect, it } from "vitest";
import { ruleFile } from "../../../src/monitor/mixin/index.ts";
import { firedAlerts, type Series } from "./evaluate.ts";
import { promtoolMissing } from "./promtool.ts";
import { series } from "./rule-case.ts";

const RECONCILES = "controller_runtime_reconcile_total";

/** Most reconciles fail for the first quarter of each hour, until the given minute. */
function hourlyErrors(job: string, until: number): Series[] {
  const labels = { job, instance: job, controller: "runner" };
  const errors = series(RECONCILES, { ...labels, result: "error" }, 50, 0);
  const successes = series(RECONCILES, { ...labels, result: "success" }, 20, 20);
  return [{ ...errors, from: 1, until, isBreak: (minute) => minute % 60 >= 15 }, successes];
}

it.skipIf(promtoolMissing)("alerts about errors that return every hour", { timeout: 60_000 }, () => {
  const groups = ruleFile({ controllerOnly: true }).groups.filter(({ name }) => /programs|controllers/.test(name));
  const fired = firedAlerts({ groups }, [...hourlyErrors("once", 60), ...hourlyErrors("hourly", 120)], 100);
  expect(fired.map(({ labels }) => [labels["alertname"], labels["program"]])).toEqual([
    ["StalewatchReconcileErrors", "hourly"],
  ]);
});
