import type { Span } from "../kube/index.ts";

const PAGE_BYTES = 32 * 1024;
/** 16 MiB: the pods of ten seconds at 500 events per second. */
const MAX_PAGES = 512;

interface Page {
  readonly bytes: Buffer;
  size: number;
  /** The time of its last copy. */
  usedAt: number;
}

/** Memory for bytes that are needed for some seconds. Pages are used again, because only a full garbage collection would free them. */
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

  /** The copies from before this time may be overwritten. */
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
