// Rates the sync period, which is a separate question from whether the controller keeps up.
//
// Take 10,000 objects, one worker, and 100 ms per reconcile. A resync then takes 1,000 s, so a period of ten minutes
// can never drain. That cost sets the shortest safe period. The longest one comes from how soon a missed change must be
// repaired, and is at most a day. We keep today's period if it's in or near that range, and otherwise choose the
// nearest usual value.
import type { Measurement, Values } from "./inputs.ts";
import { MAX_ERROR_SHARE } from "./load.ts";
import type { Missing } from "./missing.ts";
import { type Behavior, predict, resyncWorkSeconds, shortestSafeSeconds } from "./model.ts";
import { USUAL_PERIODS } from "./periods.ts";

export const DAY: number = 24 * 3_600;
export const WEEK_SECONDS: number = 7 * DAY;

/** Informers choose up to 110 % of the period. */
export const LONGEST_SHARE = 1.1;

/** controller-runtime's default. */
const DEFAULT_PERIOD = 10 * 3_600;

/** All periods are in seconds. */
export interface RatedPeriod {
  readonly values: Values;
  /** Undefined if it is unknown, or if resyncs are off. */
  readonly today: number | undefined;
  /** At today's period. */
  readonly behavior: Behavior;
  readonly safe: number;
  readonly longest: number;
  /** The period to run with. */
  readonly seconds: number;
  /** The suitable periods. Undefined if `seconds` is only safe with more capacity. */
  readonly range: readonly [number, number] | undefined;
  /** No setting is printed, because the program has none, or its period is unknown and nothing requires a shorter one. */
  readonly isLeftAlone: boolean;
  /** Only the tolerance for a load near the target spares further workers. */
  readonly isTolerated: boolean;
}

export function ratePeriod(
  values: Values,
  { load, drainSeconds }: Pick<Measurement, "load" | "drainSeconds">,
  toleratedLoad: number,
  isFixed: boolean,
): RatedPeriod {
  const today = values.syncPeriodSeconds || undefined;
  const likely = today ?? DEFAULT_PERIOD;
  const predicted = predict(values, likely);
  // A resync that was measured never to drain overrides the model. And no resync is shorter than one reconcile.
  const behavior = {
    ...predicted,
    drainSeconds: Math.max(predicted.drainSeconds, values.reconcileSeconds),
    drains: predicted.drains && drainSeconds !== Infinity,
  };
  const longest = isFixed ? likely : longestSeconds(values);
  const tolerated = shortestSafeSeconds(values, toleratedLoad);
  const isTolerated = tolerated <= Math.min(likely, longest) && shortestSafeSeconds(values) > longest;
  const safe = Math.max(isTolerated ? tolerated : shortestSafeSeconds(values), values.reconcileSeconds);
  const isLeftAlone = isFixed || (load !== undefined && values.syncPeriodSeconds === undefined && longest >= DAY);
  const rated = { values, today, behavior, safe, longest, isLeftAlone, isTolerated };
  return { ...rated, ...(isFixed ? keepPeriod(rated) : safe <= longest ? pickPeriod(rated) : pickUnsafePeriod(rated)) };
}

function keepPeriod({ safe, longest }: Omit<RatedPeriod, Choice>): Pick<RatedPeriod, Choice> {
  return { seconds: longest, range: safe <= longest ? [longest, longest] : undefined };
}

/** No period is safe, so this is the one to find the capacity for. */
function pickUnsafePeriod({ today, longest }: Omit<RatedPeriod, Choice>): Pick<RatedPeriod, Choice> {
  const seconds = today !== undefined && today <= longest ? today : wholeUnits(Math.min(longest, DEFAULT_PERIOD), 0);
  return { seconds, range: undefined };
}

type Choice = "seconds" | "range";

function pickPeriod({ values, today, safe, longest, behavior }: Omit<RatedPeriod, Choice>): Pick<RatedPeriod, Choice> {
  const { historySeconds } = values;
  const shortest = Math.max(safe, Math.min(worthwhileSeconds(values), longest));
  const least = Math.max(safe, budgetSeconds(values));
  // With little history, tolerate a period further outside the range. That margin never applies to the safe minimum or
  // to the user's requirements.
  const margin = historySeconds < DAY ? 1.5 : historySeconds < WEEK_SECONDS ? 1.2 : 1.1;
  const isKept =
    today !== undefined &&
    behavior.drains &&
    today >= Math.max(shortest / margin, least) &&
    today <= Math.min(longest * margin, repairLimitSeconds(values));
  const distance = (period: number): number => Math.abs(Math.log(period / (today ?? DEFAULT_PERIOD)));
  const [nearest = wholeUnits(longest, least)] = USUAL_PERIODS.filter(
    (usual) => usual >= shortest && usual <= longest && (behavior.drains || usual > (today ?? 0)),
  ).toSorted((a, b) => distance(a) - distance(b));
  return { seconds: isKept ? today : nearest, range: [shortest, longest] };
}

