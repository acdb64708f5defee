// Measures how long changes waited for a worker.
//
// Suppose that a push changed 200 objects twenty minutes ago, and the last of them waited nine minutes. The queue is
// empty now and the hour's average is harmless, so we look at every step of the last hour, and keep the worst backlog.
//
// Our libraries count the wait of changes separately. Other controllers have one histogram for all keys, so we have to
// recognize resyncs, whose wait only matters if changes were queued behind them.
import { type Backlog, type MeasuredWait, SHORTEST_SHARE, type Values } from "../library/tuning/index.ts";
import { describeSteps, firstListOf } from "./pressure.ts";
import type { Resyncs } from "./resyncs.ts";
import {
  allStepsOf,
  endOf,
  firstAdds,
  intervalOf,
  lastHour,
  MIN_BATCH,
  presentSteps,
  quantile,
  type QueueScrape,
  type QueueStep,
  stepsOf,
  total,
} from "./steps.ts";

/** The mean wait of the keys that reached a worker in one step. */
interface StepWait {
  readonly step: QueueStep;
  readonly seconds: number;
  readonly count: number;
}

/**
 * Returns undefined if the process doesn't export its waits. Only looks at one life, because a restart may have brought
 * the fix.
 */
export function measureWait(
  life: readonly QueueScrape[],
  known: Partial<Values>,
  resyncs: Resyncs,
): MeasuredWait | undefined {
  const steps = lastHour(allStepsOf(life));
  const isCounted = steps.some((step) => step.changeWaitSeconds !== undefined && step.changeWaits !== undefined);
  if (!isCounted && steps.every(({ waits }) => waits === undefined)) return undefined;
  const all = steps.flatMap((step, at) => (isCounted ? changeWait(step) : keyWait(step, steps[at - 1], known)));
  // A wait that began before the first list was done is part of startup.
  const listed = stepsOf(life)[0]?.atSeconds ?? Infinity;
  const afterStart = all.filter(({ step, seconds }) => step.atSeconds - seconds >= listed);
  const bursts = isCounted ? new Map<QueueStep, ApparentResync>() : findBursts(steps, life, known, resyncs);
  const changeWaits = afterStart.filter(({ step }) => bursts.get(step)?.delaysOthers !== false);
  const unclear = afterStart.filter(
    ({ step }) => bursts.get(step)?.delaysOthers === false && bursts.get(step)?.isGuess,
  );
  const present = new Set(steps.slice(-presentSteps(intervalOf(steps))));
  const latest = all.filter(({ step }) => present.has(step) && bursts.get(step)?.delaysOthers !== false);
  const worstOf = (waits: readonly StepWait[]): Backlog | undefined => {
    const [worst] = waits.toSorted((a, b) => b.seconds - a.seconds);
    return worst && describeBacklog(worst, steps, known, bursts.get(worst.step)?.isRegular);
  };
  return {
    seconds: total(steps, "seconds"),
    isCounted,
    nowSeconds: meanWait(latest),
    worst: worstOf(changeWaits),
    unclear: worstOf(unclear),
  };
}

/**
 * Returns the mean wait of a change. Without a library, each step counts the same, because changes arrive all the time,
 * whereas most keys arrive in resyncs.
 */
export function usualWait(steps: readonly QueueStep[], known: Partial<Values>): number | undefined {
  if (steps.some(({ changeWaits }) => changeWaits)) return meanWait(steps.flatMap(changeWait));
  const waits = steps.flatMap((step, at) => keyWait(step, steps[at - 1], known));
  return waits.length > 0 ? waits.reduce((sum, { seconds }) => sum + seconds, 0) / steps.length : undefined;
}

function meanWait(waits: readonly StepWait[]): number | undefined {
  const count = waits.reduce((sum, one) => sum + one.count, 0);
  return count > 0 ? waits.reduce((sum, one) => sum + one.seconds * one.count, 0) / count : undefined;
}

function changeWait(step: QueueStep): readonly StepWait[] {
  const { changeWaitSeconds = 0, changeWaits: count } = step;
  return count ? [{ step, seconds: changeWaitSeconds / count, count }] : [];
}

/**
 * Estimates the wait of changes from the histogram of all keys. In a priority queue they overtake resyncs, so they only
 * wait for keys that aren't low priority.
 */
function keyWait(
  step: QueueStep,
  before: QueueStep | undefined,
  { priorityQueue }: Partial<Values>,
): readonly StepWait[] {
  const { waitSeconds = 0, waits: count, urgentDepth = 0 } = step;
  if (!count) return [];
  const urgentBefore = before?.urgentDepth ?? 0;
  const hasLowKeys = priorityQueue && (step.depth > urgentDepth || step.depthBefore > urgentBefore);
  const ahead = hasLowKeys ? (Math.max(urgentDepth, urgentBefore) * step.seconds) / count : Infinity;
  return [{ step, seconds: Math.min(waitSeconds / count, ahead), count }];
}

