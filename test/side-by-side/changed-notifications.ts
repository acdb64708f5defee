// The scenarios that notify differently than in the last release, by the kind of the difference.
import type { DifferenceKind } from "./rules.ts";

export interface ChangedNotifications {
  readonly kind: DifferenceKind;
  readonly reason: string;
  /** The names of the setups in `rules-side-by-side`. */
  readonly setups: readonly string[];
  readonly scenarios: readonly string[];
}

const DEFAULTS = ["the defaults", "--owner-labels and another --cluster-label"];
const OTHER_SETTINGS = "other thresholds, waits and severities";
const CONTROLLER_ONLY = "--controller-only";

export const CHANGED_NOTIFICATIONS: readonly ChangedNotifications[] = [
  {
    kind: "a later start",
    reason: "A lost scrape is bridged, so a leader that has died still counts for a few minutes.",
    setups: [...DEFAULTS, OTHER_SETTINGS, CONTROLLER_ONLY],
    scenarios: ["StalewatchControllerDown fires if the leader is down and the standby does not take over"],
  },
  {
    kind: "a later start",
    reason: "A brief stall must not page, so the wait begins when the restarted program fails to sync.",
    setups: [...DEFAULTS, CONTROLLER_ONLY],
    scenarios: ["StalewatchWatchStalled fires if a restart turns the stalled cache into one that never syncs"],
  },
  {
    kind: "a notification for a quiet scenario",
    reason: "The threshold also scales the smallest queue that counts as overloaded.",
    setups: [OTHER_SETTINGS],
    scenarios: ["StalewatchQueueNotDraining does not fire if two objects wait for a busy worker"],
  },
  {
    kind: "a notification for a quiet scenario",
    reason: "An overload is now reported from the workers' load, even with a short queue.",
    setups: [...DEFAULTS, OTHER_SETTINGS, CONTROLLER_ONLY],
    scenarios: [
      "StalewatchQueueNotDraining fires if an older controller-runtime has no controller label on its queue",
      "StalewatchQueueNotDraining fires if objects keep waiting for 31 s in client-go",
      "StalewatchQueueNotDraining fires if three objects keep waiting for a busy worker",
      "StalewatchQueueNotDraining is on time if the only worker is overloaded",
    ],
  },
  {
    kind: "a notification for a quiet scenario",
    reason: "A library now reports its controller's write loop.",
    setups: [...DEFAULTS, OTHER_SETTINGS, CONTROLLER_ONLY],
    scenarios: [
      "StalewatchWriteLoop fires if a library counts one looping object",
      "StalewatchWriteLoop fires if a library's loop also fills the queue",
    ],
  },
  {
    kind: "a notification for a quiet scenario",
    reason: "Without the sidecar's rules, only the library reports a loop that both of them see.",
    setups: [CONTROLLER_ONLY],
    scenarios: [
      "StalewatchWriteLoop fires if a library and the sidecar see the same loop",
      "StalewatchWriteLoop fires if a library and the sidecar know the looping program by different names",
      "StalewatchWriteLoop differs if a library and the sidecar see loops in different programs",
    ],
  },
  {
    kind: "one more notification",
    reason: "A library now reports its controller's write loop.",
    setups: [...DEFAULTS, OTHER_SETTINGS],
    scenarios: ["StalewatchWriteLoop differs if a library and the sidecar see loops in different programs"],
  },
  {
    kind: "a lost label",
    reason:
      "The library's alert replaces the sidecar's, so `program` is the library's name instead of the Deployment's.",
    setups: [...DEFAULTS, OTHER_SETTINGS],
    scenarios: ["StalewatchWriteLoop fires if a library and the sidecar know the looping program by different names"],
  },
  {
    kind: "another alert instead",
    reason: "Of two alerts that are due together, the order of the inhibitions now decides which one notifies.",
    setups: DEFAULTS,
    scenarios: [
      "StalewatchCacheStalled differs if the program reports a stalled watch",
      "StalewatchControllerNotAnswering differs if it is due together with Jobs that Kueue ignores",
      "StalewatchControllerNotAnswering differs if it is due together with a lagging cache",
      "StalewatchControllerNotAnswering differs if it is due together with a second scheduler",
      "StalewatchControllerNotAnswering differs if it is due together with the Job controller",
      "StalewatchControllerNotAnswering differs if it is due together with the TTL controller",
      "StalewatchControllerNotAnswering differs if it is due together with the scheduler",
      "StalewatchWatchStalled fires if its program stops answering at the same time",
      "StalewatchWatchStalled fires if the sidecar also sees that the first list doesn't end",
      "StalewatchWatchStalled fires if the sidecar watches a cache that reports its own stall",
      "StalewatchWatchStalled fires if the sidecar watches the cache",
    ],
  },
  {
    kind: "another alert instead",
    reason: "Skips and a late watch are due together, and the order of the inhibitions prefers the skips.",
    setups: [...DEFAULTS, CONTROLLER_ONLY],
    scenarios: ["StalewatchWatchLagging differs if its skips are reported"],
  },
  {
    kind: "one more notification",
    reason: "With a longer wait for one alert, its symptom notifies first, and Alertmanager can't take that back.",
    setups: [OTHER_SETTINGS],
    scenarios: [
      "StalewatchCacheStalled differs if the program reports a stalled watch",
      "StalewatchWatchLagging differs if its skips are reported",
      "StalewatchWatchStalled fires if the sidecar also sees that the first list doesn't end",
      "StalewatchWatchStalled fires if the sidecar also sees that the first list fails",
    ],
  },
  {
    kind: "one more notification",
    reason: "A symptom that is due first has notified, and the cause then notifies too.",
    setups: DEFAULTS,
    scenarios: [
      "StalewatchControllerDown differs if the sidecar has warned of its controller",
      "StalewatchControllerDown differs if the sidecar reports its controller later",
      "StalewatchControllerDown differs if the sidecar reports its job later",
      "StalewatchControllerNotAnswering differs if a new sidecar keeps reporting only a warning",
      "StalewatchControllerNotAnswering differs if it fires after Jobs that Kueue ignores",
      "StalewatchControllerNotAnswering differs if it fires after a lagging cache",
      "StalewatchControllerNotAnswering differs if it fires after a second scheduler",
      "StalewatchControllerNotAnswering differs if it fires after the Job controller",
      "StalewatchControllerNotAnswering differs if it fires after the TTL controller",
      "StalewatchControllerNotAnswering differs if it fires after the queue of a controller",
      "StalewatchControllerNotAnswering differs if it fires after the queue of a job",
      "StalewatchControllerNotAnswering differs if it fires after the scheduler",
      "StalewatchControllerNotAnswering differs if it fires before a stalled cache",
      "StalewatchControllerNotAnswering differs if it is warning after the Job controller",
      "StalewatchControllerNotAnswering differs if it is warning after the queue of a controller",
      "StalewatchControllerNotAnswering differs if it is warning after the queue of a job",
      "StalewatchQueueNotDraining differs if its program stops answering later",
      "StalewatchReconcileErrors differs if its program stops answering later",
      "StalewatchStaleReads differs if its program stops answering later",
      "StalewatchStaleSkips differs if its program stops answering later",
      "StalewatchWatchLagging differs if its program stops answering later",
      "StalewatchWatchLagging differs if the sidecar notices it later",
      "StalewatchWorkerHung differs if its program stops answering later",
    ],
  },
  {
    kind: "one more notification",
    reason: "An alert no longer hides one that can have another cause, or that is more severe.",
    setups: [...DEFAULTS, OTHER_SETTINGS, CONTROLLER_ONLY],
    scenarios: [
      "StalewatchStaleReads differs if reads time out, so that reconciles fail",
      "StalewatchWatchStalled differs if a relist has reported the silent watches",
    ],
  },
  {
    kind: "one notification fewer",
    reason: "Two alerts about one program now inhibit each other although its target has another name.",
    setups: DEFAULTS,
    scenarios: [
      "StalewatchCacheLagging differs if it does so under the name that the target exports",
      "StalewatchCacheStalled differs if it does so under the name that the target exports",
    ],
  },
];
