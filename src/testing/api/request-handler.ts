// An old Node lacks `hash`, and a named import would fail before the check of the version.
import * as crypto from "node:crypto";
import { noSuchResource, StatusError } from "../errors.ts";
import type { ServedResource, ResourceRegistry } from "../storage/served-resource.ts";
import { jsonCodec } from "../wire/json-codec.ts";
import { negotiate } from "../wire/negotiate.ts";
import { review } from "./reviews.ts";
import { AGGREGATED, discover, discoverAggregated } from "./discovery.ts";
import { answerPodLog } from "./pod-log.ts";
import { readOptions, selectionOf } from "./read-options.ts";
import { list, readOne, watch } from "./read.ts";
import type { Backend } from "./backend.ts";
import {
  type ApiPath,
  requestedVerb,
  streamPieces,
  parseApiPath,
  type ServerRequest,
  type ServerResponse,
  type Target,
  verbOf,
} from "./request.ts";
import { answerSubresource } from "./subresources.ts";
import { deleteCollection, deleteOne, writeOne } from "./write.ts";

/** Answers every request. Client errors become a Status response. */
export async function handleRequest(backend: Backend, request: ServerRequest): Promise<ServerResponse> {
  let resource: ServedResource | undefined;
  try {
    const path = parseApiPath(request.path);
    const user = userOf(backend, request);
    resource = path && backend.resources.find(path.group, path.version, path.resource);
    if (!path || !resource) return await answerOther(backend, request, path, user);
    const target = { resource, path, verb: verbOf(request.method, resource, path) };
    const faulted = await backend.requestFaults.before(target, request.replica);
    if (faulted) throw faulted;
    backend.access.check({ ...path, user, verb: target.verb });
    const response =
      answerPodLog(backend, target) ??
      answerSubresource(backend, request, target) ??
      (await answer(backend, request, target));
    backend.requestFaults.after(target, request.replica);
    return response;
  } catch (error) {
    if (error instanceof StatusError) return errorResponse(backend, error, request, resource);
    throw error;
  }
}

function answer(backend: Backend, request: ServerRequest, target: Target): Promise<ServerResponse> | ServerResponse {
  switch (target.verb) {
    case "list":
    case "watch":
      return readCollection(backend, request, target);
    case "get":
      return readOne(backend, request, target);
    case "delete":
      return deleteOne(backend, request, target);
    case "deletecollection":
      return deleteCollection(backend, request, target);
    default:
      return writeOne(backend, request, target);
  }
}

async function readCollection(
  backend: Backend,
  request: ServerRequest,
  { resource, path, verb }: Target,
): Promise<ServerResponse> {
  const { namespace, query } = path;
  const codec = negotiate(request.headers["accept"], resource, backend.clock, query);
  const options = readOptions(query, verb === "watch");
  const selection = selectionOf(resource, namespace, query);
  if (verb === "watch") {
    const stream = await watch(backend, request.replica, { resource, selection, options, codec });
    return { status: 200, headers: { "content-type": codec.streamContentType }, body: stream.body };
  }
  const { meta, items } = await list(backend.store, request.replica, { resource, namespace, selection, options });
  const body = streamPieces(codec.list(resource, meta, items), () => backend.noteActivity());
  return { status: 200, headers: { "content-type": codec.contentType }, body };
}

/** Answers requests for reviews, discovery, health and version, and 404 for all others. */
async function answerOther(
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

function errorResponse(
  backend: Backend,
  error: StatusError,
  request: ServerRequest,
  resource: ServedResource | undefined,
): ServerResponse {
  const codec = resource ? errorCodec(backend, request, resource) : jsonCodec;
  const headers: Record<string, string> = { "content-type": codec.contentType };
  const retryAfter = error.status.details?.retryAfterSeconds;
  if (retryAfter !== undefined) headers["retry-after"] = String(retryAfter);
  return { status: error.code, headers, body: codec.status(error.status) };
}

/** Errors use the media type that the client accepts, or else JSON. */
function errorCodec(backend: Backend, request: ServerRequest, resource: ServedResource): typeof jsonCodec {
  try {
    return negotiate(request.headers["accept"], resource, backend.clock);
  } catch (error) {
    if (error instanceof StatusError) return jsonCodec;
    throw error;
  }
}

function json(status: number, value: unknown): ServerResponse {
  return { status, headers: { "content-type": "application/json" }, body: Buffer.from(JSON.stringify(value)) };
}

function text(status: number, value: string): ServerResponse {
  return { status, headers: { "content-type": "text/plain; charset=utf-8" }, body: Buffer.from(value) };
}
