// The differences from Prometheus that docs/reference/alerts.md lists. Any other one fails, and so does one that no longer occurs.
import type { Order } from "./evaluate.ts";

export interface KnownDifferences {
  readonly reason: string;
  readonly orders: readonly Order[];
  /** The highest severity must still be that in Prometheus. */
  readonly keepsSeverity?: true;
  /** By the whole name of a scenario, in the words of `differencesOf`. A scenario can differ for several reasons. */
  readonly scenarios: Readonly<Record<string, readonly string[]>>;
}

/** The disruptions of these alerts include an outage of the sidecar. */
const WITH_OUTAGE = [
  "StalewatchJobsBlocked",
  "StalewatchJobStuck",
  "StalewatchJobFailed",
  "StalewatchJobOwnerStuck",
  "StalewatchLeaderMissing",
  "StalewatchOldFindings",
  "StalewatchApiServerStale",
  "StalewatchApiServerUnreachable",
  "StalewatchCacheLagging",
  "StalewatchCacheStalled",
  "StalewatchCacheNeverSynced",
  "StalewatchWatchFailing",
  "StalewatchEventsLost",
  "StalewatchControllerNotAnswering",
  "StalewatchWriteLoop",
  "StalewatchControllerDown",
  "StalewatchControllerStopped",
  "StalewatchWorkerHung",
  "StalewatchStaleSkips",
  "StalewatchStaleReads",
  "StalewatchReconcileErrors",
  "StalewatchWatchStalled",
  "StalewatchWatchLagging",
  "StalewatchTargetDown",
  "StalewatchSeriesDropped",
  "StalewatchCollectorFailing",
  "StalewatchQueueNotDraining",
];

function each(scenarios: readonly string[], difference: string): KnownDifferences["scenarios"] {
  return Object.fromEntries(scenarios.map((name) => [name, [difference]]));
}

export const KNOWN_DIFFERENCES: readonly KnownDifferences[] = [
  {
    reason: "a range excludes its first moment, so an outage of exactly 8 minutes is just long enough",
    orders: ["Prometheus", "vmalert"],
    scenarios: each(
      [
        "StalewatchDown does not fire if a restart takes 8 minutes",
        ...WITH_OUTAGE.map((alert) => `${alert} survives a scrape gap of 8 minutes`),
        ...WITH_OUTAGE.map((alert) => `${alert} survives a restart as a new pod`),
      ],
      "adds StalewatchDown (critical) for 1 min",
    ),
  },
  {
    reason: "increase also counts from the last sample before its range, so the alert returns after the gap",
    orders: ["Prometheus", "vmalert"],
    scenarios: {
      "StalewatchWatchFailing survives a scrape gap of 8 minutes": [
        "StalewatchWatchFailing (warning) ends 17 min later",
        "StalewatchWatchFailing (warning) is interrupted",
      ],
      "StalewatchEventsLost survives a scrape gap of 8 minutes": [
        "StalewatchEventsLost (warning) ends 10 min later",
        "StalewatchEventsLost (warning) is interrupted",
      ],
    },
  },
];
