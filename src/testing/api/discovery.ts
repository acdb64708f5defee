import { apiVersionOf, type Field, type Shape } from "../../library/kube/index.ts";
import type { ServedResource, ResourceRegistry } from "../storage/served-resource.ts";
import { metadataOnlyShape } from "../wire/shapes.ts";
import { SUBRESOURCES } from "./subresources.ts";

/** The release whose behavior this server reproduces. */
const VERSION = {
  major: "1",
  minor: "37",
  gitVersion: "v1.37.2+stalewatch",
  gitCommit: "",
  gitTreeState: "",
  buildDate: "2026-01-01T00:00:00Z",
  goVersion: "none",
  compiler: "none",
  platform: "embedded",
};

export const VERBS: readonly string[] = [
  "create",
  "delete",
  "deletecollection",
  "get",
  "list",
  "patch",
  "update",
  "watch",
];
const HEALTH_PATHS = new Set(["/healthz", "/livez", "/readyz"]);

/** API groups that serve only reviews. */
const REVIEWS: Readonly<Record<string, readonly string[]>> = {
  "authentication.k8s.io": ["TokenReview"],
  "authorization.k8s.io": ["SelfSubjectAccessReview", "SelfSubjectRulesReview", "SubjectAccessReview"],
};

/**
 * Serves discovery, version and health requests: an object is sent as JSON, a string as plain text. Returns undefined for other paths.
 */
export function discover(resources: ResourceRegistry, path: string): object | string | undefined {
  if (HEALTH_PATHS.has(path)) return "ok";
  if (path === "/version") return VERSION;
  if (path.startsWith("/openapi/")) return openApi(resources, path);
  if (path === "/api") return { kind: "APIVersions", versions: ["v1"], serverAddressByClientCIDRs: [] };
  if (path === "/apis") return { kind: "APIGroupList", apiVersion: "v1", groups: groups(resources) };
  const [, root, group = "", version, ...rest] = path.split("/");
  if (rest.length > 0) return undefined;
  if (root === "api") return version === undefined ? resourceList(resources, "", group) : undefined;
  if (root !== "apis") return undefined;
  if (version !== undefined) return resourceList(resources, group, version);
  const found = groups(resources).find(({ name }) => name === group);
  return found && { kind: "APIGroup", apiVersion: "v1", ...found };
}

export const AGGREGATED = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";

/** Returns the aggregated form of `/api` or `/apis` if the client accepts it. */
export function discoverAggregated(resources: ResourceRegistry, path: string, accept = ""): object | undefined {
  const isAccepted = accept
    .split(",")
    .some((type) => AGGREGATED.split(";").every((part) => type.trim().split(";").includes(part)));
  if (!isAccepted || (path !== "/api" && path !== "/apis")) return undefined;
  const listed = path === "/api" ? [{ name: "", versions: [{ version: "v1" }] }] : groups(resources);
  const items = listed.map(({ name, versions }) => ({
    metadata: name === "" ? {} : { name },
    versions: versions.map(({ version }) => {
      const entries = entriesIn(resources, name, version);
      return { version, resources: aggregated(entries, name, version), freshness: "Current" };
    }),
  }));
  return { kind: "APIGroupDiscoveryList", apiVersion: "apidiscovery.k8s.io/v2", metadata: {}, items };
}

function aggregated(entries: readonly Entry[], group: string, version: string): object[] {
  const responseKind = (entry: Entry): object => ({
    group: entry.group ?? group,
    version: entry.version ?? version,
    kind: entry.kind,
  });
  return entries
    .filter(({ name }) => !name.includes("/"))
    .map((entry) => ({
      resource: entry.name,
      responseKind: responseKind(entry),
      scope: entry.namespaced ? "Namespaced" : "Cluster",
      singularResource: entry.singularName,
      verbs: entry.verbs,
      shortNames: entry.shortNames,
      subresources: entries
        .filter(({ name }) => name.startsWith(`${entry.name}/`))
        .map((part) => ({ subresource: part.name.split("/")[1], responseKind: responseKind(part), verbs: part.verbs })),
    }));
}

/** A resource or subresource in an APIResourceList. */
interface Entry {
  readonly name: string;
  readonly singularName: string;
  readonly namespaced: boolean;
  readonly group?: string;
  readonly version?: string;
  readonly kind: string;
  readonly verbs: readonly string[];
  readonly shortNames?: readonly string[];
}

interface ApiGroup {
  readonly name: string;
  readonly versions: readonly GroupVersion[];
  readonly preferredVersion: GroupVersion;
}

interface GroupVersion {
  readonly groupVersion: string;
  readonly version: string;
}

function groups(resources: ResourceRegistry): ApiGroup[] {
  const versions = new Map<string, Set<string>>(Object.keys(REVIEWS).map((group) => [group, new Set(["v1"])]));
  for (const { group, version } of resources.all()) {
    if (group !== "") versions.set(group, (versions.get(group) ?? new Set()).add(version));
  }
  return [...versions].map(([name, set]) => {
    const list = [...set].map((version) => ({ groupVersion: `${name}/${version}`, version }));
    return { name, versions: list, preferredVersion: list[0] as GroupVersion };
  });
}

