import { type Clock, sleep, type Transport } from "../../src/library/base/index.ts";

/** Delays the watches of caches by `delayMs`, which is read for each chunk. Head watches are not delayed: they request only metadata. */
export function delayCacheWatches(transport: Transport, clock: Clock, delayMs: () => number): Transport {
  async function* delayed(body: AsyncIterable<Uint8Array>, signal?: AbortSignal): AsyncGenerator<Uint8Array> {
    const chunks: { chunk: Uint8Array; dueAt: number }[] = [];
    let ended = false;
    let failure: unknown;
    let wake = Promise.withResolvers<void>();
    const pump = (async () => {
      try {
        for await (const chunk of body) {
          chunks.push({ chunk: Buffer.from(chunk), dueAt: clock.monotonic() + delayMs() });
          wake.resolve();
        }
      } catch (thrown) {
        failure = thrown;
      }
      ended = true;
      wake.resolve();
    })();
    for (;;) {
      const next = chunks.shift();
      if (next) {
        const leftMs = next.dueAt - clock.monotonic();
        if (leftMs > 0) await sleep(clock, leftMs, signal);
        yield next.chunk;
      } else if (ended) {
        await pump;
        if (failure !== undefined) throw failure;
        return;
      } else {
        await wake.promise;
        wake = Promise.withResolvers<void>();
      }
    }
  }
  return {
    exchange: async (request) => {
      const response = await transport.exchange(request);
      const isCache = request.path.includes("watch=true") && !(request.headers["accept"] ?? "").includes("Partial");
      return isCache && response.status === 200
        ? { ...response, body: delayed(response.body, request.signal) }
        : response;
    },
    close: () => transport.close(),
  };
}
