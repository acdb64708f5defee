// An old Node lacks `hash`, and a named import would fail before the check of the version.
import * as crypto from "node:crypto";
import type { ApiPath } from "../../race/trial/index.ts";
import { noSuchResource, StatusError } from "../errors.ts";
import type { ServedResource, ResourceRegistry } from "../storage/served-resource.ts";
import type { Codec } from "../wire/codec.ts";
import { jsonCodec } from "../wire/json-codec.ts";
import { negotiate } from "../wire/negotiate.ts";
import { review } from "./reviews.ts";
import { AGGREGATED, discover, discoverAggregated } from "./discovery.ts";
import { servePodLog } from "./pod-log.ts";
import { readOptions, selectionOf } from "./read-options.ts";
import { list, readOne, watch } from "./read.ts";
import type { Backend } from "./backend.ts";
import {
  requestedVerb,
  streamPieces,
  parseApiPath,
  type ResourceRequest,
  resourceRequest,
  respond,
  type ServerRequest,
  type ServerResponse,
} from "./request.ts";
import { serveSubresource } from "./subresources.ts";
import { deleteCollection, deleteOne, writeOne } from "./write.ts";

/** Responds to every request. Client errors become a Status response. */
export async function handleRequest(backend: Backend, request: ServerRequest): Promise<ServerResponse> {
  let resource: ServedResource | undefined;
  try {
    const path = parseApiPath(request.path);
    const user = userOf(backend, request);
    resource = path && backend.resources.find(path.group, path.version, path.resource);
    if (!path || !resource) return await serveOther(backend, request, path, user);
    const known = resourceRequest(request, resource, path);
    await backend.requestFaults.before(known);
    backend.access.check({ ...path, user, verb: known.verb });
    const response = servePodLog(backend, known) ?? serveSubresource(backend, known) ?? (await serve(backend, known));
    backend.requestFaults.after(known);
    return response;
  } catch (error) {
    if (error instanceof StatusError) return errorResponse(error, errorCodec(backend, request, resource));
    throw error;
  }
}

function serve(backend: Backend, request: ResourceRequest): Promise<ServerResponse> | ServerResponse {
  const query = request.method === "GET" ? request.path.query : undefined;
  const codec = negotiate(request.headers["accept"], request.resource, backend.clock, query);
  switch (request.verb) {
    case "list":
    case "watch":
      return readCollection(backend, request, codec);
    case "get":
      return readOne(backend, request, codec);
    case "delete":
      return deleteOne(backend, request, codec);
    case "deletecollection":
      return deleteCollection(backend, request, codec);
    default:
      return writeOne(backend, request, codec);
  }
}

async function readCollection(backend: Backend, request: ResourceRequest, codec: Codec): Promise<ServerResponse> {
  const { resource, path, verb } = request;
  const options = readOptions(path.query, verb === "watch");
  const selection = selectionOf(resource, path.namespace, path.query);
  if (verb === "watch") {
    const stream = await watch(backend, { ...request, selection, options }, codec);
    return respond(200, codec.streamContentType, stream.body);
  }
  const { meta, items } = await list(backend.store, { ...request, selection, options });
  return respond(200, codec.contentType, streamPieces(codec.list(resource, meta, items), backend.noteActivity));
}

/** Serves requests for reviews, discovery, health and version, and returns 404 for all others. */
async function serveOther(
  backend: Backend,
  request: ServerRequest,
  path: ApiPath | undefined,
  user: string,
): Promise<ServerResponse> {
  const reviewed = path && review(backend, request, path, user);
  if (reviewed) return json(201, reviewed);
  const pathname = request.path.split("?", 1)[0] ?? "/";
  const verb = request.method.toLowerCase();
  const attempted = path && requestedVerb(request.method, path);
  // Like kube-apiserver, checks permissions first, so that an unauthorized client cannot find out which resource types exist.
  if (attempted) backend.access.check({ user, ...path, verb: attempted });
  else backend.access.check({ user, verb, nonResourcePath: pathname });
  const aggregated =
    request.method === "GET" && discoverAggregated(backend.resources, pathname, request.headers["accept"]);
  if (aggregated) return aggregatedResponse(aggregated, request);
  // The client for Python ends these paths with a slash.
  const found = request.method === "GET" ? discover(backend.resources, pathname.replace(/\/$/, "")) : undefined;
  if (typeof found === "string") return text(200, found);
  if (found) return json(200, found);
  if (path && hasVersion(backend.resources, path)) throw noSuchResource();
  return text(404, "404 page not found\n");
}

function aggregatedResponse(document: object, request: ServerRequest): ServerResponse {
  const body = Buffer.from(JSON.stringify(document));
  const etag = `"${crypto.hash("sha256", body)}"`;
  if (request.headers["if-none-match"] === etag) return { status: 304, headers: { etag }, body: Buffer.alloc(0) };
  return { status: 200, headers: { "content-type": AGGREGATED, etag }, body };
}

function hasVersion(resources: ResourceRegistry, { group, version }: ApiPath): boolean {
  return resources.all().some((resource) => resource.group === group && resource.version === version);
}

/** Throws 401 for an unknown token. */
function userOf({ users }: Backend, request: ServerRequest): string {
  const token = /^Bearer (.+)$/i.exec(request.headers["authorization"] ?? "")?.[1];
  if (token === undefined) return "system:admin";
  const user = users.get(token);
  if (user !== undefined) return user;
  throw new StatusError(401, "Unauthorized", "Unauthorized");
}

function errorResponse(error: StatusError, codec: Codec): ServerResponse {
  const headers: Record<string, string> = { "content-type": codec.contentType };
  const retryAfter = error.status.details?.retryAfterSeconds;
  if (retryAfter !== undefined) headers["retry-after"] = String(retryAfter);
  return { status: error.code, headers, body: codec.status(error.status) };
}

/** Errors use the media type that the client accepts, or else JSON. */
function errorCodec(backend: Backend, request: ServerRequest, resource: ServedResource | undefined): Codec {
  try {
    return resource ? negotiate(request.headers["accept"], resource, backend.clock) : jsonCodec;
  } catch (error) {
    if (error instanceof StatusError) return jsonCodec;
    throw error;
  }
}

function json(status: number, value: unknown): ServerResponse {
  return respond(status, "application/json", Buffer.from(JSON.stringify(value)));
}

function text(status: number, value: string): ServerResponse {
  return respond(status, "text/plain; charset=utf-8", Buffer.from(value));
}
