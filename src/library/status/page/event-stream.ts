import type { ServerResponse } from "node:http";
import { PassThrough, pipeline, type Transform } from "node:stream";
import { constants, createBrotliCompress, createGzip } from "node:zlib";
import { messageOf, terminalJson, type Timer } from "../../base/index.ts";
import type { AppEnv } from "../../server/index.ts";

/** How often an event is sent. Every event contains the current time, so it doubles as a heartbeat. */
const INTERVAL_MS = 2_000;
/**
 * We end each stream before the listener's one-minute limit. The browser then reconnects, which also makes a secured
 * listener check its token again.
 */
const LIFETIME_MS = 50_000;
/** The most streams at a time, because each needs its own compressor and buffer. */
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
  /** Whether it has received every event so far, and so only needs the changes. */
  isCurrent: boolean;
}

/**
 * Streams the page's state as server-sent events: first all fields, and then only those that have changed.
 *
 * The state is read once per interval for all readers. If a browser on a slow link hasn't taken its last event yet, we
 * skip it instead of buffering more, and send it the whole state once it catches up. When the last reader has left, the
 * next tick stops the timer and drops the remembered state.
 */
export class EventStream {
  readonly #read: () => object;
  readonly #env: AppEnv;
  readonly #signal: AbortSignal;
  readonly #readers: Set<Reader> = new Set();
  /** The JSON of each field in the last event. */
  #fields: readonly string[] = [];
  /** The event with the whole state. It's built on demand, and dropped on each update. */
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
