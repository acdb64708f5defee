import type { Span } from "../kube/index.ts";

const PAGE_BYTES = 32 * 1024;
/** That's 16 MiB, which holds ten seconds of pod events at 500 per second. */
const MAX_PAGES = 512;

interface Page {
  readonly bytes: Buffer;
  size: number;
  /** The time of its last copy. */
  usedAt: number;
}

/**
 * Memory for the bytes of held events, which are needed for a few seconds. Buffers that live that long are only freed
 * by a full garbage collection, so we copy the bytes into pages, and reuse a page once `freeBefore` has passed its last
 * copy.
 */
export class BytePages {
  /** The oldest first. */
  readonly #used: Page[] = [];
  readonly #free: Page[] = [];

  /** Returns undefined if there is no room. */
  copy({ bytes, start, end }: Span, now: number): Span | undefined {
    const page = this.#pageFor(end - start);
    if (!page) return undefined;
    const from = page.size;
    page.size += bytes.copy(page.bytes, from, start, end);
    page.usedAt = now;
    return { bytes: page.bytes, start: from, end: page.size };
  }

  /** Allows the copies made before this time to be overwritten. */
  freeBefore(time: number): void {
    while (this.#used[0] && this.#used[0].usedAt < time) this.#free.push(this.#used.shift() as Page);
  }

  #pageFor(size: number): Page | undefined {
    const last = this.#used.at(-1);
    if (last && last.size + size <= PAGE_BYTES) return last;
    if (size > PAGE_BYTES || this.#used.length === MAX_PAGES) return undefined;
    const page = this.#free.pop() ?? { bytes: Buffer.allocUnsafeSlow(PAGE_BYTES), size: 0, usedAt: 0 };
    page.size = 0;
    this.#used.push(page);
    return page;
  }
}
