// The scenarios that notify differently than in the last release, by the kind of the difference.
import type { DifferenceKind } from "./rules.ts";

export interface ChangedNotifications {
  readonly kind: DifferenceKind;
  readonly reason: string;
  /** The names of the setups in `rules-side-by-side`. */
  readonly setups: readonly string[];
  readonly scenarios: readonly string[];
}

const DEFAULTS = "the defaults";
const OWNER_LABELS = "--owner-labels and another --cluster-label";
const THRESHOLDS = "other thresholds, waits and severities";
const CONTROLLER_ONLY = "--controller-only";

export const CHANGED_NOTIFICATIONS: readonly ChangedNotifications[] = [
  {
    kind: "a notification for a quiet scenario",
    reason: "StalewatchCollectorFailing now also reports a state that can't be saved.",
    setups: [DEFAULTS, OWNER_LABELS, THRESHOLDS],
    scenarios: [
      "StalewatchCollectorFailing is on time if each save is rejected",
      "StalewatchCollectorFailing is on time if the ConfigMap is forbidden",
    ],
  },
  {
    kind: "a lost label",
    reason: "StalewatchControllerNotAnswering no longer takes `controller` from a queue that has the program's name.",
    setups: [DEFAULTS, OWNER_LABELS],
    scenarios: ["StalewatchControllerNotAnswering differs if it fires together with the queue of a controller"],
  },
  {
    kind: "a notification for a quiet scenario",
    reason:
      "StalewatchControllerGone is new. Without the sidecar, it can't tell an uninstall from a pod that can't start.",
    setups: [DEFAULTS, OWNER_LABELS, THRESHOLDS, CONTROLLER_ONLY],
    scenarios: [
      "StalewatchControllerDown differs if it was uninstalled after 9 minutes of crashes",
      "StalewatchControllerDown differs if it was uninstalled or scaled to zero",
      "StalewatchControllerGone fires and resolves",
      "StalewatchControllerGone fires if another workload was deleted",
      "StalewatchControllerGone fires once for two replicas",
      "StalewatchControllerGone is on time if it never returns",
      "StalewatchControllerGone is on time if its Deployment wants a pod",
      "StalewatchControllerGone is on time if its StatefulSet wants a pod",
      "StalewatchControllerGone is on time if its Deployment was scaled to zero",
      "StalewatchControllerGone is on time if its StatefulSet was scaled to zero",
      "StalewatchControllerGone is on time if its Deployment has a pod that isn't scraped",
      "StalewatchControllerGone is on time if its StatefulSet has a pod that isn't scraped",
      "StalewatchControllerGone is on time if another Deployment wants a pod",
      "StalewatchControllerGone survives a restart as a new pod",
      "StalewatchControllerGone survives a restart that resets the counters",
      "StalewatchControllerGone survives a scrape gap of 8 minutes",
    ],
  },
  {
    kind: "a notification for a quiet scenario",
    reason: "StalewatchControllerRestarting is new.",
    setups: [DEFAULTS, OWNER_LABELS, THRESHOLDS, CONTROLLER_ONLY],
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
    setups: [DEFAULTS, OWNER_LABELS, THRESHOLDS],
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
    setups: [DEFAULTS, OWNER_LABELS],
    scenarios: ["StalewatchCacheLagging differs if the program reports a stalled watch"],
  },
  {
    kind: "a notification for a quiet scenario",
    reason:
      "StalewatchControllerGone is new. Without the sidecar, it can't tell an uninstall from a pod that can't start.",
    setups: [THRESHOLDS, CONTROLLER_ONLY],
    scenarios: ["StalewatchControllerGone differs if the sidecar knows that it wants a pod"],
  },
  {
    kind: "a notification for a quiet scenario",
    reason: "StalewatchControllerGone is new, and the rules for users without a sidecar don't read its metrics.",
    setups: [CONTROLLER_ONLY],
    scenarios: [
      "StalewatchControllerGone does not fire if a restarted sidecar has forgotten that it was deleted",
      "StalewatchControllerGone does not fire if the sidecar knows that it was scaled to zero",
    ],
  },
  {
    kind: "one notification fewer",
    reason: "A program that exits as an outage of the whole cluster begins now shares the API server's page.",
    setups: [DEFAULTS, OWNER_LABELS, THRESHOLDS],
    scenarios: ["StalewatchControllerDown differs if it dies as an outage of the whole cluster begins"],
  },
  {
    kind: "no notification",
    reason:
      "A count of failed lists no longer makes a process a program. The scenario has no other sign of one, while a real sidecar exports its work queues even if every list fails.",
    setups: [CONTROLLER_ONLY],
    scenarios: ["StalewatchApiServerUnreachable fires if the lists of the sidecar fail meanwhile"],
  },
];
