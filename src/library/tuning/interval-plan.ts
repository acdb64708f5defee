// Finds longer intervals with which today's workers would be enough. For example, if requeues every 30 s need twelve
// workers and there are four, it tries the next usual interval, and the next, until the work fits. It never lengthens
// an interval beyond what the user needs for repairs.
import { callsOf, findCallRate } from "./calls.ts";
import { busyWorkersOf, type Demand, type Periodic, rateOf, workersFor } from "./demand.ts";
import type { Measurement, Values } from "./inputs.ts";
import type { Settings } from "./known-controllers.ts";
import { sumOf } from "./ledger.ts";
import { MAX_LOAD, SHORTEST_SHARE } from "./model.ts";
import { DAY, ratePeriod, repairLimitSeconds } from "./period.ts";
import { USUAL_PERIODS } from "./periods.ts";
import type { Situation } from "./situation.ts";

export interface IntervalPlan {
  readonly changes: readonly { readonly today: Periodic; readonly seconds: number }[];
  /** The forecast. */
  readonly workers: number;
  readonly busyWorkers: number;
  readonly callsPerSecond: number;
}

/** The intervals with which these workers and the budget suffice. Undefined if there are none, or if today's do. */
export function planIntervals(
  situation: Situation,
  demand: Demand | undefined,
  workers: number,
  margin: number = CALL_ERROR,
): IntervalPlan | undefined {
  const { measurement, values, settings } = situation;
  const { repairWithinSeconds = Infinity } = values;
  // If nothing repairs in time today, longer intervals do not either.
  if (!demand?.periodic.some(({ seconds }) => seconds <= repairWithinSeconds)) return undefined;
  const { workersLimitRate, changesPerSecond = 0 } = values;
  const longestOf = (one: Periodic): number => longestSeconds(one, values, settings);
  const limits: readonly (readonly [(one: Periodic) => number, number])[] = [
    [(one) => callsOf([one], values), budgetForIntervals(situation, demand, margin)],
    [rateOf, workersLimitRate ? MAX_LOAD * workers - changesPerSecond : Infinity],
    [rateOf, estimateCeiling(measurement)],
    [
      (one) => workersFor(one) / (one.cause === "resyncs" ? SHORTEST_SHARE : 1),
      MAX_LOAD * workers - demand.otherWorkers,
    ],
  ];
  let periodic: readonly Periodic[] | undefined = demand.periodic;
  const reserve = margin > 0 ? unknownResyncs(values) : [];
  for (const [costOf, available] of limits)
    periodic &&= lengthenUntilFits(periodic, costOf, available - sumOf(reserve, costOf), longestOf);
  // --repair-within may leave no room for the margin.
  if (!periodic && margin > 0) return planIntervals(situation, demand, workers, 0);
  if (!periodic || periodic === demand.periodic) return undefined;
  periodic = withRatedPeriod(periodic, demand, situation, workers);
  const changes = periodic.flatMap((one, at) => {
    const today = demand.periodic[at];
    return today && today !== one ? { today, seconds: one.seconds } : [];
  });
  const busyWorkers = busyWorkersOf({ ...demand, periodic });
  return { changes, workers, busyWorkers, callsPerSecond: callsOf(periodic, values) };
}

/** If the period is unknown, a plan leaves room for the longest one. */
function unknownResyncs({
  objects = 0,
  reconcileSeconds = 0,
  syncPeriodSeconds,
}: Partial<Values>): readonly Periodic[] {
  return syncPeriodSeconds === undefined
    ? [{ cause: "resyncs", name: null, seconds: DAY, objects, reconcileSeconds }]
    : [];
}

/** A period that changes anyway gets the length that the next run would recommend, so that one change is enough. */
function withRatedPeriod(
  plan: readonly Periodic[],
  demand: Demand,
  { period }: Situation,
  workers: number,
): readonly Periodic[] {
  const resyncs = plan.find((one) => one.cause === "resyncs" && !demand.periodic.includes(one));
  if (!period || !resyncs) return plan;
  const requeue = period.values.requeueAfterSeconds && plan.find(({ cause }) => cause === "requeues");
  const values = { ...period.values, workers, syncPeriodSeconds: resyncs.seconds };
  const { seconds } = ratePeriod(
    { ...values, ...(requeue && { requeueAfterSeconds: requeue.seconds }) },
    {},
    MAX_LOAD,
    false,
  );
  return plan.with(plan.indexOf(resyncs), { ...resyncs, seconds: Math.max(seconds, resyncs.seconds) });
}

/**
 * Lengthens whatever costs most, one usual value at a time, until all together cost no more than `available`. Keeps the order.
 * Undefined if that is impossible within `longestOf`.
 */
function lengthenUntilFits(
  periodic: readonly Periodic[],
  costOf: (one: Periodic) => number,
  available: number,
  longestOf: (one: Periodic) => number,
): readonly Periodic[] | undefined {
  let plan = periodic;
  while (sumOf(plan, costOf) > available) {
    const [costliest] = plan.filter((one) => one.seconds < longestOf(one)).toSorted((a, b) => costOf(b) - costOf(a));
    if (!costliest) return undefined;
    const next = USUAL_PERIODS.find((usual) => usual > costliest.seconds) ?? Infinity;
    plan = plan.with(plan.indexOf(costliest), { ...costliest, seconds: Math.min(next, longestOf(costliest)) });
  }
  return plan;
}

/** The measured and the modeled calls both vary by about this share. */
const CALL_ERROR = 0.1;

/**
 * What is left of the budget after the measured calls that no interval explains, such as those of changes. Without a
 * margin, each recommendation would lengthen the interval a little more.
 */
function budgetForIntervals(situation: Situation, { periodic }: Demand, margin: number): number {
  const { callBudgetPerSecond: budget = Infinity } = situation.values;
  const measured = situation.measurement.load ? (findCallRate(situation)?.perSecond ?? 0) : 0;
  const other = measured - callsOf(periodic, situation.values);
  if (other <= CALL_ERROR * measured) return (1 - margin) * budget;
  // Below the margin, it no longer matters.
  return other < budget ? Math.max((1 - CALL_ERROR) * budget - other, CALL_ERROR * budget) : 0;
}

/**
 * Returns how many periodic reconciles per second fit through a limit elsewhere, which we know of because more workers
 * didn't help. The best throughput so far is our only measure of it, so we stay a little below that.
 */
function estimateCeiling({ workerIncrease }: Measurement): number {
  if (workerIncrease?.hasHelped !== false) return Infinity;
  return 0.85 * Math.max(workerIncrease.before.reconcilesPerSecond, workerIncrease.after.reconcilesPerSecond);
}

/** What repairs in time today must still do so. Resyncs need not, if requeues of all objects do. */
function longestSeconds({ cause, seconds }: Periodic, values: Partial<Values>, { period }: Settings): number {
  const { repairWithinSeconds, externalDrift } = values;
  if (cause === "resyncs" && !period) return seconds;
  if (repairWithinSeconds === undefined) return cause === "resyncs" && externalDrift ? seconds : DAY;
  if (seconds > repairWithinSeconds) return DAY;
  return cause === "resyncs" ? Math.min(DAY, Math.floor(repairLimitSeconds(values))) : repairWithinSeconds;
}
