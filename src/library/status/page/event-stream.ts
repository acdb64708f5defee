import type { ServerResponse } from "node:http";
import { PassThrough, pipeline, type Transform } from "node:stream";
import { constants, createBrotliCompress, createGzip } from "node:zlib";
import { messageOf, terminalJson, type Timer } from "../../base/index.ts";
import type { AppEnv } from "../../server/index.ts";

/** Each event has the time, so it is also the heartbeat. */
const INTERVAL_MS = 2_000;
/** The listener closes responses after a minute. The browser reconnects, and a secured listener then reviews its token again. */
const LIFETIME_MS = 50_000;
const MAX_READERS = 100;

/** Each write is sent immediately. Small windows limit the memory per reader. Brotli needs half the bytes for similar findings. */
const COMPRESSORS: Readonly<Record<string, () => Transform>> = {
  br: () =>
    createBrotliCompress({
      flush: constants.BROTLI_OPERATION_FLUSH,
      params: { [constants.BROTLI_PARAM_QUALITY]: 5, [constants.BROTLI_PARAM_LGWIN]: 15 },
    }),
  gzip: () => createGzip({ flush: constants.Z_SYNC_FLUSH, memLevel: 6 }),
};

interface Reader {
  readonly body: Transform;
  /** Monotonic time. */
  readonly endsAt: number;
  /** Has received every event, so that it needs only changes. */
  isCurrent: boolean;
}

/**
 * Sends a state as server-sent events: all its fields first, then those that have changed.
 *
 * Reads the state once for all readers, and not at all without any. A slow reader misses events, and later gets the whole state, so at most
 * one event waits for it.
 */
export class EventStream {
  readonly #read: () => object;
  readonly #env: AppEnv;
  readonly #signal: AbortSignal;
  readonly #readers: Set<Reader> = new Set();
  /** The JSON of each field in the last event. */
  #fields: readonly string[] = [];
  #whole: Buffer | undefined;
  #timer: Timer | undefined;

  /** All streams end when the signal aborts. */
  constructor(read: () => object, signal: AbortSignal, env: AppEnv) {
    this.#read = read;
    this.#env = env;
    this.#signal = signal;
    signal.addEventListener("abort", () => this.#endAll());
  }

  get isFull(): boolean {
    return this.#readers.size >= MAX_READERS;
  }

  /** With `once`, the stream ends after the first event, so that even a proxy that buffers delivers it. */
  add(
    response: ServerResponse,
    { encoding, once }: { readonly encoding: string | false; readonly once: boolean },
  ): void {
    if (!this.#timer) this.#update();
    const compressor = COMPRESSORS[encoding || ""]?.();
    response.writeHead(200, {
      "content-type": "text/event-stream",
      "x-accel-buffering": "no",
      ...(compressor && { "content-encoding": String(encoding) }),
    });
    const body = compressor ?? new PassThrough();
    const reader = { body, endsAt: this.#env.clock.monotonic() + LIFETIME_MS, isCurrent: true };
    this.#readers.add(reader);
    // A client that disconnects is not an error.
    pipeline(body, response, () => this.#readers.delete(reader));
    body.write((this.#whole ??= eventOf(this.#fields)));
    if (once || this.#signal.aborted) body.end();
  }

  #update(): void {
    const fields = Object.entries(this.#read()).map(([name, value]) => `"${name}":${JSON.stringify(value)}`);
    const changes = eventOf(fields.filter((field, index) => field !== this.#fields[index]));
    this.#fields = fields;
    this.#whole = undefined;
    for (const reader of this.#readers) {
      const { body, endsAt, isCurrent } = reader;
      if (body.writableEnded) continue;
      reader.isCurrent = body.writableLength === 0;
      if (reader.isCurrent) body.write(isCurrent ? changes : (this.#whole ??= eventOf(fields)));
      if (this.#env.clock.monotonic() >= endsAt) body.end();
    }
    this.#timer = this.#env.clock.setTimer(() => this.#tick(), INTERVAL_MS, { unref: true });
  }

  #tick(): void {
    this.#timer = undefined;
    try {
      if (this.#readers.size > 0) return this.#update();
    } catch (error) {
      this.#env.log.error("HTTP request failed", {
        listener: "status",
        path: "/api/v1/events",
        error: messageOf(error),
      });
    }
    this.#endAll();
  }

  #endAll(): void {
    for (const { body } of this.#readers) body.end();
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#fields = [];
    this.#whole = undefined;
  }
}

function eventOf(fields: readonly string[]): Buffer {
  return Buffer.from(`retry: 500\ndata: {${terminalJson(fields.join(","))}}\n\n`);
}
