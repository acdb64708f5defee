import { isRecord, type Json, type Random } from "../../library/base/index.ts";
import { type FieldCause, invalidValue, required } from "../causes.ts";
import type { StoredMeta } from "./served-resource.ts";

/** Copies plain JSON. Leaves out undefined members, as JSON does. Much faster than structuredClone. */
export function copyJson<T>(value: T): T {
  return copy(value) as T;
}

function copy(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(copy);
  const result: Json = {};
  for (const key of Object.keys(value)) {
    const member = (value as Json)[key];
    if (member !== undefined) result[key] = copy(member);
  }
  return result;
}

/** https://www.rfc-editor.org/rfc/rfc7386 */
export function mergePatch(target: Json, patch: Json): Json {
  const merged = { ...target };
  for (const [key, value] of Object.entries(patch)) {
    const old = merged[key];
    if (value === null) delete merged[key];
    else merged[key] = isRecord(value) ? mergePatch(isRecord(old) ? old : {}, value) : value;
  }
  return merged;
}

/** Letters of generated names. Without vowels, so that names contain no words (k8s.io/apimachinery util/rand). */
const SUFFIX_LETTERS = "bcdfghjklmnpqrstvwxz2456789";
const SUBDOMAIN = "[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*";
const NAME = new RegExp(`^${SUBDOMAIN}$`);

export function randomSuffix(random: Random): string {
  let suffix = "";
  for (let index = 0; index < 5; index += 1) suffix += SUFFIX_LETTERS[Math.floor(random() * SUFFIX_LETTERS.length)];
  return suffix;
}

/** Returns a UUID of version 4. */
export function randomUid(random: Random): string {
  const word = (): string =>
    Math.floor(random() * 2 ** 32)
      .toString(16)
      .padStart(8, "0");
  const [a, b, c, d] = [word(), word(), word(), word()];
  const variant = "89ab"[Number.parseInt(c[0] ?? "0", 16) % 4];
  return `${a}-${b.slice(0, 4)}-4${b.slice(5)}-${variant}${c.slice(1, 4)}-${c.slice(4)}${d}`;
}

export function checkName(metadata: StoredMeta): FieldCause[] {
  const field = "metadata.name";
  if (!metadata.name) return [required(field, "name or generateName is required")];
  if (metadata.name.length <= 253 && NAME.test(metadata.name)) return [];
  const rule =
    "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end " +
    `with an alphanumeric character (e.g. 'example.com', regex used for validation is '${SUBDOMAIN}')`;
  return [invalidValue(field, metadata.name, rule)];
}
