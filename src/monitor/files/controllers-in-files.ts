import { StalewatchError } from "../../runtime/base/index.ts";
import {
  controllersInDump,
  type ControllersInFiles,
  type ControllersInFilesOptions,
} from "./dumps/dumped-controllers.ts";
import { dumpName } from "./dumps/read-dump.ts";
import { isRecording } from "./recordings/format.ts";
import { DEFAULT_STEP_MS, replayRecording } from "./recordings/replay.ts";

/** Evaluates dumps, or one recording. Rejects with `NO_OBJECTS` if there is nothing to evaluate, or like the readers of the files. */
export async function controllersInFiles(options: ControllersInFilesOptions): Promise<ControllersInFiles> {
  const { paths, at } = options;
  const areRecordings = await Promise.all(paths.map(isRecording));
  const path = paths.find((_, index) => areRecordings[index]);
  if (path === undefined) return await controllersInDump(options);
  const name = dumpName(path);
  if (paths.length > 1) {
    throw new StalewatchError("BAD_RECORDING", `${name} is a recording`, "pass it without other files");
  }
  const { answer, startedAt } = await replayRecording(path, { ...options, stepMs: DEFAULT_STEP_MS, until: at });
  if (at !== undefined && at < startedAt) {
    throw new StalewatchError(
      "NO_OBJECTS",
      `${name} starts at ${new Date(startedAt).toISOString()}`,
      "set a later --at",
    );
  }
  const { final } = answer.controllers;
  if (final.controllers.length > 0 || options.selector !== undefined) return final;
  const message = `${name} has no objects of a known controller`;
  throw new StalewatchError("NO_OBJECTS", message, "create a recording with stalewatch record");
}
