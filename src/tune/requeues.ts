// Infers the `RequeueAfter` interval of a plain controller-runtime controller, which doesn't export it.
//
// Suppose that 300 objects are reconciled at startup, and each asks for a requeue after five minutes. They come back
// together, so the adds echo the requeue requests five minutes later, and again in every later round. We find that lag
// by correlating the two series. Once requeues are evenly spread, there's no echo to find.
import { intervalOf, type LifeSteps, MIN_BATCH, quantile, type QueueStep, total } from "./steps.ts";

export interface RequeuePattern {
  readonly seconds: number;
  /** Whether nearly every successful reconcile requests a requeue. */
  readonly coversAll: boolean;
  /** The median adds per round, not counting the steady background. */
  readonly keys: number;
  /** For each step, the adds above the steady background that came one interval after a request. */
  readonly echoes: ReadonlyMap<QueueStep, number>;
}

/** Limits the work, which is quadratic in the steps. */
const MAX_STEPS = 2_000;
/** The shortest interval that scrapes can show, in steps. */
const MIN_LAG = 3;
/** The history must cover this many intervals. */
const MIN_ROUNDS = 3;
/** How well the adds must correlate with the requests, and how far a peak must rise above the lowest fit before it. */
const MIN_CORRELATION = 0.5;

/**
 * Returns undefined if the adds are evenly spread, or have no common interval. `addsOf` counts the adds that could be
 * requeues.
 */
export function findRequeues(
  lives: readonly LifeSteps[],
  addsOf: (step: QueueStep) => number,
): RequeuePattern | undefined {
  const steps = onOneGrid(lives);
  const seen = steps.filter((step) => step !== undefined);
  if (total(seen, "requestedRequeues") < MIN_ROUNDS * MIN_BATCH) return undefined;
  const requests = steps.map((step) => step?.requestedRequeues ?? 0);
  const adds = steps.map((step) => (step ? addsOf(step) : 0));
  const lag = findLag(requests, adds);
  if (lag === undefined) return undefined;

  const whole = Math.round(lag);
  const steady = quantile(seen.map(addsOf), 0.25);
  const echoes = adds.map((count, at) => {
    const requested = at <= whole ? Infinity : sum(requests.slice(at - whole - 1, at - whole + 2));
    return Math.min(Math.max(0, count - steady), requested);
  });
  // Reconciles that fail don't requeue, so empty rounds are left out below.
  const rounds = echoes.slice(whole).map((_, at) => sum(echoes.slice(at, at + whole)));
  const seconds = lag * intervalOf(seen);
  const unit = seconds > 600 ? 60 : 1;
  const coversAll = total(seen, "requestedRequeues") >= 0.9 * (total(seen, "reconciles") - total(seen, "errors"));
  const keys = quantile(
    rounds.filter((round) => round > 0),
    0.5,
  );
  // Reject a round that's smaller than the usual backlog, and a queue that never empties. Such a queue cycles at its
  // workers' pace, which only looks like an interval.
  const depths = seen.map(({ depth }) => depth);
  if (keys < quantile(depths, 0.75) || quantile(depths, 0.1) > 0) return undefined;
  return {
    seconds: Math.round(seconds / unit) * unit,
    coversAll,
    keys,
    echoes: new Map(steps.flatMap((step, at) => (step ? [[step, echoes[at] ?? 0] as const] : []))),
  };
}

/** Lays out the latest steps of all lives on one time grid, with undefined where a scrape is missing. */
function onOneGrid(lives: readonly LifeSteps[]): readonly (QueueStep | undefined)[] {
  const steps = lives.flat().toSorted((a, b) => a.atSeconds - b.atSeconds);
  const [interval, end] = [intervalOf(steps), steps.at(-1)?.atSeconds ?? 0];
  const byAge = new Map(steps.slice(-MAX_STEPS).map((step) => [Math.round((end - step.atSeconds) / interval), step]));
  const length = Math.min(MAX_STEPS, Math.max(-1, ...byAge.keys()) + 1);
  return Array.from({ length }, (_, at) => byAge.get(length - 1 - at));
}

/**
 * Returns the smallest lag, in steps, at which `effects` clearly follow `causes`. The best fit won't do, because
 * multiples of the interval fit too.
 */
function findLag(causes: readonly number[], effects: readonly number[]): number | undefined {
  const [before, after] = [smoothed(causes), smoothed(effects)];
  const fits = Array.from({ length: Math.floor(causes.length / MIN_ROUNDS) + 2 }, (_, lag) =>
    correlation(before.slice(0, before.length - lag), after.slice(lag)),
  );
  const least = Math.max(MIN_CORRELATION, 0.7 * Math.max(...fits.slice(MIN_LAG)));
  let lowest = Infinity;
  for (const [lag, fit] of fits.entries()) {
    lowest = Math.min(lowest, fit);
    const [left = 1, right = 1] = [fits[lag - 1], fits[lag + 1]];
    // Require a real peak, because a load that only rises or falls correlates at every lag.
    const isPeak = fit > left && fit >= right && fit - lowest >= MIN_CORRELATION;
    // Fit a parabola through the three points, because the true interval usually lies between two scrapes.
    if (lag >= MIN_LAG && fit >= least && isPeak) return lag + (right - left) / (2 * (2 * fit - left - right));
  }
  return undefined;
}

/**
 * Adds neighboring steps, because a scrape may split a wave. The square root keeps one large burst from outweighing
 * many waves.
 */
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
