// Makes the capacity and the real work fit, with more workers, longer intervals or another sync period.
//
// Suppose that the work needs 40 workers, and there are two. Normally we recommend more, but only 17 for now if the
// controller is overloaded and more have never been tried. If an earlier increase didn't help, or the calls would
// exceed the user's budget, we recommend less work instead.
import { callsOf, findCallRate, findOverspending } from "./calls.ts";
import { type Demand, estimateDemand, type Need, estimateNeed } from "./demand.ts";
import { planIntervals } from "./interval-plan.ts";
import { isOf } from "./ledger.ts";
import type { Limit } from "./limit.ts";
import { demandAt, withMargin } from "./model.ts";
import { isTooShort } from "./period.ts";
import type { Plan, Sizing } from "./remedy.ts";
import type { Situation } from "./situation.ts";

export function planPeriod({ period }: Situation): Plan {
  if (!period) return { remedy: null, limit: null };
  const remedy = period.seconds === period.today || period.isLeftAlone ? null : "change-period";
  return { remedy, limit: isTooShort(period) ? "period" : null, periodSeconds: period.seconds };
}

/** `need` defaults to what the steady load requires. */
export function planCapacity(situation: Situation, need: Need | undefined = estimateNeed(situation)): Plan {
  const { measurement, period, values, largest, workers } = situation;
  const qps = period && !period.range ? demandAt(period.values, period.seconds).qps : undefined;
  const sizing = need && sizeWorkers(situation, need, qps);
  const demand = estimateDemand(situation, values.syncPeriodSeconds);
  if (exceedsBudget(situation)) return planLessWork("call-budget", situation, demand, sizing);
  if (!sizing) return planPeriod(situation);
  const periodSeconds = periodWith(sizing, situation);
  if (qps !== undefined) return { remedy: "add-workers", limit: "rate-limiter", sizing, qps, periodSeconds };
  if (measurement.workerIncrease?.hasHelped === false) return planLessWork("external", situation, demand);
  if (sizing.bound === "budget" && sizing.workers === workers) return planLessWork("call-budget", situation, demand);
  const intervals = planIntervals(situation, demand, workers);
  if (intervals && !period && isOf(largest, "resyncs")) return planLessWork("period", situation, demand);
  return { remedy: "add-workers", limit: "workers", sizing, periodSeconds, intervals };
}

/** A period that is rated already takes the budget into account, so a longer one is the remedy for the calls that are measured. */
function exceedsBudget(situation: Situation): boolean {
  const { period, values, measurement } = situation;
  // If the period is unknown, the calls that we report have no resyncs either.
  const advised = estimateDemand(
    situation,
    values.syncPeriodSeconds && period?.range ? period.seconds : values.syncPeriodSeconds,
  );
  if (advised && callsOf(advised.periodic, values) > (values.callBudgetPerSecond ?? Infinity)) return true;
  const getsLonger = period?.range !== undefined && period.seconds > (period.today ?? Infinity);
  return measurement.load !== undefined && !getsLonger && findOverspending(situation) === "average";
}

/** A shorter period is safe only with all the workers that it needs. */
function periodWith({ bound }: Sizing, { period }: Situation): number | undefined {
  const isNew = period && !period.range && !period.isLeftAlone && period.seconds !== period.today;
  return isNew && bound === undefined ? period.seconds : undefined;
}

/** Plans longer intervals. If those alone aren't enough, it also includes the workers from `sizing`. */
function planLessWork(limit: Limit, situation: Situation, demand: Demand | undefined, sizing?: Sizing): Plan {
  const alone = planIntervals(situation, demand, situation.workers);
  const intervals = alone ?? (sizing && planIntervals(situation, demand, sizing.workers));
  if (!intervals) return { remedy: "raise-limit", limit };
  const periodSeconds = intervals.changes.find(({ today }) => today.cause === "resyncs")?.seconds;
  return { remedy: "lengthen-interval", limit, intervals, periodSeconds, sizing: alone ? undefined : sizing };
}

/**
 * Until more workers are known to help, one step may multiply them by `STEP_FACTOR` or add `STEP_WORKERS`, whichever
 * gives more.
 */
const STEP_FACTOR = 5;
const STEP_WORKERS = 15;

function sizeWorkers(situation: Situation, need: Need, qps?: number): Sizing {
  const { measurement, workers: today } = situation;
  const needed = Math.max(withMargin(need.busyWorkers), qps === undefined ? today + 1 : today);
  // A burst says little about how that many workers would get along.
  const isUntried = need.basis === "wait" || (measurement.pressure?.isOverloaded && !measurement.workerIncrease);
  const step = isUntried ? Math.max(STEP_FACTOR * today, today + STEP_WORKERS) : Infinity;
  const bounds = [
    findWorkerLimit(situation),
    { count: step, bound: "step" as const },
    { count: affordableWorkers(situation, need), bound: "budget" as const },
  ];
  const tightest = bounds.reduce((least, one) => (one.count < least.count ? one : least));
  const workers = Math.max(today, Math.min(needed, tightest.count));
  return { ...need, needed, workers, bound: workers === needed ? undefined : tightest.bound };
}

/** While keys wait, the calls grow with the workers. That doesn't apply to periodic work, whose calls are known and checked separately. */
function affordableWorkers(situation: Situation, { basis }: Need): number {
  const { values, workers, measurement } = situation;
  const isKnown = basis === "period" || basis === "counted" || basis === "measured" || basis === "slow";
  const rate = isKnown || !measurement.load ? undefined : findCallRate(situation);
  if (!rate || values.callBudgetPerSecond === undefined) return Infinity;
  // A burst makes the same calls sooner, which doesn't matter to a quota that is stated for a longer time.
  const fitsWindow = basis === "wait" && rate.windowPerSecond < rate.peakPerSecond / 2;
  return fitsWindow ? Infinity : Math.floor((workers * values.callBudgetPerSecond) / rate.windowPerSecond);
}

/** An object is reconciled by one worker at a time, so workers beyond the number of objects would stay idle. */
export function findWorkerLimit(situation: Situation): { count: number; bound: "objects" | "setting" } {
  const { measurement, values, settings, workers } = situation;
  const { pressure, exportedObjects, workerIncrease } = measurement;
  const known = values.objects ?? exportedObjects;
  // With a worker for each object that is queued or running, nothing would wait.
  const queued = pressure?.isOverloaded ? Math.round(pressure.depth) + (known ? 0 : workers) : 0;
  // In Crossplane, the same number also limits the reconciles per second.
  const objects = values.workersLimitRate ? Infinity : Math.max(known ?? 0, queued) || Infinity;
  const settable = workerIncrease?.hasHelped === false ? 0 : (settings.mostWorkers?.count ?? Infinity);
  return objects < settable ? { count: objects, bound: "objects" } : { count: settable, bound: "setting" };
}
