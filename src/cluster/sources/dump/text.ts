import { StringDecoder } from "node:string_decoder";
import { setImmediate } from "node:timers/promises";
import { decoderFor, withPlainLines } from "../../../library/base/index.ts";
import type { Bytes } from "./bytes.ts";

/** Longer lines arrive in several pieces. */
const MAX_PIECE_LENGTH = 1 << 16;

/**
 * Yields the text of a file in chunks, which consist of whole lines, except that a very long line comes in several parts.
 * Node's `readline` would keep a line of any length in memory. The first chunk must have the byte order mark, if there is one.
 */
export async function* textChunks(bytes: Bytes): AsyncGenerator<string, void, void> {
  let decoder: ChunkDecoder | undefined;
  let rest = "";
  try {
    for await (const chunk of bytes) {
      decoder ??= chunkDecoderFor(chunk);
      const text = withPlainLines(rest + decoder.write(chunk));
      const linesEnd = text.lastIndexOf("\n") + 1;
      const end = text.length - linesEnd > MAX_PIECE_LENGTH ? text.length : linesEnd;
      rest = text.slice(end);
      yield text.slice(0, end);
      // If more data has already arrived, `for await` alone does not let the event loop run.
      await setImmediate();
    }
  } catch (error) {
    // The gzip stream of a recorder that was killed has no end, but its last line may be whole.
    if (rest !== "") yield rest;
    throw error;
  }
  rest += decoder?.end() ?? "";
  if (rest !== "") yield rest;
}

interface ChunkDecoder {
  write(chunk: Uint8Array): string;
  end(): string;
}

/** A streaming `TextDecoder` returns two bytes per character even for ASCII, which slows down everything after it. */
function chunkDecoderFor(start: Uint8Array): ChunkDecoder {
  const decoder = decoderFor(start);
  if (decoder.encoding === "utf-8") return new StringDecoder("utf8");
  return { write: (chunk) => decoder.decode(chunk, { stream: true }), end: () => decoder.decode() };
}

/** Like `textChunks`, but splits each chunk into pieces: a line including its "\n", or part of a very long line. */
export async function* textPieces(bytes: Bytes): AsyncGenerator<readonly string[], void, void> {
  for await (const text of textChunks(bytes)) {
    const pieces: string[] = [];
    for (let at = 0, end = 0; at < text.length; at = end) pieces.push(text.slice(at, (end = pieceEnd(text, at))));
    yield pieces;
  }
}

/** Returns the end of the piece that starts at this position in a chunk. */
export function pieceEnd(text: string, from: number): number {
  return text.indexOf("\n", from) + 1 || text.length;
}
