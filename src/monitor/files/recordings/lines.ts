import { PasteFilter } from "../../../runtime/base/index.ts";
import { type Bytes, decompressed } from "../dumps/bytes.ts";
import { MAX_DEPTH, MAX_OBJECT_LENGTH, MAX_VALUES } from "../dumps/format.ts";
import { textPieces } from "../dumps/text.ts";

/** A list is one line. This is half of the longest string that Node supports. */
const MAX_LINE_BYTES = 256 << 20;
/** A line, its List and the array are around each item. */
const ITEM_DEPTH = 3;
/** Objects of the API have about twenty characters per value. */
const MIN_VALUE_LENGTH = 8;

/** Yields the lines of a recording. What surrounds a paste becomes empty lines. Throws in place of a line that is beyond a limit. */
export async function* linesOf(bytes: Bytes): AsyncGenerator<string, void, void> {
  const paste = new PasteFilter();
  /** The start of a long line. As bytes it is outside of the heap, so that a small heap suffices to refuse it. */
  let start: Buffer[] = [];
  let size = 0;
  const lineWith = (last: string): string => {
    const line = start.length === 0 ? last : Buffer.concat(start).toString();
    [start, size] = [[], 0];
    checkLimits(line);
    return paste.clean(line) ?? "";
  };
  for await (const pieces of textPieces((await decompressed(bytes)).bytes)) {
    for (const piece of pieces) {
      const isLast = piece.endsWith("\n");
      if (start.length > 0 || !isLast) {
        start.push(Buffer.from(piece));
        size += Buffer.byteLength(piece);
        if (size > MAX_LINE_BYTES) throw new Error(`it is longer than ${MAX_LINE_BYTES >> 20} MiB`);
      }
      if (isLast) yield lineWith(piece);
    }
  }
  if (start.length > 0) yield lineWith("");
}

/**
 * `JSON.parse` has no limits, and needs up to fifty times the memory of the text. Those of an object apply to each item of a list, and to
 * the rest of the line.
 */
function checkLimits(json: string): void {
  const [rest, item] = [
    { values: 0, length: 0 },
    { values: 0, length: 0 },
  ];
  let room = MAX_VALUES + json.length / MIN_VALUE_LENGTH;
  let depth = 0;
  for (let at = 0; at < json.length; at += 1) {
    const part = depth > ITEM_DEPTH ? item : rest;
    const character = json[at];
    const from = at;
    if (character === '"') at = endOfString(json, at);
    else if (character === "}" || character === "]") depth -= 1;
    else if (character === "{" || character === "[" || character === ",") {
      if (character !== ",") depth += 1;
      if (part === rest) item.values = item.length = 0;
      part.values += 1;
      room -= 1;
      if (depth > ITEM_DEPTH + MAX_DEPTH) throw new Error(`it is nested deeper than ${MAX_DEPTH} levels`);
      if (part.values > MAX_VALUES || room < 0) throw new Error("it has more than a million values");
    }
    part.length += at - from + 1;
    if (part.length > MAX_OBJECT_LENGTH) throw new Error(`it has an object larger than ${MAX_OBJECT_LENGTH >> 20} MiB`);
  }
}

function endOfString(json: string, start: number): number {
  for (let end = json.indexOf('"', start + 1); end >= 0; end = json.indexOf('"', end + 1)) {
    let backslashes = 0;
    while (json[end - backslashes - 1] === "\\") backslashes += 1;
    if (backslashes % 2 === 0) return end;
  }
  return json.length;
}
