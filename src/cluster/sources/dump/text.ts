import { setImmediate } from "node:timers/promises";
import type { TextDecoder } from "node:util";
import { decoderFor, withPlainLines } from "../../../library/base/index.ts";
import type { Bytes } from "./bytes.ts";

/** Longer lines arrive in several pieces. */
const MAX_PIECE_LENGTH = 1 << 16;

/**
 * Yields the text of a file in batches. Each piece is a line including its "\n", or part of a very long line. Node's
 * `readline` would keep a line of any length in memory. The first chunk must have the byte order mark, if there is one.
 */
export async function* textPieces(bytes: Bytes): AsyncGenerator<readonly string[], void, void> {
  let decoder: TextDecoder | undefined;
  let rest = "";
  try {
    for await (const chunk of bytes) {
      decoder ??= decoderFor(chunk);
      const pieces: string[] = [];
      rest = splitLines(withPlainLines(rest + decoder.decode(chunk, { stream: true })), pieces);
      if (rest.length > MAX_PIECE_LENGTH) {
        pieces.push(rest);
        rest = "";
      }
      yield pieces;
      // If more data has already arrived, `for await` alone does not let the event loop run.
      await setImmediate();
    }
  } catch (error) {
    // The gzip stream of a recorder that was killed has no end, but its last line may be whole.
    if (rest !== "") yield [rest];
    throw error;
  }
  rest += decoder?.decode() ?? "";
  if (rest !== "") yield [rest];
}

/** Adds complete lines to `pieces`, and returns the text after the last one. */
function splitLines(text: string, pieces: string[]): string {
  let from = 0;
  for (let end = text.indexOf("\n"); end >= 0; end = text.indexOf("\n", from)) {
    pieces.push(text.slice(from, end + 1));
    from = end + 1;
  }
  return text.slice(from);
}
