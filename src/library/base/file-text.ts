import { closeSync, createReadStream, fstatSync, openSync, readSync } from "node:fs";
import { stat } from "node:fs/promises";
import { TextDecoder } from "node:util";

/** The encoding is chosen by this many bytes. */
const START_BYTES = 64;
const CHUNK_BYTES = 64 * 1_024;

/**
 * Decodes a file chunk by chunk: UTF-8, or UTF-16 in either byte order, with or without a byte order mark. All lines end with "\n", also
 * if the file has CRLF or CR. Invalid bytes become U+FFFD.
 */
export class FileDecoder {
  #decoder: TextDecoder | undefined;
  #start: Uint8Array = new Uint8Array();
  #endsWithReturn = false;

  /** Returns the text that this chunk completes. */
  add(chunk: Uint8Array): string {
    if (this.#decoder) return this.#normalized(this.#decoder.decode(chunk, { stream: true }));
    this.#start = Buffer.concat([this.#start, chunk]);
    if (this.#start.length < START_BYTES) return "";
    this.#decoder = new TextDecoder(encodingOf(this.#start));
    return this.add(this.#start);
  }

  /** Returns the rest of the text. */
  end(): string {
    return this.#normalized(this.#decoder?.decode() ?? new TextDecoder(encodingOf(this.#start)).decode(this.#start));
  }

  #normalized(text: string): string {
    if (text === "") return text;
    const rest = this.#endsWithReturn && text.startsWith("\n") ? text.slice(1) : text;
    this.#endsWithReturn = text.endsWith("\r");
    // Joined files have a byte order mark in the middle.
    return (rest.includes("\r") ? rest.replaceAll(/\r\n?/g, "\n") : rest).replaceAll("\uFEFF", "");
  }
}

function encodingOf(bytes: Uint8Array): "utf-8" | "utf-16le" | "utf-16be" {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return "utf-16le";
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return "utf-16be";
  // In UTF-16, one byte of each ASCII character is zero.
  const start = bytes.subarray(0, START_BYTES);
  const zerosAt = (parity: number): number => start.filter((byte, index) => byte === 0 && index % 2 === parity).length;
  const [even, odd] = [zerosAt(0), zerosAt(1)];
  if (even === 0 && odd > start.length / 4) return "utf-16le";
  return odd === 0 && even > start.length / 4 ? "utf-16be" : "utf-8";
}

/** Decodes a whole file, as `FileDecoder` does. */
export function decodeText(bytes: Uint8Array): string {
  const decoder = new FileDecoder();
  return decoder.add(bytes) + decoder.end();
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
    const decoder = new FileDecoder();
    let text = "";
    let size = 0;
    for (let read = readSync(file, chunk); read > 0; read = readSync(file, chunk)) {
      size += read;
      requireSize(size, maxBytes);
      text += decoder.add(chunk.subarray(0, read));
    }
    return text + decoder.end();
  } finally {
    closeSync(file);
  }
}

function requireSize(size: number, maxBytes: number): void {
  if (size <= maxBytes) return;
  const limit = maxBytes < 2 ** 20 ? `${maxBytes / 2 ** 10} KiB` : `${maxBytes / 2 ** 20} MiB`;
  throw new Error(`it is larger than ${limit}`);
}
