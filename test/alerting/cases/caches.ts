import type { Labels, Series } from "../evaluate.ts";
import { type Changes, OPERATOR, type RuleCase, series } from "../rule-case.ts";
import { watchCache, watchCacheLag } from "./api-server.ts";
import { idOf, IDS, targetOf } from "./rivals.ts";

const target = "kube-controller-manager";
const CACHE = { target, name: target, resource: "pods" };
const PODS = { ...OPERATOR, resource: "pods" };
const lag = series("stalewatch_cache_lag_lower_bound_seconds", CACHE, 90, 0);
/** A program that only has informers exports neither queues nor reconciles. */
const HEALTHY_CACHE = series("stalewatch_own_cache_state", { ...PODS, state: "ok" }, 1, 1);
const LISTS = "stalewatch_list_failures_total";

export function cacheState(labels: Labels): Series {
  return series("stalewatch_cache_state", { ...CACHE, state: "lagging", ...labels }, 1, 0);
}

/** The cache lags in these minutes only. */
function laggingIn(minutes: readonly number[], labels: Labels = {}): Changes {
  const isScraped = (minute: number): boolean => minutes.includes(minute);
  const second = { value: 0 };
  return { second, state: { labels, isScraped }, between: { ...cacheState({ ...labels, instance: "b" }), value: 0 } };
}

/** The target reports a stalled watch itself, and exports this name. */
function withStalledWatch(program: string): Changes {
  const cache = { namespace: "ops", job: program, resource: "pods", state: "stalled" };
  return {
    own: series("stalewatch_own_cache_state", cache, 1, 0),
    why: series("stalewatch_own_cache_stale_info", { ...cache, reason: "forbidden" }, 1),
  };
}

/** The program's own alert must get the same program_id, which shows in whether it hides the sidecar's warning. */
function withOwnAlerts(): NonNullable<RuleCase["others"]> {
  const stalled = "StalewatchWatchStalled";
  const steady: Changes = { state: { isScraped: () => true } };
  return {
    "the program reports a stalled watch": [
      { ...steady, ...withStalledWatch("orders"), id: targetOf(target, "orders") },
      stalled,
    ],
    "another program reports a stalled watch": [withStalledWatch("orders"), "StalewatchCacheLagging", stalled],
  };
}

