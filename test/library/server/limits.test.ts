import { subscribe, unsubscribe } from "node:diagnostics_channel";
import type { RequestListener } from "node:http";
import { describe, expect, it, onTestFinished } from "vitest";
import { healthApp, type ListenerUrls, metricsApp, standardChecks } from "../../../src/library/server/index.ts";
import { statusApp } from "../../../src/library/status/index.ts";
import { statusOf, type TestEnv, testEnv } from "./env.ts";
import { openForTest } from "./open-listeners.ts";
import { RawClient } from "./raw-client.ts";

const MIB = 1_024 * 1_024;
const TOKEN = { authorization: "Bearer valid" };

interface Served {
  readonly env: TestEnv;
  /** The pages that were rendered: "text 1", "text 2". */
  readonly rendered: string[];
  connect(listener: keyof ListenerUrls): Promise<RawClient>;
}

const formatOf = (accept = "text"): string => accept;
const none = (): [] => [];

/** Serves pages of this size, over HTTPS if the address is not a loopback address. */
async function serve({ size = 1, address = "127.0.0.1:0" } = {}): Promise<Served> {
  const env = testEnv();
  const rendered: string[] = [];
  const metrics = metricsApp(
    {
      contentType: formatOf,
      async scrape(accept) {
        rendered.push(`${formatOf(accept)} ${rendered.length + 1}`);
        return { contentType: "text/plain", body: Buffer.alloc(size, `page ${rendered.length}\n`) };
      },
    },
    env,
  );
  const controllers = { caches: none, delays: none, controllers: () => (rendered.push("queues"), []) };
  const listener = (app: RequestListener) => ({ address, setBy: "--test", app });
  const listeners = {
    metrics: listener(metrics),
    health: listener(healthApp(standardChecks(new AbortController().signal), env)),
    status: listener(statusApp(statusOf(controllers, env), env)),
  };
  const urls = await openForTest(listeners, { env });
  const clients = new DisposableStack();
  onTestFinished(() => clients.dispose());
  return { env, rendered, connect: async (name) => clients.use(await RawClient.open(urls[name] ?? "")) };
}

/** Connects clients whose requests then arrive together: the listener accepts connections one after the other. */
async function connectAll(count: number, connect: () => Promise<RawClient>): Promise<readonly RawClient[]> {
  const clients = await Promise.all(Array.from({ length: count }, connect));
  for (const client of clients) client.send({ path: "/unknown" });
  await Promise.all(clients.map((client) => client.read('"unknown path"}}')));
  return clients;
}

function closedLines({ env }: Served): readonly object[] {
  env.clock.advance(10_000);
  return env.lines.filter(({ message }) => message === "Closed client connections").map(({ fields }) => fields);
}

const protocols = [
  ["HTTP", "127.0.0.1:0"],
  ["HTTPS", "0.0.0.0:0"],
] as const;

