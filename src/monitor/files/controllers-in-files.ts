import { StalewatchError } from "../../runtime/base/index.ts";
import { describeNote } from "../sources/dump/dump.ts";
import {
  controllersInDump,
  type ControllersInFiles,
  type ControllersInFilesOptions,
  CREATE_CONTROLLERS_DUMP,
} from "../sources/dump/dump-source.ts";
import { DumpedDigests } from "../sources/dump/dumped-digests.ts";
import { readDumpOrRecording } from "../answers/files.ts";

/** Evaluates dumps, or one recording. Rejects with `NO_OBJECTS` if there is nothing to evaluate, or like `readDumpOrRecording`. */
export async function controllersInFiles(options: ControllersInFilesOptions): Promise<ControllersInFiles> {
  const digests = new DumpedDigests(options.profiles);
  const { dump, recording } = await readDumpOrRecording({
    ...options,
    remedy: CREATE_CONTROLLERS_DUMP,
    onObject: (...found) => digests.add(...found),
  });
  if (!recording) return controllersInDump(dump, digests, options);
  const { name, answer, failure } = recording;
  const { final } = answer.controllers;
  if (final.controllers.length === 0 && options.selector === undefined) {
    const message = `${name} has no objects of a known controller`;
    throw failure ?? new StalewatchError("NO_OBJECTS", message, "create a recording with stalewatch record");
  }
  const message =
    "--controllers does not apply to a recording, which has its own profiles: pass it to stalewatch record";
  const ignored = options.profiles.length > 0 ? [{ what: "profiles", namespace: null, required: false, message }] : [];
  return {
    ...final,
    notes: [...dump.notes().map(describeNote), ...final.notes],
    unread: [...final.unread, ...ignored],
  };
}
