// objects/: what Jobs, pods, CronJobs, leases and owners say about their state.
// Start with cluster/cluster-view.ts, which is all that a check can read.
export { annotationNames } from "./cluster/annotations.ts";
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
} from "./cluster/cluster-view.ts";
export { type ContainerExit, describeExit, stepsAfterExit, wordsAboutExit } from "./pod/container-exit.ts";
export { isTimeZone, Schedule } from "./cronjob/cron-schedule.ts";
export { type CronJobRun, runOf, scheduledMs, timeOf } from "./cronjob/cronjob-run.ts";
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
} from "./cronjob/cronjob.ts";
export { failureStreak } from "./cronjob/failure-streak.ts";
export { describeFailure, lastCrashIn, needsEvents, remedyForEviction } from "./job/failure.ts";
export * from "./job/job.ts";
export * from "./job/kueue.ts";
export {
  acquiredSince,
  HOLDER_GRACE_MS,
  holderOf,
  holderPodNames,
  holderPodState,
  leaseClassOf,
  NODE_LEASES,
} from "./cluster/lease.ts";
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
} from "./pod/lingering.ts";
export { hasUnreadPods, isExplainedByStatus, listPods, podLabelOf, podSelectorOf } from "./job/manual-selector.ts";
export { firstDue, missedFrom, OVERDUE_AFTER_MS, type OverdueRun, overdueRun } from "./cronjob/overdue-run.ts";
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
} from "./pod/events.ts";
export { failureOf, laterFailure } from "./pod/failure.ts";
export { currentInitContainer, hasEnded, isUntouched, type PodStep, waitingPods } from "./pod/waiting.ts";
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
} from "./pod/pod.ts";
export * from "./job/rejected-pods.ts";
export { EVENTS_SETTLE_MS, evictionsOf, lastWordsIn, ROUTINE_REASONS, stemOf, stemOfEvent } from "./job/run-events.ts";
export { historyAround, historyOf, runsOf } from "./job/run-history.ts";
export { hasOnlyRandomName, isOwnerless, namePrefixOf, seriesOf } from "./job/series.ts";
export { Snapshot } from "./cluster/snapshot.ts";
export { describeStep } from "./pod/waiting-text.ts";
export { ttlOf, type UnsuccessfulRuns, unsuccessfulRuns } from "./cronjob/unsuccessful-runs.ts";
export { type WaitingContainer, waitingContainers, waitingLine } from "./pod/waiting-containers.ts";
export { movingLine } from "./job/waiting-line.ts";
