import type { CorrectedResult } from "./differences.ts";

/** The tag or commit with which the checkout is compared: 0.5.0. */
export const LAST_RELEASE = "952157e7980cb5e091b4c676cca71a34ae1830d5";

/** What that release got wrong. An entry should match as little as it can, and must match something. */
export const CORRECTED_RESULTS: readonly CorrectedResult[] = [
  {
    reason: "A CronJob whose run was stuck was `running` in the command, and `stuck` on the page.",
    line: /^cronjobs /,
    difference: /^changed (?:\.cronJobs\[\]\.state|rows\[\]\.3): "running" became "stuck"$/,
  },
  {
    reason: "RUNS left out the failed runs that Kubernetes had deleted.",
    line: /^cronjobs .* --no-headers$/,
    difference: /^changed rows\[\]\.4: "3\/4" became "(?:0\/10|3\/7)"$/,
  },
];

/** Metrics from which only the rules of the checkout raise alerts. The scenarios of `rules-side-by-side` leave them out. */
export const NEW_EVIDENCE: readonly string[] = [
  "stalewatch_own_cache_state", // a frozen cache for which no reconcile waits
];
