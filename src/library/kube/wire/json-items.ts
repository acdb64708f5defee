// Splits a JSON list into its items while it arrives, so that memory doesn't depend on the size of a page.
//
// A list's `limit` counts objects, not bytes: 500 vulnerability reports of 300 kB each make a page of 150 MB. We only
// look for the boundaries of the items, and leave the rest to JSON.parse. stream-json could do both, but its tokenizer
// alone needs two to three times the CPU time of JSON.parse.
import { bufferOf, DecodeError, FRAME_LIMIT, PartialFrame, type Span } from "./frames.ts";

export const QUOTE = 0x22;
export const BACKSLASH = 0x5c;
export const COMMA = 0x2c;
export const OPEN_LIST = 0x5b;
export const CLOSE_LIST = 0x5d;
export const OPEN_OBJECT = 0x7b;
export const CLOSE_OBJECT = 0x7d;

/** The nesting depth between two items: inside the list, and inside its `items`. */
const ITEMS_DEPTH = 2;
const BEFORE_ITEMS = /"items"\s*:\s*\[$/;
/** How much of the envelope's end we keep for `BEFORE_ITEMS`. */
const KEY_BYTES = 64;

/** Checks only the syntax that it needs: whoever parses the items and the envelope finds the other errors. */
export class JsonItems {
  readonly #envelope: PartialFrame = new PartialFrame();
  #envelopeEnd = "";
  /** The beginning of an item that continues in the next chunk. */
  readonly #item: PartialFrame = new PartialFrame();
  #isInItems = false;
  #depth = 0;
  #isInString = false;
  /** Whether the last chunk ended with the backslash of an escape. */
  #isEscaped = false;

  /** Yields the items that end in this chunk. Each is valid until the next one is requested. Throws `DecodeError`. */
  *push(chunk: Uint8Array): Generator<Span, void, void> {
    const bytes = bufferOf(chunk);
    let start = 0;
    for (let end = this.#nextBoundary(bytes, 0); end >= 0; end = this.#nextBoundary(bytes, end + 1)) {
      if (this.#isInItems) {
        const item = this.#takeItem({ bytes, start, end });
        if (!isBlank(item)) yield item;
        this.#isInItems = bytes[end] === COMMA;
        start = this.#isInItems ? end + 1 : end;
      } else if (bytes[end] === OPEN_LIST) {
        this.#keepInEnvelope({ bytes, start, end: end + 1 });
        this.#isInItems = BEFORE_ITEMS.test(this.#envelopeEnd);
        start = end + 1;
      }
    }
    const rest = { bytes, start, end: bytes.length };
    if (this.#isInItems) keep(this.#item, rest);
    else this.#keepInEnvelope(rest);
  }

  /** Returns the list without its items, after the last chunk. */
  envelope(): Span {
    return spanOf(this.#envelope);
  }

  #keepInEnvelope(part: Span): void {
    keep(this.#envelope, part);
    const end = part.bytes.toString("latin1", Math.max(part.start, part.end - KEY_BYTES), part.end);
    this.#envelopeEnd = (this.#envelopeEnd + end).slice(-KEY_BYTES);
  }

  #takeItem(rest: Span): Span {
    if (this.#item.size === 0) return rest;
    keep(this.#item, rest);
    const item = spanOf(this.#item);
    this.#item.clear();
    return item;
  }

  /** Returns the position of the next bracket or comma that belongs to a direct child of the list, or -1. */
  #nextBoundary(bytes: Buffer, from: number): number {
    const { length } = bytes;
    let at = this.#isInString ? this.#afterString(bytes, from) : from;
    while (at < length) {
      const byte = bytes[at];
      if (byte === QUOTE) {
        at = this.#afterString(bytes, at + 1);
        continue;
      }
      if (byte === OPEN_OBJECT || byte === OPEN_LIST) {
        this.#depth += 1;
        if (this.#depth === ITEMS_DEPTH) return at;
      } else if (byte === CLOSE_OBJECT || byte === CLOSE_LIST) {
        this.#depth -= 1;
        if (this.#depth === ITEMS_DEPTH - 1) return at;
      } else if (byte === COMMA && this.#depth === ITEMS_DEPTH) {
        return at;
      }
      at += 1;
    }
    return -1;
  }

  /** Returns the position after the closing quote, or the end of the chunk if the string continues. */
  #afterString(bytes: Buffer, from: number): number {
    const { length } = bytes;
    let at = this.#isEscaped ? from + 1 : from;
    while (at < length && bytes[at] !== QUOTE) at += bytes[at] === BACKSLASH ? 2 : 1;
    this.#isEscaped = at > length;
    this.#isInString = at >= length;
    return Math.min(at + 1, length);
  }
}

function keep(part: PartialFrame, { bytes, start, end }: Span): void {
  part.add(bytes, start, part.size + end - start);
  if (part.size > FRAME_LIMIT) throw new DecodeError(`object has more than the limit of ${FRAME_LIMIT} bytes`);
}

function spanOf(part: PartialFrame): Span {
  return { bytes: part.bytes(), start: 0, end: part.size };
}

function isBlank({ bytes, start, end }: Span): boolean {
  for (let at = start; at < end; at += 1) if ((bytes[at] as number) > 0x20) return false;
  return true;
}
