// Reads the kept fields of an object from protobuf, and skips the rest. A protobuf library decodes whole messages, and
// with JSON alone, the sidecar needs 1.5 times the CPU time and 50 MiB more.
import { DecodeError } from "./frames.ts";
import { EMPTY, type ObjectBuilder, type Plan, type PlannedField } from "./object-builder.ts";
import { TimeFormatter } from "./strings.ts";

const VARINT = 0;
export const BYTES = 2;
const FIXED64 = 1;
const FIXED32 = 5;

const NO_BYTES = Buffer.alloc(0);

/**
 * A position in protobuf bytes (https://protobuf.dev/programming-guides/encoding/). Does not check single reads: callers check once, at
 * the end of a message, that all reads stayed within it.
 */
export class ProtobufCursor {
  bytes: Buffer = NO_BYTES;
  at = 0;

  /** Reads a tag or length of up to 32 bits. */
  varint(): number {
    const { bytes } = this;
    let byte = bytes[this.at++] as number;
    if (byte < 128) return byte;
    let value = byte & 127;
    for (let shift = 7; shift < 35; shift += 7) {
      byte = bytes[this.at++] as number;
      value |= (byte & 127) << shift;
      if (byte < 128) return value >>> 0;
    }
    throw new DecodeError("a number is too long");
  }

  /** Reads an int32, int64 or bool. Negative numbers have ten bytes. */
  integer(): number {
    const { bytes } = this;
    let low = 0;
    let byte = 0;
    for (let shift = 0; shift < 28; shift += 7) {
      byte = bytes[this.at++] as number;
      low |= (byte & 127) << shift;
      if (byte < 128) return low;
    }
    byte = bytes[this.at++] as number;
    low |= (byte & 127) << 28;
    let high = (byte & 127) >> 4;
    for (let shift = 3; byte >= 128; shift += 7) {
      if (shift > 31) throw new DecodeError("a number is too long");
      byte = bytes[this.at++] as number;
      high |= (byte & 127) << shift;
    }
    return high * 2 ** 32 + (low >>> 0);
  }

  /** Enters the length-delimited value of this tag. Returns its end. */
  open(tag: number, end: number): number {
    if ((tag & 7) !== BYTES) throw new DecodeError(`field ${tag >>> 3} has wire type ${tag & 7}`);
    const length = this.varint();
    const stop = this.at + length;
    if (stop > end) throw new DecodeError(`field ${tag >>> 3} is longer than its message`);
    return stop;
  }

  /** Finds a field in a message that ends at `end`, and enters its first length-delimited value. Returns its end, or -1 if there is none. */
  enter(number: number, end: number): number {
    while (this.at < end) {
      const tag = this.varint();
      if (tag >>> 3 === number) return this.open(tag, end);
      this.skip(tag, end);
    }
    this.close(end);
    return -1;
  }

  /** Throws `DecodeError` if the reads did not stop exactly at `end`. */
  close(end: number): void {
    if (this.at !== end) throw new DecodeError("a field is longer than its message");
  }

  skip(tag: number, end: number): void {
    switch (tag & 7) {
      case BYTES:
        this.at = this.open(tag, end);
        return;
      case VARINT:
        this.integer();
        return;
      case FIXED64:
        this.at += 8;
        return;
      case FIXED32:
        this.at += 4;
        return;
      default:
        throw new DecodeError(`field ${tag >>> 3} has wire type ${tag & 7}`);
    }
  }
}

/** Decodes protobuf messages into projected objects. Accepts fields in any order and skips fields that are not in the plan. */
export class ProtobufReader {
  readonly #builder: ObjectBuilder;
  readonly #values: unknown[];
  readonly #cursor: ProtobufCursor = new ProtobufCursor();
  readonly #times: TimeFormatter = new TimeFormatter();
  /** View of the cursor's bytes. */
  #view: DataView = new DataView(new ArrayBuffer(0));
  /** Hash of the last value. */
  #hash = 0;