/**
 * Rounds down to whole minutes, or to whole seconds if that would give 0 or less than `least`. If that fails too, it
 * doesn't round.
 */
function wholeUnits(seconds: number, least: number): number {
  return (
    [60, 1].map((unit) => Math.floor(seconds / unit) * unit).find((whole) => whole > 0 && whole >= least) ?? seconds
  );
}

/** Whether today's period overloads the controller, and a longer one is the fix. */
export function isTooShort({ today, seconds, range, safe, behavior }: RatedPeriod): boolean {
  return range !== undefined && today !== undefined && seconds > today && (today < safe || !behavior.drains);
}

/** Returns why the period can't be rated. */
export function missingForPeriod(values: Partial<Values>, isFixed: boolean): readonly Missing[] {
  const { objects, reconcileSeconds, errorShare = 0, externalDrift, repairWithinSeconds, syncPeriodSeconds } = values;
  if (objects === 0) return [{ reason: "any-objects" }];
  const missing: Missing[] = [];
  if (objects === undefined) missing.push({ reason: "objects" });
  if (reconcileSeconds === undefined) missing.push({ reason: "reconcile-time" });
  if (errorShare > MAX_ERROR_SHARE) missing.push({ reason: "fewer-errors", value: errorShare });
  if (externalDrift && !isFixed && !repairWithinSeconds && !syncPeriodSeconds) missing.push({ reason: "drift-limit" });
  return missing.length > 0 || isFixed ? missing : findConflicts(values as Values);
}

/** Returns why no number of workers meets the requirements. */
function findConflicts(values: Values): readonly Missing[] {
  const [of, budget] = [longestSeconds(values), budgetSeconds(values)];
  if (values.reconcileSeconds > of) return [{ reason: "faster-reconciles", seconds: values.reconcileSeconds, of }];
  return budget > of ? [{ reason: "budget", seconds: budget, of }] : [];
}

function longestSeconds(values: Values): number {
  const { recoveredTriggers = 0, historySeconds, syncPeriodSeconds = DAY } = values;
  // A missed change waits for half a period on average. At this period, at most one is waiting at a time.
  const byMissedChanges = (2 * historySeconds) / recoveredTriggers;
  return Math.min(DAY, repairLimitSeconds(values), byMissedChanges, mustNotLengthen(values) ? syncPeriodSeconds : DAY);
}

/** The longest period that repairs in time. Requeues may already do that. */
export function repairLimitSeconds({
  repairWithinSeconds = Infinity,
  requeueAfterSeconds = Infinity,
}: Partial<Values>): number {
  return requeueAfterSeconds <= repairWithinSeconds ? Infinity : repairWithinSeconds / LONGEST_SHARE;
}

export function mustNotLengthen({ externalDrift, repairWithinSeconds }: Values): boolean {
  return externalDrift && repairWithinSeconds === undefined;
}

/**
 * Returns the shortest period at which resyncs are worth their cost. If they have no known use, they may take 20% of
 * the workers' time, or 1% once a week has shown that they repair nothing. The call budget gets a margin.
 */
function worthwhileSeconds(values: Values): number {
  const { recoveredTriggers, repairWithinSeconds, historySeconds, externalDrift } = values;
  const isUseful = Boolean(recoveredTriggers) || repairWithinSeconds !== undefined || externalDrift;
  const shareOfTime = recoveredTriggers === 0 && historySeconds >= WEEK_SECONDS ? 0.01 : 0.2;
  return Math.max(isUseful ? 0 : resyncWorkSeconds(values) / shareOfTime, LONGEST_SHARE * budgetSeconds(values));
}

/** The shortest period within what requeues leave of the budget. If they leave nothing, their interval has to change. */
export function budgetSeconds(values: Values): number {
  const { objects, callsPerReconcile = 0, callBudgetPerSecond = Infinity, requeueAfterSeconds = Infinity } = values;
  const calls = objects * callsPerReconcile;
  const alone = calls / callBudgetPerSecond;
  const likely = Math.max(alone, Math.min(values.syncPeriodSeconds || DAY, longestSeconds(values)));
  if (cancelsRequeues(values, likely)) return alone;
  const left = callBudgetPerSecond - calls / requeueAfterSeconds;
  return left > 0 ? calls / left : alone;
}

/** Whether a resync always comes before the requeue, and replaces it. A plain queue keeps the earlier timer. */
export function cancelsRequeues({ priorityQueue, requeueAfterSeconds = 0 }: Partial<Values>, period: number): boolean {
  return priorityQueue === true && requeueAfterSeconds > LONGEST_SHARE * period;
}
