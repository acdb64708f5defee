/** A batch is delivered early at this size, which takes a few milliseconds to decode. */
const MAX_BYTES = 1024 * 1024;
/** A larger buffer is released when it is mostly empty, for example after a list. */
const KEPT_BYTES = 32 * 1024;
/** Timers fire up to this much early. */
const TOLERANCE_MS = 1;

const NO_BYTES: Buffer = Buffer.alloc(0);

/**
 * Collects a stream's bytes until the end of an interval.
 *
 * Decoding 100 events in a row costs much less than waking up for each, because the code stays in the CPU's caches.
 * Intervals end at multiples of their length, so a Job's event and its pod's event are delivered together, although
 * they come from different watches. Times are monotonic milliseconds.
 */
export class Batch {
  readonly #intervalMs: number;
  /**
   * Reused across batches. A new buffer each time would live long enough that only a full garbage collection frees it.
   */
  #bytes: Buffer = NO_BYTES;
  #size = 0;
  #dueAt = Number.NEGATIVE_INFINITY;

  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs;
  }

  get size(): number {
    return this.#size;
  }

  get isFull(): boolean {
    return this.#size >= MAX_BYTES;
  }

  /** Overwrites the bytes that `take` returned, so the reader must be done with them. */
  add(chunk: Uint8Array): void {
    const needed = this.#size + chunk.length;
    if (this.#bytes.length < needed) {
      const larger = Buffer.allocUnsafeSlow(2 * needed);
      this.#bytes.copy(larger, 0, 0, this.#size);
      this.#bytes = larger;
    }
    this.#bytes.set(chunk, this.#size);
    this.#size = needed;
  }

  isDue(now: number): boolean {
    return now + TOLERANCE_MS > this.#dueAt;
  }

  msUntilDue(now: number): number {
    return Math.max(1, Math.ceil(this.#dueAt - now));
  }

  take(now: number): Uint8Array {
    const taken = this.#bytes.subarray(0, this.#size);
    if (this.#bytes.length > Math.max(KEPT_BYTES, 16 * this.#size)) this.#bytes = NO_BYTES;
    this.#dueAt = (Math.floor(Math.ceil(now) / this.#intervalMs) + 1) * this.#intervalMs;
    this.#size = 0;
    return taken;
  }

  clear(): void {
    this.#bytes = NO_BYTES;
    this.#size = 0;
  }
}
