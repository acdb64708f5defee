// Turns raw scrapes into the two units that the rest of this folder works with.
//
// A step holds the increases between two consecutive scrapes: if the adds go from 1,000 to 1,060 in 30 s, that step has
// 60 adds. A life is an unbroken series of scrapes from one process. A restart, a missed scrape or a different worker
// count starts a new life, so that no step spans a counter reset.

/**
 * The counters that every scrape has, with 0 for any that the process doesn't export. Only the TypeScript library
 * counts `resyncs`, `requeues` and `changes`, and its `changes` include the requeues. `delayedAdds` is for client-go
 * queues, which count neither errors nor requested requeues.
 */
const counters = [
  "adds",
  "reconciles",
  "workSeconds",
  "errors",
  "requestedRequeues",
  "delayedAdds",
  "resyncs",
  "requeues",
  "changes",
  "recoveredTriggers",
] as const;
type Counters = Readonly<Record<(typeof counters)[number], number>>;

/**
 * Counters that we only read for recent scrapes, and that are absent if the process doesn't export them. Those from
 * `skips` onward belong to the controller. The others cover all controllers in the process.
 */
const processCounters = [
  "processWorkSeconds",
  "processReconciles",
  "cloudCalls",
  "limiterSeconds",
  "requestSeconds",
  "requests",
  "writes",
  "rejections",
  "conflicts",
  "cpuSeconds",
  "readWaitSeconds",
  "skips",
  "skipWaits",
  "skipWaitSeconds",
  "waitSeconds",
  "waits",
  "changeWaitSeconds",
  "changeWaits",
  "countedResyncs",
] as const;
export type ProcessCounter = (typeof processCounters)[number];
/**
 * The counters above, plus two gauges: the queued keys that aren't low priority, and the age of the oldest running
 * reconcile.
 */
export type RecentColumn = ProcessCounter | "urgentDepth" | "longestRunning";

export interface QueueScrape extends Counters, Readonly<Partial<Record<RecentColumn, number>>> {
  readonly atSeconds: number;
  readonly depth: number;
  /** Absent or 0 if the process does not export the number. */
  readonly workers?: number;
}

/** What happened between two scrapes. */
export interface QueueStep extends QueueScrape {
  readonly seconds: number;
  readonly depthBefore: number;
}

/** The steps of one process, without a gap. */
export type LifeSteps = readonly QueueStep[];

/** How many scrapes we normally need to measure a controller: an hour at 30 s. */
export const MIN_SCRAPES = 120;
/** Enough to call even a short or bursty queue overloaded: ten minutes at 30 s. */
export const OVERLOAD_SCRAPES = 20;
/** The number of steps in the last three minutes. A controller's present state is judged from these. */
export function presentSteps(interval: number): number {
  return Math.min(OVERLOAD_SCRAPES - 1, Math.max(3, Math.ceil(180 / interval)));
}

/** How far back we look for waits and API calls. */
export const HOUR = 3_600;

export function lastHour(steps: readonly QueueStep[]): readonly QueueStep[] {
  const end = endOf(steps);
  return steps.filter(({ atSeconds }) => atSeconds > end - HOUR);
}

/** The fewest keys that count as a resync or a backlog. Fewer look like ordinary changes. */
export const MIN_BATCH = 10;

/** Splits the scrapes at each restart, and at each gap of at least `maxGap` scrape intervals. */
export function splitIntoLives(scrapes: readonly QueueScrape[], maxGap = 1.5): readonly (readonly QueueScrape[])[] {
  const interval = quantile(gapsOf(scrapes), 0);
  const lives: QueueScrape[][] = [];
  for (const [at, scrape] of scrapes.entries()) {
    const before = scrapes[at - 1];
    const continues =
      before &&
      scrape.atSeconds - before.atSeconds < maxGap * interval &&
      !haveOtherWorkers(before, scrape) &&
      counters.every((name) => scrape[name] >= before[name]);
    if (continues) lives.at(-1)?.push(scrape);
    else lives.push([scrape]);
  }
  return lives;
}

