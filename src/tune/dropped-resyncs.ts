// Notices when resyncs never reach a controller, in which case its sync period has no effect.
//
// Suppose that it filters events with GenerationChangedPredicate. A resync doesn't change the generation, so a
// 10-minute period passes again and again without a reconcile.
import type { Values } from "../library/tuning/index.ts";
import { firstListOf } from "./pressure.ts";
import type { Resyncs } from "./resyncs.ts";
import { isAlwaysDeep, type QueueScrape, type QueueStep, stepsOf, total } from "./steps.ts";

/**
 * The first resync can take this many periods, because controller-runtime skips one, and jitters the period by up to
 * 10%.
 */
export const PERIODS_UNTIL_RESYNC = 2.2;

/**
 * Whether a resync is overdue, given the period. Our libraries count resyncs. For other controllers, we look for a
 * burst with at least half of the objects.
 */
export function lacksResyncs(life: readonly QueueScrape[], known: Partial<Values>, resyncs: Resyncs): boolean {
  const { syncPeriodSeconds, resync, objects = firstListOf(life) ?? 0 } = known;
  const steps = stepsOf(life);
  const isDue = total(steps, "seconds") > PERIODS_UNTIL_RESYNC * (syncPeriodSeconds || Infinity);
  const last = life.at(-1);
  if (!isDue || !last || resync === "spread" || objects === 0 || last.countedResyncs) return false;
  if (last.countedResyncs === 0 && !isAlwaysDeep(steps)) return true;
  // When planning for growth, users pass more --objects than a resync adds today.
  const mayBePlanned = resyncs.batches.length > 0 || objects > last.adds;
  return !mayBePlanned && countLargestBurst(steps) < objects / 2;
}

/** A scrape may fall into the middle of a resync, and a key that is already waiting isn't added again. */
function countLargestBurst(steps: readonly QueueStep[]): number {
  return steps.reduce((max, step, at) => Math.max(max, step.depthBefore + step.adds + (steps[at + 1]?.adds ?? 0)), 0);
}
