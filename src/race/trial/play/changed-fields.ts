// Works out which fields each write of a run has changed, from the versions that the mirror has kept.
import { isRecord, type Json, recordsIn } from "../../../library/base/index.ts";
import { type Mirror, withoutTimes } from "../cluster/mirror.ts";
import type { RunWrite } from "./recorder.ts";

/** The API server raises it for a change of another field. */
const GENERATION = "metadata.generation";
const FINALIZERS = "metadata.finalizers";

/** Returns the writes, and each change with its `fields`. A write that has changed nothing, or only times, has none. */
export function withChangedFields(writes: readonly RunWrite[], mirror: Mirror): readonly RunWrite[] {
  const known = new Set<string | undefined>();
  return writes.map((write) => {
    // A write that changes nothing returns the version of an earlier one.
    const isNew = !known.has(write.version);
    known.add(write.version);
    if (write.verb !== "changed") return write;
    const { versions = [], hadFinalizer, removedAt } = mirror.entries.get(write.uid) ?? {};
    // No version shows the write that removes the last finalizer, because the object goes with it.
    if (hadFinalizer && removedAt !== undefined && writes.findLast(({ uid }) => uid === write.uid) === write)
      return { ...write, fields: [FINALIZERS] };
    const index = versions.findIndex(({ metadata }) => metadata.resourceVersion === write.version);
    const before = versions[index - 1];
    const after = versions[index];
    return { ...write, fields: isNew && before && after ? changedFields(before, after) : [] };
  });
}

/** Whether a write has created or deleted an object, or has changed more than its times. */
export function hasEffect({ fields }: RunWrite): boolean {
  return fields === undefined || fields.length > 0;
}

/** Returns paths such as `spec.replicas` or `status.conditions[Ready]`. Any other list counts as one field. */
export function changedFields(before: Json, after: Json): readonly string[] {
  const older = JSON.parse(withoutTimes(before)) as unknown;
  const newer = JSON.parse(withoutTimes(after)) as unknown;
  return differencesAt([], older, newer).filter((field) => field !== GENERATION);
}

function differencesAt(path: readonly string[], before: unknown, after: unknown): readonly string[] {
  if (JSON.stringify(before) === JSON.stringify(after)) return [];
  const field = path.join(".");
  if (field === "status.conditions") return changedConditions(before, after);
  const older = before ?? {};
  const newer = after ?? {};
  if (!isRecord(older) || !isRecord(newer)) return [field];
  const keys = new Set([...Object.keys(older), ...Object.keys(newer)]);
  return [...keys].flatMap((key) => differencesAt([...path, key], older[key], newer[key]));
}

/** A condition that keeps its status has changed only in its reason or its message. */
function changedConditions(before: unknown, after: unknown): readonly string[] {
  const older = conditionsByType(before);
  const newer = conditionsByType(after);
  const types = [...new Set([...older.keys(), ...newer.keys()])];
  return types.flatMap((type) => {
    const path = [`status.conditions[${type}]`];
    const old = older.get(type);
    return old?.["status"] === newer.get(type)?.["status"] ? differencesAt(path, old, newer.get(type)) : path;
  });
}

function conditionsByType(conditions: unknown): ReadonlyMap<string, Json> {
  return new Map(recordsIn(conditions).map((condition) => [String(condition["type"]), condition]));
}
