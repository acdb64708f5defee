// files/: dumps and recordings.
// Start with read-files.ts.
export { controllersInFiles } from "./controllers-in-files.ts";
export { describeNote, Dump } from "./dumps/dump.ts";
export type { ControllersInFiles } from "./dumps/dumped-controllers.ts";
export { cronJobsInDump } from "./dumps/dumped-cronjobs.ts";
export { evaluateDump } from "./dumps/evaluate-dump.ts";
export { CREATE_DUMP } from "./dumps/format.ts";
export { dumpName, type DumpProgress, readDump } from "./dumps/read-dump.ts";
export { readDumpOrRecording } from "./read-files.ts";
export { cronJobsInRecording, jobsInRecording } from "./recordings/recorded-answers.ts";
export { record, type RecordOptions } from "./recordings/record.ts";
export * from "./recordings/replay.ts";
