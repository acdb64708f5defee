// evaluation/: runs the checks, on a cluster or on saved objects, and keeps their findings.
// Start with evaluate-object.ts, then evaluator.ts.
export { CachedObjects } from "../sources/watched/cached-objects.ts";
export { EvaluationControllers } from "./evaluation/reconcilers.ts";
export { affectsOthers } from "./evaluation/dependencies.ts";
export { renamedCheck } from "./deprecated.ts";
export { evaluateCluster, listCluster, type ListClusterOptions, timeoutError } from "../sources/listed/listed-source.ts";
export { evaluateObject, type Evaluation, silenceOf } from "./evaluation/evaluate-object.ts";
export type { CheckOptions } from "./evaluation/evaluator.ts";
export { FindingLog } from "./evaluation/finding-log.ts";
export { asCacheOf, handleEvents, skipUndecodable } from "../sources/watched/followed-caches.ts";
export { LookupReader } from "./evaluation/lookups.ts";
export { jobsMetrics, stuckSince } from "./metrics.ts";
export type { ObservedState } from "./evaluation/observed-states.ts";
export { type AnswerOptions, type Change, OfflineEvaluation, pauseAfter } from "./evaluation/offline.ts";
export { causeLabel, Findings, messageLabel } from "./evaluation/open-findings.ts";
export { OwnerDiscovery } from "../sources/owner-discovery.ts";
export { SavedStates } from "./evaluation/saved-states.ts";
export { type EvaluationAnswer, isNarrow, type JobView, selectedAnswer, type Selection } from "./selection.ts";
export {
  cachedScope,
  type EvaluatedType,
  evaluatedTypes,
  lookupTypes,
  optionalTypes,
  recordedTypes,
  requiredTypes,
} from "./evaluation/evaluated-types.ts";
export { lacksPods, pluralOf, type Unread, unreadIn, unreadOfCronJobs, UnreadParts } from "../sources/unread.ts";
