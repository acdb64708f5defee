import { PasteFilter } from "../../../runtime/base/index.ts";
import { type Bytes, decompressed } from "../dumps/bytes.ts";
import { MAX_DEPTH } from "../dumps/format.ts";
import { textPieces } from "../dumps/text.ts";

/** A list is one line. This is half of the longest string that Node supports. */
const MAX_LINE_BYTES = 256 << 20;
/** A line and its list are around each object. */
const MAX_LINE_DEPTH = MAX_DEPTH + 3;

/** The line after the last one that was yielded is beyond a limit. */
export class LineLimitError extends Error {}

/** Yields the lines of a recording. What surrounds a paste becomes empty lines. */
export async function* linesOf(bytes: Bytes): AsyncGenerator<string, void, void> {
  const paste = new PasteFilter();
  /** The start of a long line. As bytes it is outside of the heap, so that a small heap suffices to refuse it. */
  let start: Buffer[] = [];
  let size = 0;
  const lineWith = (last: string): string => {
    const line = start.length === 0 ? last : Buffer.concat(start).toString();
    [start, size] = [[], 0];
    if (isTooDeep(line)) throw new LineLimitError(`it is nested deeper than ${MAX_DEPTH} levels`);
    return paste.clean(line) ?? "";
  };
  for await (const pieces of textPieces((await decompressed(bytes)).bytes)) {
    for (const piece of pieces) {
      const isLast = piece.endsWith("\n");
      if (start.length > 0 || !isLast) {
        start.push(Buffer.from(piece));
        size += Buffer.byteLength(piece);
        if (size > MAX_LINE_BYTES) throw new LineLimitError(`it is longer than ${MAX_LINE_BYTES >> 20} MiB`);
      }
      if (isLast) yield lineWith(piece);
    }
  }
  if (start.length > 0) yield lineWith("");
}

/** `JSON.parse` has no such limit, and needs fifty times the memory of the brackets. */
function isTooDeep(json: string): boolean {
  let depth = 0;
  for (let at = 0; at < json.length && depth <= MAX_LINE_DEPTH; at += 1) {
    const character = json[at];
    if (character === '"') at = endOfString(json, at);
    else if (character === "{" || character === "[") depth += 1;
    else if (character === "}" || character === "]") depth -= 1;
  }
  return depth > MAX_LINE_DEPTH;
}

function endOfString(json: string, start: number): number {
  for (let end = json.indexOf('"', start + 1); end >= 0; end = json.indexOf('"', end + 1)) {
    let backslashes = 0;
    while (json[end - backslashes - 1] === "\\") backslashes += 1;
    if (backslashes % 2 === 0) return end;
  }
  return json.length;
}
