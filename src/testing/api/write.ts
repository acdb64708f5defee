import type { Json } from "../../library/base/index.ts";
import { keyOf, type ObjectRef } from "../../library/kube/index.ts";
import { invalidValue, unsupported } from "../causes.ts";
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
import { fieldsOf } from "../resources/fields.ts";
import { changedFields, type FieldTree } from "../storage/managed-fields.ts";
import type { DeleteOptions } from "../storage/object-deleter.ts";
import type { WriteOptions } from "../storage/object-writer.ts";
import { NAMESPACES, type ServedResource, type StoredObject } from "../storage/served-resource.ts";
import { copyJson } from "../storage/values.ts";
import type { Codec } from "../wire/codec.ts";
import { deleteOptionsShape } from "../wire/shapes.ts";
import { applyTo, isApply, readApplied } from "./apply.ts";
import { checkMetadata, mediaTypeOf, readBody, readObject, withoutNulls } from "./body.ts";
import { applyPatchBody } from "./patch.ts";
import { selectionOf } from "./read-options.ts";
import type { Backend } from "./backend.ts";
import { type ResourceRequest, respond, type ServerResponse, streamPieces } from "./request.ts";

/** Handles POST, PUT and PATCH of one object. */
export function writeOne(backend: Backend, request: ResourceRequest, codec: Codec): ServerResponse {
  const { status, object } = write(backend, request);
  return respond(status, codec.contentType, codec.object(request.resource, object));
}

interface Written {
  readonly status: 200 | 201;
  readonly object: StoredObject;
}

function write(backend: Backend, request: ResourceRequest): Written {
  const { resource, ref, verb } = request;
  if (isApply(request)) return apply(backend, request);
  const options = optionsOf(request);
  if (verb === "create") return create(backend, request, readObject(request, resource), options);
  return { status: 200, object: backend.writer.update(resource, ref, changeOf(request, resource), options) };
}

function apply(backend: Backend, request: ResourceRequest): Written {
  const { resource, path, ref } = request;
  const wanted = readApplied(request, resource);
  const { name, namespace, uid } = wanted.metadata;
  checkIdentity(ref, name, namespace);
  const options = applyOptionsOf(request, wanted);
  const current = backend.store.table(resource).get(keyOf(ref));
  if (current) {
    const next = applyTo(resource, current, wanted, options);
    checkUid(resource, next, current);
    return { status: 200, object: backend.writer.update(resource, ref, () => next, options) };
  }
  if (path.subresource) throw notFound(resource, name);
  if (uid) throw conflict(resource, name, `uid mismatch: no object with UID ${uid} exists`);
  return create(backend, request, wanted, options);
}

function create(backend: Backend, { resource, path }: ResourceRequest, draft: Json, options: WriteOptions): Written {
  if (path.namespace !== undefined) requireNamespace(backend, resource, path.namespace, draft);
  return { status: 201, object: backend.writer.create(resource, path.namespace, draft, options) };
}

type Change = (current: StoredObject) => StoredObject;

/** Reads the body of an update or a patch as a change to an object of the type `resource`. */
export function changeOf(request: ResourceRequest, resource: ServedResource): Change {
  return request.verb === "update" ? replacement(request, resource) : patching(request, resource);
}

function replacement(request: ResourceRequest, resource: ServedResource): Change {
  const { ref } = request;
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
      throw invalid(resource, name, [invalidValue("metadata.resourceVersion", 0, "must be specified for an update")]);
    }
    return wanted;
  };
}

function patching(request: ResourceRequest, resource: ServedResource): Change {
  const body = readBody(request, undefined, () => "invalid JSON patch");
  return (current) => {
    const target = copyJson(current) as unknown as Json;
    const { apiVersion: _, kind: __, ...patched } = applyPatchBody(resource, mediaTypeOf(request), body, target);
    checkMetadata(patched);
    const next = { metadata: {}, ...patched } as unknown as StoredObject;
    checkIdentity(request.ref, next.metadata.name, next.metadata.namespace);
    checkUid(resource, next, current);
    return next;
  };
}

function checkUid(resource: ServedResource, { metadata }: StoredObject, current: StoredObject): void {
  if (metadata.uid === current.metadata.uid) return;
  throw invalid(resource, metadata.name, [invalidValue("metadata.uid", metadata.uid, "field is immutable")]);
}

