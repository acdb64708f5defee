/** A resource type, as the URL path of a Kubernetes API request names it. */
export interface ApiType {
  readonly group: string;
  readonly version: string;
  readonly resource: string;
}

/** The parsed path and query of a request for objects. */
export interface ApiPath extends ApiType {
  readonly namespace: string | undefined;
  readonly name: string | undefined;
  readonly subresource: string | undefined;
  readonly query: URLSearchParams;
}

const NAMESPACE_SUBRESOURCES: ReadonlySet<string | undefined> = new Set(["status", "finalize"]);

/** Parses the path of a request for objects. Returns undefined for discovery, health and the like, and for an ambiguous path. */
export function parsePath(pathAndQuery: string): ApiPath | undefined {
  const [path = "", ...search] = pathAndQuery.split("?");
  const [root, ...parts] = path.replace(/\/$/, "").split("/").slice(1);
  if (isAmbiguous(path) || (root !== "api" && root !== "apis")) return undefined;
  const group = root === "api" ? "" : (parts.shift() ?? "");
  const version = parts.shift() ?? "";
  const query = new URLSearchParams(search.join("?"));
  if (parts[0] === "watch") query.set("watch", parts.shift() ? "true" : "");
  const hasNamespace = parts[0] === "namespaces" && parts.length > 2 && !NAMESPACE_SUBRESOURCES.has(parts[2]);
  const [resource, name, subresource] = parts.slice(hasNamespace ? 2 : 0);
  if (resource === undefined) return undefined;
  return { group, version, resource, namespace: hasNamespace ? parts[1] : undefined, name, subresource, query };
}

/** Whether an API server may read the path differently than `parsePath`. Allows an encoded `:` or `@`, as in the names of RBAC objects. */
export function isAmbiguous(path: string): boolean {
  return !path.startsWith("/") || /\/\/|\/\.\.?(?:\/|$)|[\\#]|%(?!3a|40)/i.test(path);
}

export function isWatch({ query }: ApiPath): boolean {
  return /^(?:true|1)$/i.test(query.get("watch") ?? "");
}

export function pathOf({ group, version, resource }: ApiType, namespace?: string, name?: string): string {
  const inNamespace = namespace ? `/namespaces/${encodeURIComponent(namespace)}` : "";
  const named = name ? `/${encodeURIComponent(name)}` : "";
  return `${versionPathOf(group, version)}${inNamespace}/${resource}${named}`;
}

export function versionPathOf(group: string, version: string): string {
  return group === "" ? `/api/${version}` : `/apis/${group}/${version}`;
}

/** Returns the name of a type as kubectl takes it, such as `pods` or `jobs.batch`. */
export function typeName({ group, resource }: Pick<ApiType, "group" | "resource">): string {
  return group === "" ? resource : `${resource}.${group}`;
}
