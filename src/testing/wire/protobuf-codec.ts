import { type Fields } from "../storage/values.ts";
import type { Field, Shape } from "../../runtime/kube/index.ts";
import type { ApiStatus } from "../errors.ts";
import type { ServedResource, StoredObject } from "../storage/served-resource.ts";
import type { ChangeType } from "../storage/store.ts";
import { type Codec, INITIAL_EVENTS_END, ITEMS_PER_PIECE, type ListMeta } from "./codec.ts";
import { ReverseWriter } from "./protobuf-writer.ts";
import { listMetaShape, metadataOnlyShape, statusShape } from "./shapes.ts";

/** Every encoded object starts with "k8s" and a zero byte. */
const MAGIC = Uint8Array.of(0x6b, 0x38, 0x73, 0x00);
const EMPTY = new Uint8Array();

interface Form {
  shapeOf(resource: ServedResource): Shape<unknown>;
  nameOf(resource: ServedResource, list: boolean): { kind: string; apiVersion: string };
}

const wholeForm: Form = {
  shapeOf: (resource) => resource.shape ?? metadataOnlyShape,
  nameOf: ({ kind, apiVersion }, list) => ({ kind: list ? `${kind}List` : kind, apiVersion }),
};

const metadataForm: Form = {
  shapeOf: () => metadataOnlyShape,
  nameOf: (_, list) => ({ kind: `PartialObjectMetadata${list ? "List" : ""}`, apiVersion: "meta.k8s.io/v1" }),
};

/**
 * Encodes the protobuf envelope of Kubernetes: `k8s\0` and an Unknown message. Watch events are WatchEvent messages after a four-byte
 * length (https://kubernetes.io/docs/reference/using-api/api-concepts/#protobuf-encoding). Sends only the fields that the resource type's
 * shape has.
 */
class ProtobufCodec implements Codec {
  readonly contentType = "application/vnd.kubernetes.protobuf";
  readonly streamContentType = "application/vnd.kubernetes.protobuf;stream=watch";
  readonly #form: Form;
  readonly #writer: ReverseWriter = new ReverseWriter();
  #last: { type: ChangeType; object: StoredObject; bytes: Uint8Array } | undefined;

  constructor(form: Form) {
    this.#form = form;
  }

  object(resource: ServedResource, object: StoredObject): Uint8Array {
    return this.#write(() => this.#object(resource, object));
  }

  /** The total length comes first, so this encodes all items before it returns the head. Empty pieces let the event loop run. */
  *list(resource: ServedResource, meta: ListMeta, items: readonly StoredObject[]): Iterable<Uint8Array> {
    const pieces: Uint8Array[] = [];
    for (let from = 0; from < items.length; from += ITEMS_PER_PIECE) {
      const piece = items.slice(from, from + ITEMS_PER_PIECE);
      pieces.push(this.#write(() => this.#items(resource, piece)));
      if (from + ITEMS_PER_PIECE < items.length) yield EMPTY;
    }
    const size = pieces.reduce((sum, piece) => sum + piece.length, 0);
    yield this.#write(() => this.#listHead(resource, meta, size));
    yield* pieces;
    yield this.#write(() => this.#unknownTail());
  }

  event(resource: ServedResource, type: ChangeType, object: StoredObject): Uint8Array {
    if (this.#last?.object === object && this.#last.type === type) return this.#last.bytes;
    const bytes = this.#frame(type, () => this.#object(resource, object));
    this.#last = { type, object, bytes };
    return bytes;
  }

  bookmark(resource: ServedResource, resourceVersion: string, initialEventsEnd: boolean): Uint8Array {
    const annotations = initialEventsEnd ? { [INITIAL_EVENTS_END]: "true" } : {};
    const metadata = { resourceVersion, annotations } as unknown as StoredObject["metadata"];
    return this.#frame("BOOKMARK", () => this.#object(resource, { metadata }));
  }

  errorEvent(status: ApiStatus): Uint8Array {
    return this.#frame("ERROR", () => this.#status(status));
  }

  status(status: ApiStatus): Uint8Array {
    return this.#write(() => this.#status(status));
  }

  #write(fill: () => void): Uint8Array {
    this.#writer.reset();
    fill();
    return this.#writer.bytes();
  }

  /** Encodes a WatchEvent message after its length. */
  #frame(type: string, fill: () => void): Uint8Array {
    const writer = this.#writer;
    const event = this.#write(() => {
      fill();
      writer.close(1, 0);
      writer.close(2, 0);
      writer.string(1, type);
    });
    const frame = new Uint8Array(event.length + 4);
    new DataView(frame.buffer).setUint32(0, event.length);
    frame.set(event, 4);
    return frame;
  }

  #object(resource: ServedResource, object: StoredObject): void {
    this.#unknown(this.#form.nameOf(resource, false), () =>
      writeFields(this.#writer, this.#form.shapeOf(resource), object),
    );
  }

  #status(status: ApiStatus): void {
    this.#unknown({ kind: "Status", apiVersion: "v1" }, () =>
      writeFields(this.#writer, statusShape, status as unknown as Record<string, unknown>),
    );
  }

  #items(resource: ServedResource, items: readonly StoredObject[]): void {
    const shape = this.#form.shapeOf(resource);
    for (let index = items.length - 1; index >= 0; index -= 1) {
      const mark = this.#writer.length;
      writeFields(this.#writer, shape, items[index] as StoredObject);
      this.#writer.close(2, mark);
    }
  }

  /** Encodes the part of a list before its items, which have `size` bytes. */
  #listHead(resource: ServedResource, meta: ListMeta, size: number): void {
    const writer = this.#writer;
    writeFields(writer, listMetaShape, meta as unknown as Record<string, unknown>);
    writer.close(1, 0);
    writer.varint(writer.length + size);
    writer.tag(2, 2);
    this.#typeMeta(this.#form.nameOf(resource, true));
    writer.rawBytes(MAGIC);
  }

  /** Encodes an Unknown message, last field first. */
  #unknown(name: { kind: string; apiVersion: string }, fill: () => void): void {
    this.#unknownTail();
    const mark = this.#writer.length;
    fill();
    this.#writer.close(2, mark);
    this.#typeMeta(name);
    this.#writer.rawBytes(MAGIC);
  }

  #unknownTail(): void {
    this.#writer.string(4, "");
    this.#writer.string(3, "");
  }

  #typeMeta({ kind, apiVersion }: { kind: string; apiVersion: string }): void {
    const mark = this.#writer.length;
    this.#writer.string(2, kind);
    this.#writer.string(1, apiVersion);
    this.#writer.close(1, mark);
  }
}

