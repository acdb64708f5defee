import { DecodeError } from "./frames.ts";

/** Longer strings are mostly messages. They rarely repeat, so a lookup costs more than it saves. */
const MAX_LENGTH = 48;
/** The size of each table. It must be a power of two. */
const SLOTS = 8_192;
const WORDS_PER_ROW = MAX_LENGTH / 4;
const FNV_PRIME = 0x01000193;

/**
 * Deduplicates recently decoded strings, so that 10,000 Jobs in the `shop` namespace share one "shop".
 *
 * Each string hashes to one slot, and stays there until another one takes its place. That bounds the memory, and a
 * collision only costs a copy. The strings never reference the network buffer.
 */
export class InternTable {
  readonly #fromBytes: (string | undefined)[] = emptySlots(SLOTS);
  /**
   * Bytes of the strings in `#fromBytes`, one row per string, because comparing 32-bit words is much faster than comparing characters.
   * The last word of a row holds the last four bytes of the string and may overlap the word before it.
   */
  readonly #rows: Int32Array = new Int32Array(SLOTS * WORDS_PER_ROW);
  readonly #fromString: (string | undefined)[] = emptySlots(SLOTS);
  /** The hash of the last string returned. It's a field so that the hot path needn't allocate a result object. */
  hash = 0;
  /** True if the table contained the last string that `fromBytes` returned. */
  found = false;

  /** `view` must cover the same bytes. */
  fromBytes(bytes: Buffer, view: DataView, start: number, end: number): string {
    const length = end - start;
    this.hash = length;
    this.found = length === 0;
    if (length === 0) return "";
    if (length > MAX_LENGTH) return bytes.toString("utf8", start, end);
    const last = lastWord(view, start, end);
    let hash = Math.imul(length ^ last, FNV_PRIME);
    if (length > 4) hash = Math.imul(hash ^ view.getInt32(start, true), FNV_PRIME);
    if (length > 8) hash = Math.imul(hash ^ view.getInt32(end - 8, true), FNV_PRIME);
    this.hash = hash;
    const slot = slotOf(hash);
    const known = this.#fromBytes[slot];
    this.found = known?.length === length && this.#isAt(slot, view, start, end, last);
    if (this.found) return known as string;
    const text = bytes.toString("utf8", start, end);
    // Only store ASCII, because the lookup above compares a length in characters with one in bytes.
    if (text.length === length) {
      this.#fromBytes[slot] = text;
      this.#store(slot, view, start, end, last);
    }
    return text;
  }

  fromString(text: string): string {
    const { length } = text;
    this.hash = length;
    if (length === 0 || length > MAX_LENGTH) return text;
    let hash = length;
    for (let at = Math.max(0, length - 8); at < length; at += 1)
      hash = Math.imul(hash ^ text.charCodeAt(at), FNV_PRIME);
    this.hash = hash;
    const slot = slotOf(hash);
    const known = this.#fromString[slot];
    return known === text ? known : (this.#fromString[slot] = text);
  }

  #isAt(slot: number, view: DataView, start: number, end: number, last: number): boolean {
    const rows = this.#rows;
    let word = slot * WORDS_PER_ROW;
    for (let at = start; at < end - 4; at += 4) if (rows[word++] !== view.getInt32(at, true)) return false;
    return rows[word] === last;
  }

  #store(slot: number, view: DataView, start: number, end: number, last: number): void {
    let word = slot * WORDS_PER_ROW;
    for (let at = start; at < end - 4; at += 4) this.#rows[word++] = view.getInt32(at, true);
    this.#rows[word] = last;
  }
}

export function emptySlots<T>(count: number): (T | undefined)[] {
  // oxlint-disable-next-line unicorn/no-new-array -- Array.from takes ten times as long.
  return new Array<T | undefined>(count).fill(undefined);
}

/** Returns the last four bytes, or all bytes of a shorter string. */
function lastWord(view: DataView, start: number, end: number): number {
  if (end - start >= 4) return view.getInt32(end - 4, true);
  let word = 0;
  for (let at = start; at < end; at += 1) word = (word << 8) | view.getUint8(at);
  return word;
}

function slotOf(hash: number): number {
  return (hash ^ (hash >>> 15)) & (SLOTS - 1);
}

const CACHED_TIMES = 1_024;

/** Formats times as the API server does in JSON. Caches some, because many objects are created or finish in the same second. */
export class TimeFormatter {
  readonly #seconds: Float64Array = new Float64Array(CACHED_TIMES).fill(Number.NaN);
  readonly #texts: string[] = [];

  /** Formats a metav1.Time: `2026-01-02T03:04:05Z`. */
  time(seconds: number): string {
    const slot = seconds & (CACHED_TIMES - 1);
    if (this.#seconds[slot] === seconds) return this.#texts[slot] as string;
    this.#seconds[slot] = seconds;
    return (this.#texts[slot] = copy(`${wholeSeconds(seconds)}Z`));
  }

  /** Formats a metav1.MicroTime: `2026-01-02T03:04:05.000006Z`. */
  microTime(seconds: number, nanos: number): string {
    const micros = String(Math.floor(nanos / 1_000)).padStart(6, "0");
    return copy(`${wholeSeconds(seconds)}.${micros}Z`);
  }
}

/** The limit of `Date`, about 270,000 years before or after 1970. */
const MAX_SECONDS = 8.64e12;

function wholeSeconds(seconds: number): string {
  if (Math.abs(seconds) > MAX_SECONDS) throw new DecodeError(`a time is out of range: ${seconds} seconds`);
  return new Date(seconds * 1_000).toISOString().slice(0, -".000Z".length);
}

/**
 * Makes a flat copy, because V8 would otherwise keep both halves of a concatenation, or the whole string behind a
 * slice.
 */
function copy(ascii: string): string {
  return Buffer.from(ascii, "latin1").toString("latin1");
}
