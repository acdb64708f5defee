import { createReadStream } from "node:fs";
import { type ReplayResult, type ReplayOptions, replayRecording } from "../../../../src/reports/replay.ts";

export function replayFile(path: string, options: ReplayOptions): Promise<ReplayResult> {
  return replayRecording({ name: path, bytes: createReadStream(path), reopen: () => createReadStream(path) }, options);
}
