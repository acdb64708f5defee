import { closeSync, createReadStream, fstatSync, openSync, readSync } from "node:fs";
import { stat } from "node:fs/promises";
import { TextDecoder } from "node:util";

const CHUNK_BYTES = 64 * 1_024;

/** Returns a decoder for a file that starts with these bytes: UTF-16 after its byte order mark, as PowerShell writes it, or else UTF-8. */
export function decoderFor([first, second]: Uint8Array): TextDecoder {
  if (first === 0xff && second === 0xfe) return new TextDecoder("utf-16le");
  return new TextDecoder(first === 0xfe && second === 0xff ? "utf-16be" : "utf-8");
}

/** Ends lines with "\n", and removes the byte order marks of files that `cat` has joined. A final CR stays, because its LF may follow. */
export function withPlainLines(text: string): string {
  return (text.includes("\r") ? text.replaceAll(/\r\n|\r(?!$)/g, "\n") : text).replaceAll("\uFEFF", "");
}

/** Decodes a whole file. Invalid bytes become U+FFFD. */
export function decodeText(bytes: Uint8Array): string {
  return withPlainLines(decoderFor(bytes).decode(bytes)).replace(/\r$/, "\n");
}

/**
 * Reads and decodes a file or a pipe. A file with more than `maxBytes` is refused before it is read, and a pipe as soon as it exceeds them.
 * The errors do not name the file: `fileProblem` returns their text for a message that does.
 */
export async function readText(path: string, maxBytes: number): Promise<string> {
  requireSize((await stat(path)).size, maxBytes);
  const chunks: Buffer[] = [];
  // `end` is inclusive, so one byte too many is read.
  for await (const chunk of createReadStream(path, { end: maxBytes })) chunks.push(chunk as Buffer);
  const bytes = Buffer.concat(chunks);
  requireSize(bytes.length, maxBytes);
  return decodeText(bytes);
}

/** As `readText`. */
export function readTextSync(path: string, maxBytes: number): string {
  const file = openSync(path, "r");
  try {
    requireSize(fstatSync(file).size, maxBytes);
    const chunk = Buffer.alloc(CHUNK_BYTES);
    const chunks: Buffer[] = [];
    let size = 0;
    for (let read = readSync(file, chunk); read > 0; read = readSync(file, chunk)) {
      size += read;
      requireSize(size, maxBytes);
      chunks.push(Buffer.from(chunk.subarray(0, read)));
    }
    return decodeText(Buffer.concat(chunks));
  } finally {
    closeSync(file);
  }
}

function requireSize(size: number, maxBytes: number): void {
  if (size <= maxBytes) return;
  const limit = maxBytes < 2 ** 20 ? `${maxBytes / 2 ** 10} KiB` : `${maxBytes / 2 ** 20} MiB`;
  throw new Error(`it is larger than ${limit}`);
}
