import { FNV_PRIME, lastWord } from "./strings.ts";

/** Few, so that they stay in the caches of the CPU, and a part that does not return dies young. */
const SLOT_BITS = 4;
/** Bounds the memory. The fields of a larger part can still repeat. */
export const MAX_PART_BYTES = 4_096;

/** A decoded message, list or map, with a copy of its bytes. */
export class RecentPart {
  value: unknown;
  /** The reader's hash of the value. */
  hash = 0;
  #length = -1;
  /** The last word may overlap the one before it. */
  #words: Int32Array = new Int32Array(0);

  hasBytes(view: DataView, start: number, end: number): boolean {
    if (this.#length !== end - start) return false;
    const words = this.#words;
    let word = 0;
    for (let at = start; at < end - 4; at += 4) if (words[word++] !== view.getInt32(at, true)) return false;
    return words[word] === lastWord(view, start, end);
  }

  setBytes(view: DataView, start: number, end: number): void {
    this.#length = end - start;
    if (this.#words.byteLength < this.#length) this.#words = new Int32Array((this.#length >> 2) + 8);
    const words = this.#words;
    let word = 0;
    for (let at = start; at < end - 4; at += 4) words[word++] = view.getInt32(at, true);
    words[word] = lastWord(view, start, end);
  }
}

/**
 * The last values of one protobuf field. An update repeats most bytes of its object, and so do the pods of one Job. Comparing bytes is
 * several times as fast as decoding them.
 */
export class RecentParts {
  readonly #slots: (RecentPart | undefined)[] = [];

  /** Returns the only part that may have these bytes. */
  slotFor(view: DataView, start: number, end: number): RecentPart {
    let hash = lastWord(view, start, end);
    for (let at = start; at < end - 4; at += 4) hash = Math.imul(hash, FNV_PRIME) ^ view.getInt32(at, true);
    return (this.#slots[Math.imul(hash ^ (hash >>> 15), 0x9e3779b1) >>> (32 - SLOT_BITS)] ??= new RecentPart());
  }
}
