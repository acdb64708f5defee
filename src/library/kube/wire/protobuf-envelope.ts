import type { KubeObject } from "../objects.ts";
import type { RawEvent } from "./codec.ts";
import { DecodeError, FRAME_LIMIT, type Span, whyUndecodable } from "./frames.ts";
import type { PageDecoder } from "./page-decoder.ts";
import { BYTES, ProtobufCursor } from "./protobuf-reader.ts";

/** Content type of Kubernetes protobuf: these four bytes, then a runtime.Unknown message that contains the object. */
export const PROTOBUF: string = "application/vnd.kubernetes.protobuf";
const MAGIC: Buffer = Buffer.from("k8s\0");

/** Field numbers: k8s.io/apimachinery runtime and meta/v1 generated.proto. */
const UNKNOWN_RAW = 2;
const WATCH_EVENT_TYPE = 1;
const WATCH_EVENT_OBJECT = 2;
const RAW_EXTENSION_RAW = 1;
/** The same for all list types. */
const LIST_METADATA = 1;
const LIST_ITEMS = 2;

/** Returns the object in a response body. Throws `DecodeError`. */
export function openUnknown({ bytes, start, end }: Span): Span {
  const cursor = new ProtobufCursor();
  cursor.bytes = bytes;
  cursor.at = start;
  return unknownAt(cursor, end);
}

/** Opens a metav1.WatchEvent. */
export function openProtobufEvent({ bytes, start, end }: Span): RawEvent {
  const cursor = new ProtobufCursor();
  cursor.bytes = bytes;
  let type = "";
  try {
    cursor.at = start;
    type = eventTypeAt(cursor, end);
    cursor.at = start;
    const extension = cursor.enter(WATCH_EVENT_OBJECT, end);
    if (extension < 0) return { type, object: undefined };
    const raw = cursor.enter(RAW_EXTENSION_RAW, extension);
    return { type, object: raw < 0 ? undefined : unknownAt(cursor, raw) };
  } catch (thrown) {
    return { type, object: undefined, why: whyUndecodable(thrown) };
  }
}

/** Event types by their first letter. This avoids a new string per event. */
const EVENT_TYPES: Readonly<Record<number, string>> = Object.fromEntries(
  ["ADDED", "MODIFIED", "DELETED", "BOOKMARK", "ERROR"].map((type) => [type.charCodeAt(0), type]),
);

function eventTypeAt(cursor: ProtobufCursor, end: number): string {
  const stop = cursor.enter(WATCH_EVENT_TYPE, end);
  if (stop < 0) return "";
  const known = EVENT_TYPES[cursor.bytes[cursor.at] as number];
  if (known?.length === stop - cursor.at) return known;
  return cursor.bytes.toString("latin1", cursor.at, stop);
}

function unknownAt(cursor: ProtobufCursor, end: number): Span {
  const { bytes, at } = cursor;
  for (let letter = 0; letter < MAGIC.length; letter += 1) {
    if (at + letter >= end || bytes[at + letter] !== MAGIC[letter]) throw new DecodeError("not Kubernetes protobuf");
  }
  cursor.at = at + MAGIC.length;
  const stop = cursor.enter(UNKNOWN_RAW, end);
  return { bytes, start: cursor.at, end: stop < 0 ? end : stop };
}

/** Decodes a page of a list while it arrives. At most one undecoded item is in memory. Throws `DecodeError`. */
export async function readProtobufPage<T extends KubeObject>(
  page: PageDecoder<T>,
  body: AsyncIterable<Uint8Array>,
): Promise<void> {
  const source = new ByteSource(body);
  try {
    await readList(page, source, await findList(source));
    await source.drain();
  } finally {
    await source.close();
  }
}

/** Moves to the list in the runtime.Unknown. Returns the position of its end. */
async function findList(source: ByteSource): Promise<number> {
  const { cursor } = source;
  if (!(await source.fill(MAGIC.length)) || !cursor.bytes.subarray(0, MAGIC.length).equals(MAGIC)) {
    throw new DecodeError("not Kubernetes protobuf");
  }
  cursor.at = MAGIC.length;
  for (;;) {
    const { number, size } = await nextField(source);
    if (number === UNKNOWN_RAW) return source.position + size;
    await take(source, size);
  }
}

async function readList<T extends KubeObject>(page: PageDecoder<T>, source: ByteSource, end: number): Promise<void> {
  while (source.position < end) {
    const { number, size } = source.has(MAX_FIELD_HEADER) ? readFieldHeader(source) : await nextField(source);
    const value = source.has(size) ? cut(source, size) : await take(source, size);
    if (number === LIST_ITEMS) page.add(value);
    else if (number === LIST_METADATA) page.setMetadata(value);
    if (page.slices.isOver) await page.slices.yieldIfOver();
  }
}

/** A tag and a length of five bytes each. */
const MAX_FIELD_HEADER = 10;

interface FieldHeader {
  readonly number: number;
  readonly size: number;
}

async function nextField(source: ByteSource): Promise<FieldHeader> {
  await source.fill(MAX_FIELD_HEADER);
  return readFieldHeader(source);
}

/** All fields of lists and of runtime.Unknown are length-delimited. */
function readFieldHeader({ cursor }: ByteSource): FieldHeader {
  const tag = cursor.varint();
  if ((tag & 7) !== BYTES) throw new DecodeError(`field ${tag >>> 3} has wire type ${tag & 7}`);
  const size = cursor.varint();
  return { number: tag >>> 3, size };
}

async function take(source: ByteSource, size: number): Promise<Span> {
  if (size > FRAME_LIMIT) throw new DecodeError(`object has ${size} bytes, but the limit is ${FRAME_LIMIT}`);
  if (!(await source.fill(size))) throw new DecodeError("incomplete list");
  return cut(source, size);
}

function cut({ cursor }: ByteSource, size: number): Span {
  const start = cursor.at;
  cursor.at += size;
  return { bytes: cursor.bytes, start, end: cursor.at };
}

/** Reads a response body on demand. Copies bytes only if a value spans several chunks. */
class ByteSource {
  readonly #body: AsyncIterator<Uint8Array>;
  /** Position in the current buffer. */
  readonly cursor: ProtobufCursor = new ProtobufCursor();
  #bufferStart = 0;

  constructor(body: AsyncIterable<Uint8Array>) {
    this.#body = body[Symbol.asyncIterator]();
  }

  /** Position in the whole body. */
  get position(): number {
    return this.#bufferStart + this.cursor.at;
  }

  /** Returns true if the buffer contains at least `count` more bytes. */
  has(count: number): boolean {
    return this.cursor.bytes.length - this.cursor.at >= count;
  }

  /** Waits until the buffer contains `count` more bytes. Returns false if the body ends before that. */
  async fill(count: number): Promise<boolean> {
    if (this.has(count)) return true;
    const { cursor } = this;
    const rest = cursor.bytes.subarray(cursor.at);
    const parts = [rest];
    let size = rest.length;
    while (size < count) {
      const next = await this.#body.next();
      if (next.done) break;
      parts.push(Buffer.from(next.value.buffer, next.value.byteOffset, next.value.byteLength));
      size += next.value.length;
    }
    this.#bufferStart += cursor.at;
    cursor.bytes = Buffer.concat(parts, size);
    cursor.at = 0;
    return size >= count;
  }

  /** Reads the rest of the body, so that its connection can serve the next request. */
  async drain(): Promise<void> {
    let next = await this.#body.next();
    while (!next.done) next = await this.#body.next();
  }

  /** Closes the connection unless the body was read to its end. */
  async close(): Promise<void> {
    await this.#body.return?.();
  }
}
