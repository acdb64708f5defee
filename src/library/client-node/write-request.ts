import type { ForeignWrite } from "../controller/index.ts";
import { defineResource } from "../kube/index.ts";

/** The part of a `RequestContext` of client-node that describes a request. */
export interface HttpRequest {
  getHttpMethod(): string;
  getUrl(): string;
  getBody(): unknown;
}

/** The URL of the API server may have a path too. `status` and `finalize` after a namespace are its subresources. */
const PATH =
  /\/(?:api|apis\/(?<group>[^/]+))\/(?<version>v\d[^/]*)(?:\/namespaces\/(?<namespace>[^/]+)(?!\/(?:status|finalize)$))?\/(?<plural>[^/]+)(?:\/(?<name>[^/]+)(?:\/(?<subresource>[^/]+))?)?$/;

const VERBS: Readonly<Record<string, ForeignWrite["verb"]>> = {
  POST: "create",
  PUT: "update",
  PATCH: "patch",
  DELETE: "delete",
};

/** Subresources whose response comes from a container or a node. */
const CONNECTIONS: ReadonlySet<string | undefined> = new Set(["attach", "exec", "portforward", "proxy"]);

/** Returns undefined for a request that stores nothing, such as a read or a dry run. */
export function writeOf(request: HttpRequest): ForeignWrite | undefined {
  const method = VERBS[request.getHttpMethod()];
  const { pathname, searchParams } = new URL(request.getUrl());
  const parts = PATH.exec(pathname)?.groups;
  if (method === undefined || parts === undefined || searchParams.has("dryRun")) return undefined;
  const { group = "", version = "", namespace, plural = "", name, subresource } = parts;
  if (CONNECTIONS.has(subresource)) return undefined;
  const deletes = method === "delete" || subresource === "eviction";
  if (deletes && hasDryRunInBody(request)) return undefined;
  return {
    verb: deletes ? verbOfDelete(name) : method,
    resource: defineResource({ group, version, kind: "", resource: plural, namespaced: namespace !== undefined }),
    ref: refOf(namespace, name),
    ...(subresource && { subresource }),
  };
}

/** A delete and an eviction can have their options in the body. */
function hasDryRunInBody(request: HttpRequest): boolean {
  return /"dryRun":\s*\[\s*"All"/.test(String(request.getBody()));
}

function refOf(namespace: string | undefined, name: string | undefined): ForeignWrite["ref"] {
  return { ...(namespace && { namespace }), ...(name && { name: decodeURIComponent(name) }) };
}

function verbOfDelete(name: string | undefined): ForeignWrite["verb"] {
  return name === undefined ? "deletecollection" : "delete";
}
