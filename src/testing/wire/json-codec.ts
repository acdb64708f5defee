import { type Clock, formatDuration } from "../../runtime/base/index.ts";
import type { ApiStatus } from "../errors.ts";
import type { Column, ServedResource, StoredObject } from "../storage/served-resource.ts";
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

const encoder = new TextEncoder();

/** Encodes JSON as kube-apiserver does. Watch events are separated by newlines. */
class JsonCodec implements Codec {
  readonly contentType = "application/json";
  readonly streamContentType = "application/json";
  readonly #form: Form;
  /** Cache for watches that receive the same event. */
  #last: { type: ChangeType; object: StoredObject; bytes: Uint8Array } | undefined;

  constructor(form: Form) {
    this.#form = form;
  }

  object(resource: ServedResource, object: StoredObject): Uint8Array {
    return encoder.encode(this.#text(resource, object));
  }

  *list(resource: ServedResource, meta: ListMeta, items: readonly StoredObject[]): Iterable<Uint8Array> {
    const head = withTypeMeta(typeMetaOf(resource, this.#form, "List"), JSON.stringify({ metadata: meta }));
    let text = `${head.slice(0, -1)},"items":`;
    if (items.length === 0) {
      // An empty list is an empty or a nil slice in Go.
      yield encoder.encode(`${text}${this.#form === "whole" ? "[]" : "null"}}`);
      return;
    }
    for (let from = 0; from < items.length; from += ITEMS_PER_PIECE) {
      const piece = items.slice(from, from + ITEMS_PER_PIECE).map((item) => this.#itemText(resource, item));
      text += (from === 0 ? "[" : ",") + piece.join(",");
      if (from + ITEMS_PER_PIECE < items.length) {
        yield encoder.encode(text);
        text = "";
      }
    }
    yield encoder.encode(`${text}]}`);
  }

  event(resource: ServedResource, type: ChangeType, object: StoredObject): Uint8Array {
    if (this.#last?.object === object && this.#last.type === type) return this.#last.bytes;
    const bytes = encoder.encode(`{"type":"${type}","object":${this.#text(resource, object)}}\n`);
    this.#last = { type, object, bytes };
    return bytes;
  }

  bookmark(resource: ServedResource, resourceVersion: string, initialEventsEnd: boolean): Uint8Array {
    const annotations = initialEventsEnd ? { annotations: { [INITIAL_EVENTS_END]: "true" } } : {};
    const object = { ...typeMetaOf(resource, this.#form), metadata: { resourceVersion, ...annotations } };
    return encoder.encode(`${JSON.stringify({ type: "BOOKMARK", object })}\n`);
  }

  errorEvent(status: ApiStatus): Uint8Array {
    return encoder.encode(`{"type":"ERROR","object":${statusText(status)}}\n`);
  }

  status(status: ApiStatus): Uint8Array {
    return encoder.encode(`${statusText(status)}\n`);
  }

  #text(resource: ServedResource, object: StoredObject): string {
    const sent = this.#form === "whole" ? object : { metadata: object.metadata };
    return withTypeMeta(typeMetaOf(resource, this.#form), JSON.stringify(sent));
  }

  /** Items of typed lists have no kind. Items of custom resources and metadata lists do. */
  #itemText(resource: ServedResource, object: StoredObject): string {
    return resource.custom || this.#form === "metadata" ? this.#text(resource, object) : JSON.stringify(object);
  }
}

/** Adds `kind` and `apiVersion` to encoded JSON without copying the object. */
function withTypeMeta(names: TypeMeta, text: string): string {
  const head = `{"kind":${JSON.stringify(names.kind)},"apiVersion":${JSON.stringify(names.apiVersion)}`;
  return text === "{}" ? `${head}}` : `${head},${text.slice(1)}`;
}

function statusText(status: ApiStatus): string {
  return withTypeMeta({ kind: "Status", apiVersion: "v1" }, JSON.stringify(status));
}

export const jsonCodec: Codec = new JsonCodec("whole");
export const jsonMetadataCodec: Codec = new JsonCodec("metadata");

const NAMES = { kind: "Table", apiVersion: "meta.k8s.io/v1" };

/**
 * Encodes the tables that `kubectl get` prints
 * (https://kubernetes.io/docs/reference/using-api/api-concepts/#receiving-resources-as-tables). Create one codec per request.
 */
export class TableCodec implements Codec {
  readonly contentType = "application/json";
  readonly streamContentType = "application/json";
  readonly #clock: Clock;
  readonly #includesMetadata: boolean;
  /** Only the first event of a watch defines the columns. */
  #columnsSent = false;

  constructor(clock: Clock, includesMetadata: boolean) {
    this.#clock = clock;
    this.#includesMetadata = includesMetadata;
  }

  object(resource: ServedResource, object: StoredObject): Uint8Array {
    return encoder.encode(JSON.stringify(this.#table(resource, object.metadata, [object])));
  }

  *list(resource: ServedResource, meta: ListMeta, items: readonly StoredObject[]): Iterable<Uint8Array> {
    yield encoder.encode(JSON.stringify(this.#table(resource, meta, items)));
  }

  event(resource: ServedResource, type: ChangeType, object: StoredObject): Uint8Array {
    const columns = this.#columnsSent ? { columnDefinitions: null } : {};
    this.#columnsSent = true;
    const table = { ...this.#table(resource, object.metadata, [object]), ...columns };
    return encoder.encode(`${JSON.stringify({ type, object: table })}\n`);
  }

  bookmark(_: ServedResource, resourceVersion: string): Uint8Array {
    const object = { ...NAMES, metadata: { resourceVersion }, columnDefinitions: null, rows: [] };
    return encoder.encode(`${JSON.stringify({ type: "BOOKMARK", object })}\n`);
  }

  errorEvent(status: ApiStatus): Uint8Array {
    return jsonCodec.errorEvent(status);
  }

  status(status: ApiStatus): Uint8Array {
    return jsonCodec.status(status);
  }

  #table(resource: ServedResource, meta: ListMeta, items: readonly StoredObject[]): object {
    const { resourceVersion, continue: token, remainingItemCount } = meta;
    const metadata = { resourceVersion, ...(token && { continue: token, remainingItemCount }) };
    const columns = columnsOf(resource);
    const columnDefinitions = columns.map(({ name }) => {
      const format = name === "Name" ? "name" : "";
      return { name, type: "string", format, description: "", priority: 0 };
    });
    const now = this.#clock.now();
    const rows = items.map((object) => ({
      cells: columns.map((column) => column.cell(object, now)),
      object: this.#includesMetadata ? { ...typeMetaOf(resource, "metadata"), metadata: object.metadata } : null,
    }));
    return { ...NAMES, metadata, columnDefinitions, rows };
  }
}

function columnsOf(resource: ServedResource): readonly Column[] {
  return [{ name: "Name", cell: ({ metadata }) => metadata.name }, ...(resource.rules.columns ?? []), age];
}

const age: Column = {
  name: "Age",
  cell: ({ metadata }, now) => formatDuration(now - Date.parse(metadata.creationTimestamp ?? "")),
};
