import { compareText } from "../base/index.ts";
import type { FromModel, KubeObject } from "./objects.ts";
import { message, objectMetaShape, type Shape, shape } from "./shape.ts";

/** A resource type. Use `defineResource` to create one. */
export interface Resource<T extends KubeObject = KubeObject> {
  /** "" for the core group. */
  readonly group: string;
  readonly version: string;
  readonly kind: string;
  /** Lower-case plural, as in URLs. */
  readonly resource: string;
  readonly namespaced: boolean;
  /** Fields that caches keep. Takes precedence over `keep`. */
  readonly shape?: Shape<T>;
  /** Fields that caches keep in addition to metadata, as dotted paths. */
  readonly keep?: readonly string[];
  /** @internal Replaces `keep`: returns what caches keep of the whole JSON of an object, which has `metadata`. */
  readonly read?: (json: Record<string, unknown>) => T;
  /** @internal Replaces `JSON.parse` for watch events. */
  readonly parseEvent?: (text: string) => unknown;
  /** @internal Replaces the collection's path in watches. A permission can depend on which of the two is used. */
  readonly watchPath?: string | undefined;
  /** @internal No watch asks for a longer timeout. */
  readonly maxWatchSeconds?: number | undefined;
  /** The API server supports protobuf. Only true for built-in types. */
  readonly protobuf: boolean;
  /** A cache is empty and counts as synced while the API server does not serve the type. */
  readonly optional?: boolean;
  /** Lists and watches return only metadata. */
  readonly metadataOnly?: true;
  /** @internal Set by `versionsOf`. */
  readonly versionsOnly?: true;
  /** An older version with the same kept fields. Lists and watches read it if the API server does not serve this one. */
  readonly fallback?: Resource<T>;
  /** Set by `subresourceOf`. */
  readonly subresource?: { readonly name: "scale" | "eviction" | "token"; readonly type: TypeMeta };
}

interface TypeMeta {
  readonly apiVersion: string;
  readonly kind: string;
}

export interface ResourceOptions<T extends KubeObject> {
  group: string;
  version: string;
  kind: string;
  resource: string;
  /** Defaults to true. */
  namespaced?: boolean;
  /**
   * Fields that caches keep in addition to metadata, as dotted paths: `["spec.approved", "status"]`. Saves memory. Defaults to all
   * fields except managedFields.
   *
   * Controllers share the cache of a resource type if their declarations keep the same fields. Otherwise, each declaration has its own cache
   * and watch. So declare each type once, and use `resources.jobs` unless you need a field that it lacks, such as the pod template.
   */
  keep?: readonly string[];
  /** Like `keep`, but checked by the compiler and against the type of each received field. */
  shape?: Shape<T>;
  /**
   * The CustomResourceDefinition may be missing. A cache is then empty and counts as synced, and gets the objects within 30 s after the
   * type appears. Defaults to false.
   */
  optional?: boolean;
}

/** Defines a custom resource type. */
export function defineResource<T extends KubeObject>(options: ResourceOptions<T>): Resource<T>;
/** Defines a resource type with a generated model, such as `V1Ingress` of client-node. */
export function defineResource<M extends { metadata?: object }>(
  options: ResourceOptions<FromModel<M>>,
): Resource<FromModel<M>>;
export function defineResource<T extends KubeObject>(options: ResourceOptions<T>): Resource<T> {
  return { namespaced: true, ...options, protobuf: false };
}

export const metadataShape: Shape<KubeObject> = shape<KubeObject>({ metadata: message(1, objectMetaShape) });
const versionFields = objectMetaShape.fields.filter(({ name }) => name === "resourceVersion");
const versionShape: Shape<KubeObject> = shape<KubeObject>({ metadata: message(1, { fields: versionFields }) });
const identityFields = objectMetaShape.fields.filter(({ name }) =>
  ["name", "namespace", "resourceVersion"].includes(name),
);
const identityShape: Shape<KubeObject> = shape<KubeObject>({ metadata: message(1, { fields: identityFields }) });

/** Returns the same resource type, but lists and watches return only metadata. */
export function metadataOf(resource: Omit<Resource, "shape" | "protobuf">): Resource {
  const { group, version, kind, resource: plural, namespaced, optional, fallback } = resource;
  return {
    group,
    version,
    kind,
    resource: plural,
    namespaced,
    shape: metadataShape,
    protobuf: false,
    metadataOnly: true,
    ...(optional && { optional }),
    ...(fallback && { fallback: metadataOf(fallback) }),
  };
}

/** Like `metadataOf`, but objects keep only their name, namespace and resourceVersion, so that even a list without pages stays small. */
export function identitiesOf(resource: Omit<Resource, "shape" | "protobuf">): Resource {
  return { ...metadataOf(resource), shape: identityShape };
}

/** Like `metadataOf`, but objects have only a resourceVersion, not even a name. Watches of the busiest types transfer little else. */
export function versionsOf(resource: Omit<Resource, "shape" | "protobuf">): Resource {
  return { ...metadataOf(resource), shape: versionShape, versionsOnly: true };
}

/**
 * Returns a text that is equal for two declarations of a resource type if caches keep the same fields for both. Otherwise they cannot share a
 * cache.
 */
export function keptFields({ shape: kept, keep }: Resource): string {
  if (kept) return JSON.stringify(kept.fields);
  return keep ? `metadata,${[...new Set(keep)].toSorted(compareText).join(",")}` : "all";
}

/** Returns a unique name for logs and errors, such as `jobs.v1.batch` or `pods.v1`. */
export function resourceName(resource: Pick<Resource, "group" | "version" | "resource">): string {
  const tail = resource.group ? `.${resource.group}` : "";
  return `${resource.resource}.${resource.version}${tail}`;
}

/** Returns the `apiVersion` of objects, such as `batch/v1` or `v1`. */
export function apiVersionOf(resource: Pick<Resource, "group" | "version">): string {
  return resource.group ? `${resource.group}/${resource.version}` : resource.version;
}

/** Returns the `apiVersion` and `kind` for the body of a write. */
export function typeMetaOf(resource: Resource): TypeMeta {
  return resource.subresource?.type ?? { apiVersion: apiVersionOf(resource), kind: resource.kind };
}

/** Returns the name in RBAC rules, such as `pods` or `pods/eviction`. */
export function rbacNameOf({ resource, subresource }: Resource): string {
  return subresource ? `${resource}/${subresource.name}` : resource;
}

/** Splits an `apiVersion`. */
export function groupVersionOf(apiVersion: string): { readonly group: string; readonly version: string } {
  const slash = apiVersion.indexOf("/");
  return { group: slash < 0 ? "" : apiVersion.slice(0, slash), version: apiVersion.slice(slash + 1) };
}
