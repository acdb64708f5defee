// Finds a Go controller's resyncs. Each one queues all keys at once, so it shows up as a jump in workqueue_adds_total.
//
// Suppose that most scrapes add about 20 keys, and every twentieth adds 5,000. The gaps between those jumps give the
// sync period, their size gives the objects, and the time until the queue is empty shows how long a resync takes. Bulk
// changes cause jumps too, so we only accept ones that are regular and still going on.
import { firstAdds, gapsOf, intervalOf, type LifeSteps, MIN_BATCH, quantile, type QueueStep, total } from "./steps.ts";

/** A jump in the adds, with the steps until the queue is empty or the next jump comes. */
export interface KeyBatch {
  readonly atSeconds: number;
  /** The keys in the resync, including those that were already queued and so weren't added again. */
  readonly keys: number;
  /** The keys that the jump added. */
  readonly added: number;
  readonly steps: readonly QueueStep[];
  /** The time until the queue was empty. Infinity if the next jump came first, undefined if the history ends first. */
  readonly drainSeconds: number | undefined;
}

export interface Resyncs {
  /** The jumps that are resyncs, oldest first. Empty if they are too rare for that. */
  readonly batches: readonly KeyBatch[];
  /** All jumps, including those that are not resyncs. */
  readonly jumps: readonly KeyBatch[];
  readonly perPeriod: number;
  readonly syncPeriodSeconds: number | undefined;
}

/** How many of the latest gaps between jumps we compare. Older ones may date from a different sync period. */
const RECENT_GAPS = 10;
/**
 * A pattern has ended after this many periods without a jump. It's more than two, because controller-runtime skips the
 * first resync after startup.
 */
const LONGEST_SILENCE = 2.5;

/**
 * Detects the current period unless `period` is given. With `onlyDeep`, a jump must fill the queue, which a wave of
 * requeues doesn't.
 */
export function findResyncs(lives: readonly LifeSteps[], period: number | undefined, onlyDeep = false): Resyncs {
  const steps = lives.flat();
  const byLife = (period === 0 ? [] : findJumps(lives, period)).map((all) => (onlyDeep ? all.filter(fillsQueue) : all));
  const jumps = byLife.flat().toSorted((a, b) => a.atSeconds - b.atSeconds);
  const syncPeriodSeconds = period ?? findRegularGap(byLife.flatMap(gapsOf).slice(-RECENT_GAPS), intervalOf(steps));
  const none = { batches: [], jumps, perPeriod: 0, syncPeriodSeconds: period };
  if (!syncPeriodSeconds) return none;
  const periods = total(steps, "seconds") / syncPeriodSeconds;
  if (period === undefined) {
    const sinceLastJump = steps.filter(({ atSeconds }) => atSeconds > (jumps.at(-1)?.atSeconds ?? 0));
    // Three bursts in a long history can be evenly spaced by chance.
    const isRegular = jumps.length > Math.min(RECENT_GAPS, 0.4 * (periods - 1));
    const isCurrent = total(sinceLastJump, "seconds") / syncPeriodSeconds <= LONGEST_SILENCE;
    // A restart may have brought a longer period.
    const due = total(lives.at(-1) ?? [], "seconds") / syncPeriodSeconds - LONGEST_SILENCE;
    const hasLasted = (byLife.at(-1)?.length ?? 0) >= Math.min(RECENT_GAPS, due / 2);
    return isRegular && isCurrent && hasLasted ? { batches: jumps, jumps, perPeriod: 1, syncPeriodSeconds } : none;
  }
  // Expect fewer than half of the jumps, because kube-controller-manager waits up to twice its period.
  if (jumps.length <= Math.max(0, 0.4 * (periods - 1))) return none;
  return {
    batches: jumps,
    jumps,
    perPeriod: Math.max(1, Math.round((jumps.length - lives.length) / periods)),
    syncPeriodSeconds,
  };
}

export function fillsQueue({ steps: [first], added }: KeyBatch): boolean {
  return first !== undefined && first.depth - first.depthBefore > Math.max(MIN_BATCH, added / 4);
}

/** Finds each life's jumps: steps whose adds exceed the usual number by far more than random variation would. */
function findJumps(lives: readonly LifeSteps[], periodSeconds: number | undefined): readonly (readonly KeyBatch[])[] {
  const steps = lives.flat();
  const adds = steps.map(firstAdds).toSorted((a, b) => b - a);
  const usual = quantile(adds, 0.25);
  // Don't take the very largest jump as the yardstick, because it may be a bulk change.
  const rank = periodSeconds === undefined ? 1 : Math.floor(total(steps, "seconds") / periodSeconds / 3);
  const jump = (adds[rank] ?? 0) - usual;
  const least = usual + Math.max(MIN_BATCH, 6 * Math.sqrt(usual), jump / 3);
  const isJump = (step: QueueStep | undefined): boolean => step !== undefined && firstAdds(step) >= least;
  return lives.map((life) => {
    const starts = life.flatMap((step, at) => (isJump(step) && !isJump(life[at - 1]) ? [at] : []));
    return starts.map((start, nth) => {
      const rest = life.slice(start, starts[nth + 1]);
      const [first] = rest as [QueueStep];
      // A scrape may fall into the middle of a jump.
      const added = rest
        .slice(0, 2)
        .filter(isJump)
        .reduce((sum, step) => sum + firstAdds(step) - usual, 0);
      const keys = added + Math.max(0, first.depthBefore - first.reconciles / 2);
      const deep = rest.findIndex(({ depth }) => depth <= keys / 100);
      const unfinished = nth + 1 < starts.length ? Infinity : undefined;
      return {
        atSeconds: first.atSeconds,
        keys,
        added,
        steps: deep < 0 ? rest : rest.slice(0, deep + 1),
        drainSeconds: deep < 0 ? unfinished : deep * first.seconds,
      };
    });
  });
}

/** Returns the usual gap in seconds, or undefined unless most gaps are about the same. */
function findRegularGap(gaps: readonly number[], intervalSeconds: number): number | undefined {
  const median = quantile(gaps, 0.5);
  const regular = gaps.filter((gap) => Math.abs(gap - median) <= 0.1 * median + intervalSeconds);
  if (regular.length < Math.max(2, 0.7 * gaps.length)) return undefined;
  const mean = regular.reduce((sum, gap) => sum + gap, 0) / regular.length;
  const unit = mean > 600 ? 60 : 1;
  return Math.round(mean / unit) * unit;
}
