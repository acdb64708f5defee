import { createGunzip, type Gunzip } from "node:zlib";
import type { Dispatcher } from "undici";
import { type Clock, networkErrorsOf, type Timer } from "../../base/index.ts";
import { Batch } from "./batch.ts";
import { TransportFailure } from "./failure.ts";

/**
 * We stop reading the socket while this much is waiting for the reader. Buffers that wait longer reach V8's old
 * generation, where only a full garbage collection frees them.
 */
const MAX_BUFFERED_BYTES = 32 * 1024;

interface Waiter {
  resolve(result: IteratorResult<Uint8Array, undefined>): void;
  reject(error: unknown): void;
}

export interface ResponseBodyOptions {
  readonly clock: Clock;
  /** See `ExchangeRequest`. */
  readonly readIntervalMs: number;
  /** Converts an error of undici. */
  readonly failureOf: (error: unknown) => unknown;
}

/**
 * Turns undici's body callbacks into an async iterator, which is much faster than a Node stream for many small chunks.
 *
 * Suppose that ten watch events arrive while the reader is busy. Its next read gets all ten as one buffer. With a read
 * interval, we also hold back what arrives until the interval ends (see batch.ts).
 *
 * We keep reading the socket while we hold data back. After a quiet period, the API server only buffers 20 events per
 * watch, and ends the watch if they wait for 100 ms (test/long/alone/burst.test.ts).
 */
export class ResponseBody implements AsyncIterableIterator<Uint8Array, undefined> {
  readonly #controller: Dispatcher.DispatchController;
  readonly #options: ResponseBodyOptions;
  /** Chunks that haven't been copied into the batch yet, because the reader may still be using its buffer. */
  #chunks: Uint8Array[] = [];
  #size = 0;
  readonly #batch: Batch;
  /** Set while the reader waits for the end of the interval. */
  #dueTimer: Timer | undefined;
  #paused = false;
  #waiter: Waiter | undefined;
  #end: { readonly error?: unknown } | undefined;

  constructor(controller: Dispatcher.DispatchController, options: ResponseBodyOptions) {
    this.#controller = controller;
    this.#options = options;
    this.#batch = new Batch(options.readIntervalMs);
  }

  push(chunk: Uint8Array): void {
    if (chunk.length === 0) return;
    if (this.#dueTimer && this.#chunks.length === 0 && !this.#batch.isFull) return this.#batch.add(chunk);
    // One socket read may contain many HTTP chunks, each with one watch event. Wait a microtask, so that we return them
    // together.
    if (this.#waiter && this.#chunks.length === 0) queueMicrotask(() => this.#serve());
    this.#chunks.push(chunk);
    this.#size += chunk.length;
    if (!this.#paused && this.#size >= MAX_BUFFERED_BYTES) {
      this.#paused = true;
      this.#controller.pause();
    }
  }

  /** Ends the body after the buffered bytes. */
  finish(end: { readonly error?: unknown } = {}): void {
    this.#end ??= end;
    this.#serve();
  }

  next(): Promise<IteratorResult<Uint8Array, undefined>> {
    return new Promise((resolve, reject) => {
      this.#waiter = { resolve, reject };
      this.#serve();
    });
  }

  /** Runs when the reader stops early. Closes the connection unless the body has ended. */
  return(): Promise<IteratorResult<Uint8Array, undefined>> {
    this.#chunks = [];
    this.#size = 0;
    this.#batch.clear();
    this.#cancelDueTimer();
    if (!this.#end) {
      this.#end = {};
      this.#controller.abort(new DOMException("reader stopped", "AbortError"));
    }
    return Promise.resolve({ done: true, value: undefined });
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  #serve(): void {
    const waiter = this.#waiter;
    if (!waiter) return;
    const value = this.#options.readIntervalMs > 0 ? this.#takeBatch() : this.#takeChunks();
    if (value) {
      this.#waiter = undefined;
      waiter.resolve({ done: false, value });
    } else if (this.#end) {
      const { error } = this.#end;
      this.#waiter = undefined;
      this.#end = {};
      if (error === undefined) waiter.resolve({ done: true, value: undefined });
      else waiter.reject(this.#options.failureOf(error));
    }
    // Comes last, because it may call `push` or `finish` synchronously.
    this.#resume();
  }

  #takeChunks(): Uint8Array | undefined {
    const bytes = this.#chunks.length > 1 ? Buffer.concat(this.#chunks, this.#size) : this.#chunks[0];
    this.#chunks = [];
    this.#size = 0;
    return bytes;
  }

  /** Returns the batch once per interval, or sooner if it's full or the body has ended. */
  #takeBatch(): Uint8Array | undefined {
    const { clock } = this.#options;
    const batch = this.#batch;
    for (const chunk of this.#chunks) batch.add(chunk);
    this.#chunks = [];
    this.#size = 0;
    this.#cancelDueTimer();
    if (batch.size === 0) return undefined;
    const now = clock.monotonic();
    if (this.#end || batch.isFull || batch.isDue(now)) return batch.take(now);
    this.#dueTimer = clock.setTimer(() => this.#serve(), batch.msUntilDue(now));
    return undefined;
  }

  #cancelDueTimer(): void {
    this.#dueTimer?.cancel();
    this.#dueTimer = undefined;
  }

  #resume(): void {
    const wasPaused = this.#paused;
    this.#paused = false;
    if (wasPaused && !this.#end) this.#controller.resume();
  }
}

/**
 * Decompresses a body while it arrives. It may have many gzip members: a watch has one for each flush. If the reader stops early, so does
 * the body.
 */
export async function* gunzipped(body: AsyncIterable<Uint8Array>, server: string): AsyncIterable<Uint8Array> {
  const chunks = body[Symbol.asyncIterator]();
  const gunzip = createGunzip();
  feed(gunzip, chunks).catch((error: unknown) => gunzip.destroy(error as Error));
  try {
    yield* gunzip;
  } catch (thrown) {
    if (!networkErrorsOf(thrown).some(({ kind }) => kind === "bad_gzip")) throw thrown;
    const remedy = "check any proxy in front of it, or set disable-compression in the kubeconfig";
    throw new TransportFailure("ConnectionLost", `${server}: incomplete or invalid gzip data`, remedy, thrown);
  } finally {
    await chunks.return?.();
  }
}

/** Unlike a pipeline, reads a chunk only after zlib has used the previous one, because a read may overwrite it (see `readIntervalMs`). */
async function feed(gunzip: Gunzip, chunks: AsyncIterator<Uint8Array>): Promise<void> {
  for (let read = await chunks.next(); !read.done && !gunzip.destroyed; read = await chunks.next()) {
    const { value } = read;
    await new Promise((resolve) => void gunzip.write(value, resolve));
  }
  gunzip.end();
}
