import { type Clock, formatTime } from "../library/base/index.ts";
import { resourceName, resources } from "../library/kube/index.ts";
import type { CheckResult, HealthCheck } from "../library/server/index.ts";
import { type CacheHealth, serverLagOf, staleness, type WatchedSource } from "../cluster/sources/index.ts";
import type { MonitorOptions } from "./options.ts";

/** How long after startup an unsynced cache may fail readiness. */
const SYNC_TIMEOUT_MS = 120_000;

/**
 * Returns the `/readyz` checks, one per type. Each passes once the type's caches have synced, or two minutes after
 * startup.
 *
 * They're lenient because an unready sidecar takes the controller in its pod out of service. A missing permission to
 * list Jobs shouldn't do that for good, and neither should a stale cache. So `?verbose` reports both, but staleness
 * only fails the check with `strictReadiness`.
 */
export function cacheChecks(source: WatchedSource, options: MonitorOptions, clock: Clock): readonly HealthCheck[] {
  const { watchResources = [], strictReadiness = false } = options;
  const startedAt = clock.monotonic();
  const types = new Set([resources.jobs, resources.pods, ...watchResources].map(resourceName));
  return Array.from(types, (type): HealthCheck => ({
    name: `cache-${type}`,
    check: () => checkCaches(type, source, strictReadiness, clock.monotonic() - startedAt >= SYNC_TIMEOUT_MS),
  }));
}

function checkCaches(type: string, source: WatchedSource, isStrict: boolean, hasTimedOut: boolean): CheckResult {
  const informers = source.informers().filter(({ resource }) => resourceName(resource) === type);
  const caches = informers.map((informer) => source.healthOf(informer));
  const problem = source.watchedResources.problems().get(type) ?? (caches.length === 0 ? "not started" : undefined);
  if (problem !== undefined) return { ok: hasTimedOut, reason: problem };
  const isSynced = caches.every(({ synced }) => synced);
  const isStale = isStrict && caches.some(({ lag }) => staleness(lag) !== undefined);
  const watchCaches = source.heads.watchCaches().filter((cache) => resourceName(cache) === type);
  const { problem: serverProblem = [] } = serverLagOf(watchCaches, source.now());
  // The caches of several namespaces can have the same problem.
  const problems = new Set([serverProblem, ...caches.map(cacheProblems)].flat());
  return { ok: !isStale && (isSynced || hasTimedOut), reason: [...problems].join("; ") || undefined };
}

const FAILURES: Readonly<Record<string, string>> = {
  unauthorized: "unauthorized",
  forbidden: "forbidden",
  not_found: "not served by the API server",
};

function cacheProblems({ synced, failure, lag }: CacheHealth): readonly string[] {
  if (failure) {
    const problem = `${FAILURES[failure.reason] ?? "degraded"} since ${formatTime(failure.sinceMs)}: ${failure.error}`;
    return [synced ? problem : `not synced, ${problem}`];
  }
  if (!synced) return ["not synced yet"];
  const stale = staleness(lag);
  return stale === undefined ? [] : [stale];
}
