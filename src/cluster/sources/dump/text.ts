import { setImmediate } from "node:timers/promises";
import { FileDecoder } from "../../../library/base/index.ts";
import type { Bytes } from "./bytes.ts";

/** Longer lines arrive in several pieces. */
const MAX_PIECE_LENGTH = 1 << 16;

/** Yields the text of a file in batches. Each piece is a line including its "\n", or part of a very long line. */
export async function* textPieces(bytes: Bytes): AsyncGenerator<readonly string[], void, void> {
  const decoder = new FileDecoder();
  let rest = "";
  try {
    for await (const chunk of bytes) {
      const pieces: string[] = [];
      rest = splitLines(rest + decoder.add(chunk), pieces);
      if (rest.length > MAX_PIECE_LENGTH) {
        pieces.push(rest);
        rest = "";
      }
      yield pieces;
      // If more data has already arrived, `for await` alone does not let the event loop run.
      await setImmediate();
    }
  } catch (error) {
    // The line before the damage may contain whole objects.
    if (rest !== "") yield [rest];
    throw error;
  }
  const pieces: string[] = [];
  rest = splitLines(rest + decoder.end(), pieces);
  yield rest === "" ? pieces : [...pieces, rest];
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
