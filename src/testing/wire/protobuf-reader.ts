import protobuf, { type Reader } from "protobufjs/minimal.js";
import type { Json } from "../../library/base/index.ts";
import { type Field, objectMetaShape, type Shape } from "../../library/kube/index.ts";
import { MANAGED_FIELDS } from "./shapes.ts";

const VARINT = 0;
const LENGTH_DELIMITED = 2;
/** Set in each byte of a varint except the last. */
const CONTINUES = 0x80;

/** The body contains a field that the shape does not have. Storing the rest would lose data. */
export class UnknownFieldError extends Error {}

/** One encoded field of a message. */
interface Raw {
  readonly number: number;
  readonly integer: number;
  readonly bytes: Uint8Array;
}

/**
 * Decodes a request body: `k8s\0` and an Unknown message with an object. Throws `UnknownFieldError` if a field is set that the shape does
 * not have, and another error if the body is not valid protobuf.
 */
export function readProtobuf(body: Uint8Array, shape: Shape<unknown>): Json {
  if (Buffer.from(body.subarray(0, 4)).toString("latin1") !== "k8s\0") throw new RangeError("no k8s prefix");
  const parts = new Map([...fieldsIn(body.subarray(4))].map((field) => [field.number, field.bytes]));
  const type = new Map(
    [...fieldsIn(parts.get(1) ?? new Uint8Array())].map(({ number, bytes }) => [number, text(bytes)]),
  );
  const names = { apiVersion: type.get(1), kind: type.get(2) };
  return { ...readFields(parts.get(2) ?? new Uint8Array(), shape), ...names };
}

function readFields(bytes: Uint8Array, shape: Shape<unknown>): Json {
  const object: Json = {};
  for (const raw of fieldsIn(bytes)) {
    // Only the server writes them.
    if (shape === objectMetaShape && raw.number === MANAGED_FIELDS) continue;
    const field = shape.fields.find(({ number }) => number === raw.number);
    if (field) readInto(object, field, raw);
    else if (raw.bytes.length > 0 || raw.integer !== 0) throw new UnknownFieldError(`unknown field ${raw.number}`);
  }
  return object;
}

function readInto(object: Json, field: Field, raw: Raw): void {
  const { name } = field;
  if (field.type === "map") {
    const map = (object[name] ??= {}) as Record<string, string>;
    const value = partOf(raw.bytes, 2);
    map[text(partOf(raw.bytes, 1))] = text(field.hasQuantities ? partOf(value, 1) : value);
    return;
  }
  const value = valueOf(field, raw);
  if (field.repeated) object[name] = [...((object[name] ?? []) as unknown[]), value];
  // A plain field with a zero value was not set.
  else if (field.pointer || !ZEROS.has(value)) object[name] = value;
}

function partOf(message: Uint8Array, number: number): Uint8Array {
  return [...fieldsIn(message)].findLast((raw) => raw.number === number)?.bytes ?? new Uint8Array();
}

const ZEROS: ReadonlySet<unknown> = new Set(["", 0, false, undefined]);

function valueOf(field: Field, { integer, bytes }: Raw): unknown {
  switch (field.type) {
    case "string":
      return text(bytes);
    case "int":
      return integer;
    case "bool":
      return integer !== 0;
    case "message":
      if (field.inlined !== undefined) throw new UnknownFieldError(`unknown field ${field.number}`);
      return readFields(bytes, field.shape as Shape<unknown>);
    default:
      return timeIn(bytes, field.type === "microTime" ? 6 : 0);
  }
}

function timeIn(bytes: Uint8Array, digits: number): string | undefined {
  if (bytes.length === 0) return undefined;
  const parts = new Map([...fieldsIn(bytes)].map(({ number, integer }) => [number, integer]));
  const second = new Date((parts.get(1) ?? 0) * 1_000).toISOString().slice(0, 19);
  const fraction = String(parts.get(2) ?? 0)
    .padStart(9, "0")
    .slice(0, digits);
  return `${second}${digits > 0 ? `.${fraction}` : ""}Z`;
}

function text(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString();
}

function* fieldsIn(bytes: Uint8Array): Iterable<Raw> {
  const reader = protobuf.Reader.create(bytes);
  while (reader.pos < reader.len) {
    const tag = reader.uint32();
    const [number, type] = [tag >>> 3, tag & 7];
    if (type === VARINT) yield { number, integer: integerIn(reader), bytes: new Uint8Array() };
    else if (type === LENGTH_DELIMITED) yield { number, integer: 0, bytes: reader.bytes() };
    else throw new RangeError(`unknown wire type ${type}`);
  }
}

function integerIn(reader: Reader): number {
  const integer = Number(reader.int64());
  // protobufjs accepts a number that is cut off after three or four bytes.
  if ((reader.buf[reader.pos - 1] ?? CONTINUES) >= CONTINUES) throw new RangeError("truncated number");
  return integer;
}
