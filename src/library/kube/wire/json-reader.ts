import { isRecord, type Json } from "../../base/index.ts";
import type { KubeObject } from "../objects.ts";
import { DecodeError } from "./frames.ts";
import { EMPTY, type ObjectBuilder, type Plan, type PlannedField } from "./object-builder.ts";

/** Converts parsed JSON into projected objects. They equal those of the protobuf reader. */
export class JsonReader {
  readonly #builder: ObjectBuilder;
  readonly #values: unknown[];
  /** Hash of the last value. */
  #hash = 0;

  constructor(builder: ObjectBuilder) {
    this.#builder = builder;
    this.#values = builder.values;
  }

  /** Throws `DecodeError` if the type of a field does not match the shape. */
  read(plan: Plan, raw: unknown): object {
    if (!isRecord(raw)) throw new DecodeError("not a JSON object");
    return this.#message(plan, raw, 0);
  }

  #message(plan: Plan, raw: Json, base: number): object {
    const { fields } = plan;
    const values = this.#values;
    const top = base + fields.length;
    for (let slot = base; slot < top; slot += 1) values[slot] = undefined;
    let hash = 0;
    for (let slot = 0; slot < fields.length; slot += 1) {
      const field = fields[slot] as PlannedField;
      // A recording has the summary itself.
      const value = raw[field.name] ?? field.summary?.of(raw[field.summary.from]);
      if (value === undefined || value === null) {
        if (field.required) values[base + slot] = field.empty;
        continue;
      }
      this.#hash = 0;
      values[base + slot] = this.#value(field, value, top);
      hash = Math.imul(hash ^ this.#hash, 31) + slot;
    }
    this.#hash = hash;
    return this.#builder.message(plan, base, hash);
  }

  #value(field: PlannedField, value: unknown, top: number): unknown {
    switch (field.kind) {
      case "int":
        return this.#integer(field, value) || (field.pointer ? 0 : undefined);
      case "bool":
        return this.#boolean(field, value) || (field.pointer ? false : undefined);
      case "message":
        if (!field.summary) return this.#nested(field, value, top);
        return field.summary.type === "int" ? this.#integer(field, value) : this.#text(field, value);
      case "map":
        return this.#map(field, value, top);
      case "strings":
      case "messages":
        return this.#list(field, value, top);
      default:
        return this.#text(field, value) || (field.pointer ? "" : undefined);
    }
  }

  #nested(field: PlannedField, value: unknown, top: number): object | undefined {
    if (!isRecord(value)) throw mismatch(field, "an object");
    const message = this.#message(field.plan, value, top);
    return message === EMPTY && !field.pointer && !field.required ? undefined : message;
  }

  #list(field: PlannedField, value: unknown, top: number): unknown {
    if (!Array.isArray(value)) throw mismatch(field, "a list");
    if (value.length === 0) return undefined;
    let to = top;
    let hash = 0;
    for (const item of value as unknown[]) {
      if (field.kind === "strings") this.#values[to] = this.#text(field, item);
      else if (isRecord(item)) this.#values[to] = this.#message(field.plan, item, to);
      else throw mismatch(field, "a list of objects");
      to += 1;
      hash = Math.imul(hash ^ this.#hash, 31) + 1;
    }
    this.#hash = hash;
    return this.#builder.list(field.sharing, top, to, hash);
  }

  #map(field: PlannedField, value: unknown, top: number): unknown {
    if (!isRecord(value)) throw mismatch(field, "a map");
    let to = top;
    let hash = 0;
    for (const key of Object.keys(value)) {
      if (field.drop.includes(key)) continue;
      this.#values[to] = this.#builder.strings.fromString(key);
      const entry = value[key];
      // People write `cpu: 1` in manifests.
      this.#values[to + 1] = this.#text(
        field,
        field.hasQuantities && typeof entry !== "string" ? JSON.stringify(entry) : entry,
      );
      to += 2;
      hash = Math.imul(hash ^ this.#hash, 31) + 1;
    }
    this.#hash = hash;
    return to === top ? undefined : this.#builder.map(field.sharing, top, to, hash);
  }

  #text(field: PlannedField, value: unknown): string {
    if (typeof value !== "string") throw mismatch(field, "a string");
    const { strings } = this.#builder;
    const text = strings.fromString(value);
    this.#hash = strings.hash;
    return text;
  }

  #integer(field: PlannedField, value: unknown): number {
    if (typeof value !== "number") throw mismatch(field, "a number");
    this.#hash = value | 0;
    return value;
  }

  #boolean(field: PlannedField, value: unknown): boolean {
    if (typeof value !== "boolean") throw mismatch(field, "a boolean");
    this.#hash = value ? 1 : 0;
    return value;
  }
}

/** Not derived from `Resource`, whose published declaration lacks the internal `read`. */
interface Projection {
  readonly keep?: readonly string[];
  readonly read?: (json: Record<string, unknown>) => KubeObject;
}

/** Projects an object without a shape: keeps its metadata and the paths in `keep`. Without `keep`, keeps all but managedFields. */
export function project(raw: unknown, { keep, read }: Projection): KubeObject {
  if (!isRecord(raw) || !isRecord(raw["metadata"])) throw new DecodeError("metadata is missing");
  if (read) return read(raw);
  const { apiVersion: _apiVersion, kind: _kind, ...rest } = raw;
  const { managedFields: _managedFields, selfLink: _selfLink, ...metadata } = raw["metadata"];
  const kept = keep ? pick(rest, keep) : rest;
  return { ...kept, metadata: metadata as unknown as KubeObject["metadata"] };
}

function pick(from: Json, paths: readonly string[]): Json {
  const picked: Json = {};
  for (const path of paths) copyPath(from, picked, path.split("."));
  return picked;
}

function copyPath(from: Json, to: Json, [name = "", ...rest]: string[]): void {
  const value = from[name];
  if (value === undefined) return;
  if (rest.length === 0) to[name] = value;
  else if (isRecord(value)) copyPath(value, (to[name] ??= {}) as Json, rest);
}

function mismatch(field: PlannedField, wanted: string): DecodeError {
  return new DecodeError(`field ${field.name} is not ${wanted}`);
}
