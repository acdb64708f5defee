import type { RequestListener } from "node:http";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { gzipSync } from "node:zlib";
import { RawClient } from "../../../library/server/raw-client.ts";
import { pause, type Sidecar } from "../../../real/harness/index.ts";
import { readYamlBombs } from "./yaml-bombs.ts";

export interface Attack {
  readonly name: string;
  /** Limit for the median duration of a health check, if docs/reference/api.md promises less than for other attacks. */
  readonly healthMs?: number;
  /** Attacks the sidecar until the signal aborts. Resolves with the maximum memory of other processes, if it starts any. */
  readonly run?: (sidecar: Sidecar, signal: AbortSignal) => Promise<number | void>;
  /** Answers the scrapes of a target that the sidecar monitors. */
  readonly target?: RequestListener;
}

export const attacks: readonly Attack[] = [
  {
    name: "1,000 idle clients of each listener",
    run: ({ urls }, signal) =>
      crowd(3_000, signal, async (index) => {
        using _client = await RawClient.open(Object.values(urls)[index % 3] ?? "");
        await pause(2_000);
      }),
  },
  {
    name: "500 clients that send a byte every 100 ms",
    run: ({ urls }, signal) =>
      crowd(500, signal, async () => {
        using client = await RawClient.open(urls.metrics);
        for (const byte of "GET /metrics HTTP/1.1\r\n") {
          client.write(byte);
          await pause(100);
        }
      }),
  },
  {
    name: "20 clients that pipeline 1,600 requests",
    healthMs: 1_000, // the default timeout of a probe
    run: ({ urls }, signal) =>
      crowd(20, signal, async () => {
        using client = await RawClient.open(urls.metrics);
        client.send({ path: "/metrics", count: 1_600 });
        await Promise.race([client.read(), pause(2_000)]);
      }),
  },
  {
    name: "200 clients that do not read the answer",
    run: ({ urls }, signal) =>
      crowd(200, signal, async () => {
        using client = await RawClient.open(urls.metrics);
        client.send({ path: "/metrics" });
        await pause(2_000);
      }),
  },
  {
    name: "200 parallel scrapes and API requests",
    run: ({ urls }, signal) =>
      crowd(200, signal, async (index) => {
        const url = index % 2 === 0 ? `${urls.metrics}/metrics` : `${urls.status}/api/v1/queues?limit=${index}`;
        await (await fetch(url)).bytes();
      }),
  },
  {
    name: "50 clients that send 8 MB of headers",
    run: ({ urls }, signal) =>
      crowd(50, signal, async () => {
        using client = await RawClient.open(urls.metrics);
        client.write(`GET /metrics HTTP/1.1\r\n${`X-Large: ${"a".repeat(8_000)}\r\n`.repeat(1_000)}`);
        await Promise.race([client.read(), pause(2_000)]);
      }),
  },
  {
    name: "a target with 10,000 hostile names, new ones in each scrape",
    target: (_request, response) => void response.end(hostilePage()),
  },
  {
    name: "a target with an endless response",
    target: (_request, response) => void pipeline(endless(otherMetrics), response).catch(() => {}),
  },
  {
    name: "a target with an endless compressed response",
    target(_request, response) {
      response.setHeader("content-encoding", "gzip");
      void pipeline(endless(gzipSync(otherMetrics)), response).catch(() => {});
    },
  },
  { name: "YAML bombs in all files that commands read", run: readYamlBombs },
];

/** Runs `act` this many times at once, again and again. */
async function crowd(count: number, signal: AbortSignal, act: (index: number) => Promise<unknown>): Promise<void> {
  const client = async (index: number): Promise<void> => {
    // The sidecar may close or refuse any connection.
    while (!signal.aborted) await act(index).catch(() => pause(100));
  };
  await Promise.all(Array.from({ length: count }, (_, index) => client(index)));
}

/** 1 MB of series that Stalewatch ignores. */
const otherMetrics: Buffer = Buffer.from('other_metric{name="a"} 1\n'.repeat(40_000));

let names = 0;

/** Returns caches and work queues whose names contain control characters, markup, right-to-left marks and 200 other characters. */
function hostilePage(): string {
  return Array.from({ length: 5_000 }, () => {
    names += 1;
    const name = `\u001B[2J\u202E<script>\\"}${"x".repeat(200)}${names}`;
    const cache = `name="${name}",group="${name}",version="v1",resource="${name}"`;
    return `store_resource_version{${cache}} ${names}\nworkqueue_depth{name="${name}"} 1\n`;
  }).join("");
}

function endless(chunk: Buffer): Readable {
  return Readable.from(
    (function* repeat() {
      for (;;) yield chunk;
    })(),
  );
}
