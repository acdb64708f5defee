// findings/: what a finding is: its age, severity, text and root cause.
// Start with finding.ts.
export * from "./finding.ts";
export { RootCauses } from "./root-causes.ts";
export * from "./since.ts";
export { countJobs, type FindingGroup, groupsOf, type JobCounts, ObjectCounts } from "./summary.ts";
export { identifier, kubectl, shell } from "./shell.ts";
export * from "./text.ts";
export * from "./thresholds.ts";
