import type { CorrectedResult } from "./differences.ts";

/** The tag or commit with which the checkout is compared: 0.8.0. */
export const LAST_RELEASE = "18f9a07df0378a74b18f8b16eac1bf6d92fdddf1";

/** What that release got wrong. */
export const CORRECTED_RESULTS: readonly CorrectedResult[] = [];
