import { type Changes, OPERATOR, type RuleCase, series } from "../rule-case.ts";
import { watchCache, watchCacheLag } from "./api-server.ts";
import { cacheState } from "./caches.ts";
import { CACHE, staleCache, staleInfo } from "./own-caches.ts";
import { IDS, noAnswer, NOT_ANSWERING, RUNNER, targetOf } from "./rivals.ts";

const ALERT = "StalewatchWatchStalled";
const EVENTS_LOST = "StalewatchEventsLost";
const NEVER_SYNCED = "StalewatchCacheNeverSynced";
const CACHE_STALLED = "StalewatchCacheStalled";
const JOBS = { group: "batch", resource: "jobs" };
const wait = series("stalewatch_longest_stale_sync_wait_seconds", { ...RUNNER, ...JOBS }, 301, 0);
const LISTS = { ...OPERATOR, ...JOBS, purpose: "cache" };

const stalled = series("stalewatch_own_cache_state", { ...CACHE, state: "stalled" }, 1, 0);
const fresh = { ...stalled, labels: { ...CACHE, state: "fresh" } };
const missing = series("stalewatch_cache_missing_write_seconds", CACHE, 301, 0);

/** No reconcile waits for the write, or the gate has given up. */
const missingWrite: Changes = { wait: { value: 0 }, stalled, missing };
/** Each list brings the missing writes. */
const relisted: Changes = { ...missingWrite, missing: { ...missing, value: 90 } };

function lostEvents(from: number): Changes {
  const once = { from, until: from + 1 };
  const labels = { ...OPERATOR, ...JOBS };
  return {
    missed: { ...series("stalewatch_missed_watch_events_total", { ...labels, change: "added" }, 1, 0), ...once },
    relists: { ...series("stalewatch_relists_total", { ...labels, reason: "verification" }, 1, 0), ...once },
  };
}

function seenBySidecar(target: string, from: number): Changes {
  const state = { ...cacheState({ target, state: "stalled" }), from };
  const lag = series("stalewatch_cache_lag_lower_bound_seconds", { ...state.labels, state: "" }, 301, 0);
  return { id: targetOf(target), state, lag: { ...lag, from } };
}

/** The library exports a reason, and nothing waits. */
function reported(...args: Parameters<typeof staleCache>): Changes {
  return { wait: { value: 0 }, ...staleCache(...args) };
}

/** The sidecar calls a cache lagging after 30 s, and a library calls it stalled after 90 s. */
const STALE_API_SERVER: Changes = { watchCache: { ...watchCache, from: 4 }, lag: { ...watchCacheLag, from: 4 } };

const neverSynced: Changes = { ...reported("forbidden", {}, "never_synced"), depth: { isScraped: () => false } };
const unsyncedInSidecar = cacheState({ target: "operator", state: "never_synced" });

