import { isRecord, parseJson } from "../../base/index.ts";
import type { UndecodableObject } from "../api.ts";
import type { Status, StatusDetails } from "../errors.ts";
import type { DeepReadonly, KubeObject } from "../objects.ts";
import { metadataShape, type Resource } from "../resource.ts";
import { int, message, messages, optionalInt, type Shape, shape, string, time } from "../shape.ts";
import { asUndecodable } from "../undecodable.ts";
import { DecodeError, type Span, tryDecode, whyUndecodable } from "./frames.ts";
import { JsonReader, project } from "./json-reader.ts";
import { compileShape, ObjectBuilder, type Plan } from "./object-builder.ts";
import { ProtobufReader } from "./protobuf-reader.ts";

/** An object before decoding: parsed JSON or protobuf bytes. */
export type Raw = { readonly json: unknown } | Span;

/** A watch event with an undecoded object. If `why` is set, the event is invalid and `object` holds only its readable part. */
export interface RawEvent {
  readonly type: unknown;
  readonly object: Raw | undefined;
  readonly why?: string;
}

export interface ListMeta {
  resourceVersion?: string;
  continue?: string;
  remainingItemCount?: number;
}

/** Field numbers: k8s.io/apimachinery meta/v1 generated.proto. */
const listMetaShape: Shape<ListMeta> = shape<ListMeta>({
  resourceVersion: string(2),
  continue: string(3),
  remainingItemCount: optionalInt(4),
});
const statusShape: Shape<Status> = shape<Status>({
  message: string(3),
  reason: string(4),
  details: message(
    5,
    shape<StatusDetails>({
      causes: messages(4, shape<{ reason?: string }>({ reason: string(1) })),
      retryAfterSeconds: int(5),
    }),
  ),
  code: int(6),
});

/** In protobuf, `fieldsV1` is JSON text. */
interface EncodedManager {
  manager?: string;
  time?: string;
  fieldsV1?: { raw?: string };
}

interface Managed {
  metadata?: { managedFields?: EncodedManager[] };
}

const managerShape: Shape<EncodedManager> = shape<EncodedManager>({
  manager: string(1),
  time: time(4),
  fieldsV1: message(7, shape<{ raw?: string }>({ raw: string(1) })),
});
const managedShape: Shape<Managed> = shape<Managed>({
  metadata: message(1, shape<{ managedFields?: EncodedManager[] }>({ managedFields: messages(17, managerShape) })),
});

/**
 * Decodes JSON and protobuf into the same projected objects, for all resource types of a client. Equal strings and equal parts of
 * objects exist only once in memory.
 */
export class Codec {
  readonly #json: JsonReader;
  readonly #protobuf: ProtobufReader;
  readonly #identity: Plan = compileShape(metadataShape);
  readonly #status: Plan = compileShape(statusShape);
  readonly #listMeta: Plan = compileShape(listMetaShape);
  readonly #managed: Plan = compileShape(managedShape);
  readonly #plans: WeakMap<Resource, Plan> = new WeakMap();

  constructor() {
    const builder = new ObjectBuilder();
    this.#json = new JsonReader(builder);
    this.#protobuf = new ProtobufReader(builder);
  }

  /** Throws `DecodeError`, also for an object without a name, which no cache can store. */
  object<T extends KubeObject>(resource: Resource<T>, raw: Raw): DeepReadonly<T> {
    const plan = this.#planOf(resource);
    const object = plan ? this.#read(plan, raw) : project("json" in raw ? raw.json : undefined, resource);
    return (resource.versionsOnly ? versioned(object) : named(object)) as unknown as DeepReadonly<T>;
  }

  /** Returns only the metadata of an undecodable object, or undefined if that cannot be decoded either. */
  identity(raw: Raw): DeepReadonly<KubeObject> | undefined {
    return tryDecode(() => asUndecodable(named(this.#read(this.#identity, raw))));
  }

  /** Returns the metadata of a bookmark. Throws `DecodeError`. */
  metadata(raw: Raw): Partial<KubeObject["metadata"]> {
    return (this.#read(this.#identity, raw) as Partial<KubeObject>).metadata ?? {};
  }

  /** Returns `metadata.managedFields` as in JSON, with at least `manager`, `time` and `fieldsV1`. Undefined if it is missing or damaged. */
  managedFields(raw: Raw): unknown {
    if ("json" in raw) {
      const metadata = isRecord(raw.json) ? raw.json["metadata"] : undefined;
      return isRecord(metadata) ? metadata["managedFields"] : undefined;
    }
    const object: Managed | undefined = tryDecode(() => this.#read(this.#managed, raw));
    return object?.metadata?.managedFields?.map((entry) => ({
      ...entry,
      fieldsV1: parseJson(entry.fieldsV1?.raw ?? "{}"),
    }));
  }

  /** Returns the metadata of a list. Throws `DecodeError`. */
  listMeta(raw: Raw): ListMeta {
    return this.#read(this.#listMeta, raw);
  }

  /** Returns an empty Status if it cannot be decoded, because the request has failed anyway. */
  status(raw: Raw): Status {
    return tryDecode(() => this.#read(this.#status, raw)) ?? {};
  }

  #planOf(resource: Resource): Plan | undefined {
    const known = this.#plans.get(resource);
    if (known || !resource.shape) return known;
    const plan = compileShape(resource.shape);
    this.#plans.set(resource, plan);
    return plan;
  }

  #read(plan: Plan, raw: Raw): object {
    if ("json" in raw) return this.#json.read(plan, raw.json);
    return this.#protobuf.read(plan, raw.bytes, raw.start, raw.end);
  }
}

function named(object: object): KubeObject {
  const { metadata } = object as Partial<KubeObject>;
  if (!metadata) throw new DecodeError("metadata is missing");
  if (typeof metadata.name !== "string" || metadata.name === "") throw new DecodeError("metadata.name is missing");
  return object as KubeObject;
}

function versioned(object: object): KubeObject {
  const { metadata } = object as Partial<KubeObject>;
  if (!metadata?.resourceVersion) throw new DecodeError("metadata.resourceVersion is missing");
  return object as KubeObject;
}

/** Decodes objects from JSON that does not come from an API server, such as a dump. Returns the same objects as a list. */
export class JsonObjects {
  readonly #codec: Codec = new Codec();

  read<T extends KubeObject>(resource: Resource<T>, json: unknown): { object: DeepReadonly<T> } | UndecodableObject {
    try {
      return { object: this.#codec.object(resource, { json }) };
    } catch (thrown) {
      return { why: whyUndecodable(thrown), object: this.#codec.identity({ json }) };
    }
  }
}
