// tuning/: what the sync period of a controller should be (docs/sync-period.md).
// Start with model.ts, then recommendation.ts. The inputs come from Prometheus (queries.ts, history.ts) or from this process (live.ts).
export { measureHistory, type Scrape } from "./history.ts";
export { durationText, type Inputs, inputsFrom, type Measurement, type Values } from "./inputs.ts";
export { publishSyncPeriods, recommendLive } from "./live.ts";
export { tuningMetrics } from "./metrics.ts";
export { type Behavior, predict, type Workload } from "./model.ts";
export { controllerNames, measureWithPrometheus, type Query } from "./queries.ts";
export { exactText, recommend, type Recommendation, usualPeriod, WEEK_SECONDS } from "./recommendation.ts";
export { predictOrSimulate, simulate } from "./simulation.ts";
