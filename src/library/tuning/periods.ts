// Rounds the recommended sync periods to values that people actually set, so that the status page and `tune` both say
// "5m" instead of "4m37s". Lower bounds are rounded up, which keeps them safe.
import { roundedDuration } from "../base/index.ts";
import type { Recommendation } from "./report.ts";

export const USUAL_PERIODS: readonly number[] = [
  10,
  15,
  20,
  30,
  ...[1, 2, 3, 5, 10, 15, 20, 30].map((minutes) => minutes * 60),
  ...[1, 2, 3, 4, 6, 8, 10, 12, 24].map((hours) => hours * 3_600),
];

export interface ShownPeriods {
  readonly fromSeconds: number;
  readonly toSeconds: number;
  readonly minimumSeconds: number;
  /** Such as "10s to 24h". */
  readonly range: string;
}

/** Rounds the start of the range and the minimum up to usual periods. Undefined if no period is recommended. */
export function shownPeriods(advice: Recommendation): ShownPeriods | undefined {
  const { rangeSeconds, recommendedSeconds, shortestSafeSeconds } = advice;
  if (rangeSeconds === null || recommendedSeconds === null) return undefined;
  const [shortest, toSeconds] = rangeSeconds;
  // Rounding has two ceilings: it never passes the end of the range, and a value at or below the recommended period
  // never passes that period. A value that's already beyond the range stays as it is, because rounding down is unsafe.
  const roundedUp = (seconds: number): number => {
    const ceiling = seconds <= recommendedSeconds ? Math.min(recommendedSeconds, toSeconds) : toSeconds;
    return Math.min(USUAL_PERIODS.find((usual) => usual >= seconds) ?? seconds, Math.max(ceiling, seconds));
  };
  const fromSeconds = roundedUp(shortest);
  return {
    fromSeconds,
    toSeconds,
    minimumSeconds: roundedUp(shortestSafeSeconds ?? 0),
    range: [...new Set([roundedDuration(fromSeconds), roundedDuration(toSeconds)])].join(" to "),
  };
}
