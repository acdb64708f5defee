import type { CorrectedResult } from "./differences.ts";

/** The tag or commit with which the checkout is compared: 0.6.0. */
export const LAST_RELEASE = "48c2bb1b8527a9b23745e7eb8f3fa882a496f6a4";

/** What that release got wrong. */
export const CORRECTED_RESULTS: readonly CorrectedResult[] = [
  {
    reason:
      "A Job with a generated name had one owner while it retried and another once it had failed, and so two alerts.",
    lines: ["jobs -f test/field/reports/oom-every-three-hours/dump.yaml -o json --exit-code"],
    difference: 'changed .findings[].owner.name: "daily-score-manual-x8qw9" became "daily-score-manual-*"',
  },
];

/** Metrics, or single states of them, from which only the rules of the checkout raise alerts. The scenarios of `rules-side-by-side` leave them out. */
export const NEW_EVIDENCE: readonly string[] = [
  "stalewatch_finding_undated_info",
  "stalewatch_own_cache_stale_info",
  "stalewatch_scrape_collector_success",
  'stalewatch_own_cache_state{state="lagging"}',
  'stalewatch_own_cache_state{state="never_synced"}',
];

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
export const CORRECTED_ALERTS: readonly CorrectedAlerts[] = [
  {
    reason:
      "With a sidecar that exports no-success as job-failed, an effect raised a second alert right after its cause.",
    lines: [],
    withSidecar: [
      "lost StalewatchJobFailed does not fire if a stuck run has just explained the replaced runs: from 7 until 30 StalewatchJobFailed",
    ],
  },
  {
    reason: "Conflicts that a retry resolves counted as errors of a program with a library.",
    lines: [
      "lost StalewatchReconcileErrors does not fire if a library without that counter has as many conflicts: from 27 until 64 StalewatchReconcileErrors",
      "lost StalewatchReconcileErrors does not fire if the library counts the errors as passing conflicts: from 27 until 64 StalewatchReconcileErrors",
    ],
  },
  {
    reason: "A controller whose reconciles all end in a conflict raised nothing.",
    lines: [
      "new StalewatchReconcileErrors fires if every reconcile has a conflict of a patch: from 25 until 72 StalewatchReconcileErrors",
      "new StalewatchReconcileErrors fires if the only object has a conflict every 15 minutes: from 39 until 62 StalewatchReconcileErrors",
    ],
  },
  {
    reason: "A pending alert about another program held back a warning.",
    lines: [
      "new StalewatchStaleReads fires if the alert for the cache of another program is pending: from 13 until 50 StalewatchStaleReads",
    ],
  },
  {
    reason: "A proven stall waited for 5 more minutes instead of one.",
    lines: [
      "lost StalewatchWatchStalled differs if a warning has reported its controller: from 10 until 45 StalewatchWatchStalled",
      "new StalewatchWatchStalled differs if a warning has reported its controller: from 6 until 45 StalewatchWatchStalled",
      "lost StalewatchWatchStalled differs if lost events are reported later, for a while: from 19 until 53 StalewatchWatchStalled",
      "new StalewatchWatchStalled differs if lost events are reported later, for a while: from 15 until 53 StalewatchWatchStalled",
      "lost StalewatchWatchStalled differs if the sidecar reports another program: from 10 until 45 StalewatchWatchStalled",
      "new StalewatchWatchStalled differs if the sidecar reports another program: from 6 until 45 StalewatchWatchStalled",
      "lost StalewatchWatchStalled does not fire if a write waits for it all that time: from 10 until 23 StalewatchWatchStalled",
      "new StalewatchWatchStalled does not fire if a write waits for it all that time: from 6 until 23 StalewatchWatchStalled",
      "lost StalewatchWatchStalled fires and resolves: from 10 until 45 StalewatchWatchStalled",
      "new StalewatchWatchStalled fires and resolves: from 6 until 45 StalewatchWatchStalled",
      "lost StalewatchWatchStalled fires if all watches fall silent: from 19 until 53 StalewatchWatchStalled",
      "new StalewatchWatchStalled fires if all watches fall silent: from 15 until 53 StalewatchWatchStalled",
      "lost StalewatchWatchStalled fires if its program stops answering later: from 10 until 45 StalewatchWatchStalled",
      "new StalewatchWatchStalled fires if its program stops answering later: from 6 until 45 StalewatchWatchStalled",
      "lost StalewatchWatchStalled fires if its reconciles are skipped all the time: from 10 until 45 StalewatchWatchStalled",
      "new StalewatchWatchStalled fires if its reconciles are skipped all the time: from 6 until 45 StalewatchWatchStalled",
      "lost StalewatchWatchStalled fires if no reconcile waits for the missing write: from 10 until 45 StalewatchWatchStalled",
      "new StalewatchWatchStalled fires if no reconcile waits for the missing write: from 6 until 45 StalewatchWatchStalled",
      "lost StalewatchWatchStalled fires if the sidecar notices it later: from 10 until 45 StalewatchWatchStalled",
      "new StalewatchWatchStalled fires if the sidecar notices it later: from 6 until 45 StalewatchWatchStalled",
      "lost StalewatchWatchStalled fires if three do, while other alerts are pending or belong to the user: from 19 until 33 StalewatchWatchStalled",
      "new StalewatchWatchStalled fires if three do, while other alerts are pending or belong to the user: from 15 until 33 StalewatchWatchStalled",
      "lost StalewatchWatchStalled fires if two controllers wait for the cache: from 10 until 45 StalewatchWatchStalled",
      "new StalewatchWatchStalled fires if two controllers wait for the cache: from 6 until 45 StalewatchWatchStalled",
      "lost StalewatchWatchStalled fires once for two replicas: from 10 until 45 StalewatchWatchStalled",
      "new StalewatchWatchStalled fires once for two replicas: from 6 until 45 StalewatchWatchStalled",
      "lost StalewatchWatchStalled survives a restart as a new pod: from 20 until 45 StalewatchWatchStalled",
      "new StalewatchWatchStalled survives a restart as a new pod: from 6 until 45 StalewatchWatchStalled",
      "lost StalewatchWatchStalled survives a restart that resets the counters: from 13 until 45 StalewatchWatchStalled",
      "new StalewatchWatchStalled survives a restart that resets the counters: from 6 until 45 StalewatchWatchStalled",
      "lost StalewatchWatchStalled survives a scrape gap of 8 minutes: from 20 until 45 StalewatchWatchStalled",
      "new StalewatchWatchStalled survives a scrape gap of 8 minutes: from 6 until 45 StalewatchWatchStalled",
    ],
    withoutSidecar: [
      "lost StalewatchWatchStalled differs if it has, and an alert of the user fires: from 10 until 45 StalewatchWatchStalled",
      "new StalewatchWatchStalled differs if it has, and an alert of the user fires: from 6 until 45 StalewatchWatchStalled",
      "lost StalewatchWatchStalled differs if its program has stopped answering before: from 10 until 45 StalewatchWatchStalled",
      "new StalewatchWatchStalled differs if its program has stopped answering before: from 6 until 45 StalewatchWatchStalled",
      "lost StalewatchWatchStalled differs if the API server is stale: from 10 until 45 StalewatchWatchStalled",
      "new StalewatchWatchStalled differs if the API server is stale: from 6 until 45 StalewatchWatchStalled",
      "lost StalewatchWatchStalled differs if the sidecar watches a cache that reports its own stall: from 10 until 45 StalewatchWatchStalled",
      "new StalewatchWatchStalled differs if the sidecar watches a cache that reports its own stall: from 6 until 45 StalewatchWatchStalled",
      "lost StalewatchWatchStalled differs if the sidecar watches the cache: from 10 until 45 StalewatchWatchStalled",
      "new StalewatchWatchStalled differs if the sidecar watches the cache: from 6 until 45 StalewatchWatchStalled",
    ],
  },
];
