import { readFileSync } from "node:fs";
import type { RequestListener, ServerResponse } from "node:http";
import { buffer } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { afterAll, afterEach, describe, expect, it, vi } from "vitest";
import { type ExchangeRequest, type ExchangeResponse, VirtualClock } from "../../../../src/library/base/index.ts";
import { ApiError, type Cluster, KubeClient, loadCluster, resources } from "../../../../src/library/kube/index.ts";
import { TcpProxy } from "../../../real/harness/proxies.ts";
import { LoopbackNetwork, tlsFile } from "../loopback-network.ts";
import { certificate, LoopbackServer, sendJson } from "../loopback-server.ts";
import { type KubeconfigParts, kubeconfigText, TemporaryFiles } from "../temporary-files.ts";

const { jobs } = resources;
const ref = { namespace: "shop", name: "a" };
const job = { metadata: { name: "a", namespace: "shop", uid: "u" } };

const files = new TemporaryFiles();
const opened: Cluster[] = [];

afterEach(async () => {
  await Promise.all(opened.splice(0).map((cluster) => cluster.close()));
});
afterAll(() => files[Symbol.dispose]());

async function clusterOf(parts: KubeconfigParts, clock?: VirtualClock): Promise<Cluster> {
  const kubeconfig = files.write("config", kubeconfigText(parts));
  const cluster = await loadCluster({ kubeconfig, ...(clock ? { env: { clock } } : {}) });
  opened.push(cluster);
  return cluster;
}

const sendsJob: RequestListener = (_request, response) => sendJson(response, job);

function request(more: Partial<ExchangeRequest> = {}): ExchangeRequest {
  return { method: "GET", path: "/", headers: {}, pool: "requests", ...more };
}

async function text(response: ExchangeResponse): Promise<string> {
  return (await buffer(response.body)).toString();
}

