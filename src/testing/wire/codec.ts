import type { ApiStatus } from "../errors.ts";
import type { ServedResource, StoredObject } from "../storage/served-resource.ts";
import type { ChangeType } from "../storage/store.ts";

export interface ListMeta {
  readonly resourceVersion: string;
  readonly continue?: string;
  readonly remainingItemCount?: number;
}

export interface TypeMeta {
  readonly kind: string;
  readonly apiVersion: string;
}

/** The form of an encoded object: whole, or metadata only. */
export type Form = "whole" | "metadata";

const METADATA_TYPE: TypeMeta = { kind: "PartialObjectMetadata", apiVersion: "meta.k8s.io/v1" };

export function typeMetaOf(resource: ServedResource, form: Form, suffix: "" | "List" = ""): TypeMeta {
  const { kind, apiVersion } = form === "whole" ? resource : METADATA_TYPE;
  return { kind: kind + suffix, apiVersion };
}

/** Encodes responses in one media type and form: whole objects, metadata only, or tables. */
export interface Codec {
  readonly contentType: string;
  /** Content type of a watch. */
  readonly streamContentType: string;
  object(resource: ServedResource, object: StoredObject): Uint8Array;
  /** Returns the list in pieces, so that a long list does not block the event loop. A piece may be empty. */
  list(resource: ServedResource, meta: ListMeta, items: readonly StoredObject[]): Iterable<Uint8Array>;
  event(resource: ServedResource, type: ChangeType, object: StoredObject): Uint8Array;
  bookmark(resource: ServedResource, resourceVersion: string, initialEventsEnd: boolean): Uint8Array;
  errorEvent(status: ApiStatus): Uint8Array;
  status(status: ApiStatus): Uint8Array;
}

/** The annotation of the bookmark after the initial events of a watch (KEP-3157). */
export const INITIAL_EVENTS_END = "k8s.io/initial-events-end";

/** Number of list items per piece. Encoding them takes much less than 50 ms. */
export const ITEMS_PER_PIECE = 200;
