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
    kind: "no notification",
    reason: "The release only fired 10 minutes after these errors had stopped, when the controller was healthy.",
    setups: [...DEFAULTS, OTHER_SETTINGS, CONTROLLER_ONLY],
    scenarios: ["StalewatchReconcileErrors does not fire if most reconciles fail for 10 minutes"],
  },
  {
    kind: "one more notification",
    reason: "Both alerts are about one program, so they are grouped by program_id instead of inhibited.",
    setups: [...DEFAULTS],
    scenarios: [
      "StalewatchCacheStalled differs if the program reports a stalled watch",
      "StalewatchControllerDown differs if the sidecar has paged for its controller",
      "StalewatchControllerDown differs if the sidecar has reported its job",
      "StalewatchControllerNotAnswering differs if it fires together with a stalled cache",
      "StalewatchControllerNotAnswering differs if it fires together with the Job controller",
      "StalewatchControllerNotAnswering differs if it fires together with the queue of a controller",
      "StalewatchControllerNotAnswering differs if it fires together with the queue of a job",
      "StalewatchControllerStopped differs if its program stops answering while it is pending",
      "StalewatchControllerStopped differs if kube-controller-manager already does not answer",
      "StalewatchQueueNotDraining differs if its program has stopped answering before",
      "StalewatchStaleReads differs if the sidecar reports the cache",
      "StalewatchStaleSkips differs if its program has stopped answering before",
      "StalewatchWatchLagging differs if its program has stopped answering before",
      "StalewatchWatchStalled differs if its program stops answering later",
      "StalewatchWatchStalled differs if the sidecar also sees that the first list doesn't end",
      "StalewatchWatchStalled differs if the sidecar also sees that the first list fails",
      "StalewatchWatchStalled differs if the sidecar watches the cache",
      "StalewatchWorkerHung differs if its program has stopped answering before",
    ],
  },
  {
    kind: "one more notification",
    reason: "Both alerts are about one program, so they are grouped by program_id instead of inhibited.",
    setups: [...DEFAULTS, OTHER_SETTINGS],
    scenarios: [
      "StalewatchControllerDown differs if the sidecar has reported its cache",
      "StalewatchControllerDown differs if the sidecar has reported its lease",
      "StalewatchControllerStopped differs if the Job controller already blocks Jobs",
    ],
  },
  {
    kind: "one more notification",
    reason: "Both alerts are about one program, so they are grouped by program_id instead of inhibited.",
    setups: [...DEFAULTS, OTHER_SETTINGS, CONTROLLER_ONLY],
    scenarios: [
      "StalewatchQueueNotDraining differs if Cluster API skips nine reconciles of ten",
      "StalewatchQueueNotDraining differs if a worker hangs",
      "StalewatchQueueNotDraining differs if every reconcile fails",
      "StalewatchWriteLoop differs if a library's loop also fills the queue",
    ],
  },
  {
    kind: "one more notification",
    reason: "Both alerts are about one program, so they are grouped by program_id instead of inhibited.",
    setups: [OTHER_SETTINGS],
    scenarios: ["StalewatchControllerStopped fires if its only worker hangs"],
  },
  {
    kind: "one more notification",
    reason:
      "Nothing shows that the outage affects this program, and a sidecar that alone is cut off must not hide its death.",
    setups: [...DEFAULTS, OTHER_SETTINGS],
    scenarios: ["StalewatchControllerDown differs if the API server is unreachable"],
  },
  {
    kind: "one more notification",
    reason: "This warning outlasts the page, so hiding it would only delay it until after the repair.",
    setups: [...DEFAULTS],
    scenarios: [
      "StalewatchControllerNotAnswering differs if it fires together with Jobs that Kueue ignores",
      "StalewatchControllerNotAnswering differs if it fires together with a second scheduler",
      "StalewatchControllerNotAnswering differs if it fires together with the TTL controller",
      "StalewatchControllerNotAnswering differs if it fires together with the scheduler",
      "StalewatchQueueNotDraining differs if its program has paged before",
    ],
  },
  {
    kind: "one more notification",
    reason: "This warning outlasts the page, so hiding it would only delay it until after the repair.",
    setups: [...DEFAULTS, CONTROLLER_ONLY],
    scenarios: ["StalewatchWatchStalled differs if relists find what the silent watches miss"],
  },
  {
    kind: "one notification fewer",
    reason: "The page about a dead program hides the sidecar's later warning about it.",
    setups: [...DEFAULTS],
    scenarios: ["StalewatchControllerDown differs if the sidecar reports its controller later"],
  },
];
