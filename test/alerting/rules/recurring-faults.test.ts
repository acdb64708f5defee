// A fault that has ended raises no alert, unless it keeps coming back.
import { expect, it } from "vitest";
import { ruleFile } from "../../../src/alerting/index.ts";
import { firedAlerts, type Series } from "../evaluate.ts";
import { promtoolMissing } from "../promtool.ts";
import { series } from "../rule-case.ts";

const RECONCILES = "controller_runtime_reconcile_total";

/** Evaluates one group of rules, and returns the name and the program of each alert. */
function alertsOf(group: string, input: Series[], minutes: number): string[][] {
  const names = new Set(["stalewatch.programs", `stalewatch.${group}`]);
  const groups = ruleFile({ controllerOnly: true }).groups.filter(({ name }) => names.has(name));
  return firedAlerts({ groups }, input, minutes).map(({ labels }) => [labels["alertname"], labels["program"]]);
}

/** Most reconciles fail for the first quarter of each hour, until the given minute. */
function hourlyErrors(job: string, until: number): Series[] {
  const labels = { job, instance: job, controller: "runner" };
  const errors = series(RECONCILES, { ...labels, result: "error" }, 50, 0);
  const successes = series(RECONCILES, { ...labels, result: "success" }, 20, 20);
  return [{ ...errors, from: 1, until, isBreak: (minute) => minute % 60 >= 15 }, successes];
}

it.skipIf(promtoolMissing)("alerts about errors that return every hour", { timeout: 60_000 }, () => {
  const input = [...hourlyErrors("once", 60), ...hourlyErrors("hourly", 120)];
  expect(alertsOf("controllers", input, 100)).toEqual([["StalewatchReconcileErrors", "hourly"]]);
});

/** The queue is deep for five minutes, and then empty until its cycle begins again. */
function refillingQueue(job: string, cycleMinutes: number): Series[] {
  const labels = { job, instance: job, controller: "runner" };
  const depth = series("workqueue_depth", { ...labels, name: "runner" }, 100, 0);
  return [
    { ...depth, from: 1, until: 200, isBreak: (minute) => minute % cycleMinutes >= 5 },
    series("workqueue_work_duration_seconds_count", { ...labels, name: "runner" }, 20, 20),
    series(RECONCILES, { ...labels, result: "success" }, 20, 20),
  ];
}

it.skipIf(promtoolMissing)("alerts about a queue that is deep most of the time", { timeout: 120_000 }, () => {
  const input = [...refillingQueue("mostly", 9), ...refillingQueue("half", 12)];
  expect(alertsOf("controllers", input, 130)).toEqual([["StalewatchQueueNotDraining", "mostly"]]);
});

/** The only worker is always busy with a deep queue. Objects are added in three minutes out of four, until the given minute. */
function saturatedQueue(job: string, addsUntil: number): Series[] {
  const labels = { job, instance: job, controller: "runner" };
  const queue = { ...labels, name: "runner" };
  const adds = series("workqueue_adds_total", queue, 28, 0);
  return [
    { ...adds, from: 1, until: addsUntil, isBreak: (minute) => minute % 4 === 0 },
    series("workqueue_depth", queue, 100, 100),
    series("workqueue_work_duration_seconds_count", queue, 24, 24),
    series("workqueue_work_duration_seconds_sum", queue, 60, 60),
    series("controller_runtime_max_concurrent_reconciles", labels, 1, 1),
    series(RECONCILES, { ...labels, result: "success" }, 24, 24),
  ];
}

it.skipIf(promtoolMissing)("alerts about an overload whose objects arrive in waves", { timeout: 60_000 }, () => {
  const input = [...saturatedQueue("waves", 60), ...saturatedQueue("once", 6)];
  expect(alertsOf("controllers", input, 20)).toEqual([["StalewatchQueueNotDraining", "waves"]]);
});

it.skipIf(promtoolMissing)("doesn't add up two bulk changes to an overload", { timeout: 60_000 }, () => {
  const [adds, ...others] = saturatedQueue("twice", 10) as [Series, ...Series[]];
  const twice = { ...adds, value: 200, isBreak: (minute: number) => minute !== 1 && minute !== 8 };
  expect(alertsOf("controllers", [twice, ...others], 16)).toEqual([]);
});

/** Watches fail until the given minute, and the cache is stalled for one minute in twenty. */
function failingWatch(job: string, until: number): Series[] {
  const labels = { job, instance: job, name: job, resource: "pods" };
  const failures = series("stalewatch_watch_restarts_total", { ...labels, purpose: "cache", reason: "error" }, 2, 0);
  const states = { stalled: 1, ok: 0 };
  return [
    { ...failures, from: 1, until },
    series(RECONCILES, { job, instance: job, controller: "runner", result: "success" }, 20, 20),
    ...Object.entries(states).map(([state, value]) => ({
      ...series("stalewatch_own_cache_state", { ...labels, state }, value, 1 - value),
      from: 1,
      until,
      isBreak: (minute: number) => minute % 20 !== 5,
    })),
  ];
}

it.skipIf(promtoolMissing)("alerts about failing watches despite brief stalls", { timeout: 60_000 }, () => {
  const input = [...failingWatch("lasting", 60), ...failingWatch("ended", 8)];
  expect(alertsOf("watches", input, 50)).toEqual([["StalewatchWatchFailing", "lasting"]]);
});
