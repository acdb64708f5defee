// Decides whether a stale cache of a target would be noticed, for the status page, `stalewatch lag` and the metrics. Works in a browser.
import type { CacheView } from "../../library/status/index.ts";

/** The fields of `TargetView` that this file needs. `leader` is null without leader election. */
export interface TargetReplica {
  readonly name: string;
  readonly up: boolean | null;
  readonly leader: boolean | null;
  readonly leases?: readonly string[];
}

/** Returns the target that leads for this standby: it shares a lease with it. If the standby names no leases, any leader matches. */
export function leaderOf<T extends TargetReplica>(
  { leases = [] }: TargetReplica,
  targets: readonly T[],
): T | undefined {
  return targets.find(
    (other) => other.leader === true && (leases.length === 0 || leases.some((lease) => other.leases?.includes(lease))),
  );
}

/**
 * Whether the target is up, has caches, and none is "unknown". A standby needs no caches, but its leader must be a target. `measurable` has
 * the caches of all targets, except those of Secrets, which Stalewatch never reads.
 */
export function isMeasured(
  target: TargetReplica,
  targets: readonly TargetReplica[],
  measurable: readonly Pick<CacheView, "target" | "state">[],
): boolean {
  const caches = measurable.filter((cache) => cache.target === target.name);
  if (!target.up || caches.some(({ state }) => state === "unknown")) return false;
  return target.leader === false ? leaderOf(target, targets) !== undefined : caches.length > 0;
}
