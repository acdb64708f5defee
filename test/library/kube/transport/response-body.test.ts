import { setImmediate } from "node:timers/promises";
import type { Dispatcher } from "undici";
import { describe, expect, it } from "vitest";
import { ResponseBody } from "../../../../src/library/kube/transport/response-body.ts";
import { VirtualClock } from "../../../../src/testing/index.ts";

const KIB = 1_024;
const INTERVAL_MS = 250;
const SOCKET_BYTES = 64 * KIB;
const READ_BYTES = 48 * KIB;

/** A socket with a small buffer, which the sender fills once per millisecond. */
class Connection {
  /** Bytes that the sender has not sent yet. */
  unsent = 0;
  reads = 0;
  received = 0;
  buffered = 0;
  #isPaused = false;
  readonly #clock = new VirtualClock();
  readonly #body: ResponseBody;

  constructor() {
    const controller = {
      pause: () => void (this.#isPaused = true),
      resume: () => {
        this.#isPaused = false;
        queueMicrotask(() => this.#deliver());
      },
    } as Dispatcher.DispatchController;
    const options = { clock: this.#clock, readIntervalMs: INTERVAL_MS, failureOf: (error: unknown) => error };
    this.#body = new ResponseBody(controller, options);
    void this.#read();
  }

  async run(ms: number, bytesPerMs = 0): Promise<void> {
    for (let at = 0; at < ms; at += 1) {
      this.unsent += bytesPerMs;
      const sent = Math.min(this.unsent, SOCKET_BYTES - this.buffered);
      this.unsent -= sent;
      this.buffered += sent;
      this.#deliver();
      await this.#clock.advance(1);
      await setImmediate();
    }
  }

  #deliver(): void {
    while (!this.#isPaused && this.buffered > 0) {
      const size = Math.min(this.buffered, READ_BYTES);
      this.buffered -= size;
      this.#body.push(new Uint8Array(size));
    }
  }

  async #read(): Promise<void> {
    for await (const { length } of this.#body) {
      this.reads += 1;
      this.received += length;
    }
  }
}

describe("a read interval", () => {
  it.each([
    ["a backlog", 200 * SOCKET_BYTES, 0],
    ["a steady stream", 0, KIB],
    ["a stream of one socket buffer per millisecond", 0, SOCKET_BYTES],
  ])("never leaves %s in the socket after a quiet time", async (_, backlog, bytesPerMs) => {
    const connection = new Connection();
    await connection.run(2 * INTERVAL_MS, 10);
    connection.unsent = backlog;
    for (let ms = 0; ms < INTERVAL_MS; ms += 1) {
      await connection.run(1, bytesPerMs);
      expect(connection.buffered).toBe(0);
    }
    expect(connection.unsent).toBe(0);
  });

  it("hands over many bytes before its end", async () => {
    const connection = new Connection();
    await connection.run(10, 10);
    await connection.run(40, SOCKET_BYTES);
    expect(connection.received).toBeGreaterThan(30 * SOCKET_BYTES);
  });

  it("hands over the bytes of a busy stream once per interval, and all of them", async () => {
    const connection = new Connection();
    await connection.run(4 * INTERVAL_MS, KIB);
    const before = connection.reads;
    await connection.run(8 * INTERVAL_MS, KIB);
    expect(connection.reads - before).toBe(8);
    await connection.run(4 * INTERVAL_MS);
    expect(connection.received).toBe(12 * INTERVAL_MS * KIB);
  });

  it.each([0, INTERVAL_MS])("of %i ms keeps the order if resuming the socket ends the body", async (readIntervalMs) => {
    const resume = (): void => {
      for (const chunk of [Buffer.alloc(0), Buffer.from("b")]) body.push(chunk);
      body.finish();
    };
    const controller = { pause: () => {}, resume } as Dispatcher.DispatchController;
    const body = new ResponseBody(controller, {
      clock: new VirtualClock(),
      readIntervalMs,
      failureOf: (error) => error,
    });
    body.push(Buffer.alloc(READ_BYTES, "a"));
    let text = "";
    for await (const chunk of body) text += Buffer.from(chunk).toString();
    expect(text).toBe(`${"a".repeat(READ_BYTES)}b`);
  });

  it("applies in full again when little data arrives", async () => {
    const connection = new Connection();
    connection.unsent = 20 * SOCKET_BYTES;
    await connection.run(4 * INTERVAL_MS, 10);
    const before = connection.reads;
    await connection.run(4 * INTERVAL_MS, 10);
    expect(connection.reads - before).toBe(4);
  });
});
