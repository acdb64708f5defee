/** Bytes, or a function that encodes them when the reader gets to them. */
export type Chunk = Uint8Array | (() => Uint8Array);

export function bytesOf(chunk: Chunk): Uint8Array {
  return typeof chunk === "function" ? chunk() : chunk;
}

const CHUNKS_PER_READ = 2_000;

/** A response body with one writer and one reader. Like a socket, it joins unread chunks. */
export class ByteStream implements AsyncIterable<Uint8Array> {
  readonly #onClose: () => void;
  #queue: Chunk[] = [];
  #waiting: { resolve: (result: IteratorResult<Uint8Array>) => void; reject: (error: Error) => void } | undefined;
  #ended = false;
  #failure: Error | undefined;
  #closed = false;

  /** `onClose` is called once, when the reader stops or reaches the end. */
  constructor(onClose: () => void) {
    this.#onClose = onClose;
  }

  push(chunk: Chunk): void {
    if (this.#ended || this.#closed) return;
    this.#queue.push(chunk);
    this.#serve();
  }

  /** Ends the body after all unread chunks. */
  end(): void {
    this.#ended = true;
    this.#serve();
  }

  /** Breaks the connection: the reader receives all unread chunks, then `error`. */
  fail(error: Error): void {
    if (this.#ended) return;
    this.#failure = error;
    this.end();
  }

  [Symbol.asyncIterator](): AsyncIterator<Uint8Array> {
    return {
      next: () =>
        new Promise((resolve, reject) => {
          this.#waiting = { resolve, reject };
          this.#serve();
        }),
      return: () => {
        this.#close();
        return Promise.resolve({ done: true, value: undefined });
      },
    };
  }

  #serve(): void {
    const reader = this.#waiting;
    if (!reader) return;
    if (this.#queue.length === 0 && !this.#ended && !this.#closed) return;
    this.#waiting = undefined;
    if (this.#queue.length > 0) {
      const chunks = this.#queue.splice(0, CHUNKS_PER_READ).map(bytesOf);
      reader.resolve({ done: false, value: chunks.length === 1 ? (chunks[0] as Uint8Array) : Buffer.concat(chunks) });
      return;
    }
    this.#close();
    if (this.#failure) reader.reject(this.#failure);
    else reader.resolve({ done: true, value: undefined });
  }

  #close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#queue = [];
    this.#onClose();
    this.#serve();
  }
}