describe("a connection", () => {
  it("is reused within its pool", async () => {
    await using server = await LoopbackServer.start(sendsJob);
    const { transport } = await clusterOf({ server: server.url });
    const pools = ["requests", "watches", "election"] as const;
    for (const pool of Array.from({ length: 20 }, () => pools).flat()) {
      await text(await transport.exchange(request({ pool, path: `/${pool}` })));
    }
    const used = pools.map((pool) => {
      return new Set(server.requests.filter(({ path }) => path === `/${pool}`).map(({ connection }) => connection));
    });
    // undici releases a connection shortly after the end of the body, so sequential requests may alternate between a few.
    expect(Math.max(...used.map(({ size }) => size))).toBeLessThanOrEqual(3);
    expect(server.connections).toBe(used.reduce((sum, { size }) => sum + size, 0));
  });

  it("closes when the reader stops early", async () => {
    let isClosed = false;
    await using server = await LoopbackServer.start(({ socket }, response) => {
      socket.once("close", () => (isClosed = true));
      response.write("first");
    });
    const { transport } = await clusterOf({ server: server.url });
    const { body } = await transport.exchange(request({ pool: "watches" }));
    for await (const part of body) {
      expect(Buffer.from(part).toString()).toBe("first");
      break;
    }
    // undici opens another connection, which stays idle for some seconds.
    await expect.poll(() => isClosed).toBe(true);
  });

  it("closes when the signal aborts, and the reader gets its reason", async () => {
    await using server = await LoopbackServer.start((_request, response) => void response.write("first"));
    const { transport } = await clusterOf({ server: server.url });
    const stop = new AbortController();
    const { body } = await transport.exchange(request({ signal: stop.signal }));
    const reader = body[Symbol.asyncIterator]();
    await reader.next();
    const next = reader.next();
    stop.abort(new Error("enough"));
    await expect(next).rejects.toThrow("enough");
    await expect(reader.next()).resolves.toMatchObject({ done: true });
    await server.whenClosed();
  });

  it("closes when the signal aborts before the response", async () => {
    await using server = await LoopbackServer.start(() => {});
    const { transport } = await clusterOf({ server: server.url });
    const stop = new AbortController();
    const response = transport.exchange(request({ signal: stop.signal }));
    const settled = expect(response).rejects.toThrow("enough");
    await expect.poll(() => server.requests).toHaveLength(1);
    stop.abort(new Error("enough"));
    await settled;
    await expect(transport.exchange(request({ signal: stop.signal }))).rejects.toThrow("enough");
    expect(server.requests).toHaveLength(1);
  });

  it("slows the server down until the reader continues", async () => {
    const sent = { bytes: 0 };
    await using server = await LoopbackServer.start(({ url }, response) => {
      if (url !== "/endless") {
        response.end();
        return;
      }
      const piece = Buffer.alloc(64 * 1024);
      const send = (): void => {
        do sent.bytes += piece.length;
        while (response.write(piece));
      };
      response.on("drain", send);
      send();
    });
    const { transport } = await clusterOf({ server: server.url });
    const { body } = await transport.exchange(request({ pool: "watches", path: "/endless" }));
    const reader = body[Symbol.asyncIterator]();
    await reader.next();
    let before = -1;
    await vi.waitUntil(() => before === (before = sent.bytes), { interval: 100, timeout: 20_000 });
    expect(sent.bytes).toBeLessThan(64 * 2 ** 20);
    for (let read = 0; read < 2 * before;) read += (await reader.next()).value?.length ?? Number.POSITIVE_INFINITY;
    expect(sent.bytes).toBeGreaterThan(before);
    await reader.return?.();
  });

  it("may be closed while idle: reads are retried", async () => {
    await using server = await LoopbackServer.start((request_, response) => {
      if (server.requests.length === 2) request_.socket.destroy();
      else sendJson(response, job);
    });
    const client = new KubeClient({ transport: (await clusterOf({ server: server.url })).transport });
    await client.get(jobs, ref);
    await expect(client.get(jobs, ref)).resolves.toEqual(job);
    expect(server.requests).toHaveLength(3);
  });

  it("fails a read after one retry and a write immediately", async () => {
    await using server = await LoopbackServer.start(({ socket }) => void socket.destroy());
    const client = new KubeClient({ transport: (await clusterOf({ server: server.url })).transport });
    await expect(client.get(jobs, ref)).rejects.toMatchObject({ code: "API_CONNECTION_LOST", status: 0 });
    expect(server.requests).toHaveLength(2);
    await expect(client.create(jobs, { metadata: ref })).rejects.toMatchObject({ code: "API_CONNECTION_LOST" });
    expect(server.requests).toHaveLength(3);
  });

  it.each([
    [1, "fulfilled"],
    [2, "rejected"],
  ])("requests a watch once more if it gets no response: %d lost", async (lost, status) => {
    await using server = await LoopbackServer.start(({ socket }, response) => {
      if (server.requests.length <= lost) socket.destroy();
      else response.writeHead(200, { "content-type": "application/json" }).end();
    });
    const client = new KubeClient({ transport: (await clusterOf({ server: server.url })).transport });
    const watch = Array.fromAsync(client.watch(jobs, { resourceVersion: "1", timeoutSeconds: 300 }));
    expect(await Promise.allSettled([watch])).toMatchObject([{ status }]);
    expect(server.requests).toHaveLength(2);
  });

  it("fails a watch if it breaks during the response", async () => {
    await using server = await LoopbackServer.start((request_, response) => {
      response.writeHead(200, { "content-type": "application/json" });
      response.write('{"type":"ADD', () => request_.socket.destroy());
    });
    const client = new KubeClient({ transport: (await clusterOf({ server: server.url })).transport });
    const watch = client.watch(jobs, { resourceVersion: "1", timeoutSeconds: 300 })[Symbol.asyncIterator]();
    await expect(watch.next()).rejects.toMatchObject({ code: "API_CONNECTION_LOST", resource: "jobs.v1.batch" });
  });

  it("times out if no data arrives, before and during the response", async () => {
    await using server = await LoopbackServer.start(({ url }, response) => {
      if (url === "/silent-body") response.write("first");
    });
    const { transport } = await clusterOf({ server: server.url });
    const client = new KubeClient({ transport });
    const options = { resourceVersion: "1", timeoutSeconds: 300, idleTimeoutMs: 50 };
    const watch = client.watch(jobs, options)[Symbol.asyncIterator]();
    await expect(watch.next()).rejects.toMatchObject({
      code: "API_TIMEOUT",
      message: expect.stringMatching(/no response in time/),
    });
    const { body } = await transport.exchange(request({ path: "/silent-body", idleTimeoutMs: 3_000 }));
    const reader = body[Symbol.asyncIterator]();
    await reader.next();
    await expect(reader.next()).rejects.toThrow(/response was cut short/);
  });

  it.each([
    ["closed", (cluster: Cluster) => cluster.close()],
    ["disposed", (cluster: Cluster) => cluster[Symbol.asyncDispose]()],
  ])("closes when the cluster is %s", async (_, end) => {
    await using server = await LoopbackServer.start((_request, response) => void response.write("first"));
    const cluster = await clusterOf({ server: server.url });
    const { body } = await cluster.transport.exchange(request({ pool: "watches" }));
    const reader = body[Symbol.asyncIterator]();
    await reader.next();
    const next = expect(reader.next()).rejects.toThrow();
    await end(cluster);
    await next;
    await server.whenClosed();
  });
});

