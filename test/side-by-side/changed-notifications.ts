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
    kind: "no notification",
    reason: "A stale cache of kube-controller-manager now explains blocked Jobs through a restart of the sidecar.",
    setups: [DEFAULTS, OWNER_LABELS, THRESHOLDS],
    scenarios: [
      "StalewatchJobsBlocked does not fire if a new sidecar does not know the age of what that cache explains",
    ],
  },
];
