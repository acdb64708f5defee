// Decides why a controller is busy, what would help, and what its sync period should be (docs/sync-period.md). Both
// `stalewatch tune` and a `Manager` use it.
//
// Start with plan.ts, which decides. faults.ts asks whether the controller works at all, wait.ts and calls.ts judge the two measured outcomes, and situation.ts collects
// what explains them: the ledger of worker time and the rated period. recommendation.ts puts the plan into words.
export type { CallCost, Calls, Goal, Recommendation, SettingChange, ReportedWait } from "./report.ts";
export type { Backlog, CallCounter, MeasuredCalls, MeasuredWait } from "./outcomes.ts";
export { asChange } from "./settings.ts";
export { DEFAULT_MAX_WAIT_SECONDS } from "./wait.ts";
export { cacheName, type RecentWaits } from "./cache-limit.ts";
export { CACHE_ALERTS, type Faults, RESTART_ALERT, STALL_SECONDS } from "./faults.ts";
export type { ChangedSetting, Comparison, Rollout, Side } from "./comparison.ts";
export * from "./inputs.ts";
export type { LedgerEntry } from "./ledger.ts";
export { type Limit, type Present, type Pressure, type ProcessUse, THROTTLED_SHARE, type WorkerTime } from "./limit.ts";
export { publishSyncPeriods, recommendLive } from "./live.ts";
export { type Cause, type Load, type MeasuredLoad } from "./load.ts";
export { resyncObjects, resyncReconcileSeconds, syncPeriod, tuningMetrics } from "./metrics.ts";
export { CHECK_TARGET, describeMissing, DROPPED_RESYNCS, type Missing } from "./missing.ts";
export { MAX_LOAD, SHORTEST_SHARE } from "./model.ts";
export { shownPeriods } from "./periods.ts";
export { WEEK_SECONDS } from "./period.ts";
export { recommend } from "./recommendation.ts";
export { type ProcessRecommendation, withProcessPeriod } from "./process-period.ts";
export { assess, type Situation } from "./situation.ts";
export type { ChangeWork, CountedWork, Throughput, Work, WorkerIncrease } from "./work.ts";
