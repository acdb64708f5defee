// Accessors for untyped JSON. They return an empty value if a field is missing or has another type.
import { isRecord, type Json } from "../../library/base/index.ts";

export function fieldsOf(value: unknown): Json {
  return isRecord(value) ? value : {};
}

export function itemsOf(value: unknown): Json[] {
  return Array.isArray(value) ? value.map(fieldsOf) : [];
}

export function textOf(value: unknown): string {
  return typeof value === "string" ? value : "";
}

/** Returns a function that reads a string or a boolean as text, for field selectors and columns. */
export function textAt(path: string): (object: Json) => string {
  const steps = path.split(".");
  return (object) => {
    const value = steps.reduce<unknown>((parent, step) => fieldsOf(parent)[step], object);
    return typeof value === "boolean" ? String(value) : textOf(value);
  };
}

export function numberOf(value: unknown, otherwise: number): number {
  return typeof value === "number" ? value : otherwise;
}

/** Returns the map at `key`. Creates it if it is missing. */
export function mapAt(parent: Json, key: string): Json {
  const there = fieldsOf(parent[key]);
  parent[key] = there;
  return there;
}

/** Sets only missing fields. */
export function defaults(target: Json, values: Json): void {
  for (const [key, value] of Object.entries(values)) target[key] ??= value;
}
