// findings/: what a finding is: its age, severity, text and root cause.
// Start with finding.ts.
export * as changes from "./changes.ts";
export type { CheckId } from "./check-ids.ts";
export * from "./finding.ts";
export { causeLabel, exportedLabelName, messageLabel, ownerLabelName, ownerLabelValue } from "./labels.ts";
export * from "./log.ts";
export { masked, withMaskedMessages } from "./mask/mask.ts";
export { nodeCause, SharedCauses } from "./shared-causes.ts";
export {
  blamesController,
  causeOfController,
  explainByKueue,
  activeRunLine,
  explainByRuns,
  explainByServer,
  leaderCause,
  mayFollowFromControlPlane,
  RootCauses,
  serverFinding,
} from "./root-causes.ts";
export { identifier, kubectl, shellQuoted, shell } from "./shell.ts";
export * from "./since.ts";
export {
  countJobs,
  jobsNamedBy,
  resultOf,
  countYoung,
  type FindingGroup,
  groupsOf,
  type JobCounts,
  ObjectCounts,
} from "./summary.ts";
export * from "./text.ts";
export * from "./thresholds.ts";
