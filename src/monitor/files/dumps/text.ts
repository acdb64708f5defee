import { setImmediate } from "node:timers/promises";
import { TextDecoder } from "node:util";
import type { Bytes } from "./bytes.ts";

/** Longer lines arrive in several pieces. */
const MAX_PIECE_LENGTH = 1 << 16;

/**
 * Yields the text of a file in batches. Each piece is a line including its "\n", or part of a very long line. Accepts UTF-16 as PowerShell
 * writes it, if the first chunk has the byte order mark. Invalid bytes become U+FFFD.
 */
export async function* textPieces(bytes: Bytes): AsyncGenerator<readonly string[], void, void> {
  let decoder: TextDecoder | undefined;
  let rest = "";
  for await (const chunk of bytes) {
    decoder ??= new TextDecoder(encodingOf(chunk));
    const pieces: string[] = [];
    rest = splitLines(rest + decoder.decode(chunk, { stream: true }), pieces);
    if (rest.length > MAX_PIECE_LENGTH) {
      pieces.push(rest);
      rest = "";
    }
    yield pieces;
    // If more data has already arrived, `for await` alone does not let the event loop run.
    await setImmediate();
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

function encodingOf(start: Uint8Array): string {
  if (start[0] === 0xff && start[1] === 0xfe) return "utf-16le";
  if (start[0] === 0xfe && start[1] === 0xff) return "utf-16be";
  return "utf-8";
}
