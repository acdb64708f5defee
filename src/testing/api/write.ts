import { keyOf, type ObjectRef } from "../../runtime/kube/index.ts";
import {
  badRequest,
  conflict,
  detailsOf,
  invalid,
  invalidOptions,
  namespaceMismatch,
  notFound,
  StatusError,
} from "../errors.ts";
import { changedFields, type FieldTree } from "../storage/managed-fields.ts";
import type { DeleteOptions } from "../storage/object-deleter.ts";
import type { WriteOptions } from "../storage/object-writer.ts";
import { NAMESPACES, type ServedResource, type StoredObject } from "../storage/served-resource.ts";
import { copyJson } from "../storage/values.ts";
import { negotiate } from "../wire/negotiate.ts";
import { deleteOptionsShape } from "../wire/shapes.ts";
import { APPLY, applyTo, readApplied } from "./apply.ts";
import { checkMetadata, mediaTypeOf, readBody, readObject } from "./body.ts";
import { applyPatchBody } from "./patch.ts";
import { selectionOf } from "./read-options.ts";
import type { Backend } from "./backend.ts";
import { type ApiPath, streamPieces, type ServerRequest, type ServerResponse, type Target } from "./request.ts";

/** Handles POST, PUT and PATCH of one object. */
export function writeOne(backend: Backend, request: ServerRequest, target: Target): ServerResponse {
  const { resource } = target;
  const codec = negotiate(request.headers["accept"], resource, backend.clock);
  const { status, object } = write(backend, request, target);
  const headers = { "content-type": codec.contentType };
  return { status, headers, body: codec.object(resource, object) };
}

interface Written {
  readonly status: 200 | 201;
  readonly object: StoredObject;
}

function write(backend: Backend, request: ServerRequest, target: Target): Written {
  if (target.verb === "create") return { status: 201, object: create(backend, request, target) };
  if (target.verb === "patch" && mediaTypeOf(request) === APPLY) return apply(backend, request, target);
  return { status: 200, object: change(backend, request, target) };
}

function apply(backend: Backend, request: ServerRequest, target: Target): Written {
  const { resource, path } = target;
  const ref = refOf(path);
  const wanted = readApplied(request, target);
  const { name, namespace, uid } = wanted.metadata;
  checkIdentity(ref, name, namespace);
  const options = applyOptionsOf(request, target, wanted);
  const current = backend.store.table(resource).get(keyOf(ref));
  if (current) {
    const next = applyTo(resource, current, wanted, options);
    checkUid(resource, next, current);
    return { status: 200, object: backend.writer.update(resource, ref, () => next, options) };
  }
  if (path.subresource) throw notFound(resource, name);
  if (uid) throw conflict(resource, name, `uid mismatch: no object with UID ${uid} exists`);
  if (path.namespace !== undefined) requireNamespace(backend, resource, path.namespace, wanted);
  return { status: 201, object: backend.writer.create(resource, path.namespace, wanted, options) };
}

function create(backend: Backend, request: ServerRequest, { resource, path }: Target): StoredObject {
  const draft = readObject(request, resource);
  if (path.namespace !== undefined) requireNamespace(backend, resource, path.namespace, draft);
  return backend.writer.create(resource, path.namespace, draft, optionsOf(request, path));
}

function change({ writer }: Backend, request: ServerRequest, { resource, path, verb }: Target): StoredObject {
  const ref = refOf(path);
  const make = verb === "update" ? replacement(request, resource, ref) : patching(request, resource, ref);
  return writer.update(resource, ref, make, optionsOf(request, path));
}

type Change = (current: StoredObject) => StoredObject;

export function replacement(request: ServerRequest, resource: ServedResource, ref: ObjectRef): Change {
  const wanted = readObject(request, resource) as unknown as StoredObject;
  const { name, namespace, uid, resourceVersion } = wanted.metadata ?? {};
  if (!name) {
    throw badRequest(`the name of the object (${ref.name} based on URL) was undeterminable: name must be provided`);
  }
  checkIdentity(ref, name, namespace);
  return (current) => {
    if (uid && uid !== current.metadata.uid) {
      const { uid: recorded } = current.metadata;
      const why = `Precondition failed: UID in precondition: ${uid}, UID in object meta: ${recorded}`;
      throw conflict(resource, name, `StorageError: invalid object, Code: 4, AdditionalErrorMsg: ${why}`);
    }
    if (!resourceVersion && resource.rules.conditionalUpdate) {
      const message = "Invalid value: 0: must be specified for an update";
      throw invalid(resource, name, [{ reason: "FieldValueInvalid", message, field: "metadata.resourceVersion" }]);
    }
    return wanted;
  };
}

export function patching(request: ServerRequest, resource: ServedResource, ref: ObjectRef): Change {
  const body = readBody(request, undefined, () => "invalid JSON patch");
  return (current) => {
    const target = copyJson(current) as unknown as Record<string, unknown>;
    const { apiVersion: _, kind: __, ...patched } = applyPatchBody(resource, mediaTypeOf(request), body, target);
    checkMetadata(patched);
    const next = { metadata: {}, ...patched } as unknown as StoredObject;
    checkIdentity(ref, next.metadata.name, next.metadata.namespace);
    checkUid(resource, next, current);
    return next;
  };
}

function checkUid(resource: ServedResource, { metadata }: StoredObject, current: StoredObject): void {
  if (metadata.uid === current.metadata.uid) return;
  const message = `Invalid value: ${JSON.stringify(metadata.uid)}: field is immutable`;
  throw invalid(resource, metadata.name, [{ reason: "FieldValueInvalid", message, field: "metadata.uid" }]);
}

