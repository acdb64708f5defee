import { type Clock, formatDuration } from "../../runtime/base/index.ts";
import type { WatchFailure } from "../../runtime/cache/index.ts";
import type { CheckResult, HealthCheck } from "../../runtime/server/index.ts";
import type { LagStatus } from "../lag/index.ts";

export interface CacheHealth {
  readonly synced: boolean;
  /** Why its resource type cannot be listed or watched now. Its watch may still be open. */
  readonly failure: WatchFailure | undefined;
  readonly lag: LagStatus;
}

interface HealthOptions {
  readonly cachesOf: (type: string) => readonly CacheHealth[];
  /** Why a type has no cache. */
  readonly problems: () => ReadonlyMap<string, string>;
  /** Resource types that should have a cache, such as `jobs.v1.batch`. */
  readonly types: Iterable<string>;
  /** Fails readiness while a cache is stale. */
  readonly strict: boolean;
  readonly clock: Clock;
}

/** After this time, a cache that cannot be listed no longer fails readiness. */
const SYNC_TIMEOUT_MS = 120_000;

/**
 * The sidecar is ready once its caches have synced, or failed to for two minutes. `/readyz?verbose` reports stale caches but does not
 * fail, unless `strict`: an unready sidecar takes the controller in the same pod out of service.
 */
export function cacheChecks(options: HealthOptions): readonly HealthCheck[] {
  const { types, clock } = options;
  const startedAt = clock.monotonic();
  const hasTimedOut = (): boolean => clock.monotonic() - startedAt >= SYNC_TIMEOUT_MS;
  return Array.from(types, (type): HealthCheck => ({
    name: `cache-${type}`,
    check: () => checkCaches(type, options, hasTimedOut()),
  }));
}

function checkCaches(type: string, options: HealthOptions, hasTimedOut: boolean): CheckResult {
  const caches = options.cachesOf(type);
  const problem = options.problems().get(type) ?? (caches.length === 0 ? "not started" : undefined);
  if (problem !== undefined) return { ok: hasTimedOut, reason: problem };
  const isSynced = caches.every(({ synced }) => synced);
  const isStale = options.strict && caches.some(({ lag }) => STALE.has(lag.state));
  // The caches of several namespaces can have the same problem.
  const problems = new Set(caches.flatMap(problemOf));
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
