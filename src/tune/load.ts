// Measures how busy a controller has been recently, and what caused its reconciles.
//
// Suppose that it was idle for 50 minutes, and that most reconciles have failed for the last ten. The hour's average
// would look harmless. So we start from the last 120 scrapes, and narrow that down to the time since it got
// overloaded or started failing. The TypeScript library counts its triggers. For other controllers we infer them, and
// list every possible cause where the metrics can't tell.
import type { Cause, MeasuredLoad, Values, Work } from "../library/tuning/index.ts";
import type { Rhythm } from "./rhythm.ts";
import {
  allStepsOf,
  endOf,
  intervalOf,
  isAlwaysDeep,
  type LifeSteps,
  MIN_BATCH,
  MIN_SCRAPES,
  type QueueScrape,
  type QueueStep,
  total,
  workersOf,
} from "./steps.ts";

/** A number of reconciles, and their possible causes. */
type CauseCount = readonly [count: number, ...causes: Cause[]];

const CAUSES: readonly Cause[] = ["resyncs", "requeues", "retries", "changes"];

/**
 * Measures the recent load of a controller, and splits it by cause. `processes` are the scrapes behind `lives`, including their first
 * lists. Returns undefined before the second scrape.
 */
export function measureLoad(
  lives: readonly LifeSteps[],
  processes: readonly (readonly QueueScrape[])[],
  rhythm: Rhythm,
  known: Partial<Values>,
  isOverloaded: boolean,
): MeasuredLoad | undefined {
  const end = endOf(lives.flat());
  const working = processes.filter((life) => (life.at(-1)?.adds ?? 0) > 0);
  // A process that's still working through its first list has a load too, and may never get further. Standbys have no
  // adds.
  const listing = (working.length > 0 ? working : processes).map((life) =>
    allStepsOf(life).filter(({ atSeconds }) => atSeconds > end),
  );
  const all = [...lives, ...listing];
  if (all.every(({ length }) => length === 0)) return undefined;
  const latest = busiestSteps(recent(all, rhythm.resyncs.syncPeriodSeconds));
  const steps = sinceFailing(isOverloaded ? sinceBacklog(latest) : latest);
  const seconds = total(steps, "seconds");
  const reconciles = total(steps, "reconciles");
  const parts =
    known.resync === "spread"
      ? countByTrigger(steps)
      : inferCauses(
          steps,
          rhythm,
          known,
          steps.every(({ atSeconds }) => atSeconds > end),
        );
  return {
    seconds: steps.length * intervalOf(steps),
    endedSecondsAgo: null,
    reconcilesPerSecond: threeDigits(reconciles / seconds),
    busyWorkers: threeDigits(busyWorkersOf(steps)),
    hangingWorkers: 0,
    workers: known.workers ?? workersOf(steps) ?? workersOf(all.flat()) ?? null,
    errorShare: reconciles > 0 ? threeDigits(Math.min(1, total(steps, "errors") / reconciles)) : null,
    isBacklogged: isOverloaded || isAlwaysDeep(steps),
    parts: reconciles > 0 ? computeShares(parts) : [],
  };
}

/** Returns the last `MIN_SCRAPES` steps, extended to whole sync periods so that resyncs get their true share. */
function recent(lives: readonly LifeSteps[], periodSeconds: number | undefined): readonly LifeSteps[] {
  const steps = lives.flat();
  const least = MIN_SCRAPES * intervalOf(steps);
  const seconds = periodSeconds ? Math.ceil(least / periodSeconds) * periodSeconds : least;
  const end = endOf(steps);
  return lives
    .map((life) => life.filter(({ atSeconds }) => atSeconds > end - seconds))
    .filter(({ length }) => length > 0);
}

/**
 * Returns the busiest replica's step for each scrape, oldest first. An average over replicas would hide an overloaded
 * one.
 */
function busiestSteps(lives: readonly LifeSteps[]): readonly QueueStep[] {
  const busiestLast = lives.toSorted(
    (a, b) => Number(isAlwaysDeep(a)) - Number(isAlwaysDeep(b)) || busyWorkersOf(a) - busyWorkersOf(b),
  );
  const byTime = new Map(busiestLast.flat().map((step) => [step.atSeconds, step]));
  return [...byTime.values()].toSorted((a, b) => a.atSeconds - b.atSeconds);
}

function busyWorkersOf(steps: readonly QueueStep[]): number {
  return total(steps, "workSeconds") / total(steps, "seconds");
}

/** A worker counts as stuck after this long, and after this many times the mean reconcile duration. */
const STUCK_SECONDS = 300;
const STUCK_DURATIONS = 5;

/**
 * Returns a lower bound for the number of stuck workers. Their reconciles aren't in any histogram yet, so we divide the
 * total age of running reconciles (`unfinishedSeconds`) by the age of the oldest.
 */
export function hangingWorkersOf(load: MeasuredLoad, longestSeconds = 0, unfinishedSeconds = 0): number {
  const usualSeconds = load.busyWorkers / load.reconcilesPerSecond || 0;
  if (longestSeconds <= Math.max(STUCK_SECONDS, STUCK_DURATIONS * usualSeconds)) return 0;
  return Math.max(1, Math.ceil(unfinishedSeconds / longestSeconds - 0.1));
}

