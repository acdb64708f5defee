import type { Labels, Series } from "../evaluate.ts";
import { type Changes, type RuleCase, series } from "../rule-case.ts";

const WATCH_CACHE = { target: "apiserver", name: "watch-cache", resource: "pods" };
const SERVER = { job: "apiserver", resource: "jobs" };

/** What the sidecar exports while the API server lags. */
export const watchCache: Series = series("stalewatch_cache_state", { ...WATCH_CACHE, state: "lagging" }, 1, 0);
export const watchCacheLag: Series = series("stalewatch_cache_lag_lower_bound_seconds", WATCH_CACHE, 400);

/** A cache that follows the API server lags even more. */
const followerLag: Series = {
  ...watchCacheLag,
  labels: { ...WATCH_CACHE, target: "self", name: "self" },
  value: 210,
};

const unseen: Changes = { state: { value: undefined }, lag: { value: undefined } };

/** Consistent reads per minute that the cache was too late for, and that it answered. */
function reads(late: number, answered: number, fallback: string = "true", other: Labels = {}): Changes {
  const metric = "apiserver_watch_cache_consistent_read_total";
  return {
    ...unseen,
    late: series(metric, { ...SERVER, fallback }, late, 0),
    answered: series(metric, { ...SERVER, fallback: "false", ...other }, answered, answered),
  };
}

/** Consistency checks that succeed, and others with this status. */
function checks(status: string, changes: Partial<Series>): Changes {
  const metric = "apiserver_storage_consistency_checks_total";
  return {
    ...unseen,
    passed: series(metric, { ...SERVER, status: "success" }, 0.2, 0.2),
    other: { ...series(metric, { ...SERVER, status }, 0, 0), ...changes },
  };
}

const UNREACHABLE = "stalewatch_api_server_unreachable_seconds";

const APPEARS = { from: 12, until: Infinity, healthy: undefined };

export const apiServerCases: readonly RuleCase[] = [
  {
    alert: "StalewatchApiServerStale",
    series: { state: watchCache, lag: { ...watchCacheLag, value: 200 }, follower: followerLag },
    minutes: [7, 20, 26],
    labels: { severity: "critical" },
    summary: "The API server has a stale cache of pods",
    description:
      "Changes arrive at least 3m 20s late. All controllers that watch these objects are affected, and restarting them does not help. Next: stalewatch explain StalewatchApiServerStale",
    silent: {
      "the lag is within the budget": { state: { labels: { state: "fresh" } }, lag: { value: 9 } },
      "the cache of a controller lags for 5 minutes": {
        state: { labels: { name: "operator" }, until: 10 },
        lag: { value: undefined },
      },
      "half of the consistent reads fall back": reads(10, 10),
      "5 reads fall back in 2 minutes": reads(2.5, 0),
      "reads fall back for a minute": { ...reads(50, 0), late: { ...reads(50, 0)["late"], until: 6 } },
      "a check failed before Prometheus began to scrape": checks("failure", {}),
      "a check could not run": checks("error", APPEARS),
    },
    firing: {
      "11 of 21 consistent reads fall back": reads(11, 10),
      "6 reads are rejected in 2 minutes": reads(3, 0, "skipped"),
      "another replica answers most reads": reads(11, 100, "true", { instance: "b" }),
      "one more check fails": checks("failure", { value: 1, from: 12, until: 13 }),
      "the first check fails": checks("failure", APPEARS),
    },
  },
  {
    alert: "StalewatchApiServerUnreachable",
    series: { outage: series(UNREACHABLE, {}, 310, 0) },
    minutes: [10, 30, 36],
    labels: { severity: "critical" },
    summary: "Stalewatch cannot reach the API server",
    description:
      "Requests have failed for 5m 10s. If the API server is down, controllers can't work and Jobs can't start. Alerts about Jobs, and about the controllers that it affects, wait until it responds. Next: kubectl get --raw '/readyz?verbose'",
    silent: {
      "it answers again after 4 minutes": { outage: { until: 9 } },
      "it answers another replica": { replica: series(UNREACHABLE, { instance: "b" }, 0, 0) },
    },
    firing: {
      "each outage is a second old when it is scraped": { outage: { value: 1 } },
      "the lists of the sidecar fail meanwhile": {
        lists: series("stalewatch_list_failures_total", { purpose: "cache", reason: "unreachable" }, 10, 0),
      },
    },
  },
];