  constructor(builder: ObjectBuilder) {
    this.#builder = builder;
    this.#values = builder.values;
  }

  /** Throws `DecodeError`. */
  read(plan: Plan, bytes: Buffer, start: number, end: number): object {
    if (this.#cursor.bytes !== bytes) this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    this.#cursor.bytes = bytes;
    this.#cursor.at = start;
    return this.#message(plan, end, 0);
  }

  #message(plan: Plan, end: number, base: number): object {
    const { byNumber, fields, required, summaries } = plan;
    const cursor = this.#cursor;
    const values = this.#values;
    const top = base + fields.length;
    for (let slot = base; slot < top; slot += 1) values[slot] = undefined;
    let hash = 0;
    while (cursor.at < end) {
      const tag = cursor.varint();
      const number = tag >>> 3;
      const field = number < byNumber.length ? byNumber[number] : undefined;
      if (field === undefined) {
        cursor.skip(tag, end);
        continue;
      }
      this.#hash = 0;
      const at = base + field.slot;
      values[at] = this.#value(field, tag, end, top, values[at]);
      hash = (Math.imul(hash ^ this.#hash, 31) + number) | 0;
    }
    cursor.close(end);
    for (let at = 0; at < required.length; at += 1) {
      const { slot, empty } = required[at] as PlannedField;
      values[base + slot] ??= empty;
    }
    for (let at = 0; at < summaries.length; at += 1) {
      const { field, from } = summaries[at] as Plan["summaries"][number];
      values[base + field.slot] = field.summary?.of(values[base + from]);
    }
    this.#hash = hash;
    return this.#builder.message(plan, base, hash);
  }

  /** `before` is the value so far: the items of a list or map need not be contiguous. */
  #value(field: PlannedField, tag: number, end: number, top: number, before: unknown): unknown {
    switch (field.kind) {
      case "string":
        return this.#fieldText(field, tag, end) || (field.pointer ? "" : undefined);
      case "int":
        return this.#integer(tag) || (field.pointer ? 0 : undefined);
      case "bool":
        return this.#integer(tag) !== 0 || (field.pointer ? false : undefined);
      case "time":
      case "microTime":
        return this.#time(field.kind, tag, end);
      case "message":
        return this.#nested(field, tag, end, top);
      case "map":
        return this.#map(field, tag, end, top, before as Record<string, string> | undefined);
      default:
        return this.#list(field, tag, end, top, before as readonly unknown[] | undefined);
    }
  }

  #nested(field: PlannedField, tag: number, end: number, top: number): object | undefined {
    const message = this.#message(field.plan, this.#cursor.open(tag, end), top);
    return message === EMPTY && !field.pointer ? undefined : message;
  }

  #list(field: PlannedField, tag: number, end: number, top: number, before: readonly unknown[] | undefined): unknown {
    const cursor = this.#cursor;
    const values = this.#values;
    let to = top;
    if (before) for (const item of before) values[to++] = item;
    let hash = 0;
    do {
      values[to] = field.kind === "strings" ? this.#text(tag, end) : this.#item(field, cursor.open(tag, end), to);
      to += 1;
      hash = Math.imul(hash ^ this.#hash, 31) + 1;
    } while (this.#isRepeated(tag, end));
    this.#hash = hash;
    return this.#builder.list(field.sharing, top, to, hash);
  }

  #item({ plan, inlined }: PlannedField, end: number, base: number): object {
    if (inlined === undefined) return this.#message(plan, end, base);
    const cursor = this.#cursor;
    const stop = cursor.enter(inlined, end);
    const item = this.#message(plan, stop < 0 ? end : stop, base);
    cursor.at = end;
    return item;
  }

