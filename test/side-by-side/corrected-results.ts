import type { CorrectedResult } from "./differences.ts";

/** The tag or commit with which the checkout is compared: 0.9.0. */
export const LAST_RELEASE = "0a00b1d7242581a365ae22f8e70c3ee759327d7f";

/** What that release got wrong, and what was removed on purpose. */
export const CORRECTED_RESULTS: readonly CorrectedResult[] = [
  ...["exit code 0 became 2", "new error: unknown flag --unused-rules: see stalewatch rules --help"].map(
    (difference) => ({
      reason: "The recording rules that nothing read are gone, and so is their flag.",
      lines: ["rules --unused-rules", "rules --unused-rules=false"],
      difference,
    }),
  ),
  {
    reason:
      "The release asked the sidecar for a namespace with an empty selector, which then counts as matching nothing.",
    lines: ["jobs --sidecar http://sidecar -n other -o json --exit-code"],
    difference: 'changed .conclusion: "unknown" became "fine"',
  },
];
