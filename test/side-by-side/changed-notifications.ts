// The scenarios that notify differently than in the last release, by the kind of the difference.
import type { DifferenceKind } from "./rules.ts";

export interface ChangedNotifications {
  readonly kind: DifferenceKind;
  readonly reason: string;
  /** The names of the setups in `rules-side-by-side`. */
  readonly setups: readonly string[];
  readonly scenarios: readonly string[];
}

export const CHANGED_NOTIFICATIONS: readonly ChangedNotifications[] = [
  {
    kind: "a lost label",
    reason: "StalewatchControllerNotAnswering no longer takes `controller` from a queue that has the program's name.",
    setups: ["the defaults"],
    scenarios: ["StalewatchControllerNotAnswering differs if it fires together with the queue of a controller"],
  },
  {
    kind: "a notification for a quiet scenario",
    reason:
      "StalewatchControllerGone is new. Without the sidecar, it can't tell an uninstall from a pod that can't start.",
    setups: ["the defaults", "other thresholds, waits and severities"],
    scenarios: [
      "StalewatchControllerDown differs if it was uninstalled after 9 minutes of crashes",
      "StalewatchControllerDown differs if it was uninstalled or scaled to zero",
      "StalewatchControllerGone fires and resolves",
      "StalewatchControllerGone fires if another workload was deleted",
      "StalewatchControllerGone fires once for two replicas",
      "StalewatchControllerGone is on time if it never returns",
      "StalewatchControllerGone survives a restart as a new pod",
      "StalewatchControllerGone survives a restart that resets the counters",
      "StalewatchControllerGone survives a scrape gap of 8 minutes",
    ],
  },
  {
    kind: "a notification for a quiet scenario",
    reason: "StalewatchControllerRestarting is new.",
    setups: ["the defaults", "other thresholds, waits and severities"],
    scenarios: [
      "StalewatchControllerRestarting fires and resolves",
      "StalewatchControllerRestarting fires if it loses its lease every 82 minutes",
      "StalewatchControllerRestarting fires once for two replicas",
      "StalewatchControllerRestarting survives a restart that resets the counters",
      "StalewatchControllerRestarting survives a scrape gap of 8 minutes",
    ],
  },
  {
    kind: "a notification for a quiet scenario",
    reason: "StalewatchObjectsFailing is new.",
    setups: ["the defaults", "other thresholds, waits and severities"],
    scenarios: [
      "StalewatchObjectsFailing differs if they were failing before the installation",
      "StalewatchObjectsFailing fires and resolves",
      "StalewatchObjectsFailing fires once for two replicas",
      "StalewatchObjectsFailing survives a restart as a new pod",
      "StalewatchObjectsFailing survives a restart that resets the counters",
      "StalewatchObjectsFailing survives a scrape gap of 8 minutes",
    ],
  },
  {
    kind: "one notification fewer",
    reason: "The sidecar now says which program a target is, so the program's page hides the sidecar's warning.",
    setups: ["the defaults"],
    scenarios: ["StalewatchCacheLagging differs if the program reports a stalled watch"],
  },
  {
    kind: "a notification for a quiet scenario",
    reason:
      "StalewatchControllerGone is new. Without the sidecar, it can't tell an uninstall from a pod that can't start.",
    setups: ["other thresholds, waits and severities"],
    scenarios: ["StalewatchControllerGone differs if the sidecar knows that it wants a pod"],
  },
];
