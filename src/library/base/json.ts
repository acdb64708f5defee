export type Json = Record<string, unknown>;

export function isRecord(value: unknown): value is Json {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

export function hasFields(value: unknown, types: Readonly<Record<string, "string" | "number">>): value is Json {
  return isRecord(value) && Object.entries(types).every(([name, type]) => typeof value[name] === type);
}

/** Returns nothing for a value that is not a list. */
export function recordsIn(list: unknown): readonly Json[] {
  return Array.isArray(list) ? list.filter(isRecord) : [];
}

/** Returns nothing for a value that is not a list. */
export function stringsIn(list: unknown): readonly string[] {
  return Array.isArray(list) ? list.filter((item) => typeof item === "string") : [];
}

/** Returns undefined if the text is not JSON. The error of `JSON.parse` would quote it, and it may contain a token. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
