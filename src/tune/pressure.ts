// Decides whether a controller is overloaded, and describes the present state of its queue.
//
// A deep queue alone doesn't show that. After a restart, 5,000 keys may wait for ten minutes, but the queue shrinks
// steadily and then stays empty. In an overload, keys wait at every scrape, and new ones arrive about as fast as the
// workers finish them.
//
// We judge the busiest process that's still running, over three windows: the last three minutes (`presentSteps`),
// `OVERLOAD_SCRAPES` and `MIN_SCRAPES`. The shortest one needs the strongest evidence.
import { MAX_LOAD, type Present, type Pressure, type RecentWaits, type Values } from "../library/tuning/index.ts";
import {
  allStepsOf,
  endOf,
  HOUR,
  isAlwaysDeep,
  MIN_BATCH,
  MIN_SCRAPES,
  OVERLOAD_SCRAPES,
  presentSteps,
  type ProcessCounter,
  quantile,
  type QueueScrape,
  type QueueStep,
  sinceWorkerChange,
  stepsOf,
  total,
} from "./steps.ts";

interface BusiestProcess {
  readonly life: readonly QueueScrape[];
  readonly last: readonly QueueStep[];
}

/** Returns the busiest process that's still running. Whatever slowed down an earlier one may have been fixed since. */
function findBusiest(processes: readonly (readonly QueueScrape[])[]): BusiestProcess | undefined {
  const end = endOf(processes.flat());
  return sinceWorkerChange(processes)
    .filter((life) => endOf(life.slice(-1)) >= end - 2 * gapOf(life))
    .map((life) => ({ life, last: allStepsOf(life.slice(-OVERLOAD_SCRAPES)) }))
    .toSorted((a, b) => total(b.last, "workSeconds") - total(a.last, "workSeconds"))[0];
}

/** The scrapes of the busiest process that still runs. */
export function busiestLife(processes: readonly (readonly QueueScrape[])[]): readonly QueueScrape[] {
  return findBusiest(processes)?.life ?? [];
}

/**
 * Measures how long workers wait for stale caches. Only the latest scrapes count, because lag can start and end at any
 * time.
 */
export function measureCacheWaits(processes: readonly (readonly QueueScrape[])[]): RecentWaits | undefined {
  const steps = findBusiest(processes)?.last ?? [];
  const workSeconds = total(steps, "workSeconds");
  if (workSeconds === 0) return undefined;
  const processSeconds = Math.max(workSeconds, total(steps, "processWorkSeconds"));
  const skipWaits = total(steps, "skipWaits");
  return {
    reconciles: total(steps, "reconciles"),
    workSeconds,
    readShare: Math.min(1, total(steps, "readWaitSeconds") / processSeconds),
    skips: total(steps, "skips"),
    skipWaits,
    skipWaitSeconds: skipWaits > 0 ? total(steps, "skipWaitSeconds") / skipWaits : undefined,
  };
}

/**
 * Describes the busiest process's queue and where its time goes. It's overloaded if keys keep waiting and the queue
 * isn't draining.
 */
export function measurePressure(
  processes: readonly (readonly QueueScrape[])[],
  known: Partial<Values>,
): Pressure | undefined {
  const busiest = findBusiest(processes);
  if (!busiest) return undefined;
  const { life, last } = busiest;
  const longer = allStepsOf(life.slice(-MIN_SCRAPES));
  const overload = findOverload(life, last, longer, known.workers);
  const steps = overload ?? longer;
  if (total(steps, "reconciles") === 0 || total(steps, "workSeconds") === 0) return undefined;
  const adds = steps.map((step) => step.adds);
  const mayHaveResynced = (known.syncPeriodSeconds ?? 0) <= total(longer, "seconds");
  return {
    ...describeSteps(steps),
    isOverloaded: overload !== undefined,
    awaitsResyncs:
      mayHaveResynced &&
      life.length < MIN_SCRAPES &&
      quantile(adds, 0.5) < (0.25 * total(steps, "adds")) / steps.length,
    isSettled: life.length >= OVERLOAD_SCRAPES || overload !== undefined,
    backlogSeconds: endOf(life) - (life[life.findLastIndex(({ depth }) => depth <= 0) + 1]?.atSeconds ?? endOf(life)),
    // With more workers, a later process may finish its list before a scrape sees it.
    firstList:
      firstListOf(life) ??
      processes
        .toSorted((a, b) => endOf(a) - endOf(b))
        .map(firstListOf)
        .findLast(Boolean),
    mostObjects: processes.length > 1 ? objectsAtStart(life) : undefined,
    now: measurePresent(life, known.workers),
  };
}

/**
 * Returns an upper bound for the objects, because a process has queued all of them by its first reconcile. Undefined
 * two hours later, when there may be many more.
 */
