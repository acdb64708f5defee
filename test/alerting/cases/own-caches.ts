import { ADVICE, type StaleReason } from "../../../src/library/cache/index.ts";
import { OWN_CACHE_STATES } from "../../../src/library/controller/metrics.ts";
import type { Labels, Series } from "../evaluate.ts";
import { OPERATOR, type RuleCase, series } from "../rule-case.ts";
import { cacheState } from "./caches.ts";
import { IDS, noAnswer, NOT_ANSWERING, RUNNER, targetOf } from "./rivals.ts";

export const CACHE: Labels = { ...OPERATOR, name: "operator", group: "batch", resource: "jobs" };

/** Returns what either library exports for a stale cache: each state by its name, and `info`. */
export function staleCache(
  reason: StaleReason,
  changes: Partial<Series> = {},
  current: string = stateOf(reason),
): Record<string, Series> {
  const states = OWN_CACHE_STATES.map((state) => {
    const one = series(
      "stalewatch_own_cache_state",
      { ...CACHE, state },
      Number(state === current),
      Number(state === "ok"),
    );
    return [state, { ...one, ...changes }] as const;
  });
  return { ...Object.fromEntries(states), info: staleInfo(reason, changes, current) };
}

export function staleInfo(reason: StaleReason, changes: Partial<Series> = {}, state: string = stateOf(reason)): Series {
  return { ...series("stalewatch_own_cache_stale_info", { ...CACHE, state, reason }, 1), ...changes };
}

export function stateOf(reason: StaleReason): string {
  if (ADVICE[reason].isLagging) return "lagging";
  return reason === "listing" ? "never_synced" : "stalled";
}

const ALERT = "StalewatchWatchLagging";

function seenBySidecar(from: number): Record<string, Series> {
  const state = { ...cacheState({ target: "operator" }), from };
  return {
    id: targetOf("operator"),
    state,
    lag: series("stalewatch_cache_lag_lower_bound_seconds", { ...state.labels, state: "" }, 45, 0),
  };
}

export const laggingWatchCase: RuleCase = {
  alert: ALERT,
  series: { ...staleCache("late"), depth: series("workqueue_depth", { ...RUNNER, name: "runner" }, 0, 0) },
  minutes: [12, 35, 41],
  labels: { severity: "warning", ...OPERATOR, ...IDS },
  summary: "operator in ops has a late watch of jobs",
  description:
    "The controller is waiting for changes, or acting on stale objects. Its log has the reason. Next: Check its CPU, its network and the API server.",
  silent: { "the state holds for 7 minutes": staleCache("late", { until: 12 }) },
  firing: {
    "the library exports no reason": { info: { value: undefined } },
    "the cache is stalled between two changes": {
      lagging: { isScraped: (minute) => minute % 4 !== 0 },
      stalled: { samples: `0 0 0 0 0 ${"0 0 0 1 ".repeat(7)}0x50` },
    },
  },
  others: {
    "the sidecar notices it later": [seenBySidecar(9), ALERT, "StalewatchCacheLagging"],
    "its program stops answering later": [{ finding: noAnswer("operator", "warning", 16) }, ALERT, NOT_ANSWERING],
    "the sidecar watches the cache": [seenBySidecar(5), "StalewatchCacheLagging"],
    "its skips are reported": [
      {
        skips: series("stale_sync_skips_total", { ...RUNNER, resource: "jobs" }, 2, 0),
        adds: series("workqueue_adds_total", { ...RUNNER, name: "runner" }, 100, 100),
        late: series("stalewatch_cache_late_write_seconds", CACHE, 45, 0),
      },
      "StalewatchStaleSkips",
    ],
    "its program has stopped answering before": [{ finding: noAnswer("operator", "warning", 5) }, ALERT, NOT_ANSWERING],
    "its program has paged before": [{ finding: noAnswer("operator", "critical", 5) }, NOT_ANSWERING],
    "another cache keeps its controllers from starting": [
      {
        depth: { isScraped: () => false },
        unsynced: series("stalewatch_own_cache_state", { ...CACHE, resource: "pods", state: "never_synced" }, 1, 0),
        why: series(
          "stalewatch_own_cache_stale_info",
          { ...CACHE, resource: "pods", state: "never_synced", reason: "forbidden" },
          1,
        ),
      },
      "StalewatchWatchStalled",
    ],
  },
};
