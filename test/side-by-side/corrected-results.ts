import type { CorrectedResult } from "./differences.ts";

/** The tag or commit with which the checkout is compared: 0.9.0. */
export const LAST_RELEASE = "0a00b1d7242581a365ae22f8e70c3ee759327d7f";

/** What that release got wrong. */
export const CORRECTED_RESULTS: readonly CorrectedResult[] = [];
