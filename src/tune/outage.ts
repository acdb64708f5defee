// Finds the last time that a process was broken and then repaired, because that time says nothing about its load.
//
// Suppose that a reconcile blocks for 20 minutes on a missing permission. When that's granted, the counters jump by 20
// minutes of work and of waiting, as if the controller were short of workers. We drop those scrapes, so a new life
// begins at the repair. What happens twice within an hour is how the controller behaves, and stays in.
import { STALL_SECONDS } from "../library/tuning/index.ts";
import { allStepsOf, HOUR, MIN_BATCH, type QueueScrape, type QueueStep, splitIntoLives, total } from "./steps.ts";

/** The scrapes at these two times are still normal. */
export type BrokenSpan = readonly [fromSeconds: number, toSeconds: number];

export function findOutage(scrapes: readonly QueueScrape[]): BrokenSpan | undefined {
  const life = splitIntoLives(scrapes).at(-1) ?? [];
  return [findBlock(life), findFailures(allStepsOf(life))].toSorted((a, b) => (b?.[1] ?? 0) - (a?.[1] ?? 0))[0];
}

/** Returns the time of a finished reconcile that took three times as long as any other around it. */
function findBlock(life: readonly QueueScrape[]): BrokenSpan | undefined {
  const ages = life.map(({ longestRunning = 0 }) => longestRunning);
  const at = ages.findLastIndex((age, nth) => age >= STALL_SECONDS && (ages[nth + 1] ?? age) < age);
  const [last, next, age = 0] = [life[at], life[at + 1], ages[at]];
  // If only the blocked reconciles have finished, they may all be meant to take that long.
  if (!last || !next || (life.at(-1)?.reconciles ?? 0) <= (last.workers || 1)) return undefined;
  const from = last.atSeconds - age;
  const others = life.filter(({ atSeconds: time }) => time > last.atSeconds || (time < from && time > from - HOUR));
  return others.every(({ longestRunning = 0 }) => longestRunning < age / 3) ? [from, next.atSeconds] : undefined;
}

function fails({ errors, reconciles }: QueueStep): boolean {
  return errors > reconciles / 2;
}

/** Returns the time in which most reconciles failed, if they have been succeeding since. */
function findFailures(steps: readonly QueueStep[]): BrokenSpan | undefined {
  const end = steps.findLastIndex(fails) + 1;
  const start = steps.findLastIndex((step, at) => at < end && step.reconciles > 0 && !fails(step)) + 1;
  const failed = steps.slice(start, end).filter(fails);
  const [from = 0, to = 0] = [failed[0]?.atSeconds, steps[end]?.atSeconds];
  const earlier = steps.slice(0, start).filter((step) => fails(step) && step.atSeconds > from - HOUR);
  const isLong = total(failed, "errors") >= MIN_BATCH && to - from >= STALL_SECONDS;
  const isOver = total(steps.slice(end), "reconciles") >= MIN_BATCH && total(earlier, "errors") < MIN_BATCH;
  return isLong && isOver ? [from - 1, to] : undefined;
}
