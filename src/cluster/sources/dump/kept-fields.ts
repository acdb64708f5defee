import { getOrCreate, isRecord, type Json, parseTime } from "../../../library/base/index.ts";
import type { Field, Shape } from "../../../library/kube/index.ts";
import { isEllipsis } from "./ellipsis.ts";
import { isTypoOf, lettersOf } from "./spelling.ts";

/** Receives the timestamps of an object, and what is dropped from it. */
export interface FieldListener {
  /** Called if an ellipsis has replaced a value. */
  onEllipsis(): void;
  /** Called for a key that looks like a typo of a missing field. The key is dropped. */
  onTypo(key: string, field: string): void;
  /** Called for each valid timestamp. */
  onTime(field: string, ms: number): void;
  /** Called for a timestamp without a zone, which is read as UTC. */
  onMissingZone(field: string): void;
  /** Called for an invalid timestamp, which is dropped. */
  onInvalidTime(field: string): void;
}

const FIELDS_BY_LETTERS: Map<readonly Field[], ReadonlyMap<string, Field>> = new Map();

const API_TIME = /^[\d-]{10}T[\d:]{8}(?:\.\d+)?Z$/;

/**
 * Copies from an object in a dump the fields that its decoder reads (`shape`), and writes times as the API does. The copy does not keep the
 * text of the file in memory. Ignores the case of a key, and its dashes and underscores. Leaves other mistakes to the decoder.
 */
export function keptFields(shape: Shape<unknown>, json: unknown, listener: FieldListener): unknown {
  const kept = pickFields(shape, json, listener);
  return kept === undefined ? undefined : (JSON.parse(JSON.stringify(kept)) as unknown);
}

function pickFields({ fields }: Shape<unknown>, json: unknown, listener: FieldListener): unknown {
  if (!isRecord(json)) return json;
  const kept: Record<string, unknown> = {};
  const byLetters = getOrCreate(
    FIELDS_BY_LETTERS,
    fields,
    () => new Map(fields.map((field) => [lettersOf(field.name), field])),
  );
  for (const [key, value] of Object.entries(json)) {
    if (value === undefined || value === null) continue;
    const field = fields.find(({ name }) => name === key) ?? meantField(key, json, byLetters, listener);
    if (!field) continue;
    if (field.type !== "string" && isEllipsis(value)) listener.onEllipsis();
    else kept[field.name] = pickField(field, withoutEllipses(field, value, listener), listener);
  }
  return kept;
}

/** Returns the missing field that a key names in another case. A custom resource may have keys of any spelling. */
function meantField(
  key: string,
  json: Json,
  byLetters: ReadonlyMap<string, Field>,
  listener: FieldListener,
): Field | undefined {
  const isMissing = ({ name, number }: Field): boolean => number !== 0 && !(name in json);
  const letters = lettersOf(key);
  const same = byLetters.get(letters);
  if (same) return isMissing(same) ? same : undefined;
  for (const [name, field] of byLetters)
    if (isTypoOf(letters, name) && isMissing(field)) listener.onTypo(key, field.name);
  return undefined;
}

function withoutEllipses({ type }: Field, value: unknown, listener: FieldListener): unknown {
  if (type === "string" || !Array.isArray(value) || !value.some(isEllipsis)) return value;
  listener.onEllipsis();
  return value.filter((item) => !isEllipsis(item));
}

function pickField(field: Field, value: unknown, listener: FieldListener): unknown {
  const { shape } = field;
  if (field.type === "time" || field.type === "microTime") return pickTime(field.name, value, listener);
  if (!shape) return value;
  if (!field.repeated) return pickFields(shape, value, listener);
  return Array.isArray(value) ? value.map((item: unknown) => pickFields(shape, item, listener)) : value;
}

function pickTime(field: string, value: unknown, listener: FieldListener): string | undefined {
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
