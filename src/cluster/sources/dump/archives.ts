import { pipeline, Readable } from "node:stream";
import { crc32 } from "node:zlib";
import { StalewatchError } from "../../../library/base/index.ts";
import type { Bytes } from "./bytes.ts";

/** A regular file or a symbolic link in an archive. It can be read until the next one is requested. Nothing is written to disk. */
export interface ArchivedFile {
  /** The path in the archive. It is untrusted: it may be absolute, or contain "..". */
  readonly path: string;
  /** The modification time. Undefined if it is invalid or was left out. */
  readonly modifiedMs: number | undefined;
  /** The target of a symbolic link, which is untrusted too. */
  readonly link?: string;
  open(): Bytes;
}

/** Returns the format of an archive that starts with these bytes. */
export function archiveFormat(start: string): "tar" | "zip" | undefined {
  if (start.startsWith("PK\u0003\u0004")) return "zip";
  return start.startsWith("ustar", 257) && start.includes("\0") ? "tar" : undefined;
}

/** Two blocks of zeros end a tar archive. Some programs write only one. */
const TAR_END: Buffer = Buffer.alloc(512);

/** Yields the files of a tar archive. Throws if it is damaged. */
export async function* tarFiles(bytes: Bytes): AsyncGenerator<ArchivedFile, void, void> {
  const { extract } = await import("tar-stream");
  const entries = extract();
  // tar-stream doesn't notice if an archive was cut between two files.
  async function* whole(): Bytes {
    let last = Buffer.alloc(0);
    for await (const chunk of bytes) {
      last = Buffer.concat([last, chunk.subarray(-TAR_END.length)]).subarray(-TAR_END.length);
      yield chunk;
    }
    if (!last.equals(TAR_END)) throw new Error("unexpected end of file");
  }
  // The iteration throws the errors of the archive.
  pipeline(Readable.from(whole()), entries as unknown as NodeJS.WritableStream, () => {});
  for await (const entry of entries) {
    const { name, type, mtime, linkname } = entry.header;
    if (type === "directory") continue; // has no content, whatever its size says
    const chunks = entry[Symbol.asyncIterator]() as AsyncIterator<Uint8Array>;
    // This iterator has no `return`, because a reader that stops early would otherwise destroy the whole archive
    // stream.
    const content: Bytes = { [Symbol.asyncIterator]: () => ({ next: () => chunks.next() }) };
    if (type === "file") yield { path: name, modifiedMs: mtime.getTime() || undefined, open: () => content };
    if (type === "symlink") yield { path: name, modifiedMs: undefined, link: linkname ?? "", open: () => content };
    for await (const _ of content); // the next file comes after the rest of this one
  }
}

/** A zip archive's directory is at its end, so unless it's a file on disk, we have to buffer it, up to this size. */
const MAX_ZIP_BYTES = 128 << 20;

async function wholeZip(bytes: Bytes): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of bytes) {
    size += chunk.length;
    if (size > MAX_ZIP_BYTES) {
      const message = `is a zip archive larger than ${MAX_ZIP_BYTES >> 20} MiB`;
      throw new StalewatchError("FILE_UNREADABLE", message, "save it as a separate file, and pass that with -f");
    }
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

/** Yields the files of a zip archive, given its path or its bytes. Reading a file throws if its checksum is wrong. */
export async function* zipFiles(source: string | Bytes): AsyncGenerator<ArchivedFile, void, void> {
  const { fromBufferPromise, openPromise } = await import("yauzl");
  // Keep the names raw. If yauzl decodes them, a single path outside the root makes it reject the whole archive.
  const options = { decodeStrings: false };
  const zip =
    typeof source === "string"
      ? await openPromise(source, options)
      : await fromBufferPromise(await wholeZip(source), options);
  for await (const entry of zip.eachEntry()) {
    yield {
      path: entry.fileNameRaw.toString(),
      modifiedMs: entry.getLastModDate().getTime(),
      async *open() {
        let checksum = 0;
        for await (const chunk of (await zip.openReadStreamPromise(entry)) as Bytes) {
          checksum = crc32(chunk, checksum);
          yield chunk;
        }
        if (checksum !== entry.crc32) throw new Error("wrong checksum");
      },
    };
  }
}
