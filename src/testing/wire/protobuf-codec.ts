import protobuf, { type Writer } from "protobufjs/minimal.js";
import type { Json } from "../../library/base/index.ts";
import { type Field, objectMetaShape, type Shape } from "../../library/kube/index.ts";
import type { ApiStatus } from "../errors.ts";
import { itemsOf } from "../resources/fields.ts";
import type { ServedResource, StoredObject } from "../storage/served-resource.ts";
import type { ChangeType } from "../storage/store.ts";
import {
  type Codec,
  type Form,
  INITIAL_EVENTS_END,
  ITEMS_PER_PIECE,
  type ListMeta,
  type TypeMeta,
  typeMetaOf,
} from "./codec.ts";
import { listMetaShape, MANAGED_FIELDS, managerShape, metadataOnlyShape, statusShape } from "./shapes.ts";

/** Every encoded object starts with "k8s" and a zero byte. */
const MAGIC = Uint8Array.of(0x6b, 0x38, 0x73, 0x00);
const EMPTY = new Uint8Array();
/** The empty contentEncoding and contentType that end an Unknown message. */
const UNKNOWN_TAIL = encode((writer) => startField(startField(writer, 3).string(""), 4).string(""));

/**
 * Encodes the protobuf envelope of Kubernetes: `k8s\0` and an Unknown message. Watch events are WatchEvent messages after a four-byte
 * length (https://kubernetes.io/docs/reference/using-api/api-concepts/#protobuf-encoding). Sends only the fields that the resource type's
 * shape has.
 */
class ProtobufCodec implements Codec {
  readonly contentType = "application/vnd.kubernetes.protobuf";
  readonly streamContentType = "application/vnd.kubernetes.protobuf;stream=watch";
  readonly #form: Form;
  #last: { type: ChangeType; object: StoredObject; bytes: Uint8Array } | undefined;

  constructor(form: Form) {
    this.#form = form;
  }