function entriesIn(resources: ResourceRegistry, group: string, version: string): readonly Entry[] {
  const served = [...resources.all()].filter((resource) => resource.group === group && resource.version === version);
  return [...reviewsOf(group, version), ...served.flatMap(entriesOf)];
}

function resourceList(resources: ResourceRegistry, group: string, version: string): object | undefined {
  const entries = entriesIn(resources, group, version);
  if (entries.length === 0) return undefined;
  const groupVersion = apiVersionOf({ group, version });
  return { kind: "APIResourceList", apiVersion: "v1", groupVersion, resources: entries };
}

/** Returns the entry of a resource type, and those of its subresources. */
function entriesOf({ plural, namespaced, kind, shortNames, status, subresource, id }: ServedResource): Entry[] {
  const names = { name: plural, singularName: kind.toLowerCase() };
  const entries: Entry[] = [{ ...names, namespaced, kind, verbs: VERBS, ...(shortNames.length > 0 && { shortNames }) }];
  const add = (name: string, type: Pick<Entry, "group" | "version" | "kind">, verbs: readonly string[]): void => {
    entries.push({ name: `${plural}/${name}`, singularName: "", namespaced, ...type, verbs });
  };
  if (status) add("status", { kind }, ["get", "patch", "update"]);
  if (subresource) {
    const { type, verbs } = SUBRESOURCES[subresource];
    add(subresource, { group: type.group, version: type.version, kind: type.kind }, verbs);
  }
  if (id === "pods") add("log", { kind }, ["get"]);
  return entries;
}

export function reviewsOf(group: string, version: string): Entry[] {
  const kinds = version === "v1" ? (REVIEWS[group] ?? []) : [];
  return kinds.map((kind) => {
    const singularName = kind.toLowerCase();
    return { name: `${singularName}s`, singularName, namespaced: false, kind, verbs: ["create"] };
  });
}

const ROOT = "/openapi/v3";

/**
 * Serves the parts of OpenAPI v3 that kubectl needs: the `fieldValidation` parameter for `create` and `apply`, and schemas for `explain`.
 */
function openApi(resources: ResourceRegistry, path: string): object | undefined {
  if (path === ROOT) {
    const entries = [...resources.all()]
      .map(groupPath)
      .map((entry) => [entry, { serverRelativeURL: `${ROOT}/${entry}` }]);
    return { paths: Object.fromEntries(entries) as object };
  }
  const wanted = [...resources.all()].filter((resource) => `${ROOT}/${groupPath(resource)}` === path);
  if (wanted.length === 0) return undefined;
  const paths = Object.fromEntries(wanted.map((resource) => [objectPath(resource), operations(resource)])) as object;
  const schemas = Object.fromEntries(wanted.map((resource) => [schemaName(resource), schemaOf(resource)])) as object;
  return { openapi: "3.0.0", info: { title: "Kubernetes", version: "v1.37.2" }, paths, components: { schemas } };
}

function groupPath({ group, version }: ServedResource): string {
  return group === "" ? `api/${version}` : `apis/${group}/${version}`;
}

function schemaName({ group, version, kind }: ServedResource): string {
  return [group, version, kind].filter(Boolean).join(".");
}

function objectPath(resource: ServedResource): string {
  const namespace = resource.namespaced ? "namespaces/{namespace}/" : "";
  return `/${groupPath(resource)}/${namespace}${resource.plural}/{name}`;
}

function operations({ group, version, kind }: ServedResource): object {
  const operation = {
    parameters: [{ name: "fieldValidation", in: "query", schema: { type: "string" } }],
    responses: { 200: { description: "OK" } },
    "x-kubernetes-group-version-kind": { group, version, kind },
  };
  return { patch: operation, put: operation };
}

/** Describes the fields that this server knows. It stores all other fields unchanged. */
function schemaOf({ group, version, kind, shape: known }: ServedResource): object {
  const { properties } = objectSchema(known ?? metadataOnlyShape);
  return {
    type: "object",
    description: `${kind}, with the fields that the embedded API server knows. It also stores others.`,
    properties: {
      apiVersion: { type: "string", description: "API group and version of the object." },
      kind: { type: "string", description: "Kind of the object." },
      ...properties,
    },
    "x-kubernetes-preserve-unknown-fields": true,
    "x-kubernetes-group-version-kind": [{ group, version, kind }],
  };
}

const SCALARS: Readonly<Record<Exclude<Field["type"], "message">, object>> = {
  string: { type: "string" },
  int: { type: "integer" },
  bool: { type: "boolean" },
  time: { type: "string", format: "date-time" },
  microTime: { type: "string", format: "date-time" },
  map: { type: "object", additionalProperties: { type: "string" } },
};

function objectSchema(known: Shape<unknown>): { type: "object"; properties: Record<string, object> } {
  const properties = known.fields.map((field): [string, object] => [field.name, fieldSchema(field)]);
  return { type: "object", properties: Object.fromEntries(properties) };
}

function fieldSchema({ type, repeated, shape: nested = { fields: [] } }: Field): object {
  const items = type === "message" ? objectSchema(nested) : SCALARS[type];
  return repeated ? { type: "array", items } : items;
}
