import { getOrCreate, isRecord, type Json, parseTime } from "../../../library/base/index.ts";
import type { Field, Shape } from "../../../library/kube/index.ts";
import { ELLIPSIS } from "./format.ts";
import { isTypoOf, lettersOf } from "./spelling.ts";

/** Receives the timestamps of an object, and what is dropped from it. */
export interface FieldListener {
  /** Called if an ellipsis has replaced a value. */
  onEllipsis(): void;
  /** Called for a key that looks like a misspelling of a missing field. The key is dropped. */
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
 * text of the file in memory. Reports misspelled keys and ellipses, which the decoder would ignore.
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
    const field = fields.find(({ name }) => name === key);
    if (!field) reportTypo(key, json, byLetters, listener);
    else if (field.type !== "string" && isEllipsis(value)) listener.onEllipsis();
    else kept[field.name] = pickField(field, value, listener);
  }
  for (const { name, summary } of fields) if (summary) kept[name] ??= summary.of(json[summary.from]);
  return kept;
}

/** A custom resource, whose fields have no number, may have keys of any spelling. */
function reportTypo(key: string, json: Json, byLetters: ReadonlyMap<string, Field>, listener: FieldListener): void {
  const letters = lettersOf(key);
  for (const [meant, { name, number }] of byLetters) {
    if ((letters === meant || isTypoOf(letters, meant)) && number !== 0 && !(name in json)) listener.onTypo(key, name);
  }
}

const ONLY_ELLIPSIS = new RegExp(`^${ELLIPSIS}$`);

/** Whether a parsed value is `...` or `{...}`. */
function isEllipsis(value: unknown): boolean {
  return typeof value === "string" ? ONLY_ELLIPSIS.test(value) : isRecord(value) && value["..."] === null;
}

function pickField(field: Field, value: unknown, listener: FieldListener): unknown {
  const { shape } = field;
  if (field.type === "time" || field.type === "microTime") return pickTime(field.name, value, listener);
  if (!shape || field.summary) return value;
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
