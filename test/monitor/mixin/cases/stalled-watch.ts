import { type Changes, OPERATOR, type RuleCase, series } from "../rule-case.ts";
import { watchCache, watchCacheLag } from "./api-server.ts";
import { cacheState } from "./caches.ts";
import { noAnswer, NOT_ANSWERING, RUNNER } from "./rivals.ts";

const ALERT = "StalewatchWatchStalled";
const JOBS = { group: "batch", resource: "jobs" };
const wait = series("stalewatch_longest_stale_sync_wait_seconds", { ...RUNNER, ...JOBS }, 301, 0);
const RESTARTS = { ...OPERATOR, ...JOBS, purpose: "cache", reason: "idle_timeout" };

/** Nothing waits, and one watch after another is replaced after 200 s. */
function silentWatches(changes: Changes[string] = {}): Changes {
  return {
    wait: { value: 0 },
    restarts: { ...series("stalewatch_watch_restarts_total", RESTARTS, 0.3, 0), ...changes },
  };
}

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
  return { state, lag: { ...lag, from } };
}

export const stalledWatchCase: RuleCase = {
  alert: ALERT,
  series: {
    wait,
    other: { ...wait, labels: { ...RUNNER, resource: "pods" }, value: 0 },
    depth: series("workqueue_depth", { ...RUNNER, name: "runner" }, 0, 0),
  },
  minutes: [10, 35, 45],
  labels: { severity: "critical", ...OPERATOR },
  summary: "operator has a stalled watch of jobs",
  description: `A write of the controller has not reached its cache for 5m 1s. Objects that wait for it are not reconciled. Next: stalewatch explain ${ALERT}`,
  silent: {
    "the wait is 300 s": { wait: { value: 300 } },
    "the write arrives after 4 more minutes": { wait: { until: 9 } },
    "two watches fall silent": silentWatches({ until: 13 }),
    "watches end normally": silentWatches({ labels: { ...RESTARTS, reason: "ended" } }),
    "the silent watches are those of the sidecar": silentWatches({ labels: { ...RESTARTS, job: "stalewatch" } }),
  },
  firing: {
    "two controllers wait for the cache": { second: { ...wait, labels: { ...wait.labels, controller: "second" } } },
    "all watches fall silent": silentWatches(),
    "the sidecar notices it later": seenBySidecar("operator", 12),
    "its program stops answering later": { finding: noAnswer("operator", "critical", 12) },
    "its reconciles are skipped all the time": {
      skips: series("stale_sync_skips_total", wait.labels, 12, 0),
      adds: series("workqueue_adds_total", { ...RUNNER, name: "runner" }, 12, 1),
    },
  },
  others: {
    "the sidecar watches the cache": [seenBySidecar("operator", 5), "StalewatchCacheStalled"],
    "the sidecar reports another program": [seenBySidecar("kueue", 5), "StalewatchCacheStalled", ALERT],
    "the API server is stale": [{ watchCache, watchCacheLag }, "StalewatchApiServerStale"],
    "its program has stopped answering before": [{ finding: noAnswer("operator", "critical", 5) }, NOT_ANSWERING],
    "a relist has reported the silent watches": [{ ...silentWatches(), ...lostEvents(7) }, "StalewatchEventsLost"],
  },
};
