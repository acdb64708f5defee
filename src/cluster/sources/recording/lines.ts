import { MAX_DEPTH } from "../../expressions/index.ts";
import { type Bytes, decompressed } from "../dump/bytes.ts";
import { MAX_OBJECT_LENGTH, MAX_VALUES } from "../dump/format.ts";
import { textPieces } from "../dump/text.ts";

/** A list is one line. This is half of the longest string that Node supports. */
const MAX_LINE_BYTES = 256 << 20;
/** A line, its List and the array are around each item. */
const ITEM_DEPTH = 3;
/** Objects of the API have about twenty characters per value. */
const MIN_VALUE_LENGTH = 8;
const TOO_MANY = "more than a million values";

export interface RawLine {
  /** The JSON of the line, with `null` in place of each item that is beyond a limit. Empty if the line as a whole is. */
  readonly text: string;
  /** What is beyond a limit. Continues "it has". */
  readonly excess?: string | undefined;
  /** Whether the file ends before the "\n" of this line. */
  readonly isOpen?: boolean;
}

/** Whether the error says that a gzip stream lacks its end. */
export function isEarlyEnd(error: unknown): boolean {
  return error instanceof Error && "code" in error && error.code === "Z_BUF_ERROR";
}

/** Yields the lines of a recording, within size limits. Truncated gzip throws after its last line. */
export async function* linesOf(bytes: Bytes): AsyncGenerator<RawLine, void, void> {
  /** The start of a long line. As bytes it is outside of the heap, so that a small heap suffices to refuse it. */
  let start: Buffer[] = [];
  let size = 0;
  const lineWith = (last: string): RawLine => {
    const line: RawLine =
      size > MAX_LINE_BYTES
        ? { text: "", excess: `more than ${MAX_LINE_BYTES >> 20} MiB` }
        : withinLimits(size === 0 ? last : Buffer.concat(start).toString());
    [start, size] = [[], 0];
    return line;
  };
  const keep = (piece: string): void => {
    size += Buffer.byteLength(piece);
    if (size > MAX_LINE_BYTES) start = [];
    else start.push(Buffer.from(piece));
  };
  try {
    for await (const pieces of textPieces((await decompressed(bytes)).bytes)) {
      for (const piece of pieces) {
        const isLast = piece.endsWith("\n");
        if (size > 0 || !isLast) keep(piece);
        if (isLast) yield lineWith(piece);
      }
    }
  } catch (error) {
    if (size > 0 && isEarlyEnd(error)) yield { ...lineWith(""), isOpen: true };
    throw error;
  }
  if (size > 0) yield { ...lineWith(""), isOpen: true };
}

interface JsonSize {
  values: number;
  length: number;
}

/**
 * Cuts what is too large or too deep out of a line, because `JSON.parse` has no limits, and needs up to fifty times the memory of the text.
 * The limits of an object apply to each item of a list, and to the rest of the line.
 */
function withinLimits(json: string): RawLine {
  const rest: JsonSize = { values: 0, length: 0 };
  const item = { values: 0, length: 0, start: 0 };
  const kept: string[] = [];
  let keptUntil = 0;
  let first: string | undefined;
  let values = 0;
  let depth = 0;
  for (let at = 0; at < json.length; at += 1) {
    const part = depth > ITEM_DEPTH ? item : rest;
    const character = json[at];
    const from = at;
    if (character === '"') at = endOfString(json, at);
    else if (character === "}" || character === "]") depth -= 1;
    else if (character === "{" || character === "[" || character === ",") {
      if (character !== ",") depth += 1;
      if (part === rest) [item.values, item.length, item.start] = [0, 0, at];
      part.values += 1;
      values += 1;
    }
    part.length += at - from + 1;
    const excess = excessOf(part, depth);
    if (excess === undefined) continue;
    if (part === rest) return { text: "", excess };
    first ??= excess;
    kept.push(json.slice(keptUntil, item.start), "null");
    at = endOfItem(json, item.start);
    [keptUntil, depth, values] = [at + 1, ITEM_DEPTH, values - item.values];
  }
  const text = kept.join("") + json.slice(keptUntil);
  if (values > MAX_VALUES + text.length / MIN_VALUE_LENGTH) return { text: "", excess: TOO_MANY };
  return { text, excess: first };
}

function excessOf({ values, length }: JsonSize, depth: number): string | undefined {
  if (depth > ITEM_DEPTH + MAX_DEPTH) return `an object nested deeper than ${MAX_DEPTH} levels`;
  if (values > MAX_VALUES) return TOO_MANY;
  return length > MAX_OBJECT_LENGTH ? `an object larger than ${MAX_OBJECT_LENGTH >> 20} MiB` : undefined;
}

/** Returns the position of the bracket that closes the one at `start`. */
function endOfItem(json: string, start: number): number {
  let depth = 0;
  for (let at = start; at < json.length; at += 1) {
    const character = json[at];
    if (character === '"') at = endOfString(json, at);
    else if (character === "{" || character === "[") depth += 1;
    else if (character === "}" || character === "]") depth -= 1;
    if (depth === 0) return at;
  }
  return json.length;
}

function endOfString(json: string, start: number): number {
  for (let end = json.indexOf('"', start + 1); end >= 0; end = json.indexOf('"', end + 1)) {
    let backslashes = 0;
    while (json[end - backslashes - 1] === "\\") backslashes += 1;
    if (backslashes % 2 === 0) return end;
  }
  return json.length;
}