function objectsAtStart(life: readonly QueueScrape[]): number | undefined {
  const first = life.find(({ reconciles }) => reconciles > 0);
  return first && endOf(life) - first.atSeconds < 2 * HOUR ? first.adds : undefined;
}

/** Averages the steps, which it assumes to be a backlog. */
export function describeSteps(steps: readonly QueueStep[]): Pressure {
  const seconds = total(steps, "seconds");
  const reconciles = total(steps, "reconciles");
  const perSecond = (name: ProcessCounter): number | undefined => {
    const measured = steps.filter((step) => step[name] !== undefined);
    return measured.length > 0 ? total(measured, name) / total(measured, "seconds") : undefined;
  };
  return {
    isOverloaded: true,
    awaitsResyncs: false,
    isSettled: true,
    seconds,
    backlogSeconds: seconds,
    requeueShare: Math.min(1, total(steps, "requestedRequeues") / reconciles),
    depth: total(steps, "depth") / steps.length,
    leastDepth: Math.min(...steps.map(({ depthBefore, depth }) => Math.min(depthBefore, depth))),
    firstList: undefined,
    busyWorkers: total(steps, "workSeconds") / seconds,
    addsPerSecond: total(steps, "adds") / seconds,
    reconcilesPerSecond: reconciles / seconds,
    process: {
      busyWorkers: perSecond("processWorkSeconds"),
      inLimiter: perSecond("limiterSeconds"),
      inRequests: perSecond("requestSeconds"),
      inCacheWaits: perSecond("readWaitSeconds"),
      requestsPerSecond: perSecond("requests"),
      // The series of writes appears only with the first one.
      writesPerSecond: perSecond("writes") ?? (perSecond("requests") === undefined ? undefined : 0),
      rejectionsPerSecond: perSecond("rejections"),
      conflictsPerSecond: perSecond("conflicts"),
      usedCores: perSecond("cpuSeconds"),
    },
    now: undefined,
  };
}

/** Returns the steps over which the queue has stayed backed up, or undefined if it isn't. */
function findOverload(
  life: readonly QueueScrape[],
  last: readonly QueueStep[],
  longer: readonly QueueStep[],
  workers: number | undefined,
): readonly QueueStep[] | undefined {
  const stands = (steps: readonly QueueStep[]): boolean => keysWait(steps, workers) && !isDraining(steps);
  if (life.length >= OVERLOAD_SCRAPES && keysWait(last, workers)) {
    // Also try the longer window, because even a queue that never empties shrinks between two resyncs.
    const standing = [last, longer].find(stands);
    if (standing) return standing;
  }
  const count = presentSteps(gapOf(life));
  const present = last.slice(-count);
  return present.length === count && stands(present) && keepsRefilling(present) ? present : undefined;
}

/**
 * A short queue only counts as overloaded if its keys wait this long. A wave of requeues arrives at the workers' own
 * pace, so it keeps them busy with hardly any wait.
 */
const LATE_SECONDS = 5;

/**
 * Whether keys keep arriving even without the largest burst. A restart, a resync or a bulk change adds its keys only
 * once.
 */
function keepsRefilling(steps: readonly QueueStep[]): boolean {
  const reconciles = total(steps, "reconciles");
  const depth = total(steps, "depth") / steps.length;
  const steadyAdds = total(steps, "adds") - Math.max(...steps.map(({ adds }) => adds));
  return (
    steps.every((step) => step.depth > 0) &&
    steps.some((step) => step.depth >= step.depthBefore) &&
    (depth > MIN_BATCH || (depth * total(steps, "seconds")) / reconciles >= LATE_SECONDS) &&
    steadyAdds >= 0.6 * reconciles
  );
}

/** An error share from fewer reconciles than this is mostly noise. */
const MIN_RECONCILES = 30;

/**
 * Returns the error share of the last `count` steps, or of more if those have too few reconciles. It never includes an
 * earlier process, whose errors may have been fixed.
 */
function latestErrorShare(steps: readonly QueueStep[], count: number): number | undefined {
  for (let length = count; length <= Math.max(count, steps.length); length += 1) {
    const latest = steps.slice(-length);
    const reconciles = total(latest, "reconciles");
    if (reconciles >= MIN_RECONCILES) return Math.min(1, total(latest, "errors") / reconciles);
  }
  return undefined;
}

