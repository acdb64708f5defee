// Builds the reports that `stalewatch jobs`, `cronjobs` and `controllers` print and the sidecar serves. The code behind
// each of these three is called a feature. Features don't import each other, so this folder also passes findings
// between them.
//
// Start with reports.ts. cluster.ts and files.ts read a cluster or a dump once, and replay.ts plays a recording.
//
// A report's `unread` field lists what couldn't be read, so that an incomplete result is never mistaken for an
// all-clear.
export { type Reports, type Feature, type FeatureOptions, Features, type InspectOptions } from "./reports.ts";
export { askCluster, type AskClusterOptions } from "./cluster.ts";
export { fileReports, type FilesOptions } from "./files.ts";
export { readDumpOrRecording } from "./read-files.ts";
export { DEFAULT_STEP_MS, type ReplayReport } from "./replay.ts";
export { controllersEvidence, cronJobsEvidence, jobsEvidence } from "./evidence.ts";
