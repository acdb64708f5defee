// Finds the interval of `RequeueAfter` in plain controller-runtime. Objects that were reconciled together are requeued together, so the adds
// repeat (echo) the requests for a requeue after that interval. A round is one such interval.
import { intervalOf, type LifeSteps, MIN_BATCH, quantile, type QueueStep, total } from "./steps.ts";

export interface RequeuePattern {
  readonly seconds: number;
  /** Whether nearly every successful reconcile requests a requeue. */
  readonly coversAll: boolean;
  /** Adds in one round, without the steady ones. */
  readonly keys: number;
  /** Per step, the adds that came one interval after a request, without the steady ones. */
  readonly echoes: ReadonlyMap<QueueStep, number>;
}

/** Limits the work, which is quadratic in the steps. */
const MAX_STEPS = 2_000;
/** The shortest interval that scrapes can show, in steps. */
const MIN_LAG = 3;
const MIN_ROUNDS = 3;
const MIN_CORRELATION = 0.5;

/** Returns undefined if the adds are evenly spread or have no common interval. `addsOf` counts those that can be requeues. */
export function findRequeues(
  lives: readonly LifeSteps[],
  addsOf: (step: QueueStep) => number,
): RequeuePattern | undefined {
  const steps = onOneGrid(lives);
  const seen = steps.filter((step) => step !== undefined);
  if (total(seen, "requestedRequeues") < MIN_ROUNDS * MIN_BATCH) return undefined;
  const requests = steps.map((step) => step?.requestedRequeues ?? 0);
  const adds = steps.map((step) => (step ? addsOf(step) : 0));
  const lag = lagOf(requests, adds);
  if (lag === undefined) return undefined;

  const whole = Math.round(lag);
  const steady = quantile(seen.map(addsOf), 0.25);
  const echoes = adds.map((count, at) => {
    const requested = at <= whole ? Infinity : sum(requests.slice(at - whole - 1, at - whole + 2));
    return Math.min(Math.max(0, count - steady), requested);
  });
  // While reconciles fail, there are no rounds.
  const rounds = echoes.slice(whole).map((_, at) => sum(echoes.slice(at, at + whole)));
  const seconds = lag * intervalOf(seen);
  const unit = seconds > 600 ? 60 : 1;
  const coversAll = total(seen, "requestedRequeues") >= 0.9 * (total(seen, "reconciles") - total(seen, "errors"));
  const keys = quantile(
    rounds.filter((round) => round > 0),
    0.5,
  );
  // A round has at least the keys that usually wait. A queue that stands has the pace of its workers, and not that of an interval.
  const depths = seen.map(({ depth }) => depth);
  if (keys < quantile(depths, 0.75) || quantile(depths, 0.1) > 0) return undefined;
  return {
    seconds: Math.round(seconds / unit) * unit,
    coversAll,
    keys,
    echoes: new Map(steps.flatMap((step, at) => (step ? [[step, echoes[at] ?? 0] as const] : []))),
  };
}

/** The latest steps, with undefined for each that is missing. */
function onOneGrid(lives: readonly LifeSteps[]): readonly (QueueStep | undefined)[] {
  const steps = lives.flat().toSorted((a, b) => a.atSeconds - b.atSeconds);
  const [interval, end] = [intervalOf(steps), steps.at(-1)?.atSeconds ?? 0];
  const byAge = new Map(steps.slice(-MAX_STEPS).map((step) => [Math.round((end - step.atSeconds) / interval), step]));
  const length = Math.min(MAX_STEPS, Math.max(-1, ...byAge.keys()) + 1);
  return Array.from({ length }, (_, at) => byAge.get(length - 1 - at));
}

/** The first delay, in steps, at which `effects` clearly follow `causes`. Its multiples do so too. */
function lagOf(causes: readonly number[], effects: readonly number[]): number | undefined {
  const [before, after] = [smoothed(causes), smoothed(effects)];
  const fits = Array.from({ length: Math.floor(causes.length / MIN_ROUNDS) + 2 }, (_, lag) =>
    correlation(before.slice(0, before.length - lag), after.slice(lag)),
  );
  const least = Math.max(MIN_CORRELATION, 0.7 * Math.max(...fits.slice(MIN_LAG)));
  let lowest = Infinity;
  for (const [lag, fit] of fits.entries()) {
    lowest = Math.min(lowest, fit);
    const [left = 1, right = 1] = [fits[lag - 1], fits[lag + 1]];
    // A load that only rises or falls fits at every delay.
    const isPeak = fit > left && fit >= right && fit - lowest >= MIN_CORRELATION;
    // The top of a parabola through the three lies between two scrapes.
    if (lag >= MIN_LAG && fit >= least && isPeak) return lag + (right - left) / (2 * (2 * fit - left - right));
  }
  return undefined;
}

/** A scrape may fall into the middle of a wave, and one large burst must not outweigh many waves. */
function smoothed(counts: readonly number[]): readonly number[] {
  return counts.map((count, at) => Math.sqrt(count + (counts[at - 1] ?? count)));
}

function correlation(a: readonly number[], b: readonly number[]): number {
  const [meanA, meanB] = [sum(a) / a.length, sum(b) / b.length];
  let [both, squaresA, squaresB] = [0, 0, 0];
  for (let at = 0; at < a.length; at += 1) {
    const x = (a[at] ?? 0) - meanA;
    const y = (b[at] ?? 0) - meanB;
    both += x * y;
    squaresA += x * x;
    squaresB += y * y;
  }
  return both / Math.sqrt(squaresA * squaresB) || 0;
}

function sum(values: readonly number[]): number {
  return values.reduce((all, value) => all + value, 0);
}