/** Sends an event to the watch for each ping. */
async function openWatch() {
  let watch: ServerResponse | undefined;
  const server = await LoopbackServer.start((incoming, response) => {
    if (incoming.url === "/watch") watch = response;
    else if (incoming.url !== "/slow") response.end("ok");
    watch?.write(incoming.url);
  });
  const proxy = await TcpProxy.start({ server: server.url });
  const clock = new VirtualClock();
  const { transport } = await clusterOf({ server: proxy.server.replace("https", "http") }, clock);
  const { body } = await transport.exchange(request({ pool: "watches", path: "/watch" }));
  const events = body[Symbol.asyncIterator]();
  const next = async (): Promise<string> => String((await events.next()).value);
  expect(await next()).toBe("/watch");
  expect(await next()).toBe("/livez");
  const close = async (): Promise<void> => {
    await proxy[Symbol.asyncDispose]();
    await server[Symbol.asyncDispose]();
  };
  return { clock, proxy, server, next, transport, [Symbol.asyncDispose]: close };
}

describe("a response body with a read interval", () => {
  it("returns the first data immediately, and what arrives within the interval together at its end", async () => {
    let watch: ServerResponse | undefined;
    await using server = await LoopbackServer.start((incoming, response) => {
      if (incoming.url === "/watch") (watch = response).write("1");
      else response.end("ok");
    });
    const clock = new VirtualClock();
    const { transport } = await clusterOf({ server: server.url }, clock);
    const { body } = await transport.exchange(request({ pool: "watches", path: "/watch", readIntervalMs: 100 }));
    const reads: string[] = [];
    const read = async (): Promise<void> => {
      for await (const data of body) reads.push(Buffer.from(data).toString());
    };
    const ended = read();
    await vi.waitUntil(() => reads.length === 1);
    for (const data of ["2", "3"]) await new Promise((sent) => watch?.write(data, sent));
    await clock.advance(99);
    expect(reads).toEqual(["1"]);
    await clock.advance(1);
    await vi.waitUntil(() => reads.length > 1);
    expect(reads).toEqual(["1", "23"]);
    watch?.end("4");
    await clock.advance(100);
    await ended;
    expect(reads.join("")).toBe("1234");
  });
});

