import { applyPatch, type Operation, Pointer } from "rfc6902";
import { isRecord, type Json } from "../../library/base/index.ts";
import { badRequest, StatusError, unknownFormat } from "../errors.ts";
import type { ServedResource } from "../storage/served-resource.ts";
import { mergePatch } from "../storage/values.ts";

const MERGE = "application/merge-patch+json";
const JSON_PATCH = "application/json-patch+json";
const STRATEGIC = "application/strategic-merge-patch+json";

/**
 * Applies a merge, JSON or strategic merge patch to `target`, which it may change. Throws 415 for other types,
 * 400 for an invalid body, and 422 for operations that fail.
 */
export function applyPatchBody(resource: ServedResource, contentType: string, body: unknown, target: Json): Json {
  switch (contentType) {
    case MERGE:
      return mergePatch(target, asObject(body));
    case JSON_PATCH:
      return applyOperations(target, body);
    case STRATEGIC:
      if (!resource.custom) return strategicMerge(target, asObject(body));
      throw unknownFormat(`${JSON_PATCH}, ${MERGE}`);
    default:
      throw new StatusError(415, "UnsupportedMediaType", "415: Unsupported Media Type", {});
  }
}

function applyOperations(target: Json, body: unknown): Json {
  if (!Array.isArray(body) || !body.every(isOperation)) {
    throw badRequest("error decoding patch: json: cannot unmarshal the patch into a list of operations");
  }
  for (const operation of body) {
    if (!succeeds(target, operation)) {
      throw new StatusError(422, "Invalid", "the server rejected our request due to an error in our request", {});
    }
  }
  return target;
}

function isOperation(value: unknown): value is Operation {
  const { op, path, from = "" } = Object(value) as Json;
  return typeof op === "string" && typeof path === "string" && typeof from === "string";
}

function succeeds(target: Json, operation: Operation): boolean {
  try {
    return applyPatch(target, [lenient(target, operation)]).every((error) => error === null);
  } catch {
    return false; // The path is not a JSON pointer.
  }
}

/** kube-apiserver accepts `replace` for a missing member of a map. */
function lenient(target: Json, operation: Operation): Operation {
  if (operation.op !== "replace") return operation;
  const { parent, value } = Pointer.fromJSON(operation.path).evaluate(target);
  return isRecord(parent) && value === undefined ? { ...operation, op: "add" } : operation;
}

function asObject(value: unknown): Json {
  if (isRecord(value)) return value;
  throw badRequest("json: cannot unmarshal the patch into an object");
}

/** Lists that are merged by item, with the field that identifies an item. All other lists are replaced. */
const MERGE_KEYS: Readonly<Record<string, string>> = {
  conditions: "type",
  containers: "name",
  initContainers: "name",
  ephemeralContainers: "name",
  env: "name",
  imagePullSecrets: "name",
  ownerReferences: "uid",
  ports: "containerPort",
  resourceClaims: "name",
  schedulingGates: "name",
  volumeDevices: "devicePath",
  volumeMounts: "mountPath",
  volumes: "name",
};

/**
 * Applies a strategic merge patch
 * (https://github.com/kubernetes/community/blob/main/contributors/devel/sig-api-machinery/strategic-merge-patch.md). Ignores
 * `$setElementOrder`, which affects only the order of items.
 */
function strategicMerge(target: Json, patch: Json): Json {
  if (patch["$patch"] === "replace") return withoutDirectives(patch);
  const merged = retained(target, patch["$retainKeys"]);
  for (const [key, value] of Object.entries(patch)) {
    if (key.startsWith("$deleteFromPrimitiveList/")) removeFrom(merged, key.slice(key.indexOf("/") + 1), value);
    else if (!key.startsWith("$")) mergeField(merged, key, value);
  }
  return merged;
}

function mergeField(merged: Json, key: string, value: unknown): void {
  const old = merged[key];
  if (value === null) delete merged[key];
  else if (Array.isArray(value)) merged[key] = mergeList(key, Array.isArray(old) ? old : [], value);
  else if (!isRecord(value)) merged[key] = value;
  else if (value["$patch"] === "delete") delete merged[key];
  else merged[key] = strategicMerge(isRecord(old) ? old : {}, value);
}

function mergeList(field: string, old: readonly unknown[], patch: readonly unknown[]): unknown[] {
  if (field === "finalizers") return [...new Set([...old, ...patch])];
  const mergeKey = MERGE_KEYS[field];
  const items = patch.filter(isRecord);
  if (!mergeKey || items.length < patch.length) return [...patch];
  if (items.some((item) => item["$patch"] === "replace")) {
    return items.filter((item) => item["$patch"] === undefined);
  }
  const merged = old.filter(isRecord);
  for (const item of items) {
    const at = merged.findIndex((candidate) => candidate[mergeKey] === item[mergeKey]);
    if (item["$patch"] === "delete") {
      if (at >= 0) merged.splice(at, 1);
    } else if (at >= 0) merged[at] = strategicMerge(merged[at] as Json, item);
    else merged.push(strategicMerge({}, item));
  }
  return merged;
}

function retained(target: Json, keys: unknown): Json {
  if (!Array.isArray(keys)) return { ...target };
  return Object.fromEntries(Object.entries(target).filter(([key]) => keys.includes(key)));
}

function removeFrom(merged: Json, field: string, values: unknown): void {
  const old = merged[field];
  if (Array.isArray(old) && Array.isArray(values)) merged[field] = old.filter((value) => !values.includes(value));
}

function withoutDirectives(patch: Json): Json {
  return Object.fromEntries(Object.entries(patch).filter(([key]) => !key.startsWith("$")));
}
