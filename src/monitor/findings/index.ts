// findings/: what a finding is: its age, severity, text and root cause.
// Start with finding.ts.
export {
  aged,
  ageSeconds,
  byAge,
  type Finding,
  type FindingState,
  needsAttention,
  type NextStep,
  type RawFinding,
  withoutTerminationMessage,
} from "./finding.ts";
export { RootCauses } from "./root-causes.ts";
export {
  afterSince,
  bySince,
  bySinceAndPod,
  firstSeen,
  lastSeen,
  latestOf,
  nextAfter,
  OBSERVED,
  observedAt,
  rfc3339,
  type Since,
  sinceIn,
  sinceOf,
} from "./since.ts";
export { countJobs, type FindingGroup, groupsOf, type JobCounts, ObjectCounts } from "./summary.ts";
export {
  controllerCause,
  controllerSteps,
  DEFAULT_SCHEDULER,
  describeObject,
  firstLines,
  kubectl,
  mergePatch,
  nameOf,
  patchCronJob,
  printObject,
  quoted,
  readEvents,
  readLog,
  runByHand,
  schedulerCause,
  shell,
  shortened,
} from "./text.ts";
export {
  type AgeThresholds,
  criticalAfter,
  defaultThresholds,
  infoAfter,
  nextThresholdAt,
  pendingSeverity,
  type Severity,
  severityAt,
  type ThresholdRule,
  type ThresholdRules,
  thresholdsFor,
  warningAfter,
} from "./thresholds.ts";