function measurePresent(life: readonly QueueScrape[], workers = Infinity): Present | undefined {
  const count = presentSteps(gapOf(life));
  const listed = stepsOf(life).slice(-count);
  const steps = listed.length > 0 ? listed : allStepsOf(life.slice(-count - 1));
  const step = steps.at(-1);
  if (!step) return undefined;
  const seconds = total(steps, "seconds");
  const busyWorkers = total(steps, "workSeconds") / seconds;
  const isBehind = hasBacklog(step, workers);
  const tail = steps.slice(-2);
  const shrinks = tail.every(({ depth, depthBefore }) => depth < depthBefore);
  const perSecond = (total(tail, "depthBefore") - total(tail, "depth")) / total(tail, "seconds");
  const waited = life.length - 1 - life.findLastIndex(({ depth }) => depth <= 0);
  const left = [count + 1, OVERLOAD_SCRAPES].find((scrapes) => scrapes > waited) ?? waited + count;
  return {
    seconds,
    busyWorkers: listed.length > 0 || isBehind ? busyWorkers : 0,
    isBusy: isBehind || (listed.length > 0 && busyWorkers > MAX_LOAD * workers),
    isBehind,
    isListing: listed.length === 0,
    missingSeconds: (count - listed.length) * step.seconds,
    depth: step.depth,
    errorShare: latestErrorShare(allStepsOf(life.slice(-MIN_SCRAPES)), steps.length),
    drainSeconds: shrinks ? Math.max(step.seconds, step.depth / perSecond) : undefined,
    verdictSeconds: (left - waited) * step.seconds,
  };
}

/** Whether the queued keys are more than 30 s of work, or keys waited for the whole step while no worker was free. */
function hasBacklog({ depth, depthBefore, reconciles, workSeconds, seconds }: QueueStep, workers: number): boolean {
  const available = Number.isFinite(workers) ? workers : Math.max(1, workSeconds / seconds);
  const isOccupied = reconciles === 0 || workSeconds >= 0.9 * available * seconds;
  return (Math.min(depth, depthBefore) > 0 && isOccupied) || (depth * workSeconds) / reconciles / available > 30;
}

/**
 * Returns the time of a process's last scrape, and how far back its present state reaches, excluding a finished first
 * list.
 */
export function presentOf(
  life: readonly QueueScrape[],
  known: Partial<Values>,
): { readonly atSeconds: number; readonly seconds: number; readonly latestSeconds: number } | undefined {
  const last = life.at(-1);
  const pressure = measurePressure([life], known);
  if (!last || !pressure) return undefined;
  const seconds = Math.min(pressure.seconds, total(stepsOf(life), "seconds") || Infinity);
  return { atSeconds: last.atSeconds, seconds, latestSeconds: pressure.now?.seconds ?? seconds };
}

/**
 * Drops the processes up to the last overloaded one, if a restart has since ended the overload. They probably ran with
 * different settings.
 */
export function sinceRelief(
  processes: readonly (readonly QueueScrape[])[],
  now: Pressure | undefined,
): readonly (readonly QueueScrape[])[] {
  if (!now || now.isOverloaded || (!now.isSettled && now.now?.missingSeconds !== 0)) return processes;
  const end = endOf(processes.flat());
  const overloaded = processes.filter(
    (life) => endOf(life) < end && measurePressure([life], { workers: life.at(-1)?.workers ?? Infinity })?.isOverloaded,
  );
  const relief = endOf(overloaded.flat());
  return processes.filter((life) => endOf(life) > relief);
}

function gapOf([first, second]: readonly QueueScrape[]): number {
  return first && second ? second.atSeconds - first.atSeconds : 0;
}

/** A queue that has been empty for this many scrapes has drained. */
const EMPTY_SCRAPES = 5;

/**
 * Whether keys are constantly waiting. A short or occasionally empty queue counts too if all workers are busy, as
 * happens with slow reconciles.
 */
function keysWait(steps: readonly QueueStep[], workers = Infinity): boolean {
  const isSaturated = total(steps, "workSeconds") >= 0.9 * workers * total(steps, "seconds");
  const waiting = steps.filter(({ depthBefore, depth }) => Math.min(depthBefore, depth) > 0);
  if (waiting.length === steps.length) return isSaturated || isAlwaysDeep(steps);
  // A reconcile's time is only counted when it ends, so a single long one can look like a full load.
  const working = steps.filter(({ reconciles }) => reconciles > 0);
  return isSaturated && working.length > steps.length / 2 && total(steps.slice(-EMPTY_SCRAPES), "depth") > 0;
}

/**
 * Whether the queue is on its way to empty. A first list or a resync can take a long time without being an overload.
 */
function isDraining(steps: readonly QueueStep[]): boolean {
  const first = steps[0]?.depthBefore ?? 0;
  // A short queue also shrinks by chance, so require a clear drop.
  const hasFallen = first - (steps.at(-1)?.depth ?? 0) > Math.max(0.2 * first, 0.01 * total(steps, "reconciles"));
  return (
    total(steps, "adds") < 0.5 * total(steps, "reconciles") ||
    (hasFallen && steps.every(({ depth, depthBefore }) => depth - depthBefore <= MIN_BATCH))
  );
}

/** Returns the number of keys in the first list, or undefined if the history begins after it. */
export function firstListOf(life: readonly QueueScrape[]): number | undefined {
  const first = life.find(({ reconciles }) => reconciles > 0);
  return first && first.reconciles < first.adds / 2 ? first.adds : undefined;
}
