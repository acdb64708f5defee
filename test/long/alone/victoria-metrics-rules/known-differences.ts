// The differences from Prometheus that docs/reference/alerts.md lists. Any other one fails, and so does one that no longer occurs.
import type { Order } from "./evaluate.ts";

export interface KnownDifferences {
  readonly reason: string;
  readonly orders: readonly Order[];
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
  "StalewatchControllerStopped",
  "StalewatchWorkerHung",
  "StalewatchStaleReads",
  "StalewatchReconcileErrors",
  "StalewatchWatchStalled",
  "StalewatchWatchLagging",
  "StalewatchTargetDown",
  "StalewatchSeriesDropped",
  "StalewatchCollectorFailing",
  "StalewatchQueueNotDraining",
  "StalewatchObjectsFailing",
  "StalewatchControllerGone",
];

function each(scenarios: readonly string[], difference: string): KnownDifferences["scenarios"] {
  return Object.fromEntries(scenarios.map((name) => [name, [difference]]));
}

function gapsOf(alert: string): string[] {
  return [`${alert} survives a scrape gap of 8 minutes`, `${alert} survives a restart as a new pod`];
}

const ORDERS: readonly Order[] = ["Prometheus", "vmalert"];

export const KNOWN_DIFFERENCES: readonly KnownDifferences[] = [
  {
    reason: "a range excludes its first moment, so an outage of exactly 8 minutes is just long enough",
    orders: ORDERS,
    scenarios: each(
      [
        "StalewatchDown does not fire if a restart takes 8 minutes",
        "StalewatchControllerRestarting survives a scrape gap of 8 minutes",
        ...WITH_OUTAGE.flatMap(gapsOf),
      ],
      "adds StalewatchDown (critical) for 1 min",
    ),
  },
  ...ORDERS.map((order, delay): KnownDifferences => ({
    reason: `the ranges that bridge a gap of 8 minutes are one moment too short, in the order of ${order}`,
    orders: [order],
    scenarios: each(
      gapsOf("StalewatchQueueNotDraining"),
      `StalewatchQueueNotDraining (warning) ends ${8 - delay} min earlier`,
    ),
  })),
  {
    reason: "increase also counts from the last sample before its range, so the alert returns after the gap",
    orders: ORDERS,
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
    reason: "a program's name passes through two rules, which can add a third interval",
    orders: ["vmalert"],
    scenarios: {
      "StalewatchControllerDown fires if a rollout has replaced it by a pod that crashes": [
        "StalewatchControllerDown (critical) ends 3 min later",
      ],
    },
  },
  {
    reason: "recorded shares come up to two intervals later, so a short or interrupted series of skips falls short",
    orders: ["vmalert"],
    scenarios: {
      "StalewatchStaleSkips fires if 11 of 15 are skipped": ["lacks StalewatchStaleSkips (warning)"],
      "StalewatchStaleSkips survives a restart that resets the counters": [
        "StalewatchStaleSkips (warning) is interrupted",
      ],
    },
  },
];
