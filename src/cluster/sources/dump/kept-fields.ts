import { isRecord, parseTime } from "../../../library/base/index.ts";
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

/** What a key in an object of some shape means: its field, or else the fields that it may be a misspelling of. */
type Meaning = Field | readonly string[];

/** Objects of one type have the same few keys. The limit is for a file that makes up new ones. */
const MEANINGS: Map<readonly Field[], Map<string, Meaning>> = new Map();
const MAX_KEYS = 200;
const MAX_KEY_LENGTH = 100;

const API_TIME = /^[\d-]{10}T[\d:]{8}(?:\.\d+)?Z$/;

/**
 * Picks from an object in a dump the fields that its decoder reads (`shape`), and writes times as the API does. Reports
 * misspelled keys and ellipses, which the decoder would ignore.
 */
export function keptFields({ fields }: Shape<unknown>, json: unknown, listener: FieldListener): unknown {
  if (!isRecord(json)) return json;
  const kept: Record<string, unknown> = {};
  const meanings = MEANINGS.getOrInsertComputed(fields, () => new Map<string, Meaning>());
  for (const key of Object.keys(json)) {
    const value = json[key];
    if (value === undefined || value === null) continue;
    const meaning = meanings.get(key) ?? learn(key, fields, meanings);
    if (!("name" in meaning)) {
      for (const name of meaning) if (!(name in json)) listener.onTypo(key, name);
    } else if (meaning.type !== "string" && isEllipsis(value)) listener.onEllipsis();
    else kept[meaning.name] = pickField(meaning, value, listener);
  }
  for (const { name, summary } of fields) if (summary) kept[name] ??= summary.of(json[summary.from]);
  return kept;
}

function learn(key: string, fields: readonly Field[], meanings: Map<string, Meaning>): Meaning {
  const meaning = fields.find(({ name }) => name === key) ?? similarFields(lettersOf(key), fields);
  if (meanings.size < MAX_KEYS && key.length < MAX_KEY_LENGTH) meanings.set(key, meaning);
  return meaning;
}

/** A custom resource, whose fields have no number, may have keys of any spelling. */
function similarFields(letters: string, fields: readonly Field[]): readonly string[] {
  return fields
    .filter(({ name, number }) => number !== 0 && (letters === lettersOf(name) || isTypoOf(letters, lettersOf(name))))
    .map(({ name }) => name);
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
  if (!field.repeated) return keptFields(shape, value, listener);
  return Array.isArray(value) ? value.map((item: unknown) => keptFields(shape, item, listener)) : value;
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
