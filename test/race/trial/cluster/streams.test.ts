import { describe, expect, it } from "vitest";
import { bodyOf, delayed, EventReader } from "../../../../src/race/trial/cluster/streams.ts";
import { sleep, VirtualClock } from "../../../../src/library/base/index.ts";

/** Sends `a`, `b` and the end, 100 ms apart and from one buffer. Returns what the reader gets, and when. */
async function receive(delays, { error, abortAfterMs = 9_000 } = {}) {
  const clock = new VirtualClock();
  const startedAt = clock.monotonic();
  const stop = new AbortController();
  const received: string[] = [];
  const note = (text) => received.push(`${clock.monotonic() - startedAt} ${text}`);
  async function* source() {
    const buffer = Buffer.alloc(1);
    for (const text of ["a", "b"]) {
      yield buffer.fill(text);
      await sleep(clock, 100);
    }
    if (error) throw error;
  }
  const delayMs = (chunk) => delays[chunk?.toString() ?? "end"] ?? 0;
  const read = async () => {
    for await (const chunk of delayed(source(), { clock, delayMs, signal: stop.signal })) note(chunk);
    note("end");
  };
  read().catch(({ message }) => note(message));
  clock.setTimer(() => stop.abort(new Error("aborted")), abortAfterMs);
  await clock.advance(5_000);
  return received;
}

describe("a delayed stream", () => {
  const LATE = { a: 1_000, b: 1_000, end: 1_000 };

  it.each([
    [{}, ["0 a", "100 b", "200 end"]],
    [LATE, ["1000 a", "1100 b", "1200 end"]],
    [{ a: 1_000 }, ["1000 a", "1000 b", "1000 end"]],
  ])("with the delays %j keeps its order: %j", async (delays, expected) => {
    expect(await receive(delays)).toEqual(expected);
  });

  it("waits for no timer without a delay", async () => {
    const options = { clock: new VirtualClock(), delayMs: () => 0, signal: new AbortController().signal };
    expect(await Array.fromAsync(delayed(bodyOf(Buffer.from("a")), options), String)).toEqual(["a"]);
  });

  it("delays an error like the end", async () => {
    expect(await receive(LATE, { error: new Error("reset") })).toEqual(["1000 a", "1100 b", "1200 reset"]);
  });

  it("drops the waiting chunks on an abort", async () => {
    expect(await receive(LATE, { abortAfterMs: 1_050 })).toEqual(["1000 a", "1050 aborted"]);
  });
});

it("reads events that are split inside a line and inside a character", () => {
  const bytes = Buffer.from('{"a":1}\n{"b":"é"}\n{"c":3}\n');
  const reader = new EventReader();
  const events = [bytes.subarray(0, 15), bytes.subarray(15)].map((chunk) => reader.read(chunk));
  expect(events).toEqual([[{ a: 1 }], [{ b: "é" }, { c: 3 }]]);
});
