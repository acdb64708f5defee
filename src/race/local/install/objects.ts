// Reads names and fields from the manifests of --install, which are not validated, so any field may be missing.
import { isRecord, type Json, oneLine, recordsIn, StalewatchError } from "../../../library/base/index.ts";
import { type DirectAccess, fieldsAt } from "../../trial/index.ts";

export function readName(object: Json): string {
  const metadata = fieldsAt(object, "metadata");
  return textAt(metadata, "name") || textAt(metadata, "generateName");
}

export function namespaceOf(object: Json, fallback: string): string {
  return textAt(fieldsAt(object, "metadata"), "namespace") || fallback;
}

/** Returns a string or number field as a string, and "" for anything else. */
export function textAt(object: Json, field: string): string {
  const value = object[field];
  return typeof value === "string" || typeof value === "number" ? String(value) : "";
}

export function valueAt(object: Json, ...path: readonly string[]): unknown {
  return path.reduce<unknown>((value, field) => (isRecord(value) ? value[field] : undefined), object);
}

/** Returns a volume and what it projects. Each may have a field such as `secret` or `configMap`. */
export function volumeSources(volume: Json): readonly Json[] {
  return [volume, ...recordsIn(valueAt(volume, "projected", "sources"))];
}

/** Returns the objects of a kind that exist now. The items of a list lack their `kind`, so it is added. */
export function liveObjects(mirror: DirectAccess["mirror"], kind: string): readonly Json[] {
  const entries = [...mirror.entries.values()].filter(({ type }) => type.kind === kind);
  return entries.filter(({ removedAt }) => removedAt === undefined).map(({ object }) => ({ ...object, kind }));
}

export function wordsAt(object: Json, field: string): readonly string[] {
  return [object[field] ?? []].flat().map(String);
}

export function badInstallation(message: string, remedy: string): StalewatchError {
  return new StalewatchError("RACE_INSTALL", oneLine(message), remedy);
}
