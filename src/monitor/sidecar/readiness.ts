import { formatDuration } from "../../runtime/base/index.ts";
import { resourceName, resources } from "../../runtime/kube/index.ts";
import type { CheckResult, HealthCheck } from "../../runtime/server/index.ts";
import type { LagStatus } from "../lag/index.ts";
import type { CacheHealth, Monitor } from "../parts/definition.ts";
import { serverLagOf } from "../sources/watched/server-lag.ts";
import { WatchedResources } from "../sources/watched/watched-resources.ts";

/** After this time, a cache that cannot be listed no longer fails readiness. */
const SYNC_TIMEOUT_MS = 120_000;

/**
 * The sidecar is ready once its caches have synced, or failed to for two minutes. `/readyz?verbose` reports stale caches but does not
 * fail, unless `strictReadiness`: an unready sidecar takes the controller in the same pod out of service.
 */
export function cacheChecks(monitor: Monitor): readonly HealthCheck[] {
  const { clock } = monitor.env;
  const startedAt = clock.monotonic();
  const types = new Set([resources.jobs, resources.pods, ...(monitor.options.watchResources ?? [])].map(resourceName));
  return Array.from(types, (type): HealthCheck => ({
    name: `cache-${type}`,
    check: () => checkCaches(type, monitor, clock.monotonic() - startedAt >= SYNC_TIMEOUT_MS),
  }));
}

function checkCaches(type: string, monitor: Monitor, hasTimedOut: boolean): CheckResult {
  const informers = monitor.informers().filter(({ resource }) => resourceName(resource) === type);
  const caches = informers.map((informer) => monitor.healthOf(informer));
  const problem =
    monitor.part(WatchedResources).problems().get(type) ?? (caches.length === 0 ? "not started" : undefined);
  if (problem !== undefined) return { ok: hasTimedOut, reason: problem };
  const isSynced = caches.every(({ synced }) => synced);
  const isStale = monitor.options.strictReadiness && caches.some(({ lag }) => STALE.has(lag.state));
  const watchCaches = monitor.heads.watchCaches().filter((cache) => resourceName(cache) === type);
  const { problem: ofServer = [] } = serverLagOf(watchCaches, monitor.env.clock.now());
  // The caches of several namespaces can have the same problem.
  const problems = new Set([ofServer, ...caches.map(problemOf)].flat());
  return { ok: !isStale && (isSynced || hasTimedOut), reason: [...problems].join("; ") || undefined };
}

const STALE: ReadonlySet<string> = new Set(["lagging", "stalled", "rewind"]);

const FAILURES: Readonly<Record<string, string>> = {
  unauthorized: "unauthorized",
  forbidden: "forbidden",
  not_found: "not served by the API server",
};

function problemOf({ synced, failure, lag }: CacheHealth): readonly string[] {
  if (failure) {
    const since = new Date(failure.sinceMs).toISOString().replace(/\.\d+/, "");
    const problem = `${FAILURES[failure.reason] ?? "degraded"} since ${since}: ${failure.error}`;
    return [synced ? problem : `not synced, ${problem}`];
  }
  if (!synced) return ["not synced yet"];
  const stale = staleness(lag);
  return stale === undefined ? [] : [stale];
}

/** Undefined unless the cache is known to be stale. */
export function staleness({ state, lowerBoundMs }: LagStatus): string | undefined {
  if (!STALE.has(state)) return undefined;
  return lowerBoundMs === undefined ? state : `${state} for at least ${formatDuration(lowerBoundMs)}`;
}
