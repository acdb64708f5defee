import { createGunzip, type Gunzip } from "node:zlib";
import type { Dispatcher } from "undici";
import { type Clock, networkErrorsOf, type Timer } from "../../base/index.ts";
import { Batch } from "./batch.ts";
import { TransportFailure } from "./failure.ts";

/**
 * Stops reading from the socket while this many bytes are waiting for the reader. While it decodes more than that, the next buffers of the
 * socket grow old, and only a full garbage collection frees them (bench/profiles.ts).
 */
const MAX_BUFFERED_BYTES = 32 * 1024;
/**
 * A rest is shortened until only this much arrives per rest. A socket may hold little more, and while it is full, the API server cannot
 * send: a large list would take minutes, and a busy cache would fall behind.
 */
const BYTES_PER_REST = 40 * 1024;
/** If less has arrived during a rest, the socket was not full, and nothing waits at the sender. */
const FULL_SOCKET_BYTES = 56 * 1024;
/** The next rest may then last until about this much arrives. The API server buffers 200 events of a busy watch, besides the sockets. */
const BYTES_PER_LONG_REST = 384 * 1024;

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

/** Turns the callbacks of undici for a response body into an async iterator. Much faster than a Node stream for many small chunks. */
export class ResponseBody implements AsyncIterableIterator<Uint8Array, undefined> {
  readonly #controller: Dispatcher.DispatchController;
  readonly #options: ResponseBodyOptions;
  #chunks: Uint8Array[] = [];
  #size = 0;
  readonly #batch: Batch;
  /** Hands over the batch on time while the body does not rest. */
  #dueTimer: Timer | undefined;
  #paused = false;
  /** Between two reads, the body first rests. Then it collects what has arrived in the meantime. */
  #phase: "reading" | "resting" | "collecting" = "reading";
  #restMs: number;
  #wasLong = true;
  #bytesSinceRest = 0;
  #waiter: Waiter | undefined;
  #end: { readonly error?: unknown } | undefined;

  constructor(controller: Dispatcher.DispatchController, options: ResponseBodyOptions) {
    this.#controller = controller;
    this.#options = options;
    this.#restMs = options.readIntervalMs;
    this.#batch = new Batch(options.readIntervalMs);
  }

  push(chunk: Uint8Array): void {
    if (chunk.length === 0) return;
    // One read of the socket may contain many HTTP chunks, each with one watch event. Returns them together.
    if (this.#waiter && this.#chunks.length === 0 && this.#phase === "reading") queueMicrotask(() => this.#serve());
    this.#chunks.push(chunk);
    this.#size += chunk.length;
    const mostBytes = this.#waiter && this.#phase === "collecting" ? BYTES_PER_LONG_REST : MAX_BUFFERED_BYTES;
    if (!this.#paused && (this.#phase === "resting" || this.#size >= mostBytes)) {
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
    this.#dueTimer?.cancel();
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
    if (!waiter || (this.#phase !== "reading" && !this.#end)) return;
    // Resuming the socket may call `push` or `finish` synchronously.
    this.#waiter = undefined;
    const value = this.#options.readIntervalMs > 0 ? this.#takeBatch() : this.#takeAll();
    if (value) return waiter.resolve({ done: false, value });
    this.#waiter = waiter;
    if (this.#chunks.length > 0 || (this.#end && this.#batch.size > 0)) this.#serve();
    else if (this.#end) {
      this.#waiter = undefined;
      const { error } = this.#end;
      this.#end = {};
      if (error === undefined) waiter.resolve({ done: true, value: undefined });
      else waiter.reject(this.#options.failureOf(error));
    }
  }

  #takeAll(): Uint8Array | undefined {
    const [chunks, size] = [this.#chunks, this.#size];
    if (chunks.length === 0) return undefined;
    this.#chunks = [];
    this.#size = 0;
    this.#resume();
    return chunks.length === 1 ? chunks[0] : Buffer.concat(chunks, size);
  }

  /** Empties the socket as often as it fills, but returns the bytes only once per interval. */
  #takeBatch(): Uint8Array | undefined {
    const { clock } = this.#options;
    const [batch, size] = [this.#batch, this.#size];
    if (size + batch.size === 0) return undefined;
    batch.add(this.#chunks, size);
    this.#bytesSinceRest += size;
    this.#chunks = [];
    this.#size = 0;
    const now = clock.monotonic();
    // What still waits in the socket belongs to the same batch.
    const isComplete = !this.#paused && batch.isDue(now);
    const value = this.#end || isComplete || batch.isFull ? batch.take(now) : undefined;
    // An empty read says nothing about the rate: the next bytes may be on their way.
    const readsOn = size === 0 || this.#paused;
    this.#dueTimer?.cancel();
    if (readsOn && !value) this.#dueTimer = clock.setTimer(() => this.#serve(), batch.msUntilDue(now));
    if (readsOn) this.#resume();
    else if (!this.#end) this.#rest(batch.msUntilDue(now));
    return value;
  }

  #rest(mostMs: number): void {
    const isLong = this.#bytesSinceRest < FULL_SOCKET_BYTES;
    // A full socket hides how much the sender has held back during a long rest.
    const sent = !isLong && this.#wasLong ? Math.max(BYTES_PER_LONG_REST, this.#bytesSinceRest) : this.#bytesSinceRest;
    const fittingMs = Math.floor((this.#restMs * (isLong ? BYTES_PER_LONG_REST : BYTES_PER_REST)) / sent);
    this.#wasLong = isLong;
    this.#restMs = Math.min(mostMs, Math.max(1, fittingMs));
    this.#bytesSinceRest = 0;
    this.#phase = "resting";
    this.#options.clock.setTimer(() => this.#collect(), this.#restMs);
  }

  #collect(): void {
    this.#phase = "collecting";
    this.#resume();
    // Runs after the event loop has read the socket.
    setImmediate(() => {
      this.#phase = "reading";
      this.#serve();
    });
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
