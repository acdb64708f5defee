// The scenarios that notify differently than in the last release, by the kind of the difference.
import type { DifferenceKind } from "./rules.ts";

export interface ChangedNotifications {
  readonly kind: DifferenceKind;
  readonly reason: string;
  /** The names of the setups in `rules-side-by-side`. */
  readonly setups: readonly string[];
  readonly scenarios: readonly string[];
}

export const CHANGED_NOTIFICATIONS: readonly ChangedNotifications[] = [];
