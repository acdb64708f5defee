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

/** Returns the fields of one moment's state for a search. */
type Snapshot = (search: string) => object;

/** The state at one moment, shared by the readers with the same search. */
interface Frame {
  /** The JSON of each field. */
  readonly fields: readonly string[];
  /** The events with all fields, and with those that differ from the previous frame. Both are built on demand. */
  whole?: Buffer;
  changes?: Buffer;
}

interface Reader {
  readonly body: Transform;
  /** Monotonic time. */
  readonly endsAt: number;
  /** What its page is looking for. */
  readonly search: string;
  /** The latest state for its search. */
  frame: Frame;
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
  readonly #read: () => Snapshot;
  readonly #env: AppEnv;
  readonly #signal: AbortSignal;
  readonly #readers: Set<Reader> = new Set();
  #snapshot: Snapshot | undefined;
  #timer: Timer | undefined;

  /** All streams end when the signal aborts. */
  constructor(read: () => Snapshot, signal: AbortSignal, env: AppEnv) {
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
    { encoding, once, search }: { readonly encoding: string | false; readonly once: boolean; readonly search: string },
  ): void {
    const snapshot = this.#snapshot ?? this.#update();
    const frame = [...this.#readers].find((other) => other.search === search)?.frame ?? frameOf(snapshot(search));
    const compressor = COMPRESSORS[encoding || ""]?.();
    response.writeHead(200, {
      "content-type": "text/event-stream",
      "x-accel-buffering": "no",
      ...(compressor && { "content-encoding": String(encoding) }),
    });
    const body = compressor ?? new PassThrough();
    const reader = { body, endsAt: this.#env.clock.monotonic() + LIFETIME_MS, search, frame, isCurrent: true };
    this.#readers.add(reader);
    // A client that disconnects is not an error.
    pipeline(body, response, () => this.#readers.delete(reader));
    body.write(wholeEvent(frame));
    if (once || this.#signal.aborted) body.end();
  }

  #update(): Snapshot {
    const snapshot = (this.#snapshot = this.#read());
    const frames = new Map<string, Frame>();
    for (const reader of this.#readers) {
      const { body, endsAt, search, frame: previous, isCurrent } = reader;
      const frame = (reader.frame = frames.getOrInsertComputed(search, () => frameOf(snapshot(search))));
      if (body.writableEnded) continue;
      reader.isCurrent = body.writableLength === 0;
      if (reader.isCurrent) body.write(isCurrent ? changeEvent(frame, previous) : wholeEvent(frame));
      if (this.#env.clock.monotonic() >= endsAt) body.end();
    }
    this.#timer = this.#env.clock.setTimer(() => this.#tick(), INTERVAL_MS, { unref: true });
    return snapshot;
  }

  #tick(): void {
    this.#timer = undefined;
    try {
      if (this.#readers.size > 0) return void this.#update();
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
    this.#snapshot = undefined;
  }
}

function frameOf(state: object): Frame {
  return { fields: Object.entries(state).map(([name, value]) => `"${name}":${JSON.stringify(value)}`) };
}

function wholeEvent(frame: Frame): Buffer {
  return (frame.whole ??= eventOf(frame.fields));
}

function changeEvent(frame: Frame, previous: Frame): Buffer {
  return (frame.changes ??= eventOf(frame.fields.filter((field, index) => field !== previous.fields[index])));
}

function eventOf(fields: readonly string[]): Buffer {
  return Buffer.from(`retry: 500\ndata: {${terminalJson(fields.join(","))}}\n\n`);
}
