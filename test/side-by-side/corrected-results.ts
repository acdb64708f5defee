import type { CorrectedResult } from "./differences.ts";

/** The tag or commit with which the checkout is compared: 0.8.0. */
export const LAST_RELEASE = "18f9a07df0378a74b18f8b16eac1bf6d92fdddf1";

/** What that release got wrong. */
export const CORRECTED_RESULTS: readonly CorrectedResult[] = [
  {
    reason: "The alert kept firing for half an hour after the repair.",
    lines: ["explain StalewatchApiServerStale -o json"],
    difference: 'changed .rules[].keep_firing_for: "30m" became "6m"',
  },
  {
    reason: "The alert kept firing for 25 minutes after the repair.",
    lines: ["explain StalewatchCacheStalled -o json"],
    difference: 'changed .rules[].keep_firing_for: "25m" became "6m"',
  },
  {
    reason: "The alert kept firing for 20 minutes after the repair.",
    lines: ["explain StalewatchCacheLagging -o json"],
    difference: 'changed .rules[].keep_firing_for: "20m" became "6m"',
  },
  {
    reason: "A fault that returned after five minutes could become a second alert.",
    lines: ["explain StalewatchTargetDown -o json"],
    difference: 'changed .rules[].keep_firing_for: "5m" became "6m"',
  },
];