  object(resource: ServedResource, object: StoredObject): Uint8Array {
    return unknown(typeMetaOf(resource, this.#form), this.#shapeOf(resource), object);
  }

  /** The total length comes first, so this encodes all items before it returns the head. Empty pieces let the event loop run. */
  *list(resource: ServedResource, meta: ListMeta, items: readonly StoredObject[]): Iterable<Uint8Array> {
    const shape = this.#shapeOf(resource);
    const pieces = [encode((writer) => writeMessage(writer, 1, listMetaShape, meta))];
    for (let from = 0; from < items.length; from += ITEMS_PER_PIECE) {
      const piece = items.slice(from, from + ITEMS_PER_PIECE);
      pieces.push(encode((writer) => piece.forEach((item) => writeMessage(writer, 2, shape, item))));
      if (from + ITEMS_PER_PIECE < items.length) yield EMPTY;
    }
    const size = pieces.reduce((sum, piece) => sum + piece.length, 0);
    yield unknownHead(typeMetaOf(resource, this.#form, "List"), size);
    yield* pieces;
    yield UNKNOWN_TAIL;
  }

  event(resource: ServedResource, type: ChangeType, object: StoredObject): Uint8Array {
    if (this.#last?.object === object && this.#last.type === type) return this.#last.bytes;
    const bytes = frame(type, this.object(resource, object));
    this.#last = { type, object, bytes };
    return bytes;
  }

  bookmark(resource: ServedResource, resourceVersion: string, initialEventsEnd: boolean): Uint8Array {
    const annotations = initialEventsEnd ? { [INITIAL_EVENTS_END]: "true" } : {};
    const metadata = { resourceVersion, annotations } as unknown as StoredObject["metadata"];
    return frame("BOOKMARK", this.object(resource, { metadata }));
  }

  errorEvent(status: ApiStatus): Uint8Array {
    return frame("ERROR", this.status(status));
  }

  status(status: ApiStatus): Uint8Array {
    return unknown({ kind: "Status", apiVersion: "v1" }, statusShape, status);
  }

  #shapeOf({ shape }: ServedResource): Shape<unknown> {
    return shape && this.#form === "whole" ? shape : metadataOnlyShape;
  }
}

export const protobufCodec: Codec = new ProtobufCodec("whole");
export const protobufMetadataCodec: Codec = new ProtobufCodec("metadata");

function encode(fill: (writer: Writer) => void): Uint8Array {
  const writer = protobuf.Writer.create();
  fill(writer);
  return writer.finish();
}

/** Writes the tag of a string or a message (https://protobuf.dev/programming-guides/encoding/). */
function startField(writer: Writer, number: number): Writer {
  return writer.uint32(number * 8 + 2);
}

function writeInteger(writer: Writer, number: number, value: number): Writer {
  return writer.uint32(number * 8).int64(value);
}

/** Writes a message whose fields 1 and 2 are strings. */
function writePair(writer: Writer, number: number, first: string, second: string): void {
  startField(startField(startField(writer, number).fork(), 1).string(first), 2)
    .string(second)
    .ldelim();
}

/** Encodes a WatchEvent message after its length. */
function frame(type: string, object: Uint8Array): Uint8Array {
  const bytes = encode((writer) => {
    startField(writer.fixed32(0), 1).string(type);
    startField(startField(writer, 2).fork(), 1).bytes(object).ldelim();
  });
  new DataView(bytes.buffer, bytes.byteOffset).setUint32(0, bytes.length - 4);
  return bytes;
}

function unknown(name: TypeMeta, shape: Shape<unknown>, object: object): Uint8Array {
  const raw = encode((writer) => writeFields(writer, shape, object as Json));
  return Buffer.concat([unknownHead(name, raw.length), raw, UNKNOWN_TAIL]);
}

/** Encodes the part of an Unknown message before its object, which has `size` bytes. */
function unknownHead({ apiVersion, kind }: TypeMeta, size: number): Uint8Array {
  const head = encode((writer) => {
    writePair(writer, 1, apiVersion, kind);
    startField(writer, 2).uint32(size);
  });
  return Buffer.concat([MAGIC, head]);
}

/** Times that are not pointers in Go. The API server sends them empty if they are not set. */
const TIMES_BY_VALUE = new Set([
  "creationTimestamp",
  "lastTransitionTime",
  "firstTimestamp",
  "lastTimestamp",
  "eventTime",
  "startedAt",
  "finishedAt",
]);

/** Messages that are not pointers in Go. The API server sends them empty if they are not set. */
const STRUCTS_BY_VALUE = new Set(["metadata", "spec", "status", "involvedObject", "source", "template", "jobTemplate"]);

/** Encodes fields as gogo/protobuf does for k8s.io/api: plain fields always, pointers only if they are set. */
function writeFields(writer: Writer, shape: Shape<unknown>, object: Json): void {
  for (const field of shape.fields) {
    const value = object[field.name];
    if (field.repeated) for (const item of Array.isArray(value) ? value : []) writeValue(writer, field, item);
    else if (value !== undefined && value !== null) writeValue(writer, field, value);
    else if (field.type === "message" ? STRUCTS_BY_VALUE.has(field.name) : !field.pointer) writeUnset(writer, field);
  }
  if (shape === objectMetaShape) writeManagers(writer, itemsOf(object["managedFields"]));
}

/** `fieldsV1` is a message that contains JSON text. */
function writeManagers(writer: Writer, entries: readonly Json[]): void {
  for (const entry of entries)
    writeMessage(writer, MANAGED_FIELDS, managerShape, {
      ...entry,
      fieldsV1: { raw: JSON.stringify(entry["fieldsV1"]) },
    });
}

function writeMessage(writer: Writer, number: number, shape: Shape<unknown>, object: object): void {
  writeFields(startField(writer, number).fork(), shape, object as Json);
  writer.ldelim();
}

function writeValue(writer: Writer, field: Field, value: unknown): void {
  const { type, number, shape, inlined } = field;
  if (type === "string") startField(writer, number).string(value as string);
  else if (type === "int") writeInteger(writer, number, value as number);
  else if (type === "bool") writeInteger(writer, number, value === true ? 1 : 0);
  else if (type === "map") writeMap(writer, field, value as Readonly<Record<string, string>>);
  else if (inlined !== undefined) {
    writeMessage(startField(writer, number).fork(), inlined, shape as Shape<unknown>, value as object);
    writer.ldelim();
  } else if (type === "message") writeMessage(writer, number, shape as Shape<unknown>, value as object);
  else writeTime(writer, number, value as string);
}

function writeUnset(writer: Writer, field: Field): void {
  if (field.type === "int" || field.type === "bool") writeInteger(writer, field.number, 0);
  else if (field.type === "message") writeValue(writer, field, {});
  else if (field.type === "string" || TIMES_BY_VALUE.has(field.name)) startField(writer, field.number).string("");
}

/** Encodes a map as messages of key and value, sorted by key. */
function writeMap(writer: Writer, { number, hasQuantities }: Field, map: Readonly<Record<string, string>>): void {
  for (const key of Object.keys(map).sort()) {
    if (hasQuantities) writeQuantity(writer, number, key, map[key]);
    else writePair(writer, number, key, map[key] ?? "");
  }
}

function writeQuantity(writer: Writer, number: number, key: string, value: string | number = ""): void {
  startField(startField(writer, number).fork(), 1).string(key);
  startField(startField(writer, 2).fork(), 1).string(String(value)).ldelim().ldelim();
}

/** Encodes seconds and nanoseconds. */
function writeTime(writer: Writer, number: number, text: string): void {
  const fraction = /\.(\d{1,9})/.exec(text)?.[1] ?? "";
  writeInteger(startField(writer, number).fork(), 1, Math.floor(Date.parse(text) / 1_000));
  writeInteger(writer, 2, Number(fraction.padEnd(9, "0"))).ldelim();
}
