// evaluation/: runs the checks, on a cluster or on saved objects, and keeps their findings.
// Start with evaluate-object.ts, then evaluator.ts.
export { CachedObjects } from "./cached-objects.ts";
export { EvaluationControllers } from "./controllers.ts";
export { affectsOthers } from "./dependencies.ts";
export { renamedCheck } from "./deprecated.ts";
export { evaluateCluster, listCluster, type ListClusterOptions, timeoutError } from "./evaluate-cluster.ts";
export { evaluateObject, type Evaluation, silenceOf } from "./evaluate-object.ts";
export type { CheckOptions } from "./evaluator.ts";
export { FindingLog } from "./finding-log.ts";
export { asCacheOf, handleEvents, skipUndecodable } from "./followed-caches.ts";
export { LookupReader } from "./lookups.ts";
export { jobsMetrics, stuckSince } from "./metrics.ts";
export type { ObservedState } from "./observed-states.ts";
export { type AnswerOptions, type Change, OfflineEvaluation, pauseAfter } from "./offline.ts";
export { causeLabel, Findings, messageLabel } from "./open-findings.ts";
export { OwnerDiscovery } from "./owner-discovery.ts";
export { SavedStates } from "./saved-states.ts";
export { type EvaluationAnswer, isNarrow, type JobView, selectedAnswer, type Selection } from "./selection.ts";
export {
  cachedScope,
  type EvaluatedType,
  evaluatedTypes,
  lookupTypes,
  optionalTypes,
  recordedTypes,
  requiredTypes,
} from "./types.ts";
export { lacksPods, pluralOf, type Unread, unreadIn, unreadOfCronJobs, UnreadParts } from "./unread.ts";