export function checkIdentity(ref: ObjectRef, name: string, namespace: string | undefined): void {
  if (name !== ref.name) {
    throw badRequest(`the name of the object (${name}) does not match the name on the URL (${ref.name})`);
  }
  if (namespace && namespace !== ref.namespace) throw namespaceMismatch();
}

/** Handles DELETE of one object. Returns the object if finalizers or a grace period keep it, otherwise a Status. */
export function deleteOne({ deleter }: Backend, request: ResourceRequest, codec: Codec): ServerResponse {
  const { resource, ref } = request;
  const { object, gone } = deleter.delete(resource, ref, readDeleteOptions(request));
  if (!gone || resource.rules.returnsDeleted) return respond(200, codec.contentType, codec.object(resource, object));
  const { name, uid } = object.metadata;
  const details = { ...detailsOf(resource, name), uid };
  return respond(200, codec.contentType, codec.status({ metadata: {}, status: "Success", details }));
}

/** Deletes all objects that match the selectors and returns a list of them. */
export function deleteCollection(backend: Backend, request: ResourceRequest, codec: Codec): ServerResponse {
  const { resource, path } = request;
  const options = readDeleteOptions(request);
  const selection = selectionOf(resource, path.namespace, path.query);
  const { store, deleter } = backend;
  const resourceVersion = store.scale.text(store.revision);
  const items = store.read(resource, store.revision).filter((object) => selection.matches(object));
  for (const { metadata } of items) deleter.delete(resource, metadata, options);
  const body = streamPieces(codec.list(resource, { resourceVersion }, items), backend.noteActivity);
  return respond(200, codec.contentType, body);
}

export function optionsOf(request: ResourceRequest): WriteOptions {
  const { query, subresource } = request.path;
  const agent = (request.headers["user-agent"] ?? "unknown").split("/", 1)[0] || "unknown";
  return {
    dryRun: isDryRun(request),
    fieldManager: query.get("fieldManager") ?? agent,
    subresource: subresource === "status" || subresource === "scale" ? subresource : undefined,
  };
}

export function applyOptionsOf(
  request: ResourceRequest,
  wanted: StoredObject,
): WriteOptions & { applied: FieldTree; force: boolean } {
  const force = request.path.query.get("force") === "true";
  return { ...optionsOf(request), applied: changedFields(request.resource, wanted), force };
}

/** Throws 404 if the namespace does not exist and 403 if it is terminating. */
function requireNamespace({ store, resources }: Backend, resource: ServedResource, name: string, draft: Json): void {
  const namespace = store.require(resources.require(NAMESPACES), { name });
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
function readDeleteOptions(request: ResourceRequest): DeleteOptions {
  const { query } = request.path;
  const sent = readBody(request, deleteOptionsShape, (problem) => `invalid DeleteOptions: ${problem}`);
  const body = withoutNulls(fieldsOf(sent));
  const { dryRun, gracePeriodSeconds = query.get("gracePeriodSeconds") ?? undefined, preconditions } = body;
  const propagationPolicy = policyOf(body, query);
  return {
    ...(propagationPolicy !== undefined && { propagationPolicy }),
    ...(gracePeriodSeconds !== undefined && { gracePeriodSeconds: Number(gracePeriodSeconds) }),
    ...(preconditions !== undefined && { preconditions: preconditions as object }),
    dryRun: isDryRun(request, dryRun),
  };
}

/** `inBody` is the field dryRun of DeleteOptions. */
export function isDryRun({ path }: ResourceRequest, inBody?: unknown): boolean {
  return path.query.get("dryRun") === "All" || (Array.isArray(inBody) && inBody.includes("All"));
}

/** `orphanDependents` is the deprecated form of propagationPolicy. */
function policyOf(body: Json, query: URLSearchParams): DeleteOptions["propagationPolicy"] {
  const { propagationPolicy: policy = query.get("propagationPolicy") ?? undefined, orphanDependents } = body;
  if (policy === undefined) {
    if (typeof orphanDependents !== "boolean") return undefined;
    return orphanDependents ? "Orphan" : "Background";
  }
  if (typeof policy === "string" && POLICIES.has(policy)) return policy as "Background";
  const supported = '"Foreground", "Background", "Orphan", "nil"';
  throw invalidOptions("DeleteOptions", [unsupported("propagationPolicy", policy, supported)]);
}
