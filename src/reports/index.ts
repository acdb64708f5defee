// answers/: builds the reports (answers) of `stalewatch jobs`, `cronjobs` and `controllers`. The code behind each of these three is a
// feature. A source supplies the objects: a cluster, a dump (`kubectl get -o yaml` files) or a recording of watch events.
// Start with reports.ts, which joins the features. cluster.ts and files.ts read a source once, and replay.ts plays a recording.
// A finding is a problem that a check reports. It is pending while it is younger than its threshold. An answer's `unread` lists what could
// not be read. A profile describes how a controller shows its work, and digests are the few fields of its objects that are kept for that.
export { type Reports, type Feature, type FeatureOptions, Features, type InspectOptions } from "./reports.ts";
export { askCluster, type AskClusterOptions } from "./cluster.ts";
export { fileReports, type FilesOptions } from "./files.ts";
export { readDumpOrRecording } from "./read-files.ts";
export { DEFAULT_STEP_MS, type ReplayReport } from "./replay.ts";
