import { type Span, tryDecode } from "./frames.ts";
import { BYTES, ProtobufCursor } from "./protobuf-reader.ts";

/** Looks at the current field of a `Scanner`. Returns false to end the scan. */
export type Rule = () => boolean;

/** For a field that must not be set. */
export const absent: Rule = () => false;

/** Applies rules to the fields of protobuf bytes, and builds nothing. */
export class Scanner {
  /** The number in the current field, or the length of its bytes. */
  value = 0;
  readonly #cursor: ProtobufCursor = new ProtobufCursor();

  /** Returns false if a rule does, or if the bytes are damaged. */
  matches({ bytes, start, end }: Span, rule: Rule): boolean {
    this.#cursor.bytes = bytes;
    this.#cursor.at = start;
    this.value = end - start;
    return tryDecode(rule) === true;
  }

  /** Returns the rule for a message, from those for its fields by number. Other fields may have any value. */
  message(rules: Readonly<Record<number, Rule>>): Rule {
    const cursor = this.#cursor;
    return () => {
      const end = cursor.at + this.value;
      while (cursor.at < end) {
        const tag = cursor.varint();
        const rule = rules[tag >>> 3];
        if (!rule) cursor.skip(tag, end);
        else if (!this.#apply(rule, tag, end)) return false;
      }
      return cursor.at === end;
    };
  }

  #apply(rule: Rule, tag: number, end: number): boolean {
    const cursor = this.#cursor;
    this.value = cursor.integer();
    const next = (tag & 7) === BYTES ? cursor.at + this.value : cursor.at;
    if (next < cursor.at || next > end || !rule()) return false;
    cursor.at = next;
    return true;
  }

  text(): string {
    const { bytes, at } = this.#cursor;
    return bytes.toString("utf8", at, at + this.value);
  }

  /** Returns the word that the field has. Words are ASCII. */
  oneOf(words: readonly string[]): string | undefined {
    const { bytes, at } = this.#cursor;
    for (const word of words) {
      if (word.length !== this.value) continue;
      let same = 0;
      while (same < word.length && bytes[at + same] === word.charCodeAt(same)) same += 1;
      if (same === word.length) return word;
    }
    return undefined;
  }

  /** Returns the whole seconds of a timestamp as milliseconds, or 0 if it is empty. */
  time(): number {
    const cursor = this.#cursor;
    const { at } = cursor;
    const seconds = this.value > 0 && cursor.varint() >>> 3 === 1 ? cursor.integer() : 0;
    cursor.at = at;
    return seconds * 1_000;
  }
}
