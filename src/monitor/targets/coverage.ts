// Decides for the status page, `lag` and the metrics whether a target allows an all-clear. Also works in a browser.
import type { CacheView } from "../../runtime/status/index.ts";

/** The fields of `TargetView` that the rule reads. */
export interface Replica {
  readonly name: string;
  readonly up: boolean | null;
  readonly leader: boolean | null;
  readonly leases?: readonly string[];
}

/** Returns the target that does the work of a standby. Without the names of leases, any leader may be that one. */
export function leaderOf<T extends Replica>({ leases = [] }: Replica, targets: readonly T[]): T | undefined {
  return targets.find(
    (other) => other.leader === true && (leases.length === 0 || leases.some((lease) => other.leases?.includes(lease))),
  );
}

/** Whether a stale cache of this target would show. `measurable` has the caches of all targets, except those of `isUnmeasurable`. */
export function isMeasured(
  target: Replica,
  targets: readonly Replica[],
  measurable: readonly Pick<CacheView, "target" | "state">[],
): boolean {
  const caches = measurable.filter((cache) => cache.target === target.name);
  if (!target.up || caches.some(({ state }) => state === "unknown")) return false;
  return target.leader === false ? leaderOf(target, targets) !== undefined : caches.length > 0;
}