describe.each(protocols)("a client over %s", (_protocol, address) => {
  it("gets responses to two pipelined requests, one after the other", async () => {
    const served = await serve({ address });
    const client = await served.connect("metrics");
    client.send({ path: "/metrics", headers: { ...TOKEN, accept: "one" } });
    client.send({ path: "/metrics", headers: { ...TOKEN, accept: "two", connection: "close" } });
    const replies = await client.read();
    expect(replies.match(/HTTP\/1.1 200 OK/g)).toHaveLength(2);
    expect(served.rendered).toEqual(["one 1", "two 2"]);
  });

  it("gets both responses if it sends the second request while the first response waits to be read", async () => {
    const served = await serve({ address, size: 8 * MIB });
    const client = await served.connect("metrics");
    client.send({ path: "/metrics", headers: TOKEN });
    await client.responding();
    client.send({ path: "/unknown", headers: { ...TOKEN, connection: "close" } });
    expect((await client.read()).match(/HTTP\/1.1 \d+/g)).toEqual(["HTTP/1.1 200", "HTTP/1.1 404"]);
  });

  it("that pipelines 1,600 requests is disconnected, and causes at most one page", async () => {
    const served = await serve({ address });
    const client = await served.connect("metrics");
    let parsed = 0;
    const count = (): void => void (parsed += 1);
    subscribe("http.server.request.start", count);
    client.send({ path: "/metrics", count: 1_600, headers: TOKEN });
    await client.read();
    unsubscribe("http.server.request.start", count);
    expect(parsed).toBeLessThan(1_000); // Node finishes its read of 64 KiB, which has 923 of them
    expect(served.rendered.length).toBeLessThanOrEqual(1);
    expect(closedLines(served)).toEqual([{ listener: "metrics", reason: "too many pipelined requests", count: 1 }]);
  });

  it.each([
    ["without a Host header", "GET /healthz HTTP/1.1\r\n\r\n"],
    ["with an unknown expectation", "GET /healthz HTTP/1.1\r\nHost: a\r\nExpect: b\r\n\r\n"],
  ])("that pipelines requests %s is disconnected", async (_name, request) => {
    const served = await serve({ address });
    const client = await served.connect("health");
    client.write(request.repeat(1_600));
    await client.read();
    expect(closedLines(served)).toEqual([{ listener: "health", reason: "too many pipelined requests", count: 1 }]);
  });

  it("that does not read its response is disconnected after a minute", async () => {
    const served = await serve({ address, size: 16 * MIB });
    const client = await served.connect("metrics");
    client.send({ path: "/metrics", headers: TOKEN });
    await client.responding();
    served.env.clock.advance(60_000);
    expect((await client.read()).length).toBeLessThan(16 * MIB);
    expect(closedLines(served)).toEqual([{ listener: "metrics", reason: "client reads too slowly", count: 1 }]);
  });

  it("connects although 300 idle clients are connected", async () => {
    const served = await serve({ address });
    const idle = await Promise.all(Array.from({ length: 300 }, () => served.connect("metrics")));
    const client = await served.connect("metrics");
    client.send({ path: "/metrics", headers: { ...TOKEN, connection: "close" } });
    expect(await client.read()).toContain("200 OK");
    await Promise.all(idle.slice(0, 45).map((one) => one.read()));
    expect(closedLines(served)).toEqual([{ listener: "metrics", reason: "too many connections", count: 45 }]);
  });
});

describe("pages", () => {
  it("are rendered once per format for all clients that ask at the same moment", async () => {
    const served = await serve();
    const clients = await connectAll(40, () => served.connect("metrics"));
    for (const [at, client] of clients.entries()) {
      client.send({ path: "/metrics", headers: { accept: at % 2 === 0 ? "even" : "odd", connection: "close" } });
    }
    const replies = await Promise.all(clients.map((client) => client.read()));
    expect(replies.filter((reply) => reply.includes("200 OK"))).toHaveLength(40);
    expect(served.rendered).toEqual(["even 1", "odd 2"]);
  });

  it("that clients do not read take up to 32 MiB: the slowest readers are disconnected", async () => {
    const size = 15 * MIB;
    const served = await serve({ size });
    const clients: RawClient[] = [];
    for (let count = 0; count < 5; count += 1) {
      const client = await served.connect("metrics");
      client.send({ path: "/metrics", headers: { connection: "close" } });
      await client.responding();
      clients.push(client);
    }
    const replies = await Promise.all(clients.map((client) => client.read()));
    expect(replies.map(({ length }) => length > size)).toEqual([false, false, false, true, true]);
    expect(closedLines(served)).toEqual([{ listener: "metrics", reason: "client reads too slowly", count: 3 }]);
  });

  it("do not delay health checks", async () => {
    const served = await serve();
    const clients = await connectAll(10, () => served.connect("status"));
    const [kubelet] = await connectAll(1, () => served.connect("health"));
    for (const [limit, client] of clients.entries()) client.send({ path: `/api/v1/queues?limit=${limit}` });
    kubelet?.send({ path: "/healthz" });
    await kubelet?.read("ok\n");
    expect(served.rendered.length).toBeLessThan(10);
  });

  it("are refused while 16 others wait", async () => {
    const served = await serve();
    const clients = await connectAll(20, () => served.connect("status"));
    for (const [limit, client] of clients.entries()) {
      client.send({ path: `/api/v1/queues?limit=${limit}`, headers: { connection: "close" } });
    }
    const replies = await Promise.all(clients.map((client) => client.read()));
    const refused = replies.filter((reply) => /503 Service Unavailable[^]*retry-after: 1\r\n[^]*"BUSY"/i.test(reply));
    expect([served.rendered.length, refused.length]).toEqual([16, 4]);
  });
});
