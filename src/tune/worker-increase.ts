// Finds out whether adding workers helped the last time, so that we don't keep recommending more.
//
// Suppose that a restart went from 4 to 16 workers, and the throughput stayed at 10 reconciles per second. Each
// reconcile now takes four times as long, so the workers must be waiting for a limit that no metric shows. That
// conclusion lasts until the throughput clearly changes (see `isOutdated`), or the restart falls out of the history.
import type { Throughput, WorkerIncrease } from "../library/tuning/index.ts";
import { allStepsOf, endOf, OVERLOAD_SCRAPES, type QueueScrape, type QueueStep, total } from "./steps.ts";

/** We need this many steps and reconciles to measure a throughput. */
const MIN_STEPS = 5;
const MIN_RECONCILES = 30;
/** Workers or throughput must differ by this factor, because smaller differences can be noise. */
const CLEARLY_MORE = 1.3;

interface BusyProcess {
  readonly fromSeconds: number;
  readonly toSeconds: number;
  /** The steps in which keys were waiting, so that all workers were busy. */
  readonly steps: readonly QueueStep[];
  /** Set if the workers were only busy for parts of those steps, as in short bursts. */
  readonly workers?: number;
}

/**
 * Compares the throughput before and after the last restart that added workers. Undefined if there was none, or if the
 * comparison no longer applies.
 */
export function lastWorkerIncrease(processes: readonly (readonly QueueScrape[])[]): WorkerIncrease | undefined {
  const busy = processes.flatMap(whileBusy).toSorted((a, b) => a.toSeconds - b.toSeconds);
  const now = throughputOf(busy.at(-1)?.steps.slice(-OVERLOAD_SCRAPES) ?? [], busy.at(-1)?.workers);
  for (const [at, later] of [...busy.entries()].toReversed()) {
    const earlier = busy[at - 1];
    // Don't compare replicas that run side by side, because they work on different objects.
    if (!earlier || earlier.toSeconds > (later.fromSeconds + later.toSeconds) / 2) return undefined;
    const before = throughputOf(earlier.steps.slice(-OVERLOAD_SCRAPES), earlier.workers);
    const after = throughputOf(later.steps.slice(0, OVERLOAD_SCRAPES), later.workers);
    if (hasSameWorkers(earlier, later) || after.busyWorkers < CLEARLY_MORE * before.busyWorkers) continue;
    if (scales(before, after)) return scales(before, now) ? { before, after, hasHelped: true } : undefined;
    // If there were a limit, nearly all workers would be busy waiting for it.
    if (after.busyWorkers < 0.8 * (later.steps[0]?.workers ?? 0)) return undefined;
    return isOutdated(before, after, now) ? undefined : { before, after, hasHelped: false };
  }
  return undefined;
}

/**
 * Whether the throughput grew with the workers. Behind a limit, reconciles slow down in proportion instead. We allow
 * some slowdown, because slow objects with a short interval get their turn more often.
 */
function scales(before: Throughput, after: Throughput): boolean {
  const workers = after.busyWorkers / before.busyWorkers;
  const duration = workers / (after.reconcilesPerSecond / before.reconcilesPerSecond);
  return duration < Math.min(2.5, workers ** 0.7);
}

/**
 * Whether a failed increase no longer applies. If the throughput is now much higher, the limit was raised, or only the
 * first list was slow. If it's much lower with far fewer workers, the limit may not be reached. Simply going back to
 * the earlier workers and throughput doesn't count.
 */
function isOutdated(before: Throughput, after: Throughput, now: Throughput): boolean {
  const share = now.reconcilesPerSecond / Math.max(before.reconcilesPerSecond, after.reconcilesPerSecond);
  return share > CLEARLY_MORE || (share < 1 / CLEARLY_MORE && now.busyWorkers < after.busyWorkers / 2);
}

/** Compares the exported worker counts, because slow reconciles make the measured ones vary. */
function hasSameWorkers(a: BusyProcess, b: BusyProcess): boolean {
  const workers = a.steps[0]?.workers;
  return Boolean(workers) && workers === b.steps[0]?.workers;
}

function spanOf(steps: readonly QueueStep[]): BusyProcess {
  return { fromSeconds: steps[0]?.atSeconds ?? 0, toSeconds: endOf(steps), steps };
}

function whileBusy(life: readonly QueueScrape[]): readonly BusyProcess[] {
  // Leave out steps with mostly failures, which can be much faster or slower than successful reconciles.
  const working = allStepsOf(life).filter(({ errors, reconciles }) => errors <= reconciles / 2);
  const standing = working.filter(({ depthBefore, depth }) => Math.min(depthBefore, depth) > 0);
  if (standing.length >= MIN_STEPS && total(standing, "reconciles") >= MIN_RECONCILES) return [spanOf(standing)];
  const workers = life.at(-1)?.workers;
  const bursts = working.filter(({ depthBefore, depth }) => Math.max(depthBefore, depth) > 0);
  return workers && total(bursts, "reconciles") >= MIN_RECONCILES ? [{ ...spanOf(bursts), workers }] : [];
}

/** Measures the throughput. With `workers`, it's extrapolated to all of them being busy. */
function throughputOf(steps: readonly QueueStep[], workers: number | undefined): Throughput {
  const work = total(steps, "workSeconds");
  const busyWorkers = workers ?? work / total(steps, "seconds");
  return { busyWorkers, reconcilesPerSecond: (busyWorkers * total(steps, "reconciles")) / work };
}