/** Keys that arrived all at once, as those of a resync do. */
interface ApparentResync {
  /** Only its shape suggests a resync, because the period isn't known. */
  readonly isGuess: boolean;
  /** It repeats at the known or inferred period. */
  readonly isRegular: boolean;
  /** Other keys arrived while it drained, and waited behind it. */
  readonly delaysOthers: boolean;
}

/** Each watched type resyncs on its own, so one period can have a few bursts. */
const MAX_RESYNCS_PER_PERIOD = 4;
/** It takes three bursts to see whether they are evenly spaced. */
const MIN_JUMPS = 3;

/** Maps each step in which an apparent resync was draining to that resync. */
function findBursts(
  steps: readonly QueueStep[],
  life: readonly QueueScrape[],
  { syncPeriodSeconds: period, priorityQueue }: Partial<Values>,
  resyncs: Resyncs,
): ReadonlyMap<QueueStep, ApparentResync> {
  const bursts = new Map<QueueStep, ApparentResync>();
  // A priority queue shows which keys are resyncs.
  if (priorityQueue || period === 0) return bursts;
  const isRegular = resyncs.syncPeriodSeconds !== undefined && resyncs.perPeriod <= MAX_RESYNCS_PER_PERIOD;
  if (!isRegular && resyncs.jumps.length >= MIN_JUMPS) return bursts;
  const usual = quantile(steps.map(firstAdds), 0.5);
  for (const run of backlogsIn(steps)) {
    const added = Math.max(...run.map(firstAdds));
    if (added < 3 * usual || !couldBeResync(life, run[0]?.atSeconds ?? 0, added, period)) continue;
    const delaysOthers = run.slice(1).some((step) => firstAdds(step) > 0 && firstAdds(step) < added / 2);
    for (const step of run) bursts.set(step, { isGuess: period === undefined, isRegular, delaysOthers });
  }
  return bursts;
}

/**
 * Whether a burst is plausible as a resync: about a period has passed since startup, and it has most of the first
 * list's keys, but not many more than the queue has ever seen.
 */
function couldBeResync(life: readonly QueueScrape[], start: number, added: number, period = 0): boolean {
  const isDue = start - (life[0]?.atSeconds ?? 0) >= SHORTEST_SHARE * period;
  const seenBefore = life.findLast(({ atSeconds }) => atSeconds < start)?.adds ?? Infinity;
  return isDue && added >= Math.max(MIN_BATCH, 0.7 * (firstListOf(life) ?? 0)) && added <= 1.2 * seenBefore;
}

/** Splits the steps wherever the queue was empty. */
function backlogsIn(steps: readonly QueueStep[]): readonly (readonly QueueStep[])[] {
  const runs: QueueStep[][] = [];
  for (const step of steps) {
    if (step.depthBefore > 0 && runs.length > 0) runs.at(-1)?.push(step);
    else runs.push([step]);
  }
  return runs;
}

/**
 * Describes the period in which the worst wait built up. That includes one reconcile's duration, because our libraries
 * only count a wait when its reconcile ends.
 */
function describeBacklog(
  { step, seconds }: StepWait,
  steps: readonly QueueStep[],
  { workers }: Partial<Values>,
  isResync = false,
): Backlog {
  const from = step.atSeconds - step.seconds - seconds - (step.workSeconds / step.reconciles || 0);
  const during = steps.filter(({ atSeconds }) => atSeconds > from && atSeconds <= step.atSeconds);
  const standing = during.filter(({ depthBefore, depth }) => Math.min(depthBefore, depth) > 0);
  const pressure = describeSteps(total(standing, "reconciles") > 0 ? standing : during);
  const depth = Math.max(...during.flatMap((one) => [one.depthBefore, one.depth]));
  return {
    waitSeconds: seconds,
    secondsAgo: endOf(steps) - step.atSeconds,
    depth,
    // A key also waits while its own object is being reconciled, but at most one key per busy worker does.
    lackedWorkers: depth >= (workers ?? 1) || pressure.busyWorkers >= 0.8 * (workers ?? 1),
    longestReconcileSeconds: Math.max(...during.map(({ longestRunning = 0 }) => longestRunning)),
    isBehindResync: isResync || total(during, "countedResyncs") > total(during, "reconciles") / 2,
    pressure,
  };
}
