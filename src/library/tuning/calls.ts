// Works out how many calls a controller makes, and how many it would make with another period or interval. For example,
// 1,000 objects that each make three cloud API calls every minute use 50 calls per second, which we compare with the
// user's `--call-budget`.
import type { CallCost, Calls } from "./report.ts";
import { type Periodic, periodicWork, rateOf } from "./demand.ts";
import { budgetedCalls, type Values } from "./inputs.ts";
import { sumOf } from "./ledger.ts";
import { amount } from "./limit.ts";
import type { CallCounter } from "./outcomes.ts";
import { cancelsRequeues } from "./period.ts";
import type { Situation } from "./situation.ts";

/** The calls that count against --call-budget. */
export interface CallRate {
  readonly basis: Calls["basis"];
  readonly perSecond: number;
  readonly peakPerSecond: number;
  /** The highest mean over the time in which the budget is stated, such as an hour. */
  readonly windowPerSecond: number;
}

/** Undefined if nothing counts the calls that a budget is about, and the user hasn't given their number. */
export function findCallRate(situation: Situation): CallRate | undefined {
  const { measurement, inputs, values, settings } = situation;
  const { calls, load } = measurement;
  const { callsPerReconcile = 0, callBudgetWindowSeconds: window = 1 } = values;
  const isGiven = inputs.callsPerReconcile?.origin === "flag";
  if (!load) return isGiven || values.callBudgetPerSecond ? planCallRate(situation, window) : undefined;
  if (!calls) return undefined;
  if (calls.cloud || !isGiven) {
    const counter = budgetedCalls(measurement, values);
    const basis = calls.cloud ? "measured" : "api-server";
    return counter && { basis, ...summarize(counter.counts, calls.stepSeconds, window) };
  }
  // Crossplane counts a reconcile that its limiter turns away, and external-secrets one that only follows a status write.
  const most = values.workersLimitRate && load.workers ? load.workers * calls.stepSeconds : Infinity;
  const share = settings.reconcilesTwice ? 0.5 : 1;
  const counts = calls.reconciles.map((count) => Math.min(count * share, most) * callsPerReconcile);
  return { basis: "given", ...summarize(counts, calls.stepSeconds, window) };
}

function summarize(counts: readonly number[], stepSeconds: number, windowSeconds = 1): Omit<CallRate, "basis"> {
  const highestMean = (length: number): number => {
    const sums = counts.slice(length - 1).map((_, at) => sumOf(counts.slice(at, at + length), (count) => count));
    return Math.max(...sums) / (length * stepSeconds);
  };
  return {
    perSecond: highestMean(counts.length),
    peakPerSecond: highestMean(1),
    windowPerSecond: highestMean(Math.min(counts.length, Math.ceil(windowSeconds / stepSeconds))),
  };
}

/**
 * Estimates the call rate from flags alone. The peak comes from a batch resync, which keeps every worker calling until
 * it ends.
 */
function planCallRate(situation: Situation, windowSeconds: number): CallRate | undefined {
  const { values, workers } = situation;
  const periodic = periodicWork(situation, values.syncPeriodSeconds);
  if (periodic.length === 0) return undefined;
  const perSecond = callsOf(periodic, values);
  const resync = values.resync === "batch" ? periodic.find(({ cause }) => cause === "resyncs") : undefined;
  const calls = values.callsPerReconcile ?? 0;
  const flatOut = resync ? (calls * Math.min(workers, resync.objects)) / resync.reconcileSeconds : 0;
  const inWindow = Math.min(flatOut, (calls * (resync?.objects ?? 0)) / windowSeconds);
  return {
    basis: "planned",
    perSecond,
    peakPerSecond: Math.max(perSecond, flatOut),
    windowPerSecond: Math.max(perSecond, inWindow),
  };
}

/** Says whether the average exceeds the budget, or only the peak. Undefined if neither does, or if that isn't known. */
export function findOverspending(situation: Situation): "average" | "peak" | undefined {
  const { callBudgetPerSecond: budget } = situation.values;
  const rate = budget === undefined ? undefined : findCallRate(situation);
  if (!rate || budget === undefined) return undefined;
  if (rate.perSecond > budget) return "average";
  return rate.windowPerSecond > budget ? "peak" : undefined;
}

/** Evenly spread calls vary by less than this factor between scrapes. */
const WAVE_FACTOR = 1.5;

/** Whether requeues come in waves. Objects that share one interval stay in step from the first list onward. */
export function requeuesInStep(situation: Situation): boolean {
  const rate = findCallRate(situation);
  const { requeueShare = 0 } = situation.measurement.pressure ?? {};
  return rate !== undefined && requeueShare >= 0.5 && rate.peakPerSecond > WAVE_FACTOR * rate.perSecond;
}

/** Reports the calls that a budget is about, or else those to the API server. `advised` has the lengths that the plan proposes. */
export function reportCalls(situation: Situation, advised: (work: Periodic) => number | undefined): Calls | null {
  const { calls } = situation.measurement;
  const apiServer = calls?.apiServer && summarize(calls.apiServer.counts, calls.stepSeconds);
  const budgeted = findCallRate(situation);
  const rate = budgeted ?? (apiServer && { basis: "api-server" as const, ...apiServer });
  if (!rate) return null;
  const counter = counterOf(situation, rate);
  const perReconcile = counter ? counter.perReconcile : situation.values.callsPerReconcile;
  const isPriced = rate.basis !== "api-server" || (budgeted && situation.values.callBudgetPerSecond);
  return {
    basis: rate.basis,
    source: counter?.source ?? null,
    seconds: measuredSeconds(situation),
    perSecond: amount(rate.perSecond),
    peakPerSecond: amount(rate.peakPerSecond),
    perHour: amount(3_600 * rate.perSecond),
    perReconcile: perReconcile === undefined ? null : amount(perReconcile),
    costs: perReconcile && isPriced ? priceIntervals(situation, perReconcile, advised) : [],
    apiServerPerSecond: apiServer ? amount(apiServer.perSecond) : null,
  };
}

function counterOf({ measurement: { calls } }: Situation, { basis }: CallRate): CallCounter | undefined {
  return basis === "api-server" ? calls?.apiServer : calls?.cloud;
}

function measuredSeconds({ measurement: { calls } }: Situation): number | null {
  return calls ? calls.reconciles.length * calls.stepSeconds : null;
}

function priceIntervals(
  situation: Situation,
  perReconcile: number,
  advised: (work: Periodic) => number | undefined,
): readonly CallCost[] {
  const known = periodicWork(situation, situation.values.syncPeriodSeconds).filter(({ isDerived }) => !isDerived);
  return known.map((work) => {
    const { cause, name, seconds, objects } = work;
    const perHourAt = (length: number): number => amount((3_600 * objects * perReconcile) / length);
    const lengths = [...new Set([seconds / 2, 2 * seconds, advised(work) ?? seconds])].filter((one) => one !== seconds);
    const alternatives = lengths.toSorted((a, b) => a - b).map((one) => ({ seconds: one, perHour: perHourAt(one) }));
    return { cause, name, seconds, perHour: perHourAt(seconds), alternatives };
  });
}

export function callsOf(periodic: readonly Periodic[], values: Partial<Values>): number {
  const areCanceled = periodic.some(({ cause, seconds }) => cause === "resyncs" && cancelsRequeues(values, seconds));
  // A named interval is measured, and counts only as far as it fires.
  const firing = periodic.filter(({ cause, name }) => !areCanceled || cause === "resyncs" || name !== null);
  return (values.callsPerReconcile ?? 0) * sumOf(firing, rateOf);
}