export function checkIdentity(ref: ObjectRef, name: string, namespace: string | undefined): void {
  if (name !== ref.name) {
    throw badRequest(`the name of the object (${name}) does not match the name on the URL (${ref.name})`);
  }
  if (namespace && namespace !== ref.namespace) throw namespaceMismatch();
}

/** Handles DELETE of one object. Returns the object if finalizers or a grace period keep it, otherwise a Status. */
export function deleteOne(backend: Backend, request: ServerRequest, { resource, path }: Target): ServerResponse {
  const codec = negotiate(request.headers["accept"], resource, backend.clock);
  const options = readDeleteOptions(request, path);
  const { object, gone } = backend.deleter.delete(resource, refOf(path), options);
  const headers = { "content-type": codec.contentType };
  if (!gone || resource.rules.returnsDeleted) {
    return { status: 200, headers, body: codec.object(resource, object) };
  }
  const { name, uid } = object.metadata;
  const details = { ...detailsOf(resource, name), uid };
  return { status: 200, headers, body: codec.status({ metadata: {}, status: "Success", details }) };
}

/** Deletes all objects that match the selectors and returns a list of them. */
export function deleteCollection(backend: Backend, request: ServerRequest, { resource, path }: Target): ServerResponse {
  const codec = negotiate(request.headers["accept"], resource, backend.clock);
  const options = readDeleteOptions(request, path);
  const selection = selectionOf(resource, path.namespace, path.query);
  const { store, deleter } = backend;
  const resourceVersion = store.scale.text(store.revision);
  const items = store
    .table(resource)
    .sorted()
    .filter((object) => selection.matches(object));
  for (const { metadata } of items) deleter.delete(resource, metadata, options);
  return {
    status: 200,
    headers: { "content-type": codec.contentType },
    body: streamPieces(codec.list(resource, { resourceVersion }, items), () => backend.noteActivity()),
  };
}

export function refOf({ namespace, name = "" }: ApiPath): ObjectRef {
  return namespace === undefined ? { name } : { namespace, name };
}

export function optionsOf(request: ServerRequest, { query, subresource }: ApiPath): WriteOptions {
  const agent = (request.headers["user-agent"] ?? "unknown").split("/", 1)[0] || "unknown";
  return {
    dryRun: isDryRun(query),
    fieldManager: query.get("fieldManager") ?? agent,
    subresource: subresource === "status" || subresource === "scale" ? subresource : undefined,
  };
}

export function applyOptionsOf(
  request: ServerRequest,
  { resource, path }: Target,
  wanted: StoredObject,
): WriteOptions & { applied: FieldTree; force: boolean } {
  const force = path.query.get("force") === "true";
  return { ...optionsOf(request, path), applied: changedFields(resource, wanted), force };
}

/** Throws 404 if the namespace does not exist and 403 if it is terminating. */
function requireNamespace(
  { store, resources }: Backend,
  resource: ServedResource,
  name: string,
  draft: Record<string, unknown>,
): void {
  const namespaces = resources.require(NAMESPACES);
  const namespace = store.table(namespaces).get(name);
  if (!namespace) throw notFound(namespaces, name);
  if (!namespace.metadata.deletionTimestamp) return;
  const own = (draft["metadata"] as { name?: string } | undefined)?.name ?? "";
  const why = `unable to create new content in namespace ${name} because it is being terminated`;
  throw new StatusError(403, "Forbidden", `${resource.id} "${own}" is forbidden: ${why}`, {
    ...detailsOf(resource, own),
    causes: [
      { reason: "NamespaceTerminating", message: `namespace ${name} is being terminated`, field: "metadata.namespace" },
    ],
  });
}

const POLICIES = new Set(["Background", "Foreground", "Orphan"]);

/** Reads DeleteOptions from the body or the query. Throws 400 or 422 if they are invalid. */
function readDeleteOptions(request: ServerRequest, { query }: ApiPath): DeleteOptions {
  const body = withoutNulls(readBody(request, deleteOptionsShape, (problem) => `invalid DeleteOptions: ${problem}`));
  const { dryRun, gracePeriodSeconds = query.get("gracePeriodSeconds") ?? undefined, preconditions } = body;
  const propagationPolicy = policyOf(body, query);
  return {
    ...(propagationPolicy !== undefined && { propagationPolicy }),
    ...(gracePeriodSeconds !== undefined && { gracePeriodSeconds: Number(gracePeriodSeconds) }),
    ...(preconditions !== undefined && { preconditions: preconditions as object }),
    dryRun: isDryRun(query) || (Array.isArray(dryRun) && dryRun.includes("All")),
  };
}

function withoutNulls(body: unknown): Record<string, unknown> {
  return Object.fromEntries(Object.entries(body ?? {}).filter(([, value]) => value !== null));
}

function isDryRun(query: URLSearchParams): boolean {
  return query.get("dryRun") === "All";
}

/** `orphanDependents` is the deprecated form of propagationPolicy. */
function policyOf(body: Record<string, unknown>, query: URLSearchParams): DeleteOptions["propagationPolicy"] {
  const { propagationPolicy: policy = query.get("propagationPolicy") ?? undefined, orphanDependents } = body;
  if (policy === undefined) {
    if (typeof orphanDependents !== "boolean") return undefined;
    return orphanDependents ? "Orphan" : "Background";
  }
  if (typeof policy === "string" && POLICIES.has(policy)) return policy as "Background";
  const supported = 'supported values: "Foreground", "Background", "Orphan", "nil"';
  const message = `Unsupported value: ${JSON.stringify(policy)}: ${supported}`;
  throw invalidOptions("DeleteOptions", [{ reason: "FieldValueNotSupported", message, field: "propagationPolicy" }]);
}
