// Decides whether a controller works at all, which comes before any question about its size.
//
// Suppose that all ten workers wait for the same mutex. The queue grows and changes are late, just as in an overload,
// but twenty workers would deadlock too. So a fault gets a pointer to its cause, and no setting.
import { roundedDuration } from "../base/index.ts";
import type { Obstacle } from "./limit.ts";

export interface Faults {
  /** The firing alerts that say that its program has a stale cache, or keeps restarting. */
  readonly alerts: readonly string[];
  readonly restarts?: { readonly count: number; readonly seconds: number } | undefined;
  /** Keys are waiting, and no reconcile has finished for longer than its reconciles are known to take. */
  readonly stall?: { readonly seconds: number; readonly hasWorkers: boolean } | undefined;
}

export const RESTART_ALERT = "StalewatchControllerRestarting";
export const CACHE_ALERTS: readonly string[] = [
  "StalewatchCacheLagging",
  "StalewatchCacheNeverSynced",
  "StalewatchCacheStalled",
  "StalewatchStaleReads",
  "StalewatchWatchLagging",
  "StalewatchWatchStalled",
];

/** A shorter stall may be one slow call. controller-runtime exits after 120 s without a synced cache, so this must be less. */
export const STALL_SECONDS = 90;

const FIND_CRASH =
  'To see why, run "kubectl logs POD --previous" and "kubectl describe pod POD". Common causes are a memory limit, a lost lease, and a cache that never syncs.';

/** Returns the most specific fault. A cache that never syncs also causes restarts, for example, so it comes first. */
export function findFault({ alerts, restarts, stall }: Faults): Obstacle | undefined {
  const alert = alerts.find((name) => name !== RESTART_ALERT);
  if (alert) {
    return {
      limit: "cache",
      evidence: `${alert} is firing for its program, so it may be acting on a stale cache.`,
      remedy: `Find the cache with "stalewatch lag", and see "stalewatch explain ${alert}".`,
    };
  }
  const isStalled = stall !== undefined && stall.seconds >= STALL_SECONDS;
  if (isStalled && !stall.hasWorkers) {
    return {
      limit: "not-started",
      evidence: `Objects have waited for ${roundedDuration(stall.seconds)}, and no worker has started.`,
      remedy:
        "Workers only start once every cache has synced, so look in its log for a missing CRD or a forbidden list.",
    };
  }
  if (restarts || alerts.includes(RESTART_ALERT)) {
    const evidence = restarts
      ? `It has restarted ${restarts.count} times in ${roundedDuration(restarts.seconds)}.`
      : `It keeps restarting, and ${RESTART_ALERT} is firing.`;
    return { limit: "restarts", evidence, remedy: FIND_CRASH };
  }
  if (!isStalled) return undefined;
  return {
    limit: "stuck-workers",
    evidence: `Objects are waiting, and no reconcile has finished for ${roundedDuration(stall.seconds)}.`,
    remedy:
      "Look for a deadlock or a call without a timeout in a goroutine dump, and then restart it. Both Stalewatch libraries log the stuck objects. More workers only help if these reconciles are meant to take that long.",
  };
}
