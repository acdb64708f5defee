import { isRecord, parseTime } from "../../../runtime/base/index.ts";
import type { Field, Shape } from "../../../runtime/kube/index.ts";

/** Receives the timestamps of an object. */
export interface TimeListener {
  /** `ms` is wall time in milliseconds. */
  onTime(field: string, ms: number): void;
  /** The time is read as UTC. */
  onMissingZone(field: string): void;
  /** The field is dropped. */
  onInvalidTime(field: string): void;
}

const API_TIME = /^[\d-]{10}T[\d:]{8}(?:\.\d+)?Z$/;

/**
 * Copies the fields of a shape from parsed JSON, and writes times as the API does. The copy does not keep the text of the file in memory.
 * Leaves other mistakes to the decoder.
 */
export function keptFields(shape: Shape<unknown>, json: unknown, listener: TimeListener): unknown {
  const kept = pick(shape, json, listener);
  return kept === undefined ? undefined : (JSON.parse(JSON.stringify(kept)) as unknown);
}

function pick({ fields }: Shape<unknown>, json: unknown, listener: TimeListener): unknown {
  if (!isRecord(json)) return json;
  const kept: Record<string, unknown> = {};
  for (const field of fields) {
    const value = json[field.name];
    if (value !== undefined && value !== null) kept[field.name] = pickField(field, value, listener);
  }
  return kept;
}

function pickField(field: Field, value: unknown, listener: TimeListener): unknown {
  const { shape } = field;
  if (field.type === "time" || field.type === "microTime") return pickTime(field.name, value, listener);
  if (!shape) return value;
  if (!field.repeated) return pick(shape, value, listener);
  return Array.isArray(value) ? value.map((item: unknown) => pick(shape, item, listener)) : value;
}

function pickTime(field: string, value: unknown, listener: TimeListener): string | undefined {
  const text = typeof value === "string" ? value : "";
  const time = parseTime(text);
  if (typeof time !== "object" || time.lacks === "time") {
    listener.onInvalidTime(field);
    return undefined;
  }
  if (time.lacks === "zone") listener.onMissingZone(field);
  listener.onTime(field, time.ms);
  return API_TIME.test(text) ? text : new Date(time.ms).toISOString().replace(".000Z", "Z");
}
