import { type Clock, formatDuration } from "../../library/base/index.ts";
import type { ApiStatus } from "../errors.ts";
import type { Column, ServedResource, StoredObject } from "../storage/served-resource.ts";
import type { ChangeType } from "../storage/store.ts";
import { type Codec, type Form, INITIAL_EVENTS_END, ITEMS_PER_PIECE, type ListMeta, typeMetaOf } from "./codec.ts";

const encoder = new TextEncoder();
const STATUS = { kind: "Status", apiVersion: "v1" };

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
    return encoder.encode(JSON.stringify(this.#typed(resource, object)));
  }

  *list(resource: ServedResource, meta: ListMeta, items: readonly StoredObject[]): Iterable<Uint8Array> {
    const head = JSON.stringify({ ...typeMetaOf(resource, this.#form, "List"), metadata: meta });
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
    const bytes = line({ type, object: this.#typed(resource, object) });
    this.#last = { type, object, bytes };
    return bytes;
  }

  bookmark(resource: ServedResource, resourceVersion: string, initialEventsEnd: boolean): Uint8Array {
    const annotations = initialEventsEnd ? { annotations: { [INITIAL_EVENTS_END]: "true" } } : {};
    const object = { ...typeMetaOf(resource, this.#form), metadata: { resourceVersion, ...annotations } };
    return line({ type: "BOOKMARK", object });
  }

  errorEvent(status: ApiStatus): Uint8Array {
    return line({ type: "ERROR", object: { ...STATUS, ...status } });
  }

  status(status: ApiStatus): Uint8Array {
    return line({ ...STATUS, ...status });
  }

  #typed(resource: ServedResource, object: StoredObject): object {
    const sent = this.#form === "whole" ? object : { metadata: object.metadata };
    return { ...typeMetaOf(resource, this.#form), ...sent };
  }

  /** Items of typed lists have no kind. Items of custom resources and metadata lists do. */
  #itemText(resource: ServedResource, object: StoredObject): string {
    return JSON.stringify(resource.custom || this.#form === "metadata" ? this.#typed(resource, object) : object);
  }
}

function line(value: object): Uint8Array {
  return encoder.encode(`${JSON.stringify(value)}\n`);
}

export const jsonCodec: Codec = new JsonCodec("whole");
export const jsonMetadataCodec: Codec = new JsonCodec("metadata");

const NAMES = { kind: "Table", apiVersion: "meta.k8s.io/v1" };

/**
 * Encodes the tables that `kubectl get` prints
 * (https://kubernetes.io/docs/reference/using-api/api-concepts/#receiving-resources-as-tables). Create one codec per request.
 */
export class TableCodec extends JsonCodec {
  readonly #clock: Clock;
  readonly #includesMetadata: boolean;
  /** Only the first event of a watch defines the columns. */
  #columnsSent = false;

  constructor(clock: Clock, includesMetadata: boolean) {
    super("whole");
    this.#clock = clock;
    this.#includesMetadata = includesMetadata;
  }

  override object(resource: ServedResource, object: StoredObject): Uint8Array {
    return encoder.encode(JSON.stringify(this.#table(resource, object.metadata, [object])));
  }

  override *list(resource: ServedResource, meta: ListMeta, items: readonly StoredObject[]): Iterable<Uint8Array> {
    yield encoder.encode(JSON.stringify(this.#table(resource, meta, items)));
  }

  override event(resource: ServedResource, type: ChangeType, object: StoredObject): Uint8Array {
    const columns = this.#columnsSent ? { columnDefinitions: null } : {};
    this.#columnsSent = true;
    const table = { ...this.#table(resource, object.metadata, [object]), ...columns };
    return line({ type, object: table });
  }

  override bookmark(_: ServedResource, resourceVersion: string): Uint8Array {
    const object = { ...NAMES, metadata: { resourceVersion }, columnDefinitions: null, rows: [] };
    return line({ type: "BOOKMARK", object });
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