export const stalledWatchCase: RuleCase = {
  alert: ALERT,
  series: {
    wait,
    other: { ...wait, labels: { ...RUNNER, resource: "pods" }, value: 0 },
    depth: series("workqueue_depth", { ...RUNNER, name: "runner" }, 0, 0),
  },
  minutes: [6, 35, 41],
  labels: { severity: "critical", ...OPERATOR, ...IDS },
  summary: "operator in ops has a stalled watch of jobs",
  description:
    "One of the controller's writes has not reached its cache for 5m 1s. The controller is waiting for it, or acting on stale objects. Next: Unless the summary names a fix, look for list or watch errors in its log. If there are none, restart the process.",
  silent: {
    "the cache heals after one scrape": reported("silent", { until: 6 }),
    "it heals after one scrape, and the next one fails": reported("silent", {
      until: 6,
      isLost: (minute) => minute === 6,
    }),
    "the API server is away for 8 minutes": reported("unreachable", { until: 13 }),
    "a write waits for it all that time": { ...reported("unreachable", { until: 13 }), wait: { until: 13 } },
    "a proxy answers in its place": reported("server_error", { until: 13 }),
    "it refuses the first requests after its start": {
      ...reported("unreachable", { until: 10 }),
      info: staleInfo("unreachable", { until: 8 }),
      later: staleInfo("forbidden", { from: 8, until: 10 }),
    },
    "the first list takes 5 more minutes": reported("listing", { until: 10 }),
    "a new pod is first scraped while it lists, for 4 more minutes": {
      ...reported("listing", { until: 10, isScraped: (minute) => minute >= 6 }),
    },
    "the wait is 300 s": { wait: { value: 300 } },
    "the write arrives within another minute": { wait: { until: 6 } },
    "a late cache still receives changes": { ...missingWrite, stalled: { ...stalled, value: 0 } },
    "the cache reports that it is fresh": { wait: { value: 0 }, fresh },
    "it does, although a write is missing": { wait: { value: 0 }, fresh, missing },
  },
  firing: {
    "a program without controllers or a name only has informers": {
      ...reported("forbidden"),
      wait: { value: undefined, healthy: undefined },
      other: { value: undefined, healthy: undefined },
      depth: { value: undefined, healthy: undefined },
    },
    "the reason changes": {
      ...reported("silent"),
      info: staleInfo("silent", { until: 15 }),
      later: staleInfo("unreachable", { from: 15 }),
    },
    "a restart turns the stalled cache into one that never syncs": {
      ...reported("forbidden", { from: 15 }, "never_synced"),
      before: staleInfo("forbidden", { until: 12 }),
    },
    "the failed lists are counted too": {
      ...reported("forbidden"),
      lists: series("stalewatch_list_failures_total", { ...LISTS, reason: "forbidden" }, 2, 0),
    },
    "two controllers wait for the cache": { second: { ...wait, labels: { ...wait.labels, controller: "second" } } },
    "no reconcile waits for the missing write": missingWrite,
    "lists bring the writes, and no watch does": relisted,
    "the program has never written": { wait: { value: 0 }, stalled },
    "its reconciles are skipped all the time": {
      late: series("stalewatch_cache_late_write_seconds", CACHE, 301, 0),
      skips: series("stale_sync_skips_total", wait.labels, 12, 0),
      adds: series("workqueue_adds_total", { ...RUNNER, name: "runner" }, 12, 1),
    },
  },
  others: {
    "relists find what the silent watches miss": [{ ...reported("silent"), ...lostEvents(7) }, EVENTS_LOST, ALERT],
    "the sidecar also sees that the first list fails": [{ ...neverSynced, unsyncedInSidecar }, NEVER_SYNCED, ALERT],
    "the sidecar also sees that the first list doesn't end": [
      { ...neverSynced, info: staleInfo("listing"), unsyncedInSidecar },
      NEVER_SYNCED,
      ALERT,
    ],
    "the sidecar watches the cache": [seenBySidecar("operator", 5), CACHE_STALLED, ALERT],
    "its program stops answering later": [{ finding: noAnswer("operator", "critical", 12) }, NOT_ANSWERING, ALERT],
    "a stale API server explains the silence": [
      { ...reported("silent"), ...STALE_API_SERVER },
      "StalewatchApiServerStale",
    ],
    "a relist has warned of a cache that stays stalled": [{ ...relisted, ...lostEvents(7) }, EVENTS_LOST, ALERT],
    "the sidecar reports another program": [seenBySidecar("kueue", 5), CACHE_STALLED, ALERT],
    "the API server is stale": [STALE_API_SERVER, "StalewatchApiServerStale"],
    "a warning has reported its controller": [
      {
        wait: { from: 20 },
        hung: series("workqueue_longest_running_processor_seconds", { ...RUNNER, name: "runner" }, 1_200, 0),
      },
      ALERT,
      "StalewatchWorkerHung",
    ],
  },
  timed: {
    "lists are forbidden": [reported("forbidden"), 6, 41],
    "the first list is forbidden": [neverSynced, 6, 41],
    "silent watches miss a write": [{ ...relisted, ...reported("silent") }, 6, 41],
    "the API server stays away": [reported("unreachable"), 14, 41],
    "its first list does not finish": [reported("listing"), 10, 41],
    "Prometheus doesn't store the reason": [
      { ...neverSynced, info: staleInfo("listing", { value: undefined }) },
      6,
      41,
    ],
  },
};
