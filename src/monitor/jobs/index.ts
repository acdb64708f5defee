// jobs/: which Jobs, CronJobs, pods, leases and owners are stuck or have failed.
// Start with jobs.ts, then evaluation/evaluate-object.ts and evaluation/evaluator.ts.
export { CachedCounts } from "./cached-counts.ts";
export type { CronJobView, JobsAnswer, JobsQuery, JobView, PodView, YoungProblem } from "./answer.ts";
export { evaluateObject, type Evaluation } from "./evaluation/evaluate-object.ts";
export { evaluatedTypes } from "./evaluation/evaluated-types.ts";
export type { JobsEvaluation } from "./evaluation/evaluation.ts";
export type { CheckOptions } from "./evaluation/evaluator.ts";
export { FindingLog } from "./evaluation/finding-log.ts";
export type { LiveOptions } from "./evaluation/groups.ts";
export { LiveEvaluation } from "./evaluation/live.ts";
export { LookupReader } from "./evaluation/lookups.ts";
export { OfflineEvaluation, pauseAfter } from "./evaluation/offline.ts";
export { evaluateDump, evaluateLeases, evaluateList, type OnceOptions } from "./evaluation/once.ts";
export { Findings } from "./evaluation/open-findings.ts";
export { EvaluationControllers } from "./evaluation/reconcilers.ts";
export { Jobs } from "./jobs.ts";
export { findingLabelsWith, jobsMetrics, stuckSince } from "./metrics.ts";
export { isMissing, isNarrow } from "./selection.ts";
export type { OwnerName } from "./named-owner.ts";
export { lastPodIn } from "./last-events.ts";
