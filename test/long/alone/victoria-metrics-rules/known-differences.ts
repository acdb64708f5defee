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
  {
    reason:
      "an alert does not see another that has just fired, so a different one of two reports the program, or both do",
    orders: ["vmalert"],
    keepsSeverity: true,
    scenarios: {
      "StalewatchControllerNotAnswering differs if a stalled cache outlasts it": [
        "StalewatchCacheStalled (critical) starts 6 min earlier",
      ],
      "StalewatchControllerNotAnswering differs if Prometheus has let it fire beside the Job controller": [
        "StalewatchJobsBlocked (critical) starts 15 min later",
      ],
      "StalewatchControllerNotAnswering differs if it fires after the Job controller": [
        "adds StalewatchControllerNotAnswering (critical) for 32 min",
      ],
      "StalewatchControllerNotAnswering differs if it is due together with the Job controller": [
        "adds StalewatchControllerNotAnswering (critical) for 33 min",
      ],
      "StalewatchControllerNotAnswering differs if it is warning after the Job controller": [
        "adds StalewatchControllerNotAnswering (warning) for 32 min",
      ],
      "StalewatchControllerNotAnswering differs if Prometheus has let it fire beside the TTL controller": [
        "StalewatchJobsBlocked (warning) starts 15 min later",
      ],
      "StalewatchControllerNotAnswering differs if it fires after the TTL controller": [
        "adds StalewatchControllerNotAnswering (warning) for 32 min",
      ],
      "StalewatchControllerNotAnswering differs if it is due together with the TTL controller": [
        "adds StalewatchControllerNotAnswering (warning) for 33 min",
      ],
      "StalewatchControllerNotAnswering differs if Prometheus has let it fire beside the scheduler": [
        "StalewatchJobsBlocked (warning) starts 15 min later",
      ],
      "StalewatchControllerNotAnswering differs if it fires after the scheduler": [
        "adds StalewatchControllerNotAnswering (warning) for 32 min",
      ],
      "StalewatchControllerNotAnswering differs if it is due together with the scheduler": [
        "adds StalewatchControllerNotAnswering (warning) for 33 min",
      ],
      "StalewatchControllerNotAnswering differs if Prometheus has let it fire beside a second scheduler": [
        "StalewatchJobsBlocked (warning) starts 15 min later",
      ],
      "StalewatchControllerNotAnswering differs if it fires after a second scheduler": [
        "adds StalewatchControllerNotAnswering (warning) for 32 min",
      ],
      "StalewatchControllerNotAnswering differs if it is due together with a second scheduler": [
        "adds StalewatchControllerNotAnswering (warning) for 33 min",
      ],
      "StalewatchControllerNotAnswering differs if Prometheus has let it fire beside Jobs that Kueue ignores": [
        "StalewatchJobsBlocked (warning) starts 15 min later",
      ],
      "StalewatchControllerNotAnswering differs if it fires after Jobs that Kueue ignores": [
        "adds StalewatchControllerNotAnswering (warning) for 32 min",
      ],
      "StalewatchControllerNotAnswering differs if it is due together with Jobs that Kueue ignores": [
        "adds StalewatchControllerNotAnswering (warning) for 33 min",
      ],
      "StalewatchControllerNotAnswering differs if it fires before a lagging cache": [
        "adds StalewatchCacheLagging (warning) for 29 min",
      ],
      "StalewatchControllerNotAnswering differs if it outlasts blocked Jobs": [
        "StalewatchControllerNotAnswering (critical) starts 4 min later",
      ],
      "StalewatchControllerNotAnswering differs if it is critical before a lagging cache": [
        "adds StalewatchCacheLagging (warning) for 29 min",
      ],
      "StalewatchControllerNotAnswering differs if it fires before a stalled cache": [
        "adds StalewatchCacheStalled (critical) for 34 min",
      ],
      "StalewatchControllerNotAnswering differs if Prometheus has let a stalled cache fire beside it": [
        "StalewatchControllerNotAnswering (critical) starts 16 min later",
      ],
      "StalewatchControllerNotAnswering differs if it fires before the queue of a job": [
        "adds StalewatchControllerStopped (critical) for 16 min",
      ],
      "StalewatchControllerNotAnswering differs if it is due together with the queue of a job": [
        "adds StalewatchControllerStopped (critical) for 16 min",
        "lacks StalewatchControllerNotAnswering (critical)",
      ],
      "StalewatchControllerNotAnswering differs if it fires before the queue of a controller": [
        "adds StalewatchControllerStopped (critical) for 16 min",
      ],
      "StalewatchControllerNotAnswering differs if it is due together with the queue of a controller": [
        "adds StalewatchControllerStopped (critical) for 16 min",
        "lacks StalewatchControllerNotAnswering (critical)",
      ],
      "StalewatchWatchStalled differs if the sidecar has reported the first list": [
        "adds StalewatchWatchStalled (critical) for 25 min",
      ],
      ...each(
        [
          "StalewatchWatchStalled differs if the sidecar watches the cache",
          "StalewatchWatchStalled differs if the sidecar watches a cache that reports its own stall",
          "StalewatchWatchStalled differs if its program has stopped answering before",
          "StalewatchWatchStalled differs if it has, and an alert of the user fires",
          "StalewatchWatchStalled differs if a stale API server explains the silence",
        ],
        "adds StalewatchWatchStalled (critical) for 29 min",
      ),
      "StalewatchWatchLagging differs if the sidecar watches the cache": [
        "adds StalewatchWatchLagging (warning) for 23 min",
      ],
      "StalewatchStaleReads differs if its program has stopped answering before": [
        "StalewatchStaleReads (warning) starts 34 min earlier",
      ],
    },
  },
  {
    reason: "recorded waits come up to two intervals later, so a gap in the scrapes meets the alert at another point",
    orders: ["vmalert"],
    scenarios: {
      "StalewatchStaleSkips survives a scrape gap of 8 minutes": [
        "StalewatchStaleSkips (warning) is not interrupted",
        "StalewatchStaleSkips (warning) starts 17 min later",
      ],
      "StalewatchStaleSkips survives a restart as a new pod": [
        "StalewatchStaleSkips (warning) is not interrupted",
        "StalewatchStaleSkips (warning) starts 18 min later",
      ],
      "StalewatchStaleSkips survives a restart that resets the counters": [
        "StalewatchStaleSkips (warning) is not interrupted",
        "StalewatchStaleSkips (warning) starts 11 min later",
      ],
      ...each(
        [
          "StalewatchStaleReads survives a scrape gap of 8 minutes",
          "StalewatchStaleReads survives a restart as a new pod",
        ],
        "StalewatchStaleReads (warning) is not interrupted",
      ),
    },
  },
  {
    reason: "the recorded skips lack the last minute of 15",
    orders: ["vmalert"],
    scenarios: {
      "StalewatchStaleSkips fires if 11 of 15 are skipped": ["lacks StalewatchStaleSkips (warning)"],
    },
  },
];
