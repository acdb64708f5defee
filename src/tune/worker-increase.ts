// Finds out whether more workers have helped. Behind a limit that no metric shows, they only make each reconcile longer.
import type { Throughput, WorkerIncrease } from "../library/tuning/index.ts";
import { allStepsOf, endOf, OVERLOAD_SCRAPES, type QueueScrape, type QueueStep, total } from "./steps.ts";

/** Fewer steps or reconciles give no throughput. */
const MIN_STEPS = 5;
const MIN_RECONCILES = 30;
/** Smaller differences of workers or throughput can be chance. */
const CLEARLY_MORE = 1.3;

interface BusyProcess {
  readonly fromSeconds: number;
  readonly toSeconds: number;
  /** Those in which keys have waited, so that all workers were busy. */
  readonly steps: readonly QueueStep[];
  /** Set if the workers were only busy for parts of those steps, as in short bursts. */
  readonly workers?: number;
}

/** Compares the throughput before and after the last restart with more workers. Undefined without one, and if it is outdated. */
export function lastWorkerIncrease(processes: readonly (readonly QueueScrape[])[]): WorkerIncrease | undefined {
  const busy = processes.flatMap(whileBusy).toSorted((a, b) => a.toSeconds - b.toSeconds);
  const now = throughputOf(busy.at(-1)?.steps.slice(-OVERLOAD_SCRAPES) ?? [], busy.at(-1)?.workers);
  for (const [at, later] of [...busy.entries()].toReversed()) {
    const earlier = busy[at - 1];
    // Replicas that work side by side have different objects.
    if (!earlier || earlier.toSeconds > (later.fromSeconds + later.toSeconds) / 2) return undefined;
    const before = throughputOf(earlier.steps.slice(-OVERLOAD_SCRAPES), earlier.workers);
    const after = throughputOf(later.steps.slice(0, OVERLOAD_SCRAPES), later.workers);
    if (hasSameWorkers(earlier, later) || after.busyWorkers < CLEARLY_MORE * before.busyWorkers) continue;
    if (scales(before, after)) return scales(before, now) ? { before, after, hasHelped: true } : undefined;
    // Behind a limit, every worker would be busy waiting for it.
    if (after.busyWorkers < 0.8 * (later.steps[0]?.workers ?? 0)) return undefined;
    return isOutdated(before, after, now) ? undefined : { before, after, hasHelped: false };
  }
  return undefined;
}

/**
 * Behind a limit, reconciles grow with the workers. They also grow a little without one, because slow objects with a short interval get
 * their turn more often.
 */
function scales(before: Throughput, after: Throughput): boolean {
  const workers = after.busyWorkers / before.busyWorkers;
  const duration = workers / (after.reconcilesPerSecond / before.reconcilesPerSecond);
  return duration < Math.min(2.5, workers ** 0.7);
}

/**
 * The limit has been raised since, or only the first list was slow. With fewer workers, it may not be reached. Going back to the earlier
 * workers restores the earlier throughput, which doesn't make the attempt outdated.
 */
function isOutdated(before: Throughput, after: Throughput, now: Throughput): boolean {
  const share = now.reconcilesPerSecond / Math.max(before.reconcilesPerSecond, after.reconcilesPerSecond);
  return share > CLEARLY_MORE || (share < 1 / CLEARLY_MORE && now.busyWorkers < after.busyWorkers / 2);
}

/** Slow reconciles make the busy workers vary, even if their number is the same. */
function hasSameWorkers(a: BusyProcess, b: BusyProcess): boolean {
  const workers = a.steps[0]?.workers;
  return Boolean(workers) && workers === b.steps[0]?.workers;
}

function spanOf(steps: readonly QueueStep[]): BusyProcess {
  return { fromSeconds: steps[0]?.atSeconds ?? 0, toSeconds: endOf(steps), steps };
}

function whileBusy(life: readonly QueueScrape[]): readonly BusyProcess[] {
  // Reconciles that fail can be much faster or slower than those that work.
  const working = allStepsOf(life).filter(({ errors, reconciles }) => errors <= reconciles / 2);
  const standing = working.filter(({ depthBefore, depth }) => Math.min(depthBefore, depth) > 0);
  if (standing.length >= MIN_STEPS && total(standing, "reconciles") >= MIN_RECONCILES) return [spanOf(standing)];
  const workers = life.at(-1)?.workers;
  const bursts = working.filter(({ depthBefore, depth }) => Math.max(depthBefore, depth) > 0);
  return workers && total(bursts, "reconciles") >= MIN_RECONCILES ? [{ ...spanOf(bursts), workers }] : [];
}

/** With `workers`, this is what they finish while all of them are busy. */
function throughputOf(steps: readonly QueueStep[], workers: number | undefined): Throughput {
  const work = total(steps, "workSeconds");
  const busyWorkers = workers ?? work / total(steps, "seconds");
  return { busyWorkers, reconcilesPerSecond: (busyWorkers * total(steps, "reconciles")) / work };
}