function haveOtherWorkers(a: QueueScrape, b: QueueScrape): boolean {
  return Boolean(a.workers && b.workers && a.workers !== b.workers);
}

/** Drops the processes up to the last one whose worker count differs from that of the running ones. */
export function sinceWorkerChange(processes: readonly (readonly QueueScrape[])[]): readonly (readonly QueueScrape[])[] {
  const lastScrapes = processes.flatMap((life) => life.slice(-1));
  const end = endOf(lastScrapes);
  const latest = processes.filter((life) => life.at(-1)?.atSeconds === end);
  // A replica that missed up to two scrapes counts as running, unless a new process may have replaced it.
  const hasNewProcess = latest.some(({ length }) => length < OVERLOAD_SCRAPES);
  const runningSince = hasNewProcess ? end : (latest[0]?.at(-3)?.atSeconds ?? end);
  const running = lastScrapes.filter(({ atSeconds, workers }) => atSeconds >= runningSince && workers);
  if (running.length === 0) return processes;
  const change = endOf(lastScrapes.filter((last) => running.every((now) => haveOtherWorkers(last, now))));
  return processes.filter((life) => endOf(life) > change);
}

/**
 * Returns the steps after the first list, whose reconciles often do more work than later ones. That also omits any time
 * as a standby.
 */
export function stepsOf(life: readonly QueueScrape[]): LifeSteps {
  // A scrape may land in the middle of the list, but all of it has been queued by the time that a reconcile finishes.
  const firstList = life.find(({ reconciles }) => reconciles > 0)?.adds ?? Infinity;
  return allStepsOf(life.filter(({ reconciles }) => reconciles >= firstList));
}

export function allStepsOf(life: readonly QueueScrape[]): LifeSteps {
  return life.flatMap((scrape, at) => {
    const before = life[at - 1];
    if (!before) return [];
    const increases = Object.fromEntries(counters.map((name) => [name, scrape[name] - before[name]]));
    for (const name of processCounters) {
      const now = scrape[name];
      if (now !== undefined) increases[name] = Math.max(0, now - (before[name] ?? now));
    }
    return { ...scrape, ...increases, seconds: scrape.atSeconds - before.atSeconds, depthBefore: before.depth };
  });
}

/** Whether more than `MIN_BATCH` keys were queued in about 90% of the steps. */
export function isAlwaysDeep(steps: readonly QueueStep[]): boolean {
  return (
    quantile(
      steps.map(({ depth }) => depth),
      0.1,
    ) > MIN_BATCH
  );
}

/**
 * Estimates the worker count from the steps with a backlog, in which all workers must have been busy. Undefined if
 * there are none.
 */
export function workersOf(steps: readonly QueueStep[]): number | undefined {
  const busy = steps.filter(({ depthBefore, depth }) => Math.min(depthBefore, depth) > MIN_BATCH);
  return Math.round(total(busy, "workSeconds") / total(busy, "seconds")) || undefined;
}

/** Returns the time of the latest scrape, or -Infinity. */
export function endOf(scrapes: readonly QueueScrape[]): number {
  return scrapes.reduce((latest, { atSeconds }) => Math.max(latest, atSeconds), -Infinity);
}

export function intervalOf([first]: readonly QueueStep[]): number {
  return first?.seconds ?? 0;
}

/** Returns the adds that are not retries. */
export function firstAdds({ adds, errors }: QueueStep): number {
  return Math.max(0, adds - errors);
}

export function gapsOf(events: readonly { readonly atSeconds: number }[]): readonly number[] {
  return events.slice(1).map(({ atSeconds }, at) => atSeconds - (events[at]?.atSeconds ?? 0));
}

export function total(steps: readonly QueueStep[], name: keyof QueueStep): number {
  return steps.reduce((sum, step) => sum + (step[name] ?? 0), 0);
}

/** Returns NaN without values. */
export function quantile(values: readonly number[], share: number): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length * share)] ?? Number.NaN;
}
