// Finds status fields that mirror a spec field of the same name, such as `spec.version` and `status.version`.
//
// For a type without `observedGeneration`, such a copy may be the only sign that a change was handled. We only record
// which fields match, never their values. rules/outdated-copy.ts decides what a mismatch means.
import { isRecord, type Json } from "../../library/base/index.ts";
import { mapIn, MAX_NAME_LENGTH } from "./conditions.ts";
import type { CopiedFields } from "./digest.ts";

/** The most fields to compare per object. Their names are kept in its digest. */
const MAX_FIELDS = 4;
/** How many levels of a map are compared. Deeper maps count as equal. */
const MAX_DEPTH = 3;

/** Finds the fields in which the status repeats the spec, or fails to. Ignores numbers and booleans, which differ for other reasons. */
export function copiesIn(json: Json): CopiedFields | undefined {
  const spec = mapIn(json, "spec");
  const status = mapIn(json, "status");
  const isCopy = (key: string): boolean =>
    key.length <= MAX_NAME_LENGTH && [spec[key], status[key]].every((one) => isRecord(one) || typeof one === "string");
  const fields = Object.keys(status).filter(isCopy).slice(0, MAX_FIELDS);
  if (fields.length === 0) return undefined;
  const equal = fields.filter((key) => repeats(status[key], spec[key], MAX_DEPTH));
  const differing = fields.filter((key) => !equal.includes(key));
  return { ...(equal.length > 0 && { equal }), ...(differing.length > 0 && { differing }) };
}

/** Whether the status value mirrors the spec value. It may add fields, or refine a version from `1.2` to `1.2.7`. */
function repeats(copy: unknown, original: unknown, depth: number): boolean {
  if (typeof original === "string")
    return typeof copy === "string" && (copy === original || extendsText(copy, original));
  if (!isRecord(original) || depth === 0) return typeof original === "object" || copy === original;
  return isRecord(copy) && Object.entries(original).every(([key, value]) => repeats(copy[key], value, depth - 1));
}

function extendsText(copy: string, original: string): boolean {
  return [".", "-", "+", "@"].some((separator) => copy.startsWith(original + separator));
}
