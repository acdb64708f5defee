import type { CorrectedResult } from "./differences.ts";

/** The tag or commit with which the checkout is compared: 0.7.0. */
export const LAST_RELEASE = "7b811ea4e16c35e9ffa59362ff83da5b6b99a346";

/** What that release got wrong. */
export const CORRECTED_RESULTS: readonly CorrectedResult[] = [];

/** Metrics, or single states of them, from which only the rules of the checkout raise alerts. The scenarios of `rules-side-by-side` leave them out. */
export const NEW_EVIDENCE: readonly string[] = [];

export interface CorrectedAlerts {
  readonly reason: string;
  /** As `rules-side-by-side` prints them. */
  readonly lines: readonly string[];
  /** Lines that occur only without `--controller-only`. */
  readonly withSidecar?: readonly string[];
  /** Lines that occur only with `--controller-only`. */
  readonly withoutSidecar?: readonly string[];
}

/** The alerts that the rules of that release got wrong. */
export const CORRECTED_ALERTS: readonly CorrectedAlerts[] = [];