/** Returns the steps since the queue was last empty. The time before an overload says nothing about the current load. */
function sinceBacklog(steps: readonly QueueStep[]): readonly QueueStep[] {
  return steps.slice(steps.slice(0, -1).findLastIndex(({ depthBefore }) => depthBefore <= 0) + 1);
}

/** `sinceFailing` keeps at least this many steps, because fewer say little about the workers. */
const MIN_STEPS = 10;

/**
 * Returns the steps since most reconciles started failing, or all of them if that hasn't happened. The start is the
 * step from which failures outnumber successes by the most.
 */
function sinceFailing(steps: readonly QueueStep[]): readonly QueueStep[] {
  let excess = 0;
  let worst = { excess: MIN_BATCH, from: 0 };
  for (const [at, { errors, reconciles }] of [...steps.entries()].toReversed()) {
    excess += errors - (reconciles - errors);
    if (excess > worst.excess) worst = { excess, from: at };
  }
  return steps.slice(Math.max(0, Math.min(worst.from, steps.length - MIN_STEPS)));
}

function countByTrigger(steps: readonly QueueStep[]): readonly CauseCount[] {
  const requeues = total(steps, "requeues");
  return [
    [total(steps, "resyncs"), "resyncs"],
    [requeues, "requeues"],
    [total(steps, "errors"), "retries"],
    [total(steps, "changes") - requeues, "changes"],
  ];
}

/** Returns each cause's share as the program itself counted it, or nothing if it doesn't count causes. */
export function partsOfWork(work: readonly Work[]): MeasuredLoad["parts"] {
  const counted = work.filter(({ busyWorkers }) => busyWorkers !== null);
  return computeShares(
    counted.map(({ reconcilesPerSecond, cause }) => [reconcilesPerSecond, cause === "first list" ? "changes" : cause]),
  );
}

/**
 * Infers the causes for plain Go controllers, which don't count them. Each kind of evidence claims its part of the adds
 * in turn, and the rest are changes. Requested requeues are only an upper bound, because a change or resync may come
 * first.
 */
function inferCauses(
  steps: readonly QueueStep[],
  { resyncs, requeues, isUnclear }: Rhythm,
  { objects = 0, syncPeriodSeconds = Infinity }: Partial<Values>,
  isFirstList: boolean,
): readonly CauseCount[] {
  let left = Math.max(total(steps, "adds"), isFirstList ? total(steps, "reconciles") : 0);
  const take = (count: number): number => {
    const taken = Math.min(left, count);
    left -= taken;
    return taken;
  };
  const [requested, delayed] = [total(steps, "requestedRequeues"), total(steps, "delayedAdds")];
  const included = new Set(steps.map(({ atSeconds }) => atSeconds));
  const retries = take(total(steps, "errors"));
  const jumps = take(
    resyncs.jumps.reduce((sum, { atSeconds, added }) => sum + (included.has(atSeconds) ? added : 0), 0),
  );
  const echoes = take(steps.reduce((sum, step) => sum + (requeues?.echoes.get(step) ?? 0), 0));
  const orRequeues: Cause[] = requested + delayed > jumps / 2 ? ["requeues"] : [];
  const jumpCauses: Cause[] = resyncs.perPeriod === 0 ? [...orRequeues, "changes"] : isUnclear ? ["requeues"] : [];
  // A resync is invisible if all of its keys are already queued.
  const hidden: Cause[] =
    resyncs.perPeriod === 0 && resyncs.syncPeriodSeconds !== 0 && (isFirstList || isAlwaysDeep(steps))
      ? ["resyncs"]
      : [];
  // The flags tell us how many keys those hidden resyncs account for.
  const given = hidden.length > 0 && !isFirstList ? take((objects * total(steps, "seconds")) / syncPeriodSeconds) : 0;
  return [
    [retries, "retries"],
    [given, "resyncs"],
    [jumps, "resyncs", ...jumpCauses],
    [echoes, "requeues"],
    [take(Math.max(0, requested - echoes)), ...hidden, "requeues", "changes"],
    // The Job controller also delays changes, in order to batch them.
    [take(delayed), ...hidden, "requeues", "retries", "changes"],
    [left, ...hidden, "changes"],
  ];
}

function computeShares(parts: readonly CauseCount[]): MeasuredLoad["parts"] {
  const all = parts.reduce((sum, [count]) => sum + count, 0);
  const merged = new Map<string, { causes: readonly Cause[]; count: number }>();
  for (const [count, ...some] of parts) {
    const causes = CAUSES.filter((cause) => some.includes(cause));
    merged.set(causes.join(), { causes, count: count + (merged.get(causes.join())?.count ?? 0) });
  }
  return [...merged.values()]
    .filter(({ count }) => count > 0)
    .map(({ causes, count }) => ({ causes, share: threeDigits(count / all) }))
    .toSorted((a, b) => b.share - a.share);
}

function threeDigits(value: number): number {
  return Number(value.toPrecision(3));
}
