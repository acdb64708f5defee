import { StalewatchError } from "../../../library/base/index.ts";
import type { Bytes } from "../dump/bytes.ts";
import type { Recording } from "../dump/format.ts";

const MAX_HELD_BYTES = 128 << 20;

/** Returns two readers of one recording, for `--owners generic`. One that is not a file on disk is held in memory, up to 128 MiB. */
export async function openTwice(recording: Recording): Promise<readonly [Recording, Recording]> {
  const { name, reopen } = recording;
  if (reopen) return [recording, { name, bytes: { [Symbol.asyncIterator]: () => reopen()[Symbol.asyncIterator]() } }];
  const chunks: Uint8Array[] = [];
  let size = 0;
  /** A read error, which each reader throws after the bytes before it. */
  let failure: Error | undefined;
  try {
    for await (const chunk of recording.bytes) {
      chunks.push(chunk);
      size += chunk.length;
      if (size > MAX_HELD_BYTES) break;
    }
  } catch (error) {
    failure = error as Error;
  }
  if (size > MAX_HELD_BYTES) {
    const message = `${name} is larger than ${MAX_HELD_BYTES >> 20} MiB, and --owners generic reads it twice`;
    throw new StalewatchError("BAD_RECORDING", message, "save it as a separate file");
  }
  async function* held(): Bytes {
    yield* chunks;
    if (failure) throw failure;
  }
  return [
    { name, bytes: held() },
    { name, bytes: held() },
  ];
}
