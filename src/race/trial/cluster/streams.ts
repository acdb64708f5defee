import { type Clock, type Json, pause } from "../../../library/base/index.ts";
import { jsonIn } from "./api.ts";

export interface DelayOptions {
  readonly clock: Clock;
  /** Returns the delay of a chunk as it arrives, or that of the end for undefined. Chunks that already wait keep their time. */
  readonly delayMs: (chunk: Uint8Array | undefined) => number;
  /** Ends the stream. The caller ends the source. */
  readonly signal: AbortSignal;
}

type Arrival = { readonly dueAt: number } & ({ readonly chunk: Uint8Array } | { readonly end: () => void });

/**
 * Delays a response body as a slow watch would: the same bytes in the same order, followed by the end or the error.
 *
 * We read the source as fast as it delivers, and give each chunk its own due time. So with a delay of 2 s, ten events
 * that arrive together are all 2 s late, rather than taking 20 s.
 */
export function delayed(source: AsyncIterable<Uint8Array>, options: DelayOptions): AsyncIterable<Uint8Array> {
  const { clock, delayMs, signal } = options;
  const arrivals: Arrival[] = [];
  let wake: (() => void) | undefined;
  const arrive = (arrival: Arrival): void => {
    arrivals.push(arrival);
    wake?.();
  };
  const read = async (): Promise<void> => {
    for await (const chunk of source) arrive({ dueAt: clock.monotonic() + delayMs(chunk), chunk: Buffer.from(chunk) });
  };
  const finish = (end: () => void): void => arrive({ dueAt: clock.monotonic() + delayMs(undefined), end });
  read().then(
    () => finish(() => {}),
    (error: unknown) =>
      finish(() => {
        throw error;
      }),
  );
  return (async function* () {
    for (;;) {
      if (arrivals.length === 0) await new Promise<void>((resolve) => (wake = resolve));
      const arrival = arrivals.shift() as Arrival;
      const waitMs = arrival.dueAt - clock.monotonic();
      if (waitMs > 0) await pause(clock, waitMs, signal);
      signal.throwIfAborted();
      if ("end" in arrival) return arrival.end();
      yield arrival.chunk;
    }
  })();
}

/** Parses the chunks of a watch in JSON into events, one per line. */
export class EventReader {
  readonly #decoder: InstanceType<typeof TextDecoder> = new TextDecoder();
  #rest = "";

  read(chunk: Uint8Array): readonly Json[] {
    const lines = (this.#rest + this.#decoder.decode(chunk, { stream: true })).split("\n");
    this.#rest = lines.pop() ?? "";
    return lines.map(jsonIn);
  }
}

export async function* bodyOf(bytes: Uint8Array): AsyncIterable<Uint8Array> {
  yield await Promise.resolve(bytes);
}