describe("a watch without events", () => {
  it("stays open while the API server responds to pings over one other connection", async () => {
    await using watch = await openWatch();
    for (let pings = 0; pings < 3; pings += 1) {
      await watch.clock.advance(8_000);
      expect(await watch.next()).toBe("/livez");
    }
    expect(watch.server.connections).toBe(2);
  });

  it("fails within 15 s if its connection is half-open, and new requests use new connections", async () => {
    await using watch = await openWatch();
    const read = watch.transport.exchange(request({ path: "/slow" }));
    expect(await watch.next()).toBe("/slow");
    watch.proxy.halfOpen();
    await watch.clock.advance(15_000);
    await expect(watch.next()).rejects.toMatchObject({ reason: "ConnectionLost" });
    await expect(read).rejects.toMatchObject({ reason: "ConnectionLost" });
    expect(await text(await watch.transport.exchange(request()))).toBe("ok");
  });

  it.each([
    ["no response", "rejected"],
    ["its headers", "fulfilled"],
  ])("keeps a read from the end of the interruption only if it got a response: %s", async (received, status) => {
    let pings = 0;
    const late = Promise.withResolvers<ServerResponse>();
    await using server = await LoopbackServer.start(({ url }, response) => {
      if (url === "/late") late.resolve(response);
      else if (url !== "/livez") response.write("first");
      else if (++pings > 1) response.end();
    });
    const clock = new VirtualClock();
    const { transport } = await clusterOf({ server: server.url }, clock);
    const reader = (await transport.exchange(request({ pool: "watches" }))).body[Symbol.asyncIterator]();
    await reader.next();
    const replaced = expect(reader.next()).rejects.toThrow("connection stopped responding");
    await expect.poll(() => pings).toBe(1);
    await clock.advance(5_000);
    const read = transport.exchange(request({ path: "/late" }));
    const outcome = Promise.allSettled([read.then(text)]);
    const response = await late.promise;
    if (received === "its headers") {
      response.flushHeaders();
      await read;
    }
    await clock.advance(2_000);
    await replaced;
    response.end("ok");
    expect(await outcome).toMatchObject([{ status }]);
  });

  it("also fails if its last data arrived while the lost ping was in progress", async () => {
    let pings = 0;
    await using server = await LoopbackServer.start(({ url }, response) => {
      if (url !== "/livez") response.write("first");
      else if (++pings > 1) response.end();
    });
    const clock = new VirtualClock();
    const { transport } = await clusterOf({ server: server.url }, clock);
    const reader = (await transport.exchange(request({ pool: "watches" }))).body[Symbol.asyncIterator]();
    await reader.next();
    await expect.poll(() => pings).toBe(1);
    const failed = expect(reader.next()).rejects.toThrow("connection stopped responding");
    await clock.advance(7_000);
    await failed;
  });
});

describe("compression", () => {
  const content = JSON.stringify(job).repeat(10_000);
  const zipped = gzipSync(content);
  const GZIP = { "content-encoding": "gzip" };

  it.each<[string, Partial<ExchangeRequest>, object, string | undefined]>([
    ["a read", {}, {}, "gzip"],
    ["a watch", { pool: "watches" }, {}, "gzip"],
    ["a request of an election", { pool: "election" }, {}, undefined],
    ["a caller with its own encoding", { headers: { "accept-encoding": "identity" } }, {}, "identity"],
    ["a cluster with disable-compression", {}, { "disable-compression": true }, undefined],
  ])("of %s is invisible to the caller", async (_what, more, cluster, encoding) => {
    await using server = await LoopbackServer.start(({ headers }, response) => {
      if (headers["accept-encoding"] === "gzip") response.writeHead(200, GZIP).end(zipped);
      else response.end(content);
    });
    const { transport } = await clusterOf({ server: server.url, cluster });
    const response = await transport.exchange(request(more));
    expect(await text(response)).toBe(content);
    expect(response.headers["content-encoding"]).toBeUndefined();
    expect(server.requests[0]?.headers["accept-encoding"]).toBe(encoding);
  });

  it("delivers each event of an open watch when its gzip member arrives, and reports a broken connection", async () => {
    const { promise: opening, resolve } = Promise.withResolvers<ServerResponse>();
    await using server = await LoopbackServer.start(({ url }, response) => {
      if (url === "/livez") response.end();
      else resolve(response.writeHead(200, GZIP));
      response.flushHeaders();
    });
    const { transport } = await clusterOf({ server: server.url });
    const reader = (await transport.exchange(request({ pool: "watches" }))).body[Symbol.asyncIterator]();
    const watch = await opening;
    for (const event of ["first", "second", "third"]) {
      watch.write(gzipSync(event));
      expect(String((await reader.next()).value)).toBe(event);
    }
    watch.destroy();
    await expect(reader.next()).rejects.toMatchObject({ reason: "ConnectionLost" });
  });

  it("works with a read interval, where each read overwrites the previous one", async () => {
    const events = Array.from({ length: 20_000 }, (_, index) => `event ${index}\n`.repeat(20));
    const members = Array.from({ length: 200 }, (_, at) => gzipSync(events.slice(at * 100, at * 100 + 100).join("")));
    await using server = await LoopbackServer.start((_request, response) => {
      response.writeHead(200, GZIP);
      for (const member of members) response.write(member);
      response.end();
    });
    const { transport } = await clusterOf({ server: server.url });
    const received = await text(await transport.exchange(request({ pool: "watches", readIntervalMs: 1 })));
    expect(received === events.join("")).toBe(true);
  });

  it("fails if the data is incomplete", async () => {
    await using server = await LoopbackServer.start((_request, response) => {
      response.writeHead(200, GZIP).end(zipped.subarray(0, -20));
    });
    const { transport } = await clusterOf({ server: server.url });
    await expect(text(await transport.exchange(request()))).rejects.toThrow("incomplete or invalid gzip data");
  });

  it("closes the connection when the reader stops early", async () => {
    let isClosed = false;
    await using server = await LoopbackServer.start(({ socket }, response) => {
      socket.once("close", () => (isClosed = true));
      response.writeHead(200, GZIP).write(zipped);
    });
    const { transport } = await clusterOf({ server: server.url });
    const reader = (await transport.exchange(request())).body[Symbol.asyncIterator]();
    await reader.next();
    await reader.return?.();
    await expect.poll(() => isClosed).toBe(true);
  });
});

