import { formatDuration } from "../../../library/base/index.ts";
import type { LagStatus, RemoteCacheStatus } from "../../../lag/index.ts";
import type { ServerLag } from "../source.ts";

/**
 * Returns how far the API server's watch cache is behind etcd: the worst of these types, because a controller reads several. `endedLags`
 * have only just ended, and still explain why a controller has not reacted.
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
