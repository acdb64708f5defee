import { isRecord, type Json, pluralize } from "../../library/base/index.ts";
import { required } from "../causes.ts";
import { badRequest, invalidOptions, StatusError, unsupportedMediaType } from "../errors.ts";
import { fromParts, partsOf, pathOfPart, TYPES_WITH_SCHEMA } from "../storage/field-schema.ts";
import {
  changedFields,
  type FieldTree,
  isLeaf,
  type ManagedFieldsEntry,
  type ManagedWrite,
  managersOf,
  united,
} from "../storage/managed-fields.ts";
import type { ServedResource, StoredObject } from "../storage/served-resource.ts";
import { copyJson } from "../storage/values.ts";
import { mediaTypeOf, readBody, typedObject } from "./body.ts";
import type { ResourceRequest } from "./request.ts";

export function isApply(request: ResourceRequest): boolean {
  return request.verb === "patch" && mediaTypeOf(request) === "application/apply-patch+yaml";
}

/**
 * Parses the object of a server-side apply, which must be JSON, and removes what this endpoint cannot change. `type` differs from
 * that of the request for a subresource with a kind of its own.
 */
export function readApplied(request: ResourceRequest, type: ServedResource): StoredObject {
  const { resource, path } = request;
  if (!TYPES_WITH_SCHEMA.includes(resource.id)) {
    throw unsupportedMediaType(
      `the embedded API server cannot apply ${resource.id}, because it does not know the keys of their lists: ` +
        `use a merge patch, or test on a real API server. It can apply ${TYPES_WITH_SCHEMA.join(", ")}`,
    );
  }
  if (!path.query.get("fieldManager")) {
    throw invalidOptions("PatchOptions", [required("fieldManager", "is required for apply patch")]);
  }
  const body = readBody(request, undefined, (problem) => `the embedded API server applies only JSON: ${problem}`);
  if (!isRecord(body) || !body["apiVersion"] || !body["kind"])
    throw badRequest("an apply requires apiVersion and kind");
  const fields: Json = { metadata: {}, ...typedObject(body, type) };
  if (resource.status) delete fields[path.subresource === "status" ? "spec" : "status"];
  const object = fields as StoredObject;
  if (object.metadata.managedFields) throw badRequest("metadata.managedFields must be nil");
  return object;
}

/**
 * Merges `wanted` into a copy of `current`, and removes the fields that only this manager owned and that it no longer sets. Without
 * `force`, throws 409 if a field of another manager would change.
 */
export function applyTo(
  resource: ServedResource,
  current: StoredObject,
  wanted: StoredObject,
  write: ManagedWrite & { applied: FieldTree; force: boolean },
): StoredObject {
  const { own, others } = managersOf(current, write);
  if (!write.force) requireNoConflict(changedFields(resource, wanted, current), others);
  const kept = others.reduce((sum, { fieldsV1 }) => united(sum, fieldsV1), write.applied);
  return pruned(merged(copyJson(current), wanted, resource.kind), own, kept, resource.kind) as StoredObject;
}

function merged(current: unknown, wanted: unknown, path: string): unknown {
  const [before, parts] = [partsOf(current, path), partsOf(wanted, path)];
  if (!before || !parts) return wanted;
  const result = new Map<string, unknown>();
  for (const key of mergedOrder([...before.keys()], [...parts.keys()])) {
    const old = before.get(key);
    result.set(key, parts.has(key) ? merged(old, parts.get(key), pathOfPart(path, key)) : old);
  }
  return fromParts(result, wanted);
}

/** Keeps the existing order, but moves an applied item back until those that are applied before it have appeared. */
function mergedOrder(existing: readonly string[], applied: readonly string[]): string[] {
  const waiting = [...applied];
  const placed = existing.flatMap((key) => {
    if (!applied.includes(key)) return [key];
    const next = waiting.findIndex((candidate) => existing.includes(candidate));
    return waiting[next] === key ? waiting.splice(0, next + 1) : [];
  });
  return [...placed, ...waiting];
}

/** Removes the fields in `owned` that are not in `kept`. Returns undefined if nothing is left. */
function pruned(value: unknown, owned: FieldTree, kept: FieldTree | undefined, path: string): unknown {
  // A list item is removed with its defaults, and with the fields that updates have set in it.
  if (owned["."] && !kept?.["."]) return undefined;
  const parts = partsOf(value, path);
  if (!parts) return kept && value;
  for (const [key, below] of Object.entries(owned)) {
    const rest = pruned(parts.get(key), below, kept?.[key], pathOfPart(path, key));
    if (rest === undefined) parts.delete(key);
    else parts.set(key, rest);
  }
  return kept || parts.size > 0 ? fromParts(parts, value) : undefined;
}

function requireNoConflict(changed: FieldTree, others: readonly ManagedFieldsEntry[]): void {
  const causes = others.flatMap(({ manager, subresource, operation, apiVersion, fieldsV1 }) => {
    const through = subresource ? ` with subresource "${subresource}"` : "";
    const message = `conflict with "${manager}"${through}${operation === "Update" ? ` using ${apiVersion}` : ""}`;
    return sharedFields(changed, fieldsV1).map((field) => ({ reason: "FieldManagerConflict", message, field }));
  });
  if (causes.length === 0) return;
  const list = causes.map(({ message, field }) => `${message}: ${field}`).join("\n");
  throw new StatusError(409, "Conflict", `Apply failed with ${pluralize(causes.length, "conflict")}: ${list}`, {
    causes,
  });
}

/** Returns paths such as `.spec.containers[name="main"].image`. */
function sharedFields(a: FieldTree, b: FieldTree): string[] {
  return Object.entries(a).flatMap(([key, below]) => {
    const other = b[key];
    if (!other || key === ".") return [];
    const tails = isLeaf(below) && isLeaf(other) ? [""] : sharedFields(below, other);
    return tails.map((tail) => stepOf(key) + tail);
  });
}

function stepOf(key: string): string {
  if (!key.startsWith("k:")) return `.${key.slice(2)}`;
  const pairs = Object.entries(JSON.parse(key.slice(2)) as Json);
  return `[${pairs.map(([name, value]) => `${name}=${JSON.stringify(value)}`).join(",")}]`;
}
