import { pipeline, Readable } from "node:stream";
import { constants, createGunzip } from "node:zlib";

export type Bytes = AsyncIterable<Uint8Array>;

/** The magic number of a tar archive is within its first block. */
const START_BYTES = 512;
/** Skipping a large file in an archive takes several times as long with the default of 16 KiB. */
const CHUNK_BYTES = 128 * 1_024;

interface Peeked {
  /** The first 512 bytes, one character each. */
  readonly start: string;
  /** All bytes, including those. */
  readonly bytes: Bytes;
  /** Releases the source. Call it even if you have read nothing. */
  readonly close: () => Promise<void>;
  /** The decoder of xz reads one stream at a time, so it is busy until `close`. */
  readonly usesXz?: boolean;
}

/** Decompresses gzip and xz, whatever the file is named. Yields everything before the end of a truncated file. */
export async function decompressed(source: Bytes, { xz = true }: { readonly xz?: boolean } = {}): Promise<Peeked> {
  const file = await peek(source);
  if (file.start.startsWith("\u001f\u008b")) {
    const gunzip = createGunzip({ finishFlush: constants.Z_SYNC_FLUSH, chunkSize: CHUNK_BYTES });
    // The iteration throws the errors of both streams.
    return await peek(pipeline(Readable.from(file.bytes), gunzip, () => {}));
  }
  return xz && isXz(file.start) ? { ...(await peek(fromXz(file.bytes))), usesXz: true } : file;
}

export function isXz(start: string): boolean {
  return start.startsWith("\u00fd7zXZ");
}

async function* fromXz(bytes: Bytes): Bytes {
  const { default: xz } = await import("xz-decompress");
  const { ReadableStream: WebStream } = await import("node:stream/web");
  try {
    yield* new xz.XzReadableStream(WebStream.from(bytes) as ReadableStream<Uint8Array>);
  } catch (cause) {
    throw new Error("invalid or truncated xz data", { cause });
  }
}

async function peek(source: Bytes): Promise<Peeked> {
  const chunks = source[Symbol.asyncIterator]();
  const close = async (): Promise<void> => void (await chunks.return?.());
  let first = Buffer.alloc(0);
  while (first.length < START_BYTES) {
    const next = await chunks.next();
    if (next.done) break;
    first = Buffer.concat([first, next.value]);
  }
  async function* all(): Bytes {
    try {
      yield first;
      for (let next = await chunks.next(); !next.done; next = await chunks.next()) yield next.value;
    } finally {
      await close();
    }
  }
  return { start: first.toString("latin1", 0, START_BYTES), bytes: all(), close };
}
