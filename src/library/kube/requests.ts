import { type ExchangeRequest, isRecord, StalewatchError } from "../base/index.ts";
import type { DeleteOptions, Live, Patch } from "./api.ts";
import type { Subject } from "./errors.ts";
import { type DeepReadonly, keyOf, type KubeObject, type ObjectRef } from "./objects.ts";
import { apiVersionOf, type Resource, resourceName, typeMetaOf } from "./resource.ts";
import { PROTOBUF } from "./wire/protobuf-envelope.ts";

/** A request to the API server, without the headers that are the same for all. */
export interface ApiRequest extends Pick<ExchangeRequest, "method" | "path" | "pool"> {
  readonly subject: Subject;
  readonly accept: string;
  /** The ETag of an earlier response. The status 304 then counts as a success. */
  readonly ifNoneMatch?: string | undefined;
  readonly body?: string;
  readonly contentType?: string;
  readonly connection?: string | undefined;
  readonly idleTimeoutMs: number;
  readonly readIntervalMs?: number | undefined;
  /** The request fails if the API server asks for a longer delay with Retry-After. Defaults to a minute. */
  readonly maxRetryDelayMs?: number;
  /** Returns true for an error that is not retried. */
  readonly isFinal?: ((error: unknown) => boolean) | undefined;
  /** A second execution has no further effect, so the request may be retried after a 5xx response. */
  readonly isIdempotent: boolean;
  readonly signal?: AbortSignal | undefined;
  readonly beforeSend?: (() => void) | undefined;
}

const REQUEST_IDLE_TIMEOUT_MS = 60_000;

/** Returns a request that sends and accepts JSON. Callers replace what differs. */
export function jsonRequest(method: ApiRequest["method"], path: string, subject: Subject, body?: unknown): ApiRequest {
  return {
    method,
    path,
    subject,
    accept: "application/json",
    pool: "requests",
    idleTimeoutMs: REQUEST_IDLE_TIMEOUT_MS,
    isIdempotent: method !== "POST",
    ...(body === undefined ? {} : { body: JSON.stringify(body), contentType: "application/json" }),
  };
}

/** Describes a request about a resource type, or about one of its objects, for error messages. */
export function subjectOf(
  verb: string,
  resource: Resource,
  { namespace, name }: { namespace?: string | undefined; name?: string | undefined },
): Subject {
  const object = name ? ` ${keyOf({ namespace, name })}` : "";
  const part = resource.subresource ? `/${resource.subresource.name}` : "";
  return { verb, name: `${resourceName(resource)}${part}${object}`, resource, namespace };
}

/**
 * Types that change often and have large metadata. Add one only with a case in test/real/version-tables.test.ts: each type has its own code
 * for tables, and that of ReplicationControllers panics at a bookmark in Kubernetes 1.29. The columns of a custom type can hold its spec.
 */
const TABLE_TYPES: ReadonlySet<string> = new Set([
  "pods.v1",
  "nodes.v1",
  "jobs.v1.batch",
  "deployments.v1.apps",
  "replicasets.v1.apps",
]);

/** A table without its objects is the smallest event that has a resourceVersion. But each watch starts with 3 KiB about the columns. */
export function watchesTables(resource: Resource): boolean {
  return resource.versionsOnly === true && TABLE_TYPES.has(resourceName(resource));
}

/** Asks for protobuf if the shape allows to decode it. API servers without protobuf respond with JSON. */
export function acceptFor(resource: Resource, verb: "list" | "watch"): string {
  if (resource.metadataOnly) {
    const as = verb === "watch" ? "PartialObjectMetadata" : "PartialObjectMetadataList";
    const form = `as=${as};g=meta.k8s.io;v=v1`;
    const table = verb === "watch" && watchesTables(resource) ? "application/json;as=Table;g=meta.k8s.io;v=v1, " : "";
    return `${table}${PROTOBUF};${form}${verb === "watch" ? ";stream=watch" : ""}, application/json;${form}, application/json`;
  }
  if (!resource.protobuf || !resource.shape) return "application/json";
  return `${PROTOBUF}${verb === "watch" ? ";stream=watch" : ""}, application/json`;
}

type Collection = Pick<Resource, "group" | "version" | "resource"> & Partial<Pick<Resource, "namespaced">>;

/** `/apis/batch/v1/namespaces/shop/jobs`, or `/apis/batch/v1/jobs` for all namespaces. */
export function collectionPath(resource: Collection, namespace?: string): string {
  const root = `${resource.group ? "/apis" : "/api"}/${apiVersionOf(resource)}`;
  const within = resource.namespaced && namespace ? `/namespaces/${pathSegment(namespace)}` : "";
  return `${root}${within}/${resource.resource}`;
}