  #map(
    field: PlannedField,
    tag: number,
    end: number,
    top: number,
    before: Record<string, string> | undefined,
  ): unknown {
    const values = this.#values;
    let to = top;
    for (const key in before) {
      values[to++] = key;
      values[to++] = before[key];
    }
    let hash = 0;
    do {
      if (!this.#entry(field, tag, end, to)) continue;
      to += 2;
      hash = Math.imul(hash ^ this.#hash, 31) + 1;
    } while (this.#isRepeated(tag, end));
    this.#hash = hash;
    return to === top ? undefined : this.#builder.map(field.sharing, top, to, hash);
  }

  /** Reads a key and a value to `to`. Returns false if the shape drops this key. */
  #entry({ drop, hasQuantities }: PlannedField, tag: number, end: number, to: number): boolean {
    const cursor = this.#cursor;
    const values = this.#values;
    const stop = cursor.open(tag, end);
    values[to] = "";
    values[to + 1] = "";
    let hash = 0;
    while (cursor.at < stop) {
      const part = cursor.varint();
      if (part >>> 3 === 1) values[to] = this.#text(part, stop);
      else if (drop.length > 0 && drop.includes(values[to] as string)) cursor.skip(part, stop);
      else if (part >>> 3 === 2) values[to + 1] = hasQuantities ? this.#quantity(part, stop) : this.#text(part, stop);
      else cursor.skip(part, stop);
      hash = Math.imul(hash ^ this.#hash, 31);
    }
    cursor.close(stop);
    this.#hash = hash;
    return drop.length === 0 || !drop.includes(values[to] as string);
  }

  /** Skips the next tag and returns true if it is the same tag. */
  #isRepeated(tag: number, end: number): boolean {
    const cursor = this.#cursor;
    const { at } = cursor;
    if (at >= end) return false;
    if (cursor.varint() === tag) return true;
    cursor.at = at;
    return false;
  }

  /** Looks the string up in the shared table only if strings of this field usually repeat. */
  #fieldText(field: PlannedField, tag: number, end: number): string {
    const { sharing } = field;
    if (sharing.isWorthwhile()) {
      const text = this.#text(tag, end);
      return this.#builder.strings.found ? sharing.countHit(text) : text;
    }
    const cursor = this.#cursor;
    const stop = cursor.open(tag, end);
    const text = cursor.bytes.toString("utf8", cursor.at, stop);
    cursor.at = stop;
    this.#hash = text.length;
    return text;
  }

  #quantity(tag: number, end: number): string {
    const cursor = this.#cursor;
    const stop = cursor.open(tag, end);
    const text = cursor.at < stop ? this.#text(cursor.varint(), stop) : "";
    cursor.close(stop);
    return text;
  }

  #text(tag: number, end: number): string {
    const { strings } = this.#builder;
    const cursor = this.#cursor;
    const stop = cursor.open(tag, end);
    const text = strings.fromBytes(cursor.bytes, this.#view, cursor.at, stop);
    cursor.at = stop;
    this.#hash = strings.hash;
    return text;
  }

  #integer(tag: number): number {
    if ((tag & 7) !== VARINT) throw new DecodeError(`field ${tag >>> 3} has wire type ${tag & 7}`);
    const value = this.#cursor.integer();
    this.#hash = value | 0;
    return value;
  }

  /** An empty message is the zero time. */
  #time(kind: "time" | "microTime", tag: number, end: number): string | undefined {
    const cursor = this.#cursor;
    const stop = cursor.open(tag, end);
    if (cursor.at === stop) return undefined;
    let seconds = 0;
    let nanos = 0;
    while (cursor.at < stop) {
      const part = cursor.varint();
      if (part >>> 3 === 1) seconds = this.#integer(part);
      else if (part >>> 3 === 2) nanos = this.#integer(part);
      else cursor.skip(part, stop);
    }
    cursor.close(stop);
    this.#hash = seconds | 0;
    return kind === "time" ? this.#times.time(seconds) : this.#times.microTime(seconds, nanos);
  }
}