describe("a closed cluster", () => {
  it("closes connections with old credentials too, and rejects new requests", async () => {
    await using server = await LoopbackServer.start((_request, response) => void response.write("first"), {
      tls: true,
    });
    const clock = new VirtualClock();
    const path = files.write("former.crt", certificate);
    const cluster = await clusterOf({ server: server.url, cluster: { "certificate-authority": path } }, clock);
    const { body } = await cluster.transport.exchange(request({ pool: "watches" }));
    const former = body[Symbol.asyncIterator]();
    await former.next();
    files.write("former.crt", `${certificate}\n${certificate}`);
    await clock.advance(61_000);
    const current = (await cluster.transport.exchange(request())).body[Symbol.asyncIterator]();
    await current.next();
    // The third has the first ping, which this server never ends.
    expect(server.open).toBe(3);
    const ended = [former, current].map((reader) => expect(reader.next()).rejects.toThrow());
    await cluster.close();
    await Promise.all(ended);
    await server.whenClosed();
    await expect(cluster.transport.exchange(request())).rejects.toThrow(/is closed/);
  });
});

describe("the address of the API server", () => {
  it("may be behind a proxy", async () => {
    await using proxy = await LoopbackServer.start(sendsJob);
    const server = "http://behind.test:8080";
    const cluster = await clusterOf({ server, cluster: { "proxy-url": proxy.url } });
    await expect(new KubeClient(cluster).get(jobs, ref)).resolves.toEqual(job);
    expect(proxy.requests[0]?.path).toBe(`${server}/apis/batch/v1/namespaces/shop/jobs/a`);
  });

  it.each([
    ["http", true],
    ["https", true],
    ["socks5", true],
    ["socks5", false],
  ] as const)("may be behind a proxy with %s, which forwards a long watch (TLS: %s)", async (kind, tls) => {
    const events = "event\n".repeat(100_000);
    await using server = await LoopbackServer.start((_request, response) => void response.end(events), { tls });
    // Closes first, with the connection of the first ping, which may still be in its handshake.
    await using network = await LoopbackNetwork.start();
    const ca = files.write("both.crt", certificate + readFileSync(tlsFile("root.crt"), "utf8"));
    const cluster = { "proxy-url": network.url(kind), "certificate-authority": ca };
    const { transport } = await clusterOf({ server: server.url, cluster });
    expect(await text(await transport.exchange(request({ pool: "watches" })))).toBe(events);
    expect(network.destinations).toContain(new URL(server.url).host);
  });

  it("may contain a path", async () => {
    await using server = await LoopbackServer.start(sendsJob);
    const { transport } = await clusterOf({ server: `${server.url}/k8s/c-1/` });
    await text(await transport.exchange(request({ path: "/api/v1/pods?limit=1" })));
    expect(server.requests[0]?.path).toBe("/k8s/c-1/api/v1/pods?limit=1");
  });

  it("is reported if the connection is refused", async () => {
    const server = await LoopbackServer.start(sendsJob);
    const { url } = server;
    await server[Symbol.asyncDispose]();
    const client = new KubeClient({ transport: (await clusterOf({ server: url })).transport });
    const thrown: unknown = await client.get(jobs, ref).catch((error: unknown) => error);
    expect(thrown).toBeInstanceOf(ApiError);
    expect(thrown).toMatchObject({
      code: "API_UNREACHABLE",
      message: `get jobs.v1.batch shop/a: ${url}: connection refused: check that the API server is running and the address is right`,
    });
  });
});

