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

/** The busiest process that still runs. What an earlier one waited for may have been fixed. */
function busiestOf(processes: readonly (readonly QueueScrape[])[]): BusiestProcess | undefined {
  const end = endOf(processes.flat());
  return sinceWorkerChange(processes)
    .filter((life) => endOf(life.slice(-1)) >= end - 2 * gapOf(life))
    .map((life) => ({ life, last: allStepsOf(life.slice(-OVERLOAD_SCRAPES)) }))
    .toSorted((a, b) => total(b.last, "workSeconds") - total(a.last, "workSeconds"))[0];
}

/** The scrapes of the busiest process that still runs. */
export function busiestLife(processes: readonly (readonly QueueScrape[])[]): readonly QueueScrape[] {
  return busiestOf(processes)?.life ?? [];
}

/** Returns how much the workers wait for stale caches. Uses the last scrapes only, because a lag can begin and end at any time. */
export function measureCacheWaits(processes: readonly (readonly QueueScrape[])[]): RecentWaits | undefined {
  const steps = busiestOf(processes)?.last ?? [];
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

/** Returns the queue and the use of time of the busiest process. It is overloaded if keys keep waiting and the queue is not draining. */
export function measurePressure(
  processes: readonly (readonly QueueScrape[])[],
  known: Partial<Values>,
): Pressure | undefined {
  const busiest = busiestOf(processes);
  if (!busiest) return undefined;
  const { life, last } = busiest;
  const longer = allStepsOf(life.slice(-MIN_SCRAPES));
  const overload = overloadOf(life, last, longer, known.workers);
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

/** By its first reconcile, a process has added every object. Two hours later, there may be many more, and this is undefined. */
function objectsAtStart(life: readonly QueueScrape[]): number | undefined {
  const first = life.find(({ reconciles }) => reconciles > 0);
  return first && endOf(life) - first.atSeconds < 2 * HOUR ? first.adds : undefined;
}

/** The averages over some steps, which are taken to be a backlog. */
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

/** The steps over which the queue has been standing. Undefined if it isn't. */
function overloadOf(
  life: readonly QueueScrape[],
  last: readonly QueueStep[],
  longer: readonly QueueStep[],
  workers: number | undefined,
): readonly QueueStep[] | undefined {
  const stands = (steps: readonly QueueStep[]): boolean => keysWait(steps, workers) && !isDraining(steps);
  if (life.length >= OVERLOAD_SCRAPES && keysWait(last, workers)) {
    // Between two resyncs, even a queue that never becomes empty gets shorter.
    const standing = [last, longer].find(stands);
    if (standing) return standing;
  }
  const count = presentSteps(gapOf(life));
  const present = last.slice(-count);
  return present.length === count && stands(present) && keepsRefilling(present) ? present : undefined;
}

/** A wave of requeues arrives at the pace of the workers, and keeps them busy with hardly any wait. */
const LATE_SECONDS = 5;

/** A start, a resync or a bulk change adds its keys once, and then the queue shrinks. An overload keeps adding them. */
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

/** A share of fewer reconciles is mostly chance. */
const MIN_RECONCILES = 30;

/** Looks back further than `count` steps if those have too few reconciles, but not to an earlier process, whose errors may be fixed. */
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

/** Whether the waiting keys need more than half a minute, or have waited for a whole step while no worker was free. */
function hasBacklog({ depth, depthBefore, reconciles, workSeconds, seconds }: QueueStep, workers: number): boolean {
  const available = Number.isFinite(workers) ? workers : Math.max(1, workSeconds / seconds);
  const isOccupied = reconciles === 0 || workSeconds >= 0.9 * available * seconds;
  return (Math.min(depth, depthBefore) > 0 && isOccupied) || (depth * workSeconds) / reconciles / available > 30;
}

/** The time of a process's last scrape, and how far back its present state reaches. Leaves out a first list that has ended. */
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

/** Leaves out the time up to an overload that a restart has ended. Its settings are not today's. */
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

/** A queue that has been empty for so long has drained. */
const EMPTY_SCRAPES = 5;

/** Whether keys wait in every step. A queue that is short, or empty now and then, counts if all workers are busy, as with slow reconciles. */
function keysWait(steps: readonly QueueStep[], workers = Infinity): boolean {
  const isSaturated = total(steps, "workSeconds") >= 0.9 * workers * total(steps, "seconds");
  const waiting = steps.filter(({ depthBefore, depth }) => Math.min(depthBefore, depth) > 0);
  if (waiting.length === steps.length) return isSaturated || isAlwaysDeep(steps);
  // The time of a reconcile counts when it ends, so a single long one can look like a full load.
  const working = steps.filter(({ reconciles }) => reconciles > 0);
  return isSaturated && working.length > steps.length / 2 && total(steps.slice(-EMPTY_SCRAPES), "depth") > 0;
}

/** Whether the queue is on its way to empty. A first list or a resync can take long, and still end. */
function isDraining(steps: readonly QueueStep[]): boolean {
  const first = steps[0]?.depthBefore ?? 0;
  // A short queue also falls by chance.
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
