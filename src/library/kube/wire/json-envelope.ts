// Unwraps JSON lists and watch events, without blocking the event loop or giving up on partly bad input.
//
// Each item of a list, and each event, is one JSON.parse. If an object is too large or malformed, a scanner recovers its
// metadata, so that we can still say which one it is.
import { isRecord } from "../../base/index.ts";
import type { KubeObject } from "../objects.ts";
import type { Raw, RawEvent } from "./codec.ts";
import { DecodeError, type Span, tryDecode, whyUndecodable } from "./frames.ts";
import { BACKSLASH, CLOSE_LIST, CLOSE_OBJECT, COMMA, JsonItems, OPEN_LIST, OPEN_OBJECT, QUOTE } from "./json-items.ts";
import type { PageDecoder } from "./page-decoder.ts";

/** Decodes a page of a list while it arrives. At most one undecoded item is in memory. Throws `DecodeError`. */
export async function readJsonPage<T extends KubeObject>(
  page: PageDecoder<T>,
  body: AsyncIterable<Uint8Array>,
): Promise<void> {
  const items = new JsonItems();
  for await (const chunk of body) {
    for (const item of items.push(chunk)) {
      try {
        page.add({ json: parse(item) });
      } catch (thrown) {
        page.addUndecodable(whyUndecodable(thrown), salvageObject(item));
      }
      if (page.slices.isOver) await page.slices.yieldIfOver();
    }
  }
  const list = parse(items.envelope());
  if (!isRecord(list) || !isRecord(list["metadata"])) throw new DecodeError("not a list");
  page.setMetadata({ json: list["metadata"] });
}

/**
 * A shorter line has nothing to salvage. We don't even try, because each failed parse is slow, and a stream of such
 * lines would block the event loop.
 */
const MIN_EVENT_BYTES = '{"type":"ADDED"'.length;

/** Opens a frame of a watch. Salvages what it can from an invalid one. */
export function openJsonEvent(frame: Span, parseText?: (text: string) => unknown): RawEvent {
  if (frame.end - frame.start < MIN_EVENT_BYTES)
    return { type: undefined, object: undefined, why: "not a watch event" };
  try {
    const event = parse(frame, parseText);
    if (!isRecord(event)) throw new DecodeError("not a watch event");
    return { type: event["type"], object: { json: event["object"] } };
  } catch (thrown) {
    const why = whyUndecodable(thrown);
    const object = tryDecode(() => memberOf(frame, "object"));
    return { type: salvageMember(frame, "type"), object: salvageObject(object), why };
  }
}

/** We refuse to parse larger values, because JSON.parse blocks the event loop for about 50 ms at this size. */
const MAX_PARSED_VALUE: number = 8 * 2 ** 20;

/** Throws `DecodeError`. */
function parse({ bytes, start, end }: Span, parseText: (text: string) => unknown = JSON.parse): unknown {
  if (end - start > MAX_PARSED_VALUE) throw new DecodeError(`too large: ${end - start} bytes of JSON`);
  try {
    return parseText(bytes.toString("utf8", start, end));
  } catch {
    // The parser's message quotes the text, which may be that of a Secret.
    throw new DecodeError(`invalid JSON (${end - start} bytes)`);
  }
}

/** Returns the metadata of an object that is too large or invalid as a whole. */
function salvageObject(object: Span | undefined): Raw {
  return { json: { metadata: salvageMember(object, "metadata") } };
}

/** Parses one member of a JSON object that is too large or invalid as a whole. Returns undefined if that is impossible. */
function salvageMember(object: Span | undefined, name: string): unknown {
  const member = object && tryDecode(() => memberOf(object, name));
  return member && tryDecode(() => parse(valueAt(member, member.start)));
}

const COLON = 0x3a;

/**
 * Finds a member of a JSON object without parsing the others. Works for text that is too large for JSON.parse, or invalid after the
 * member. Checks only the syntax that it needs.
 */
function memberOf(object: Span, name: string): Span | undefined {
  const { bytes } = object;
  const quoted = JSON.stringify(name);
  let at = expect(object, skipSpace(object, object.start), OPEN_OBJECT);
  while (bytes[skipSpace(object, at)] !== CLOSE_OBJECT) {
    const key = valueAt(object, skipSpace(object, at));
    const start = skipSpace(object, expect(object, skipSpace(object, key.end), COLON));
    const found = bytes.toString("utf8", key.start, key.end) === quoted;
    // The end of this value may be missing. The caller finds out when it parses the value.
    if (found && startsNest(bytes[start])) return { bytes, start, end: object.end };
    const value = valueAt(object, start);
    if (found) return value;
    at = skipComma(object, value.end);
  }
  return undefined;
}

/** Returns the value that starts at or after `at`. */
function valueAt(within: Span, at: number): Span {
  const { bytes, end } = within;
  const start = skipSpace(within, at);
  let depth = 0;
  for (let to = start; to < end; to += 1) {
    const byte = bytes[to] as number;
    if (byte === QUOTE) {
      to = endOfString(within, to);
      if (depth === 0) return { bytes, start, end: to + 1 };
    } else if (startsNest(byte)) {
      depth += 1;
    } else if (byte === CLOSE_OBJECT || byte === CLOSE_LIST) {
      if (depth === 0) return { bytes, start, end: to };
      depth -= 1;
      if (depth === 0) return { bytes, start, end: to + 1 };
    } else if (depth === 0 && byte === COMMA) {
      return { bytes, start, end: to };
    }
  }
  if (depth > 0 || start === end) throw new DecodeError("incomplete JSON");
  return { bytes, start, end };
}

function endOfString({ bytes, end }: Span, start: number): number {
  for (let at = start + 1; at < end; at += 1) {
    const byte = bytes[at];
    if (byte === QUOTE) return at;
    if (byte === BACKSLASH) at += 1;
  }
  throw new DecodeError("incomplete JSON");
}

function startsNest(byte: number | undefined): boolean {
  return byte === OPEN_OBJECT || byte === OPEN_LIST;
}

function skipSpace({ bytes, end }: Span, from: number): number {
  let at = from;
  while (at < end && (bytes[at] as number) <= 0x20) at += 1;
  return at;
}

function skipComma(within: Span, from: number): number {
  const at = skipSpace(within, from);
  const byte = within.bytes[at];
  if (byte === COMMA) return at + 1;
  if (byte === CLOSE_OBJECT || byte === CLOSE_LIST) return at;
  throw new DecodeError("malformed JSON");
}

function expect({ bytes, end }: Span, at: number, wanted: number): number {
  if (at >= end || bytes[at] !== wanted) throw new DecodeError("malformed JSON");
  return at + 1;
}