describe("TLS", () => {
  it("trusts only the CA of the kubeconfig", async () => {
    await using server = await LoopbackServer.start(sendsJob, { tls: true });
    const trusted = await clusterOf({
      server: server.url,
      cluster: { "certificate-authority-data": Buffer.from(certificate).toString("base64") },
    });
    await expect(new KubeClient(trusted).get(jobs, ref)).resolves.toEqual(job);
    const untrusted = await clusterOf({ server: server.url });
    await expect(new KubeClient(untrusted).get(jobs, ref)).rejects.toMatchObject({
      code: "API_TLS_UNTRUSTED",
      message: expect.stringMatching(/certificate-authority/),
    });
  });

  it("supports tls-server-name and insecure-skip-tls-verify", async () => {
    await using server = await LoopbackServer.start(sendsJob, { tls: true });
    const cluster = { "certificate-authority": files.write("ca.crt", certificate) };
    const named = (name: string): Promise<Cluster> =>
      clusterOf({ server: server.url, cluster: { ...cluster, "tls-server-name": name } });
    await expect(new KubeClient(await named("localhost")).get(jobs, ref)).resolves.toEqual(job);
    await expect(new KubeClient(await named("elsewhere")).get(jobs, ref)).rejects.toMatchObject({
      code: "API_TLS_UNTRUSTED",
      message: expect.stringMatching(/another host name/),
    });
    const insecure = await clusterOf({ server: server.url, cluster: { "insecure-skip-tls-verify": true } });
    await expect(new KubeClient(insecure).get(jobs, ref)).resolves.toEqual(job);
  });

  it("fails with NOT_TLS if the server uses plain HTTP", async () => {
    await using server = await LoopbackServer.start(sendsJob);
    const { transport } = await clusterOf({ server: server.url.replace("http:", "https:") });
    await expect(new KubeClient({ transport }).get(jobs, ref)).rejects.toMatchObject({ code: "API_NOT_TLS" });
  });

  it("names the missing file of a client certificate", async () => {
    await using server = await LoopbackServer.start(sendsJob, { tls: true });
    const user = { "client-certificate": "gone.crt", "client-key": "gone.key" };
    const cluster = await clusterOf({ server: server.url, user });
    await expect(new KubeClient(cluster).get(jobs, ref)).rejects.toMatchObject({
      code: "API_CREDENTIALS_UNAVAILABLE",
      message: expect.stringMatching(/gone\.crt/),
    });
  });

  it("opens new connections only when the CA changes", async () => {
    await using server = await LoopbackServer.start(sendsJob, { tls: true });
    const clock = new VirtualClock();
    const path = files.write("changing.crt", certificate);
    const cluster = await clusterOf({ server: server.url, cluster: { "certificate-authority": path } }, clock);
    const client = new KubeClient({ ...cluster, env: { clock } });
    const call = async (times: number): Promise<void> => {
      for (let call_ = 0; call_ < times; call_ += 1) await client.get(jobs, ref);
    };
    await call(9);
    const { connections } = server;
    await clock.advance(61_000);
    await call(9);
    files.write("changing.crt", `${certificate}\n${certificate}`);
    await call(9);
    expect(server.connections).toBe(connections);
    await clock.advance(61_000);
    await call(1);
    expect(server.connections).toBe(connections + 1);
  });
});

