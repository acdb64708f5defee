import type { LagBounds } from "./bounds.ts";
import type { ReadSource } from "./head-table.ts";

export const LAG_STATES = [
  /** The lag is at most the budget. */
  "fresh",
  /** Probably healthy: the lag is not known to exceed the budget, and the head watch is alive. But no read proves that it is fresh. */
  "following",
  /** The lag exceeds the budget, or it did and nothing has arrived in time since. */
  "lagging",
  /** The version has not changed for so long, although there were changes, that the watch of the cache must be dead. */
  "stalled",
  /** The informer has stopped, or its process is a standby. */
  "stopped",
  /** The cache contains changes that a restore of the API server has removed. */
  "rewind",
  /** The cache cannot complete its first list. */
  "never_synced",
  /** The lag cannot be determined, as `message` explains. */
  "unknown",
] as const;

type LagState = (typeof LAG_STATES)[number];

/** Lag of a cache at `observedAt`. Milliseconds, never negative. */
export interface LagStatus extends Partial<Omit<LagBounds, "confirmedBy">> {
  readonly state: LagState;
  /** Explains the states "unknown" and "never_synced", and others if the bounds do not. */
  readonly message?: string | undefined;
  /** How long the cache has been observed without its first list. Undefined once it has synced. */
  readonly unsyncedMs?: number | undefined;
  /** Version of the last change on the API server. */
  readonly headVersion?: string | undefined;
  /** Wall time. */
  readonly observedAt: number;
  /** The read that proves the upper bound. */
  readonly confirmedBy?: ReadSource | undefined;
  /** How long before `observedAt` that read was sent. */
  readonly confirmedAgoMs?: number | undefined;
}
