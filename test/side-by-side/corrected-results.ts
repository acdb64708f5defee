import type { CorrectedResult } from "./differences.ts";

/** The tag or commit with which the checkout is compared: 0.7.0. */
export const LAST_RELEASE = "7b811ea4e16c35e9ffa59362ff83da5b6b99a346";

/** What that release got wrong. */
export const CORRECTED_RESULTS: readonly CorrectedResult[] = [
  {
    reason: "The alert has to outlast those that it inhibits, or one of them notifies after the fix.",
    lines: ["explain StalewatchApiServerStale -o json"],
    difference: 'changed .rules[].keep_firing_for: "20m" became "30m"',
  },
  {
    reason: "The alert has to outlast those that it inhibits, or one of them notifies after the fix.",
    lines: ["explain StalewatchCacheLagging -o json"],
    difference: 'changed .rules[].keep_firing_for: "10m" became "20m"',
  },
  {
    reason: "The alert has to outlast those that it inhibits, or one of them notifies after the fix.",
    lines: ["explain StalewatchCacheStalled -o json"],
    difference: 'changed .rules[].keep_firing_for: "15m" became "25m"',
  },
];
