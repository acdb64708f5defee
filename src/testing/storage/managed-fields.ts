// Keeps `metadata.managedFields` up to date, which records who owns each field for server-side apply.
//
// Suppose that Helm applies a Deployment with 2 replicas, and an autoscaler then updates that to 5. The autoscaler now
// owns `spec.replicas`, and Helm loses it. A manager's entry is removed once it owns nothing.
import { isDeepStrictEqual } from "node:util";
import type { Json } from "../../library/base/index.ts";
import { partsOf, pathOfPart } from "./field-schema.ts";
import type { ServedResource, StoredObject } from "./served-resource.ts";

/** A set of fields in the format FieldsV1. The key "." represents a list item itself. */
export type FieldTree = { readonly [key: string]: FieldTree };

export interface ManagedFieldsEntry {
  readonly manager: string;
  readonly operation: "Apply" | "Update";
  readonly apiVersion: string;
  readonly time: string;
  readonly fieldsType: "FieldsV1";
  readonly fieldsV1: FieldTree;
  readonly subresource?: string;
}

export interface ManagedWrite {
  fieldManager?: string;
  subresource?: string | undefined;
  /** The fields of a server-side apply. They replace those that the manager owned. */
  applied?: FieldTree;
  /** For an update: its manager does not own the fields that it changes. */
  isUnowned?: boolean;
}

/** Metadata fields that have no manager. */
const UNOWNED = new Set([
  "name",
  "namespace",
  "uid",
  "resourceVersion",
  "generation",
  "creationTimestamp",
  "managedFields",
]);

/** One shared instance, because every stored object has dozens of leaves. */
const LEAF: FieldTree = {};

export function isLeaf(tree: FieldTree): boolean {
  return tree === LEAF || Object.keys(tree).length === 0;
}

/**
 * Returns the fields that a write's manager owns, and everyone else's entries. A manager's applies and updates are
 * tracked separately.
 */
export function managersOf(
  object: StoredObject,
  write: ManagedWrite,
): { own: FieldTree; others: ManagedFieldsEntry[] } {
  const entries = (object.metadata.managedFields ?? []) as ManagedFieldsEntry[];
  const { manager, operation, subresource } = identityOf(write);
  const own = entries.find(
    (entry) => entry.manager === manager && entry.operation === operation && entry.subresource === subresource,
  );
  return { own: own?.fieldsV1 ?? {}, others: entries.filter((entry) => entry !== own) };
}

function identityOf(write: ManagedWrite): Pick<ManagedFieldsEntry, "manager" | "operation" | "subresource"> {
  const { fieldManager: manager = "unknown", applied, subresource } = write;
  return { manager, operation: applied ? "Apply" : "Update", ...(subresource && { subresource }) };
}

/** An apply can share or release a field without changing its value. */
export function changesOwnership(object: StoredObject, write: ManagedWrite): boolean {
  return write.applied !== undefined && !isDeepStrictEqual(write.applied, managersOf(object, write).own);
}

/** Records a write in the managedFields of `next`. Other managers lose the fields that it changed or removed. */
export function recordManager(
  resource: ServedResource,
  next: StoredObject,
  previous: StoredObject | undefined,
  write: ManagedWrite & { time: string },
): void {
  const { own, others } = managersOf(next, write);
  const lost = previous ? changedFields(resource, previous, next) : {};
  const entries: ManagedFieldsEntry[] = others.map((entry) => ({ ...entry, fieldsV1: without(entry.fieldsV1, lost) }));
  entries.push({
    ...identityOf(write),
    apiVersion: resource.apiVersion,
    time: write.time,
    fieldsType: "FieldsV1",
    fieldsV1:
      write.applied ?? united(without(own, lost), write.isUnowned ? {} : changedFields(resource, next, previous)),
  });
  next.metadata.managedFields = entries.filter(({ fieldsV1 }) => !isLeaf(fieldsV1));
  if (next.metadata.managedFields.length === 0) delete next.metadata.managedFields;
}

/** Returns the fields of `object` that are missing or different in `base`. */
export function changedFields({ kind }: ServedResource, object: Json, base: Json = {}): FieldTree {
  return difference(ownable(object), ownable(base), kind) ?? {};
}

function ownable(object: Json): Json {
  const metadata = Object.entries(object["metadata"] ?? {}).filter(([name]) => !UNOWNED.has(name));
  return { status: {}, ...object, metadata: Object.fromEntries(metadata) };
}

function difference(value: unknown, base: unknown, path: string): FieldTree | undefined {
  if (value === undefined || isDeepStrictEqual(value, base)) return undefined;
  const parts = partsOf(value, path);
  if (!parts) return LEAF;
  const before = partsOf(base, path);
  const tree: Record<string, FieldTree> = !before && path.endsWith("[]") ? { ".": LEAF } : {};
  for (const [key, part] of parts) {
    const below = difference(part, before?.get(key), pathOfPart(path, key));
    if (below) tree[key] = below;
  }
  return before && isLeaf(tree) ? undefined : tree;
}

export function united(a: FieldTree, b: FieldTree): FieldTree {
  const sum = { ...a };
  for (const [key, below] of Object.entries(b)) sum[key] = sum[key] ? united(sum[key], below) : below;
  return sum;
}

function without(tree: FieldTree, removed: FieldTree): FieldTree {
  const rest = { ...tree };
  for (const [key, below] of Object.entries(removed)) {
    const owned = rest[key];
    // Whoever owns an empty map keeps it when someone else adds to it.
    if (!owned || isLeaf(owned) !== isLeaf(below)) continue;
    rest[key] = without(owned, below);
    if (isLeaf(rest[key])) delete rest[key];
  }
  return rest;
}