function credentialOf(token: string): string {
  return JSON.stringify({ status: { token, expirationTimestamp: "2020-01-01T00:00:00Z" } });
}

/** A user with a credential plugin that prints this. */
function printing(output: string): object {
  const args = ["-e", `process.stdout.write(${JSON.stringify(output)})`];
  return { exec: { apiVersion: "client.authentication.k8s.io/v1", command: process.execPath, args } };
}

describe("credentials", () => {
  const cluster = { "certificate-authority-data": btoa(certificate) };

  it.each([{ token: "t0ken" }, { username: "me", password: "pass" }, printing(credentialOf("from-plugin"))])(
    "are never sent over plain HTTP: %j",
    async (user) => {
      await using server = await LoopbackServer.start(sendsJob);
      await new KubeClient(await clusterOf({ server: server.url, user })).get(jobs, ref);
      expect(server.requests.map(({ headers }) => headers.authorization)).toEqual([undefined]);
    },
  );

  it.each([
    ["a token", { token: "t0ken" }, "Bearer t0ken"],
    ["a password", { username: "me", password: "pass" }, `Basic ${Buffer.from("me:pass").toString("base64")}`],
    ["nothing", {}, undefined],
  ])("are sent for a user with %s", async (_what, user, authorization) => {
    await using server = await LoopbackServer.start(sendsJob, { tls: true });
    await new KubeClient(await clusterOf({ server: server.url, cluster, user })).get(jobs, ref);
    expect(server.requests[0]?.headers.authorization).toBe(authorization);
  });

  it("may come from a token file, which is read again every minute", async () => {
    await using server = await LoopbackServer.start(sendsJob, { tls: true });
    const clock = new VirtualClock();
    files.write("token", "first\n");
    const client = new KubeClient(
      await clusterOf({ server: server.url, cluster, user: { tokenFile: "token" } }, clock),
    );
    await client.get(jobs, ref);
    files.write("token", "second\n");
    await client.get(jobs, ref);
    await clock.advance(61_000);
    await client.get(jobs, ref);
    const sent = server.requests.map(({ headers }) => headers.authorization);
    expect(sent).toEqual(["Bearer first", "Bearer first", "Bearer second"]);
  });

  it("may come from a plugin, and errors never quote its output", async () => {
    await using server = await LoopbackServer.start(sendsJob, { tls: true });
    await new KubeClient(
      await clusterOf({ server: server.url, cluster, user: printing(credentialOf("from-plugin")) }),
    ).get(jobs, ref);
    expect(server.requests[0]?.headers.authorization).toBe("Bearer from-plugin");
    const broken = new KubeClient(await clusterOf({ server: server.url, cluster, user: printing("s3cret-token") }));
    const thrown: unknown = await broken.get(jobs, ref).catch((error: unknown) => error);
    expect(thrown).toMatchObject({ code: "API_CREDENTIALS_UNAVAILABLE" });
    expect(String(thrown)).not.toContain("s3cret");
  });

  it("are refreshed soon after a 401 response", async () => {
    await using server = await LoopbackServer.start(
      ({ headers }, response) =>
        headers.authorization === "Bearer renewed" ? sendJson(response, job) : sendJson(response, {}, 401),
      { tls: true },
    );
    const clock = new VirtualClock();
    const path = files.write("impersonate", "old");
    const client = new KubeClient(
      await clusterOf({ server: server.url, cluster, user: { exec: { command: "cat", args: [path] } } }, clock),
    );
    files.write("impersonate", credentialOf("old"));
    await expect(client.get(jobs, ref)).rejects.toMatchObject({ code: "API_UNAUTHORIZED" });
    files.write("impersonate", credentialOf("renewed"));
    await expect(client.get(jobs, ref)).rejects.toMatchObject({ code: "API_UNAUTHORIZED" });
    await clock.advance(5_000);
    await expect(client.get(jobs, ref)).resolves.toEqual(job);
  });
});
