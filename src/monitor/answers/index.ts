// answers/: joins the features of a source, and reads what they need of a cluster or of files.
// Start with answers.ts.
export { type Answers, type Feature, type FeatureOptions, Features } from "./answers.ts";
export { askCluster, type ClusterOptions } from "./cluster.ts";
export { answersOfFiles, type FilesOptions } from "./files.ts";
export { readDumpOrRecording } from "./read-files.ts";
export { DEFAULT_STEP_MS, type ReplayAnswer, type Replayed, type ReplayOptions, replayRecording } from "./replay.ts";
export type { InspectOptions } from "./inspect.ts";
