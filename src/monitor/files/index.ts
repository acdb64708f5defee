// files/: dumps and recordings.
// Start with dumps/read-dump.ts or recordings/format.ts.
export { type ControllersInFiles, controllersInFiles } from "./controllers-in-files.ts";
export { Dump, type Note } from "./dumps/dump.ts";
export { evaluateDump } from "./dumps/evaluate-dump.ts";
export { CREATE_DUMP, dumpName, type DumpProgress, readDump } from "./dumps/read-dump.ts";
export { record, type RecordOptions } from "./recordings/record.ts";
export { type ReplayAnswer, type Replayed, type ReplayOptions, replayRecording } from "./recordings/replay.ts";