export const protobufCodec: Codec = new ProtobufCodec(wholeForm);
export const protobufMetadataCodec: Codec = new ProtobufCodec(metadataForm);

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
function writeFields(writer: ReverseWriter, shape: Shape<unknown>, object: Fields): void {
  for (let index = shape.fields.length - 1; index >= 0; index -= 1) {
    const field = shape.fields[index] as Field;
    const value = object[field.name];
    if (field.repeated) writeAll(writer, field, Array.isArray(value) ? value : []);
    else if (value !== undefined && value !== null) writeValue(writer, field, value);
    else if (field.type === "message" ? STRUCTS_BY_VALUE.has(field.name) : !field.pointer) writeUnset(writer, field);
  }
}

function writeAll(writer: ReverseWriter, field: Field, values: readonly unknown[]): void {
  for (let index = values.length - 1; index >= 0; index -= 1) writeValue(writer, field, values[index]);
}

function writeValue(writer: ReverseWriter, field: Field, value: unknown): void {
  const mark = writer.length;
  switch (field.type) {
    case "string":
      return writer.string(field.number, value as string);
    case "int":
      return writer.integer(field.number, value as number);
    case "bool":
      return writer.integer(field.number, value === true ? 1 : 0);
    case "map":
      return writeMap(writer, field, value as Readonly<Record<string, string>>);
    case "message":
      writeFields(writer, field.shape as Shape<unknown>, value as Fields);
      return writer.close(field.number, mark);
    default:
      writeTime(writer, value as string);
      return writer.close(field.number, mark);
  }
}

function writeUnset(writer: ReverseWriter, field: Field): void {
  if (field.type === "string") writer.string(field.number, "");
  else if (field.type === "int" || field.type === "bool") writer.integer(field.number, 0);
  else if (field.type === "message") writeValue(writer, field, {});
  else if (TIMES_BY_VALUE.has(field.name)) writer.close(field.number, writer.length);
}

/** Encodes a map as messages of key and value, sorted by key. */
function writeMap(writer: ReverseWriter, field: Field, map: Readonly<Record<string, string>>): void {
  for (const key of Object.keys(map).sort().reverse()) {
    const mark = writer.length;
    writer.string(2, map[key] ?? "");
    writer.string(1, key);
    writer.close(field.number, mark);
  }
}

/** Encodes seconds and nanoseconds. */
function writeTime(writer: ReverseWriter, text: string): void {
  const milliseconds = Date.parse(text);
  const fraction = /\.(\d{1,9})/.exec(text)?.[1] ?? "";
  writer.integer(2, Number(fraction.padEnd(9, "0")));
  writer.integer(1, Math.floor(milliseconds / 1_000));
}
