import { StalewatchError } from "../library/base/index.ts";
import { type Dump, dumpName, type DumpOptions, readDump } from "../cluster/sources/index.ts";
import { DEFAULT_STEP_MS, type ReplayResult, type ReplayOptions, replayRecording } from "./replay.ts";

type ReadFilesOptions = Omit<DumpOptions, "onRecording"> & Partial<ReplayOptions>;

export type NamedReplay = ReplayResult & { readonly name: string };

interface DumpOrRecording {
  /** The objects, and the problems of the files. */
  readonly dump: Dump;
  /** Set if the files have one recording, and no dump. */
  readonly recording?: NamedReplay;
}

/**
 * Reads dumps, or replays one recording until `at`. Rejects with `BAD_RECORDING` if it is unclear which to evaluate, with `NO_OBJECTS` if
 * the recording starts after `at`, and like `readDump` and `replayRecording`.
 */
export async function readDumpOrRecording(options: ReadFilesOptions): Promise<DumpOrRecording> {
  const { paths, at, until = at, stepMs = DEFAULT_STEP_MS, expectsRecording = false, signal } = options;
  const found: { readonly name: string; readonly isNamed: boolean }[] = [];
  const replays: Promise<ReplayResult>[] = [];
  const dump = await readDump({
    ...options,
    async onRecording(recording, isNamed) {
      found.push({ name: recording.name, isNamed });
      if (found.length > 1 || (isNamed && paths.length > 1)) return;
      replays.push(replayRecording(recording, { ...options, stepMs, until }));
      // A failure matters only if the other files have no objects.
      await Promise.allSettled(replays);
    },
  });
  signal?.throwIfAborted();
  const named = found.find(({ isNamed }) => isNamed);
  if (named && paths.length > 1) {
    throw new StalewatchError("BAD_RECORDING", `${named.name} is a recording`, "pass it on its own");
  }
  const [[first, second], [replay]] = [found, replays];
  if (!first || !replay || (dump.hasObjects && !expectsRecording)) {
    for (const { name } of found) {
      dump.noteUnread(
        name,
        undefined,
        "is a recording, which is skipped when combined with a dump: pass it on its own",
      );
    }
    return { dump };
  }
  if (second) {
    const message = `${paths.map(dumpName).join(", ")} has several recordings, such as ${first.name} and ${second.name}`;
    throw new StalewatchError(
      "BAD_RECORDING",
      message,
      "pass only one of them; if they are in an archive, unpack it first",
    );
  }
  const replayed = await replay;
  if (at !== undefined && at < replayed.startedAt) {
    const message = `${first.name} starts at ${new Date(replayed.startedAt).toISOString()}`;
    throw new StalewatchError("NO_OBJECTS", message, "set a later --at");
  }
  return { dump, recording: { ...replayed, name: first.name } };
}
