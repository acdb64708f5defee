import type { CorrectedResult } from "./differences.ts";

/** The tag or commit with which the checkout is compared: 0.7.0. */
export const LAST_RELEASE = "7b811ea4e16c35e9ffa59362ff83da5b6b99a346";

/** What that release got wrong. */
export const CORRECTED_RESULTS: readonly CorrectedResult[] = [];
