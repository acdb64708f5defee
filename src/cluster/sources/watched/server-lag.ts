import { formatDuration } from "../../../library/base/index.ts";
import type { LagStatus, RemoteCacheStatus } from "../../../lag/index.ts";
import type { ServerLag } from "../source.ts";

/**
 * Returns how far the API server's watch cache is behind etcd. A controller reads several types, so we take the worst.
 *
 * The upper bound grows with the age of its measurement, because the watch cache may have stalled since. `endedLags`
 * have only just ended, and can still explain why a controller hasn't reacted yet.
 */
export function serverLagOf(
  watchCaches: readonly RemoteCacheStatus[],
  now: number,
  endedLags: readonly LagStatus[] = [],
): ServerLag {
  const lags = watchCaches.map(({ lag }) => lag);
  const atMostMs = Math.max(
    0,
    ...[...lags, ...endedLags].map(({ upperBoundMs = Infinity, observedAt }) => upperBoundMs + now - observedAt),
  );
  if (lags.every(({ state }) => state === "fresh")) {
    const problem = endedLags.length > 0 ? "the API server's watch cache has only just caught up with etcd" : undefined;
    return { atMostMs, problem };
  }
  const atLeastMs = Math.max(...lags.map(({ lowerBoundMs = 0 }) => lowerBoundMs));
  const howFar = atLeastMs < 1_000 ? "" : `at least ${formatDuration(atLeastMs)} `;
  return { atMostMs, problem: `the API server's watch cache is ${howFar}behind etcd` };
}
