import type { CorrectedResult } from "./differences.ts";

/** The tag or commit with which the checkout is compared: 0.4.0. */
export const LAST_RELEASE = "eea9e6451e0f32d5d912db59ca84168d5236aab7";

/** What that release got wrong. An entry should match as little as it can, and must match something. */
export const CORRECTED_RESULTS: readonly CorrectedResult[] = [
  {
    reason: "-o name and --no-headers printed NAMESPACE/controller, unlike the JSON and 0.3.0",
    line: /^controllers .* (-o name|--no-headers)/,
    difference: /^changed rows\[\]\.1: "[\w-]+\/([\w-]+)" became "\1"$/,
  },
  {
    reason: "wait only noted that a named Job was absent after its command, although that can hide a failed Job",
    line: /^wait .* -- /,
    difference: /^new warning: \S+ has ended, and there is no Job \S+ to wait for$/,
  },
  {
    reason: "an owner whose runs all fail was only as old as its newest failure",
    line: /^jobs -f test\/field\/reports\/velero-oom-pile\/dump\.yaml /,
    difference:
      /^changed \S+: ("2026-09-15T11:45:50Z" became "2026-09-15T10:00:50Z"|850 became 7150|"14m10s" became "1h59m")$/,
  },
  {
    reason: "a failed pod did not count if its Job was not read",
    line: /^jobs -f Job-without-status\/test\/field\/reports\/gpu-lost\/dump\.yaml\.json /,
    difference: /^exit code 1 became 10$/,
  },
];
