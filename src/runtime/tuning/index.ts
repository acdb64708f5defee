// tuning/: why a controller is busy, what helps, and what its sync period should be (docs/sync-period.md).
// situation.ts collects the ledger of worker time and the rated period, plan.ts decides, and recommendation.ts puts that into words.
export type { Recommendation } from "./answer.ts";
export { cacheName, type RecentWaits } from "./cache-limit.ts";
export {
  type Inputs,
  inputsFrom,
  type Measurement,
  missingHistory,
  ROUND_OF_REQUEUES,
  type Values,
  valuesOf,
} from "./inputs.ts";
export type { LedgerEntry } from "./ledger.ts";
export { type Limit, type Present, type Pressure, type ProcessUse, THROTTLED_SHARE, type WorkerTime } from "./limit.ts";
export { publishSyncPeriods, recommendLive } from "./live.ts";
export { type Cause, type Load, type MeasuredLoad } from "./load.ts";
export { resyncObjects, resyncReconcileSeconds, syncPeriod, tuningMetrics } from "./metrics.ts";
export { type Behavior, MAX_LOAD, predict, SHORTEST_SHARE, type Workload } from "./model.ts";
export { shownPeriods } from "./periods.ts";
export { WEEK_SECONDS } from "./period.ts";
export { recommend } from "./recommendation.ts";
export { type ProcessRecommendation, withProcessPeriod } from "./process-period.ts";
export { predictOrSimulate, simulate } from "./simulation.ts";
export { assess, type Situation } from "./situation.ts";
export type { ChangeWork, CountedWork, Throughput, Work, WorkerIncrease } from "./work.ts";
