import { pipeline } from "node:stream";
import { constants, createGunzip } from "node:zlib";

export type Bytes = AsyncIterable<Uint8Array>;

/** The magic number of a tar archive is within its first block. */
const START_BYTES = 512;
/** Skipping a large file in an archive takes several times as long with the default of 16 KiB. */
export const CHUNK_BYTES: number = 128 * 1_024;

interface PeekedBytes {
  /** The first 512 bytes, one character each. */
  readonly start: string;
  /** All bytes, including those. */
  readonly bytes: Bytes;
  /** Releases the source. Call it even if you have read nothing. */
  readonly close: () => Promise<void>;
  /** Whether it holds the xz decoder, which reads one stream at a time, and so is busy until `close`. */
  readonly usesXz?: boolean;
  readonly isCompressed?: boolean;
}

/**
 * Decompresses gzip and xz, whatever the file is named. Of a truncated file, it yields all that is there, and then
 * throws. Node's stream alone would drop its last output, which is the newest part of a recording that is still being
 * written.
 */
export async function decompressed(source: Bytes, { xz = true }: { readonly xz?: boolean } = {}): Promise<PeekedBytes> {
  const file = await peek(source);
  if (file.start.startsWith("\u001f\u008b")) return { ...(await peek(fromGzip(file.bytes))), isCompressed: true };
  return xz && isXz(file.start) ? { ...(await peek(fromXz(file.bytes))), isCompressed: true, usesXz: true } : file;
}

async function* fromGzip(bytes: Bytes): Bytes {
  const gunzip = createGunzip({ chunkSize: CHUNK_BYTES });
  async function* flushed(): Bytes {
    yield* bytes;
    // Otherwise the error about an early end replaces the output of the last chunk.
    await new Promise<void>((resolve) => gunzip.flush(constants.Z_SYNC_FLUSH, resolve));
  }
  try {
    // The iteration throws the errors of both.
    yield* pipeline(flushed(), gunzip, () => {});
  } catch (error) {
    // It ends without what the stream has buffered.
    const rest = gunzip.read() as Buffer | null;
    if (rest) yield rest;
    throw error;
  }
}

const UNSUPPORTED: readonly (readonly [RegExp, string])[] = [
  [/^BZh[1-9]1AY&SY/, "bzip2"],
  [/^\(\u00b5\/\u00fd/, "zstd"],
  [/^7z\u00bc\u00af/, "7-Zip"],
  [/^Rar!\W/, "RAR"],
];

/** Returns the name of a compression that `decompressed` cannot read. */
export function unsupportedCompression(start: string): string | undefined {
  return UNSUPPORTED.find(([pattern]) => pattern.test(start))?.[1];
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

async function peek(source: Bytes): Promise<PeekedBytes> {
  const chunks = source[Symbol.asyncIterator]();
  const close = async (): Promise<void> => void (await chunks.return?.());
  let first = Buffer.alloc(0);
  /** Thrown after the bytes before it. */
  let failure: Error | undefined;
  try {
    while (first.length < START_BYTES) {
      const next = await chunks.next();
      if (next.done) break;
      first = Buffer.concat([first, next.value]);
    }
  } catch (error) {
    if (first.length === 0) throw error;
    failure = error as Error;
  }
  async function* all(): Bytes {
    try {
      yield first;
      if (failure) throw failure;
      for (let next = await chunks.next(); !next.done; next = await chunks.next()) yield next.value;
    } finally {
      await close();
    }
  }
  return { start: first.toString("latin1", 0, START_BYTES), bytes: all(), close };
}
