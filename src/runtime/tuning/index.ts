// tuning/: what the sync period of a controller should be (docs/sync-period.md).
// Start with model.ts, then recommendation.ts, limit.ts and levers.ts.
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
export {
  type Limit,
  type Pressure,
  type ProcessUse,
  REJECTED_SHARE,
  THROTTLED_SHARE,
  type WorkerTime,
} from "./limit.ts";
export { publishSyncPeriods, recommendLive } from "./live.ts";
export { type Cause, type Load, MAX_ERROR_SHARE, type MeasuredLoad } from "./load.ts";
export { resyncObjects, resyncReconcileSeconds, syncPeriod, tuningMetrics } from "./metrics.ts";
export { type Behavior, MAX_RESYNC_SHARE, predict, SHORTEST_SHARE, type Workload } from "./model.ts";
export { shownPeriods } from "./periods.ts";
export { WEEK_SECONDS } from "./period-bounds.ts";
export { recommend } from "./recommendation.ts";
export { type ProcessMember, type ProcessRecommendation, withProcessPeriod } from "./process-period.ts";
export { predictOrSimulate, simulate } from "./simulation.ts";
export { isNearTarget, MAX_TOLERATED_LOAD } from "./tolerance.ts";
export type { Throughput, Work, WorkerIncrease } from "./work.ts";
