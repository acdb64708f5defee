// Reads names and fields from the manifests of --install, which are not validated, so any field may be missing.
import { type Json, oneLine, StalewatchError } from "../../../runtime/base/index.ts";
import { fieldsAt } from "../../trial/index.ts";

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

export function wordsAt(object: Json, field: string): readonly string[] {
  return [object[field] ?? []].flat().map(String);
}

export function badInstallation(message: string, remedy: string): StalewatchError {
  return new StalewatchError("RACE_INSTALL", oneLine(message), remedy);
}
