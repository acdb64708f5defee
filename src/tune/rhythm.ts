// Tells resyncs from waves of requeues, which both make a plain Go controller's adds jump at regular intervals.
//
// Suppose that 500 keys arrive every five minutes. That could be a five-minute sync period, or `RequeueAfter: 5m` on
// objects that were all reconciled together at startup. A resync adds all keys at once and fills the queue, whereas
// requeues trickle in at the pace at which they were requested. If the scrapes can't tell, we say so and ask for a
// flag, because mistaking one for the other leads to harmful advice.
import { roundedDuration } from "../library/base/index.ts";
import type { Values } from "../library/tuning/index.ts";
import { findRequeues, type RequeuePattern } from "./requeues.ts";
import { fillsQueue, findResyncs, type Resyncs } from "./resyncs.ts";
import {
  allStepsOf,
  firstAdds,
  intervalOf,
  type LifeSteps,
  quantile,
  type QueueScrape,
  type QueueStep,
  total,
} from "./steps.ts";

/** The regular patterns in a queue's adds: resyncs, requeues, or bursts that could be either. */
export interface Rhythm {
  /** The resyncs, matched against the configured period if we know it. */
  readonly resyncs: Resyncs;
  /** The sync period that the history shows, whatever is configured. */
  readonly seenPeriodSeconds: number | undefined;
  readonly requeues: RequeuePattern | undefined;
  /** Whether the apparent resyncs could also be waves of requeues. */
  readonly isUnclear: boolean;
}

/** Tells resyncs from waves of requeues. `processes` are the scrapes behind `lives`, including their first lists. */
export function findRhythm(
  lives: readonly LifeSteps[],
  processes: readonly (readonly QueueScrape[])[],
  known: Partial<Values>,
): Rhythm {
  const { syncPeriodSeconds: period, requeueAfterSeconds } = known;
  if (known.resync === "spread") {
    const resyncs = { batches: [], jumps: [], perPeriod: 0, syncPeriodSeconds: period };
    return {
      resyncs,
      seenPeriodSeconds: undefined,
      requeues: undefined,
      isUnclear: false,
    };
  }
  const steps = lives.flat();
  const interval = intervalOf(steps);
  const any = findResyncs(lives, undefined);
  // Requeues fill the queue only if slow reconciles block the workers.
  const deep = any.jumps.filter(fillsQueue);
  const deepAt = new Set(deep.map(({ atSeconds }) => atSeconds));
  const echo = findRequeues(lives, (step) => (deepAt.has(step.atSeconds) ? 0 : firstAdds(step)));
  const jumpsFit = (seconds: number | undefined): boolean => isCloseTo(any.syncPeriodSeconds, seconds, interval);
  const areResyncs =
    any.perPeriod > 0 && (jumpsFit(period) || (deep.length > any.jumps.length / 2 && !canBeRequeues(steps, any)));
  const isEcho = (): boolean =>
    !jumpsFit(echo?.seconds) ||
    period !== undefined ||
    jumpsFit(requeueAfterSeconds) ||
    comesGradually(steps, any) ||
    followsFirstList(processes, any, interval);
  const areRequeues = !areResyncs && echo !== undefined && isEcho();
  const seen = areRequeues ? findResyncs(lives, undefined, true) : any;
  const delayed = total(steps, "requestedRequeues") + total(steps, "delayedAdds");
  const isUnclear = any.perPeriod > 0 && !areResyncs && !areRequeues && delayed > addedBy(any) / 2;
  const inferred = dropUncertainPeriod(seen, steps, isUnclear);
  return {
    ...inferred,
    ...(period !== undefined && { resyncs: findResyncs(lives, period, areRequeues) }),
    requeues: areRequeues || !jumpsFit(echo?.seconds) ? echo : undefined,
  };
}

/**
 * Drops an uncertain period. If it's really a requeue interval, advice based on it would cause far more resyncs than
 * today.
 */
