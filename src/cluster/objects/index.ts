// Interprets the state of Jobs, pods, CronJobs, Leases and owners (custom resources that control Jobs) for the checks.
//
// Start with cluster/cluster-view.ts, which is everything that a check can read. job/, pod/, cronjob/ and owners/ each
// cover one kind of object, and causes/ turns a Kubernetes message into next steps, usually with a kubectl command.
//
// A finding's age counts from a `Since`, which is a time and the field that shows it. The finding raises no alert
// before `pendingUntilMs`, and its object is evaluated again at `untilMs`. Messages from Events and statuses are only
// safe to print after `quoted` has masked and shortened them.
export { isNodeBusy, memoryClause } from "./causes/containers.ts";
export { annotationNames, findAnnotation, type PlacedAnnotation } from "./cluster/annotations.ts";
export { PULL_REASONS, pullDetail, pullProblem } from "./causes/images.ts";
export { autoscalerRefusal, NO_VICTIMS, withTaints } from "./causes/scheduling.ts";
export { isHook, withHookOrder } from "./causes/hooks.ts";
export { stepsForCause } from "./causes/steps.ts";
export {
  type ClusterView,
  type ReadGap,
  type LabelRef,
  type FailureEvent,
  lookupResources,
  type NodeSummary,
  type ObjectReader,
  type PodFailure,
  type KueueWorkload,
} from "./cluster/cluster-view.ts";
export { countIndexes, hasIndexIn, indexOfPod, needsFailedIndex, wantedPods } from "./job/indexes.ts";
export { type PodRetries, retriesByIndex, retriesOf } from "./job/retries.ts";
export {
  describeExit,
  type ExitExplanation,
  exitOf,
  explainExit,
  type FailedRun,
  logOfRun,
  missingExecutableIn,
  stepAfterKill,
  exitEventMessage,
} from "./pod/container-exit.ts";
export { isTimeZone, CronSchedule } from "./cronjob/cron-schedule.ts";
export { type CronJobRun, latestMs, toRun, scheduledMs, timeOf } from "./cronjob/cronjob-run.ts";
export {
  type ActiveRun,
  activeRuns,
  CONTROLLER_GRACE_MS,
  cronJobFacts,
  type CronJobFacts,
  cronJobOf,
  isBlocked,
  isStaleEntry,
  isTemplate,
  lastRun,
  observedFacts,
  presentFacts,
  DEFAULT_HISTORY_LIMITS,
} from "./cronjob/cronjob.ts";
export { type FailureStreak, failureStreak, recordedStreak } from "./cronjob/failure-streak.ts";
export {
  conditionText,
  describeFailure,
  describePodFailure,
  lastCrashIn,
  needsEvents,
  remedyForEviction,
  wasDisrupted,
  whyPodFailed,
} from "./job/failure.ts";
export * from "./job/job.ts";
export * from "./job/kueue.ts";
export {
  acquiredSince,
  HOLDER_GRACE_MS,
  holderOf,
  holderPodNames,
  holderPodState,
  leaseClassOf,
  leaseExpiresAt,
  NODE_LEASES,
  renewedAt,
} from "./cluster/lease.ts";
export { entryOfEvent, type PodStage, type TimelineEntry } from "./pod/timeline-entries.ts";
export * from "./pod/lingering.ts";
export { hasUnreadPods, isExplainedByStatus, listPods, podLabelOf, podSelectorOf } from "./job/manual-selector.ts";
export { followScheduleWrites, noteScheduleWrite } from "./cronjob/schedule-writes.ts";
export { firstDue, missedFrom, OVERDUE_AFTER_MS, type OverdueRun, overdueRun } from "./cronjob/overdue-run.ts";
export { ownerSchedule } from "./owners/fields.ts";
export { MAX_DISCOVERED_TYPES, type OwnerType, ownerTypeOf, typeKey, typeOfOwner } from "./owners/owner-type.ts";
export { inOtherCase, ownerTypesOf } from "./owners/spelling.ts";
export {
  conditionSince,
  conditionsOf,
  hasOp,
  isBehind,
  isPaused,
  isRunning,
  jobsOfOwner,
  ownerEvents,
  type OwnerObject,
  type OwnerPhase,
  ownerResource,
  phaseOf,
  ownerText,
  waitLines,
  ownerWait,
} from "./owners/owner.ts";
export { captfOwners, genericOwner, type OwnerOptions, type OwnerRules, type OwnerSchedule } from "./owners/rules.ts";
export * from "./pod/events.ts";
export { decisiveFailure, failureOf, lastFailureIn, removedLast } from "./pod/failure.ts";
export { lostNodeOf, nextNodeCheck } from "./pod/lost-node.ts";
export { nodeClause, nodeOf, suspectNode } from "./pod/node.ts";
export { type RestartingContainer, restartingContainers } from "./pod/restarts.ts";
export { type PodTimeline, podTimeline } from "./pod/timeline.ts";
export { currentInitContainer, hasEnded, isUntouched, type WaitingPod, waitingPods } from "./pod/waiting.ts";
export {
  byPodName,
  claimProblem,
  containerOf,
  endOf,
  hasUnfinishedPods,
  isLeaving,
  isNativeSidecar,
  isRunningNormally,
  isTracked,
  mayHaveLostFailure,
  podStart,
  TRACKING_FINALIZER,
  unnoticedPods,
  unschedulablePods,
} from "./pod/pod.ts";
export * from "./job/rejected-pods.ts";
export * from "./job/run-events.ts";
export { comparableDurations, historyAround, historyOf, jobsOfWorkload, runsOf } from "./job/run-history.ts";
export {
  expectedWithinMs,
  graceByRecord,
  graceBySchedule,
  graceOfRuns,
  INFO_AFTER_MS,
  isFrequent,
  MIN_SLOW_MS,
  nextRunOverdueMs,
  slowAfterMs,
  usualDurationMs,
} from "./job/rhythm.ts";
export type { LastingFailure } from "./job/input-results.ts";
export { findChange } from "./job/changes.ts";
export { SameWork } from "./job/same-work.ts";
export { RecordOfRuns, type SavedRuns } from "./job/run-record.ts";
export { type FinishedRun, STOPPED_AFTER_MS, toFinishedRun, hashesOf } from "./job/finished-run.ts";
export { findLaterSuccess, overlapsDespiteForbid } from "./cronjob/later-success.ts";
export {
  annotatedWorkload,
  checkWorkloadAnnotation,
  identifyingLabels,
  isOwnerless,
  type JobWorkload,
  listKeyOf,
  namePatternOf,
  ownerByPattern,
  workloadOf,
} from "./job/workload.ts";
export { ClusterSnapshot } from "./cluster/snapshot.ts";
export { describeStep } from "./pod/waiting-text.ts";
export { ttlOf, type UnsuccessfulRuns, unsuccessfulRuns } from "./cronjob/unsuccessful-runs.ts";
export { type WaitingContainer, waitingContainers, waitingLine } from "./pod/waiting-containers.ts";
export { hasWaitedForRoom, allowForQueue } from "./job/scheduling-wait.ts";
export * from "./pod/logs.ts";
export { isMissingReference, LACKS_OBJECT, missingObjectIn } from "./causes/references.ts";
export { atOrigin, unitOf } from "./causes/rule.ts";
export { terminationFields } from "./pod/termination-message.ts";