export const cacheCases: readonly RuleCase[] = [
  {
    alert: "StalewatchCacheLagging",
    series: {
      lag,
      id: targetOf(target),
      // The pauses do not delay the end of the alert.
      state: { ...cacheState({}), isScraped: (minute) => minute !== 14 && minute !== 20 },
      second: { ...cacheState({ resource: "jobs" }), isScraped: (minute) => minute < 12 || minute === 29 },
      fresh: { ...cacheState({ resource: "nodes" }), value: 0 },
    },
    minutes: [11, 30, 41],
    labels: { severity: "warning", target, program_id: idOf(target) },
    summary: "kube-controller-manager has a stale cache of jobs, pods",
    description:
      "Changes arrive at least 1m 30s late. Its controllers are acting on stale objects, and may create a Job twice. Next: stalewatch explain StalewatchCacheLagging",
    silent: {
      "the lag is within the budget": { state: { labels: { state: "fresh" } }, second: { value: 0 } },
      "the cache recovers after 6 minutes": { state: { until: 11 }, second: { until: 11 } },
      "the cache lags twice, for 2 minutes each": laggingIn([5, 6, 10, 11]),
      "the lag returns every 7 minutes": laggingIn([5, 12, 19, 26]),
      "the cache of the API server flaps": laggingIn([5, 9, 13, 17, 21], { name: "watch-cache" }),
      "the cache flaps between fresh and unknown": laggingIn([5, 9, 13, 17, 21], { state: "unknown" }),
    },
    firing: {
      "the cache recovers after 7 minutes": { state: { until: 12 } },
      "the lag returns every 4 minutes": laggingIn([5, 9, 13, 17]),
      "the cache lags twice, for 2 and 8 minutes": laggingIn([5, 6, 10, 11, 12, 13, 14, 15, 16, 17]),
      "the Job controller ignores a Job because of it": {
        finding: series(
          "stalewatch_stuck_since_timestamp_seconds",
          { cause: "Job controller", severity: "critical" },
          300,
        ),
      },
    },
    others: {
      ...withOwnAlerts(),
      "the cache is that of the API server": [{ state: watchCache, lag: watchCacheLag }, "StalewatchApiServerStale"],
    },
  },
  {
    alert: "StalewatchCacheStalled",
    series: { lag, state: cacheState({ state: "stalled" }), id: targetOf(target) },
    minutes: [6, 25, 31],
    labels: { severity: "critical", target, program_id: idOf(target) },
    summary: "kube-controller-manager has a stalled cache of pods",
    description:
      "It has missed all changes for at least 1m 30s. Controllers will act on stale objects, usually until they are restarted. Next: stalewatch explain StalewatchCacheStalled",
    silent: {
      "the cache is fresh": { state: { labels: { state: "fresh" } } },
      "a cache of the sidecar is from before a restore": {
        state: cacheState({ state: "rewind", target: "self" }),
        lag: { value: undefined },
      },
    },
    firing: {
      "the cache is from before a restore": { state: cacheState({ state: "rewind" }), lag: { value: undefined } },
      "its scope is unknown, so that its lower bound is 0": { lag: { value: 0 } },
      "the API server is behind by less than the budget": {
        state: cacheState({ state: "unknown" }),
        lag: { value: 400 },
        server: { ...watchCache, labels: { ...watchCache.labels, state: "fresh" } },
      },
    },
    others: {
      "the program reports a stalled watch": [
        withStalledWatch(target),
        "StalewatchCacheStalled",
        "StalewatchWatchStalled",
      ],
      "the API server is as far behind": [
        { state: cacheState({ state: "unknown" }), lag: { value: 400 }, watchCache, watchCacheLag },
        "StalewatchApiServerStale",
      ],
      "changes arrive 300 s late": [{ state: cacheState({}), lag: { value: 300 } }, "StalewatchCacheLagging"],
      "changes arrive 301 s late": [{ state: cacheState({}), lag: { value: 301 } }, "StalewatchCacheStalled"],
    },
  },
  {
    alert: "StalewatchCacheNeverSynced",
    series: { state: cacheState({ state: "never_synced" }), id: targetOf(target) },
    minutes: [10, 25, 31],
    labels: { severity: "critical", target, program_id: idOf(target) },
    summary: "kube-controller-manager has never synced its cache of pods",
    description: "Controllers that need the cache do nothing, often without an error. Next: stalewatch doctor",
    silent: {
      "the state is unknown": { state: { labels: { state: "unknown" } } },
      "the cache belongs to the sidecar": { state: { labels: { target: "self" } } },
    },
  },
  {
    alert: "StalewatchWatchFailing",
    series: {
      failures: series("stalewatch_watch_restarts_total", { ...PODS, purpose: "cache", reason: "forbidden" }, 2, 0),
      cache: HEALTHY_CACHE,
    },
    minutes: [22, 40, 53],
    labels: { severity: "warning", ...OPERATOR, ...IDS },
    summary: "operator in ops cannot list or watch its resources",
    description:
      "20 requests for one cache have failed in 10 minutes. The cache is stale or empty. Next: Find the error in its log. If it is Forbidden, grant list and watch to its ServiceAccount.",
    silent: {
      "5 watches fail in 10 minutes": { failures: { value: 0.5 } },
      "5 lists fail in 10 minutes": { failures: { metric: LISTS, value: 0.5 } },
      "watches end normally": { failures: { labels: { reason: "ended" } } },
      "relists end the watches": { failures: { labels: { reason: "relist" } } },
      "watches of the head fail": { failures: { labels: { purpose: "head" } } },
      "lists of the head fail": { failures: { metric: LISTS, labels: { purpose: "head" } } },
      "a CustomResourceDefinition is deleted, and discovery stops its cache three minutes later": {
        failures: { metric: LISTS, value: 10, until: 9 },
      },
      "the API server restarts": { failures: { value: 30, until: 9 } },
    },
    firing: {
      "6 watches fail in 10 minutes": { failures: { value: 0.6 } },
      "6 lists fail in 10 minutes": { failures: { metric: LISTS, value: 0.6 } },
    },
  },
  {
    alert: "StalewatchEventsLost",
    series: {
      missed: { ...series("stalewatch_missed_watch_events_total", { ...PODS, change: "updated" }, 3, 0), until: 6 },
      relists: { ...series("stalewatch_relists_total", { ...PODS, reason: "verification" }, 1, 0), until: 6 },
      cache: HEALTHY_CACHE,
    },
    minutes: [6, 15, 26],
    labels: { severity: "warning", ...OPERATOR, ...IDS },
    summary: "Watches of operator in ops have lost events",
    description:
      "A relist found changes that an open watch had not delivered (3 in total). The cache is correct again. Other controllers may have lost events too, without noticing. Next: Check the API server and any proxy in front of it.",
    silent: {
      "the relist finds nothing": { missed: { value: 0 } },
      "no relist verified the cache": { relists: { value: 0 } },
      "the watch had expired": { relists: { labels: { reason: "expired" } } },
      "another cache was verified": { relists: { labels: { resource: "jobs" } } },
    },
    firing: { "one event is lost": { missed: { value: 1 } } },
  },
];
