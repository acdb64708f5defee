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

/** A number of reconciles, and what can have caused them. */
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
  // A process that is still in its first list has a load too, and may never get further. A standby has no adds.
  const listing = (working.length > 0 ? working : processes).map((life) =>
    allStepsOf(life).filter(({ atSeconds }) => atSeconds > end),
  );
  const all = [...lives, ...listing];
  if (all.every(({ length }) => length === 0)) return undefined;
  const latest = busiestSteps(recent(all, rhythm.resyncs.syncPeriodSeconds));
  const stuck = sinceStuck(latest);
  const steps = stuck ?? sinceFailing(isOverloaded ? sinceBacklog(latest) : latest);
  const seconds = total(steps, "seconds");
  const reconciles = total(steps, "reconciles");
  const parts =
    known.resync === "spread"
      ? byTrigger(steps)
      : byPattern(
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
    isBacklogged: stuck !== undefined || isOverloaded || isAlwaysDeep(steps),
    parts: reconciles > 0 ? sharesOf(parts) : [],
  };
}

/** The last scrapes, extended to whole periods so that resyncs count with their true share. */
function recent(lives: readonly LifeSteps[], periodSeconds: number | undefined): readonly LifeSteps[] {
  const steps = lives.flat();
  const least = MIN_SCRAPES * intervalOf(steps);
  const seconds = periodSeconds ? Math.ceil(least / periodSeconds) * periodSeconds : least;
  const end = endOf(steps);
  return lives
    .map((life) => life.filter(({ atSeconds }) => atSeconds > end - seconds))
    .filter(({ length }) => length > 0);
}

/** One step per scrape, oldest first. The mean of replicas that work at the same time would hide an overloaded one. */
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

/** Prometheus repeats the last sample of a process for this long if nothing marks it as stale. */
const LOOKBACK_SECONDS = 300;
/** Slow reconciles are not stuck before this multiple of their mean duration. */
const STUCK_DURATIONS = 5;

/** The last steps, if keys have long waited in them and no reconcile has ended. A reconcile that hangs adds no work. */
function sinceStuck(steps: readonly QueueStep[]): readonly QueueStep[] | undefined {
  const moved = steps.findLastIndex(
    ({ reconciles, depthBefore, depth }) => reconciles > 0 || Math.min(depthBefore, depth) <= 0,
  );
  const stuck = steps.slice(moved + 1);
  const usualSeconds = total(steps, "workSeconds") / total(steps, "reconciles") || 0;
  return total(stuck, "seconds") > Math.max(LOOKBACK_SECONDS, STUCK_DURATIONS * usualSeconds) ? stuck : undefined;
}

/** Returns at least how many workers hang. Their reconciles are in no histogram; `unfinishedSeconds` is the sum of all that run. */
export function hangingWorkersOf(load: MeasuredLoad, longestSeconds = 0, unfinishedSeconds = 0): number {
  const usualSeconds = load.busyWorkers / load.reconcilesPerSecond || 0;
  if (longestSeconds <= Math.max(LOOKBACK_SECONDS, STUCK_DURATIONS * usualSeconds)) return 0;
  return Math.max(1, Math.ceil(unfinishedSeconds / longestSeconds - 0.1));
}

/** Returns the steps since the queue was last empty. The time before an overload says nothing about the current load. */
function sinceBacklog(steps: readonly QueueStep[]): readonly QueueStep[] {
  return steps.slice(steps.slice(0, -1).findLastIndex(({ depthBefore }) => depthBefore <= 0) + 1);
}

/** Fewer steps say little about the workers. */
const MIN_STEPS = 10;

/** Returns the steps since most reconciles began to fail, or all. The time before says nothing about the current load. */
function sinceFailing(steps: readonly QueueStep[]): readonly QueueStep[] {
  let excess = 0;
  let worst = { excess: MIN_BATCH, from: 0 };
  for (const [at, { errors, reconciles }] of [...steps.entries()].toReversed()) {
    excess += errors - (reconciles - errors);
    if (excess > worst.excess) worst = { excess, from: at };
  }
  return steps.slice(Math.max(0, Math.min(worst.from, steps.length - MIN_STEPS)));
}

function byTrigger(steps: readonly QueueStep[]): readonly CauseCount[] {
  const requeues = total(steps, "requeues");
  return [
    [total(steps, "resyncs"), "resyncs"],
    [requeues, "requeues"],
    [total(steps, "errors"), "retries"],
    [total(steps, "changes") - requeues, "changes"],
  ];
}

/** The shares that the program has counted. Empty if it counts none. */
export function partsOfWork(work: readonly Work[]): MeasuredLoad["parts"] {
  const counted = work.filter(({ busyWorkers }) => busyWorkers !== null);
  return sharesOf(
    counted.map(({ reconcilesPerSecond, cause }) => [reconcilesPerSecond, cause === "first list" ? "changes" : cause]),
  );
}

/** Infers causes, which plain Go controllers do not count. Requested requeues are an upper limit: a change or a resync can come first. */
function byPattern(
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
  // A resync adds nothing to a queue in which all keys wait already.
  const hidden: Cause[] =
    resyncs.perPeriod === 0 && resyncs.syncPeriodSeconds !== 0 && (isFirstList || isAlwaysDeep(steps))
      ? ["resyncs"]
      : [];
  // The flags say how many keys those hidden resyncs bring.
  const given = hidden.length > 0 && !isFirstList ? take((objects * total(steps, "seconds")) / syncPeriodSeconds) : 0;
  return [
    [retries, "retries"],
    [given, "resyncs"],
    [jumps, "resyncs", ...jumpCauses],
    [echoes, "requeues"],
    [take(Math.max(0, requested - echoes)), ...hidden, "requeues", "changes"],
    // The Job controller also delays changes, to handle several at once.
    [take(delayed), ...hidden, "requeues", "retries", "changes"],
    [left, ...hidden, "changes"],
  ];
}

function sharesOf(parts: readonly CauseCount[]): MeasuredLoad["parts"] {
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
