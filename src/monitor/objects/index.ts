// objects/: what Jobs, pods, CronJobs, leases and owners say about their state.
// Start with cluster-view.ts, which is all that a check can read.
export { annotationNames } from "./annotations.ts";
export { pullProblem } from "./causes/images.ts";
export { autoscalerRefusal, NO_VICTIMS } from "./causes/scheduling.ts";
export { stepsForCause } from "./causes/steps.ts";
export {
  type ClusterView,
  type Gap,
  type LabelRef,
  type LastWords,
  lookupResources,
  type Node,
  type ObjectReader,
  type PodFailure,
  type Workload,
} from "./cluster-view.ts";
export { type ContainerExit, describeExit, stepsAfterExit, wordsAboutExit } from "./container-exit.ts";
export { isTimeZone, Schedule } from "./cron-schedule.ts";
export { type CronJobRun, runOf, scheduledMs, timeOf } from "./cronjob-run.ts";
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
} from "./cronjob.ts";
export { failureStreak } from "./failure-streak.ts";
export { describeFailure, lastCrashIn, needsEvents, remedyForEviction } from "./job-failure.ts";
export * from "./job.ts";
export * from "./kueue.ts";
export { MAX_DEPTH, shallow } from "./language/nesting.ts";
export { parsePath, parseTest, type Path, type Test } from "./language/paths.ts";
export { checkPattern, matcherOf, type OnDoubt } from "./language/patterns.ts";
export {
  invalidInterval,
  JITTER,
  latestTimeAt,
  millisecondsOf,
  nextRun,
  parseInterval,
  timeIn,
  timesAt,
} from "./language/schedules.ts";
export { textOf } from "./language/steps.ts";
export {
  acquiredSince,
  HOLDER_GRACE_MS,
  holderOf,
  holderPodNames,
  holderPodState,
  leaseClassOf,
  NODE_LEASES,
} from "./lease.ts";
export {
  graceEndOf,
  hasLostNode,
  inGraceUntil,
  isTerminating,
  lingeringFacts,
  lingeringLine,
  type LingeringPod,
  lingeringPods,
  nextGraceEnd,
  nodeCause,
  nodeClause,
  nodeOf,
} from "./lingering-pods.ts";
export { hasUnreadPods, isExplainedByStatus, listPods, podLabelOf, podSelectorOf } from "./manual-selector.ts";
export { firstDue, missedFrom, OVERDUE_AFTER_MS, type OverdueRun, overdueRun } from "./overdue-run.ts";
export { ownerSchedule } from "./owners/fields.ts";
export {
  isBuiltIn,
  MAX_DISCOVERED_TYPES,
  type OwnerType,
  ownerTypeOf,
  typeKey,
  typeOfOwner,
} from "./owners/owner-type.ts";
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
  textAt,
  waitLines,
  waitOf,
} from "./owners/owner.ts";
export { captfOwners, genericOwner, type OwnerOptions, type OwnerRules, type OwnerSchedule } from "./owners/rules.ts";
export {
  announcedNode,
  eventLine,
  gistOf,
  imagePullWork,
  lastMs,
  latestFirst,
  LOOKUP_AFTER_MS,
  SLOW_WORK_MS,
} from "./pod-events.ts";
export { failureOf, laterFailure } from "./pod-failure.ts";
export { currentInitContainer, hasEnded, isUntouched, type PodStep, waitingPods } from "./pod-step.ts";
export {
  byName,
  claimProblem,
  endOf,
  hasUnfinishedPods,
  isNativeSidecar,
  isRunningNormally,
  isTracked,
  mayHaveLostFailure,
  podStart,
  TRACKING_FINALIZER,
  unnoticedPods,
  unschedulablePods,
} from "./pod.ts";
export * from "./rejected-pods.ts";
export { EVENTS_SETTLE_MS, evictionsOf, lastWordsIn, ROUTINE_REASONS, stemOf, stemOfEvent } from "./run-events.ts";
export { historyAround, historyOf, runsOf } from "./run-history.ts";
export { hasOnlyRandomName, isOwnerless, namePrefixOf, seriesOf } from "./series.ts";
export { Snapshot } from "./snapshot.ts";
export { describeStep } from "./step-text.ts";
export { ttlOf, type UnsuccessfulRuns, unsuccessfulRuns } from "./unsuccessful-runs.ts";
export { type WaitingContainer, waitingContainers, waitingLine } from "./waiting-containers.ts";
export { movingLine } from "./waiting-line.ts";
