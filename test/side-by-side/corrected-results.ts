import type { CorrectedResult } from "./differences.ts";

/** The tag or commit with which the checkout is compared: 0.6.0. */
export const LAST_RELEASE = "48c2bb1b8527a9b23745e7eb8f3fa882a496f6a4";

/** What that release got wrong. */
export const CORRECTED_RESULTS: readonly CorrectedResult[] = [];

/** Metrics, or single states of them, from which only the rules of the checkout raise alerts. The scenarios of `rules-side-by-side` leave them out. */
export const NEW_EVIDENCE: readonly string[] = [
  "stalewatch_own_cache_stale_info",
  'stalewatch_own_cache_state{state="lagging"}',
  'stalewatch_own_cache_state{state="never_synced"}',
];

export interface CorrectedAlerts {
  readonly reason: string;
  /** As `rules-side-by-side` prints them. */
  readonly lines: readonly string[];
  /** Lines that occur only with all rules, or only with `--controller-only`. */
  readonly withSidecar?: readonly string[];
  readonly withoutSidecar?: readonly string[];
}

/** The alerts that the rules of that release got wrong. */
export const CORRECTED_ALERTS: readonly CorrectedAlerts[] = [];