/** Throws `NAMESPACE_MISSING` or `NAME_UNUSABLE`. */
export function objectPath(
  resource: Resource,
  ref: ObjectRef,
  subresource: string | undefined = resource.subresource?.name,
): string {
  requireNamespace(resource, ref.namespace);
  const tail = subresource ? `/${subresource}` : "";
  return `${collectionPath(resource, ref.namespace)}/${pathSegment(ref.name)}${tail}`;
}

export function requireNamespace(resource: Resource, namespace: string | undefined): void {
  if (!resource.namespaced || namespace) return;
  throw new StalewatchError("NAMESPACE_MISSING", `${resourceName(resource)} are namespaced`, "set a namespace");
}

export function withQuery(
  path: string,
  query: Readonly<Record<string, string | number | boolean | undefined>>,
): string {
  const pairs = Object.entries(query).flatMap(([key, value]) =>
    value === undefined ? [] : [`${key}=${encodeURIComponent(value)}`],
  );
  return pairs.length > 0 ? `${path}?${pairs.join("&")}` : path;
}

/** Rejects "." and "..", which would lead to another path. No object can have these names. */
function pathSegment(name: string): string {
  if (name === "" || name === "." || name === "..") {
    throw new StalewatchError("NAME_UNUSABLE", `"${name}" is not a valid object name`);
  }
  return encodeURIComponent(name);
}

const PATCH_TYPES: Readonly<Record<Patch["type"], string>> = {
  merge: "application/merge-patch+json",
  apply: "application/apply-patch+yaml",
  json: "application/json-patch+json",
  strategic: "application/strategic-merge-patch+json",
};

export interface PatchBody extends Pick<ApiRequest, "isIdempotent"> {
  readonly body: unknown;
  readonly contentType: string;
}

/** Adds the type and name that a server-side apply requires. */
export function identified(patch: Patch, resource: Resource, { name }: ObjectRef): Patch {
  if (patch.type !== "apply") return patch;
  const { metadata } = patch.body as { metadata?: object };
  const type = typeMetaOf(resource);
  return { ...patch, body: { ...type, ...patch.body, metadata: { name, ...metadata } } };
}

/** Makes the API server reject the patch with a conflict if the object is not at `resourceVersion`. */
export function patchBody(patch: Patch, resourceVersion: string | undefined): PatchBody {
  const contentType = PATCH_TYPES[patch.type];
  if (resourceVersion === undefined) {
    // JSON and strategic patches may append to a list each time.
    return { body: patch.body, contentType, isIdempotent: patch.type === "merge" || patch.type === "apply" };
  }
  if (patch.type === "json") {
    // A failed "test" operation would be reported as invalid, not as a conflict.
    const check = { op: "replace", path: "/metadata/resourceVersion", value: resourceVersion };
    return { body: [check, ...patch.body], contentType, isIdempotent: true };
  }
  const { metadata } = patch.body as { metadata?: unknown };
  if (metadata !== undefined && !isRecord(metadata)) {
    throw new StalewatchError("BAD_PATCH", "invalid patch: metadata must be an object");
  }
  return { body: { ...patch.body, metadata: { ...metadata, resourceVersion } }, contentType, isIdempotent: true };
}

const ORPHANING_TYPES: ReadonlySet<string> = new Set(["batch/jobs", "/replicationcontrollers"]);

export function deleteBody({ group, resource }: Resource, options: DeleteOptions): object {
  const { uid, resourceVersion, gracePeriodSeconds, dryRun } = options;
  // Without a policy, the API server leaves their pods running. Other types get none, because it would override an `orphan` finalizer.
  const { propagationPolicy = ORPHANING_TYPES.has(`${group}/${resource}`) ? "Background" : undefined } = options;
  return {
    apiVersion: "v1",
    kind: "DeleteOptions",
    preconditions: uid || resourceVersion ? { uid, resourceVersion } : undefined,
    propagationPolicy,
    gracePeriodSeconds,
    dryRun: dryRun ? ["All"] : undefined,
  };
}

/** For some resource types, such as pods, the response to a delete contains the object even if it no longer exists. */
export function isGone({ metadata }: DeepReadonly<KubeObject>): boolean {
  if (metadata.finalizers && metadata.finalizers.length > 0) return false;
  return metadata.deletionTimestamp === undefined || metadata.deletionGracePeriodSeconds === 0;
}

/** Objects from live reads and writes. Copies of them are not included, because they may lack fields. */
const liveObjects = new WeakSet<KubeObject>();

export function markLive<T extends KubeObject>(object: T): Live<T> {
  liveObjects.add(object);
  return object as Live<T>;
}

/** Throws `NOT_LIVE`. */
export function requireLive(resource: Resource, object: KubeObject): void {
  if (liveObjects.has(object)) return;
  throw new StalewatchError(
    "NOT_LIVE",
    `cannot update ${resourceName(resource)} with an object from a cache or a copy, because fields may be missing`,
    "patch the object, or read it from the API server and modify the returned object in place",
  );
}
