// Hides the values of the Secrets that a trial has seen, in any text that it prints or saves.
//
// A random password is hidden wherever it appears, even URL-encoded or in JSON. But Secrets also hold values such as
// `postgres`, and hiding that everywhere would make `statefulsets/postgres` unreadable. So an ordinary word is only
// hidden where it appears as a value, as in `user=postgres`. Values and names are kept for as long as the instance
// lives, even if their Secret is deleted.
import { MASK, masked } from "../../formats/mask/index.ts";

/** Shorter values would match almost any text. This is also the length of the prefix by which values are indexed. */
const MIN_LENGTH = 4;
const SETTING = /^(?:true|false|null|none)$/i;
/** A value that a text may have by chance, such as `5432` or `postgres`. */
const ORDINARY = /^(?:.{1,7}|[A-Za-z][a-z]{0,11}:?|[A-Z]{1,12})$/;
/**
 * Matches what precedes a value: `=`, `:`, a quote or a flag. `(extra:` is exempt, because our report lists objects
 * after it.
 */
const BEFORE_VALUE = /(?:(?<!\(extra)[=:] ?|["'`]|(?:^|\s)--?\w[\w-]* )$/;
/** How far back we look for `BEFORE_VALUE`. */
const MAX_FLAG_LENGTH = 64;
/** Matches what follows a word that's only the start of a longer one, or a field's name. */
const AFTER_NAME = /^(?:[./-]?\w|\\*["']?[=:])/;
/** A part of a config file or URL that may be a password, which a program might print on its own. */
const PART = /[^\s"'=:,;@&?<>()[\]{}]{8,}/g;
/** The longest name that a Kubernetes object can have. */
const MAX_NAME_LENGTH = 253;
const NAME_CHARACTER = /[\w.:-]/;
/**
 * Looks like a token. We hide such a value even if an object is named after it, because the program may log the token
 * too.
 */
const RANDOM = /\d[a-z]+\d/;

type Place = readonly [start: number, end: number];

export class SecretValues {
  /** Each text to hide, by its prefix. */
  readonly #texts: Map<string, Set<string>> = new Map();
  readonly #names: Set<string> = new Set();
  readonly #added: Set<string> = new Set();

  /** Adds a value, its lines and its parts with letters and digits, each in the forms in which programs print it. */
  add(value: Buffer): void {
    const encoded = value.toString("base64");
    if (this.#added.has(encoded)) return;
    this.#added.add(encoded);
    const text = value.toString();
    const lines = text.split(/[\r\n]+/).map((line) => line.trim());
    const parts = (text.match(PART) ?? []).filter((part) => /\d/.test(part) && /[a-z]/i.test(part));
    // Go prints the bytes of a Secret as a list of numbers.
    for (const form of [encoded, `[${value.join(" ")}]`, ...[...lines, ...parts].flatMap(escapedForms)]) {
      if (form.length < MIN_LENGTH || SETTING.test(form)) continue;
      this.#texts.getOrInsertComputed(form.slice(0, MIN_LENGTH), () => new Set()).add(form);
    }
  }

  /**
   * Records an object's name, namespace and type, so that they stay readable. Secrets often contain part of one, such
   * as a database name.
   */
  addNames(type: string, { name, namespace = "" }: { readonly name: string; readonly namespace?: string }): void {
    for (const word of [type, namespace, name]) this.#names.add(word);
  }

  /**
   * Hides the known values, and anything else that's clearly a credential, without changing the line breaks. An
   * ordinary word or an object's name is only hidden where it appears as a value, and part of a name never is.
   */
  mask(text: string): string {
    let result = "";
    let copied = 0;
    for (const [start, end] of this.#placesIn(text)) {
      if (start >= copied) result += text.slice(copied, start) + MASK;
      copied = Math.max(copied, end);
    }
    return masked(result + text.slice(copied));
  }

  /** Yields the places to hide, which may overlap, in the order of their starts. */
  *#placesIn(text: string): Generator<Place> {
    for (let start = 0; start <= text.length - MIN_LENGTH; start++) {
      for (const value of this.#texts.get(text.slice(start, start + MIN_LENGTH)) ?? []) {
        if (!text.startsWith(value, start)) continue;
        const place = [start, start + value.length] as const;
        if (this.#mustHide(text, place)) yield place;
      }
    }
  }

  #mustHide(text: string, place: Place): boolean {
    const value = text.slice(...place);
    const word = wordAround(text, place);
    const standsAlone = text.slice(...word) === value && text[word[0] - 1] !== "/";
    if (!standsAlone && this.#isName(text, word)) return false;
    const isOrdinary = ORDINARY.test(value) || (this.#names.has(value) && !RANDOM.test(value));
    return !isOrdinary || standsAsValue(text, place);
  }

  #isName(text: string, [start, end]: Place): boolean {
    const word = text.slice(start, end);
    // A report has `*` for the generated parts of a name.
    const isPart = text[start - 1] === "*" || text[end] === "*";
    return isPart ? this.#names.values().some((name) => name.includes(word)) : this.#names.has(word);
  }
}

function wordAround(text: string, place: Place): Place {
  let [start, end] = place;
  while (end - start <= MAX_NAME_LENGTH && NAME_CHARACTER.test(text.charAt(start - 1))) start--;
  while (end - start <= MAX_NAME_LENGTH && NAME_CHARACTER.test(text.charAt(end))) end++;
  const endsClause = end > place[1] && /^[.:](?!\*)/.test(text.slice(end - 1, end + 1));
  return [start, endsClause ? end - 1 : end];
}

function standsAsValue(text: string, [start, end]: Place): boolean {
  const before = text.slice(Math.max(0, start - MAX_FLAG_LENGTH), start);
  return BEFORE_VALUE.test(before) && !AFTER_NAME.test(text.slice(end, end + 8));
}

/**
 * Returns the ways in which a program may print the text: verbatim, URL-encoded, and JSON-escaped once or twice, with
 * and without Go's HTML escapes.
 */
function escapedForms(text: string): readonly string[] {
  const inJson = escaped(text);
  const inGo = inJson.replaceAll(/[<>&]/g, (char) => `\\u00${char.charCodeAt(0).toString(16)}`);
  return [text, encodeURIComponent(text), inJson, inGo, escaped(inJson), escaped(inGo)];
}

function escaped(text: string): string {
  return JSON.stringify(text).slice(1, -1);
}
