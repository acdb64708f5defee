import type { ApiPath } from "../../race/trial/index.ts";
import type { ObjectRef } from "../../library/kube/index.ts";
import { methodNotAllowed, noSuchResource } from "../errors.ts";
import type { ServedResource } from "../storage/served-resource.ts";
import type { Replica } from "../watching/replica.ts";
import { isWatch } from "./read-options.ts";

/** An HTTP request, from a socket or the in-process transport. */
export interface ServerRequest {
  readonly method: string;
  /** Path and query. */
  readonly path: string;
  /** Names are lowercase. */
  readonly headers: Readonly<Record<string, string | undefined>>;
  readonly body: Uint8Array | string | undefined;
  /** The API server that received the request. */
  readonly replica: Replica;
}

export interface ServerResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array | AsyncIterable<Uint8Array>;
}

export function respond(status: number, contentType: string, body: ServerResponse["body"]): ServerResponse {
  return { status, headers: { "content-type": contentType }, body };
}

export type Verb = "get" | "list" | "watch" | "create" | "update" | "patch" | "delete" | "deletecollection";

/** A request for a known resource type. */
export interface ResourceRequest extends Omit<ServerRequest, "path"> {
  readonly resource: ServedResource;
  readonly path: ApiPath;
  readonly verb: Verb;
  /** The name is empty in a request for a collection. */
  readonly ref: ObjectRef;
}

/** Parses `/api/v1/...` and `/apis/GROUP/VERSION/...`. Returns undefined for paths that do not name a resource. */
export function parseApiPath(path: string): ApiPath | undefined {
  const mark = path.indexOf("?");
  const [root, ...steps] = (mark < 0 ? path : path.slice(0, mark)).split("/").slice(1).map(decode);
  if (root !== "api" && root !== "apis") return undefined;
  const [group = "", version = "", ...rest] = root === "api" ? ["", ...steps] : steps;
  if (!rest[0]) return undefined;
  const query = new URLSearchParams(mark < 0 ? "" : path.slice(mark + 1));
  const inNamespace = rest[0] === "namespaces" && rest.length >= 3 && !isNamespaceSubresource(rest);
  const namespace = inNamespace ? rest[1] : undefined;
  const [resource = "", name, subresource, ...more] = inNamespace ? rest.slice(2) : rest;
  if (more.length > 0) return undefined;
  return { group, version, namespace, resource, name, subresource, query };
}

/** `/api/v1/namespaces/shop/status` is the status of the Namespace, not a resource called "status" in it. */
function isNamespaceSubresource(rest: readonly string[]): boolean {
  return rest.length === 3 && (rest[2] === "status" || rest[2] === "finalize");
}

function decode(step: string): string {
  try {
    return decodeURIComponent(step);
  } catch {
    return step; // No resource has an invalid name, so the request gets 404.
  }
}

/** Throws 404 for a path and 405 for a method that the resource type does not support. */
export function resourceRequest(request: ServerRequest, resource: ServedResource, path: ApiPath): ResourceRequest {
  if (!isServed(resource, path)) throw noSuchResource();
  const verb = requestedVerb(request.method, path);
  if (!verb || !isAllowed(verb, resource, path)) throw methodNotAllowed();
  const { namespace, name = "" } = path;
  return { ...request, resource, path, verb, ref: namespace === undefined ? { name } : { namespace, name } };
}

/** Returns the verb that authorization checks, also for unknown resource types. Undefined if no resource supports the method. */
export function requestedVerb(method: string, { name, subresource, query }: ApiPath): Verb | undefined {
  if (method === "POST" && subresource !== undefined && subresource !== "status") return "create";
  return name ? SINGLE_VERBS[method] : collectionVerb(method, query);
}

function isServed(resource: ServedResource, { namespace, name, subresource }: ApiPath): boolean {
  if (subresource !== undefined && !hasSubresource(resource, subresource)) return false;
  return resource.namespaced ? namespace !== undefined || !name : namespace === undefined;
}

function hasSubresource(resource: ServedResource, name: string): boolean {
  if (name === "status") return resource.status;
  return name === "log" ? resource.id === "pods" : name === resource.subresource;
}

function isAllowed(verb: Verb, resource: ServedResource, { namespace, subresource }: ApiPath): boolean {
  if (subresource !== undefined) return verb !== "delete";
  if (verb === "deletecollection" && resource.id === "namespaces") return false;
  return namespace !== undefined || !resource.namespaced || (verb !== "create" && verb !== "deletecollection");
}

const SINGLE_VERBS: Readonly<Record<string, Verb>> = { GET: "get", PUT: "update", PATCH: "patch", DELETE: "delete" };

function collectionVerb(method: string, query: URLSearchParams): Verb | undefined {
  if (method === "GET") return isWatch(query) ? "watch" : "list";
  if (method === "POST") return "create";
  return method === "DELETE" ? "deletecollection" : undefined;
}

/** Sends the pieces of a long response and lets the event loop run after each one. Empty pieces only yield. */
export async function* streamPieces(pieces: Iterable<Uint8Array>, noteActivity: () => void): AsyncIterable<Uint8Array> {
  let first = true;
  for (const piece of pieces) {
    if (!first) {
      await new Promise((resolve) => setImmediate(resolve));
      noteActivity();
    }
    first = false;
    if (piece.length > 0) yield piece;
  }
}
