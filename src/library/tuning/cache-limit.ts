// Recognizes a controller that's held back by a stale cache, so that we don't recommend more workers for it.
//
// Suppose that every reconcile waits 2 s for its own write to reach the cache. The workers look busy, but more of them
// would only wait for the same cache. A controller that skips those reconciles instead looks idle, because its queue
// stays empty. So we look at the waits and skips directly.
import { roundedDuration } from "../base/index.ts";
import { LAG_BUDGET_MS } from "../controller/index.ts";
import { type Obstacle, percent } from "./limit.ts";

/** The latest waits of a controller for its own writes. */
export interface RecentWaits {
  readonly reconciles: number;
  readonly workSeconds: number;
  /** The share of the time in reconciles in which reads of controller-runtime wait. */
  readonly readShare?: number | undefined;
  /** The library and kube-controller-manager skip a reconcile instead of waiting in it. */
  readonly skips?: number | undefined;
  /** How many waits after a skip have ended. Only the library and go/stalewatch measure them. */
  readonly skipWaits?: number | undefined;
  /** Their mean duration. */
  readonly skipWaitSeconds?: number | undefined;
  /** The types of the caches that the controller waits for, the worst first. */
  readonly caches?: readonly string[];
}

/** Such as `jobs.batch` or `pods`, as kubectl accepts it. */
export function cacheName({ group, resource }: { readonly group: string; readonly resource: string }): string {
  return group === "" ? resource : `${resource}.${group}`;
}

/** The share of worker time spent waiting, or of reconciles skipped, from which the cache counts as the limit. */
const WAITING_SHARE = 0.5;
/** Shorter waits don't count. Even a healthy cache takes a few milliseconds, which can be most of a short reconcile. */
const SLOW_WAIT_SECONDS = 0.25;
/** The fewest skips from which their share counts as evidence. */
const MIN_SKIPS = 10;
/** The fewest long waits that count as evidence. One or two may just be for a write whose outcome is unknown. */
const MIN_LONG_WAITS = 3;

/** Undefined unless the controller mostly waits for its cache, or waits long. */
export function cacheObstacle(waits: RecentWaits): Obstacle | undefined {
  const evidence = waitingReads(waits) ?? skippedReconciles(waits) ?? longWaits(waits);
  if (evidence === undefined) return undefined;
  const { caches = [] } = waits;
  const find =
    caches.length === 0
      ? "Find the stale cache with stalewatch lag"
      : `It is waiting for the ${caches.length === 1 ? "cache" : "caches"} of ${caches.join(", ")}. See the lag with stalewatch lag`;
  return {
    limit: "cache",
    evidence,
    remedy: `${find}, and check the API server and the process's CPU usage. More workers would wait for the same cache.`,
  };
}

function waitingReads({ readShare = 0, workSeconds, reconciles }: RecentWaits): string | undefined {
  const seconds = (readShare * workSeconds) / reconciles;
  if (readShare < WAITING_SHARE || !Number.isFinite(seconds) || seconds < SLOW_WAIT_SECONDS) return undefined;
  return `Workers spend ${percent(readShare)} of their time waiting for their own writes to reach the cache, ${roundedDuration(seconds)} per reconcile.`;
}

function skippedReconciles({ skips = 0, skipWaitSeconds, reconciles }: RecentWaits): string | undefined {
  // A reconcile that waits for two caches counts twice.
  const share = Math.min(1, skips / reconciles);
  if (skips < MIN_SKIPS || share < WAITING_SHARE) return undefined;
  const evidence = `${percent(share)} of the reconciles are skipped, because the controller's own writes have not reached a cache yet.`;
  if (skipWaitSeconds === undefined) return evidence;
  return skipWaitSeconds < SLOW_WAIT_SECONDS
    ? undefined
    : `${evidence} A wait takes ${roundedDuration(skipWaitSeconds)}.`;
}

/**
 * Catches long waits that cause few skips. A controller that doesn't poll while it waits skips only once per write,
 * however late that write arrives.
 */
function longWaits({ skips = 0, skipWaits = 0, skipWaitSeconds = 0 }: RecentWaits): string | undefined {
  if (Math.min(skips, skipWaits) < MIN_LONG_WAITS || skipWaitSeconds * 1_000 <= LAG_BUDGET_MS) return undefined;
  return `After a skipped reconcile, an object waits ${roundedDuration(skipWaitSeconds)} until the cache has the controller's own writes.`;
}
