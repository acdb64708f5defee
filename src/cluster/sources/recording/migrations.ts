// Converts the lines of older recordings as they're read, so that no other code knows their forms. A file may be joined
// from the recordings of several releases, so each line is judged by its own fields, not by the format version.
import { isRecord, type Json } from "../../../library/base/index.ts";
import { allProfiles } from "../../profiles/index.ts";

/** Returns the line as today's recorder writes it. Leaves invalid fields to the parser. */
export function migrateLine(line: Json): Json {
  const { type, types, unreadable } = line;
  if (type === "PROFILES") return Array.isArray(types) ? { ...line, types: types.map(withOrigin) } : line;
  // Format version 1 has `unreadable` for `undecodable`.
  return unreadable === undefined ? line : { undecodable: unreadable, ...line };
}

/** Early recordings don't say where a type comes from, but its profile shows that. */
function withOrigin(type: unknown): unknown {
  if (!isRecord(type) || type["origin"] !== undefined || !isRecord(type["profile"])) return type;
  const { group, resource } = type["profile"];
  const isBuiltIn = allProfiles().some((known) => known.group === group && known.resource === resource);
  return { ...type, origin: isBuiltIn ? "built-in" : "user" };
}
