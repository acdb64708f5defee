import { isRecord, type Json, messageOf } from "../../library/base/index.ts";
import type { Shape } from "../../library/kube/index.ts";
import { badRequest, unknownFormat } from "../errors.ts";
import type { ServedResource } from "../storage/served-resource.ts";
import { readProtobuf, UnknownFieldError } from "../wire/protobuf-reader.ts";
import type { ServerRequest } from "./request.ts";

type Content = Pick<ServerRequest, "headers" | "body">;

/**
 * Parses the request body from JSON or, if there is a `shape`, from protobuf. Returns undefined for an empty body. Throws 400 for an
 * invalid body, and 415 for protobuf fields that the shape does not have: storing the rest would lose data.
 */
export function readBody(
  request: Content,
  shape: Shape<unknown> | undefined,
  why: (problem: string) => string,
): unknown {
  const { body } = request;
  if (body === undefined || body.length === 0) return undefined;
  try {
    const bytes = Buffer.from(body);
    if (mediaTypeOf(request) !== PROTOBUF) return JSON.parse(bytes.toString());
    if (shape) return readProtobuf(bytes, shape);
  } catch (error) {
    if (!(error instanceof UnknownFieldError)) throw badRequest(why(messageOf(error)));
  }
  throw unknownFormat("application/json");
}

const PROTOBUF = "application/vnd.kubernetes.protobuf";
const OBJECT_TYPES = new Set(["", "application/json", PROTOBUF]);

/**
 * Parses the object of a create or update and removes `apiVersion` and `kind`. Throws 400 or 415 if the object is invalid or has another
 * type.
 */
export function readObject(request: Content, resource: ServedResource): Json {
  if (!OBJECT_TYPES.has(mediaTypeOf(request))) throw unknownFormat("application/json");
  const unrecognized = (problem: string): string =>
    `the object provided is unrecognized (must be of type ${resource.kind}): couldn't get version/kind; json parse error: ${problem}`;
  const body = readBody(request, resource.shape, unrecognized) ?? {};
  if (!isRecord(body)) throw badRequest(unrecognized("json: cannot unmarshal into an object"));
  return typedObject(body, resource);
}

/** Checks and removes `apiVersion` and `kind`, and checks the metadata. */
export function typedObject(body: Json, resource: ServedResource): Json {
  const { apiVersion = resource.apiVersion, kind: name = resource.kind, ...object } = withoutNulls(body);
  if (apiVersion !== resource.apiVersion || name !== resource.kind) {
    const [found, version] = [JSON.stringify(name), String(apiVersion)];
    throw badRequest(
      `${found} in version "${version.split("/").at(-1)}" cannot be handled as a ${resource.kind}: ` +
        `no kind ${found} is registered for version "${version}"`,
    );
  }
  checkMetadata(object);
  return object;
}

const MAPS = ["labels", "annotations"];
/** List fields, with the check that every item must pass. */
const LISTS: Readonly<Record<string, (item: unknown) => boolean>> = {
  finalizers: (item) => typeof item === "string",
  ownerReferences: isRecord,
};
const TEXTS = ["name", "namespace", "generateName", "uid", "resourceVersion"];

/** Throws 400 if a field of metadata does not fit its Go type. */
export function checkMetadata(object: Json): void {
  const metadata = object["metadata"] ?? {};
  if (!isRecord(metadata)) throw wrongType("metadata");
  for (const field of MAPS) {
    const map = metadata[field] ?? {};
    if (!isRecord(map) || Object.values(map).some((value) => typeof value !== "string")) throw wrongType(field);
  }
  for (const [field, fits] of Object.entries(LISTS)) {
    const list = metadata[field] ?? [];
    if (!Array.isArray(list) || !list.every(fits)) throw wrongType(field);
  }
  for (const field of TEXTS) if (typeof (metadata[field] ?? "") !== "string") throw wrongType(field);
}

function wrongType(field: string): Error {
  return badRequest(`json: cannot unmarshal the value of ${field} into its Go type`);
}

export function mediaTypeOf(request: Content): string {
  return (request.headers["content-type"] ?? "").split(";", 1)[0]?.trim() ?? "";
}

/** Removes nulls: in a typed object, null means absent. */
export function withoutNulls(value: Json): Json {
  for (const [key, field] of Object.entries(value)) {
    if (field === null) delete value[key];
    else if (Array.isArray(field)) for (const item of field.filter(isRecord)) withoutNulls(item);
    else if (isRecord(field)) withoutNulls(field);
  }
  return value;
}