function dropUncertainPeriod(seen: Resyncs, steps: readonly QueueStep[], isUnclear: boolean): Omit<Rhythm, "requeues"> {
  // The size of a wave of requeues is not the number of objects either.
  const counted = canBeRequeues(steps, seen) ? { ...seen, batches: [] } : seen;
  const resyncs = isUnclear || counted !== seen ? { ...counted, syncPeriodSeconds: undefined } : seen;
  return { resyncs, seenPeriodSeconds: (isUnclear ? seen : resyncs).syncPeriodSeconds, isUnclear };
}

function addedBy({ jumps }: Resyncs): number {
  return jumps.reduce((sum, { added }) => sum + added, 0);
}

/**
 * Whether enough requeues were ever requested within two steps to explain an average jump. They come back at the same
 * pace, so they can't make a larger one.
 */
function canBeRequeues(steps: readonly QueueStep[], resyncs: Resyncs): boolean {
  const bursts = steps.map((step, at) => step.requestedRequeues + (steps[at - 1]?.requestedRequeues ?? 0));
  return quantile(bursts, 0.999) >= addedBy(resyncs) / resyncs.jumps.length;
}

/**
 * Whether over a quarter of the jumps spill into a neighboring scrape. A resync hardly ever does, because it adds its
 * keys within milliseconds.
 */
function comesGradually(steps: readonly QueueStep[], { jumps }: Resyncs): boolean {
  const places = new Map(steps.map((step, at) => [step, at]));
  const usual = quantile(steps.map(firstAdds), 0.25);
  const divided = jumps.filter(({ steps: [first], added }) => {
    const at = (first && places.get(first)) ?? 0;
    const around = [steps[at - 1], steps[at + 1]].map((step) => (step ? firstAdds(step) : 0));
    return Math.max(...around) - usual > Math.max(added / 10, 4 * Math.sqrt(usual));
  });
  return divided.length > jumps.length / 4;
}

/**
 * Whether a jump came one period after the first list, as requeues do. The first resync only comes after two periods.
 */
function followsFirstList(
  processes: readonly (readonly QueueScrape[])[],
  { jumps, syncPeriodSeconds }: Resyncs,
  interval: number,
): boolean {
  return processes.some((life) => {
    const list = life[0]?.adds === 0 ? allStepsOf(life).find(({ adds }) => adds > 0) : undefined;
    const next = list && jumps.find(({ atSeconds }) => atSeconds > list.atSeconds + 2 * interval);
    return list && next && isCloseTo(next.atSeconds - list.atSeconds, syncPeriodSeconds, interval);
  });
}

/**
 * Allows 15% plus one scrape interval, because informers jitter their period by 10%, and scrapes add their own error.
 */
export function isCloseTo(seen: number | undefined, expected: number | undefined, interval: number): boolean {
  return seen !== undefined && expected !== undefined && Math.abs(seen - expected) <= 0.15 * expected + interval;
}

/** Returns notes on where the history contradicts the flags, or is ambiguous without one. */
export function contradictions(
  { seenPeriodSeconds: seen, requeues, isUnclear }: Rhythm,
  known: Partial<Values>,
  interval: number,
): readonly string[] {
  const { syncPeriodSeconds: period, requeueAfterSeconds: requeue } = known;
  const notes: string[] = [];
  if (seen !== undefined && isUnclear) {
    notes.push(
      `Keys arrive in bursts every ${roundedDuration(seen)}, and the metrics do not show whether those are resyncs or requeues. Set --sync-period or --requeue-after.`,
    );
  } else if (seen !== undefined && period !== undefined && !isCloseTo(seen, period, interval)) {
    const isDoubled = seen > period && seen <= 2 * period;
    notes.push(
      `--sync-period is ${roundedDuration(period)}, but the history shows a resync every ${roundedDuration(seen)}. The advice is based on the flag.${isDoubled ? " For kube-controller-manager, up to twice the value of its flag is normal." : ""}`,
    );
  }
  if (requeues && requeue !== undefined && !isCloseTo(requeues.seconds, requeue, interval)) {
    notes.push(
      `--requeue-after is ${roundedDuration(requeue)}, but the history shows requeues after ${roundedDuration(requeues.seconds)}. The advice is based on the flag.`,
    );
  }
  if (requeues && !requeues.coversAll)
    notes.push(
      `Some reconciles requeue after ${roundedDuration(requeues.seconds)}. The advice counts them as changes.`,
    );
  return notes;
}
