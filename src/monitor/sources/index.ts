// files/: dumps and recordings.
// Start with read-files.ts.
export { controllersInFiles } from "../files/controllers-in-files.ts";
export { describeNote, Dump } from "./dump/dump.ts";
export type { ControllersInFiles } from "./dump/dump-source.ts";
export { cronJobsInDump } from "./dump/dumped-cronjobs.ts";
export { evaluateDump } from "./dump/dated-objects.ts";
export { CREATE_DUMP } from "./dump/format.ts";
export { dumpName, type DumpProgress, readDump } from "./dump/read-dump.ts";
export { readDumpOrRecording } from "../answers/files.ts";
export { cronJobsInRecording, jobsInRecording } from "./recording/recorded-answers.ts";
export { record, type RecordOptions } from "./recording/record.ts";
export * from "../answers/replay.ts";
