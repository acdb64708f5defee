// When a write without a response fails early. The sockets are real, and the connection check runs in virtual time.
import type { ServerResponse } from "node:http";
import { buffer } from "node:stream/consumers";
import { describe, expect, it, vi } from "vitest";
import { type ExchangeRequest, VirtualClock } from "../../../../src/library/base/index.ts";
import { loadCluster } from "../../../../src/library/kube/index.ts";
import { certificate, LoopbackServer } from "../loopback-server.ts";
import { kubeconfigText, TemporaryFiles } from "../temporary-files.ts";

/** A client with a watch and a used connection. The API server responds only when the test says so. */
async function start(tls: boolean) {
  const stack = new AsyncDisposableStack();
  const waiting: ServerResponse[] = [];
  const server = stack.use(await LoopbackServer.start((_, response) => void waiting.push(response), { tls }));
  const cluster = { "certificate-authority-data": Buffer.from(certificate).toString("base64") };
  const text = kubeconfigText({ server: server.url, ...(tls && { cluster }) });
  const clock = new VirtualClock();
  const loaded = await loadCluster({
    kubeconfig: stack.use(new TemporaryFiles()).write("config", text),
    env: { clock },
  });
  stack.defer(() => loaded.close());
  const send = (request: Partial<ExchangeRequest>) =>
    loaded.transport.exchange({ method: "GET", path: "/", headers: {}, pool: "requests", ...request });
  const next = (): Promise<ServerResponse> => vi.waitUntil(() => waiting.shift(), { interval: 2 });
  const opened = send({ pool: "watches" });
  const watch = await next();
  watch.write("event");
  const events = (await opened).body[Symbol.asyncIterator]();
  await events.next();
  /** Returns once the client has read all that was sent before, which a round trip of its own shows. */
  const flush = async (): Promise<void> => {
    const sent = send({ method: "PUT", path: "/flush", pool: "election" });
    (await next()).end();
    await buffer((await sent).body);
  };
  const respond = async (response: ServerResponse): Promise<void> => {
    response.end("ok");
    await flush();
  };
  await respond(await next());
  const write = async () => {
    const outcome = send({ method: "POST", path: "/write" }).then(
      async ({ body }) => String(await buffer(body)),
      (error: Error) => error.message.replace(/^\S+ /, ""),
    );
    return { outcome, response: await next() };
  };
  await respond((await write()).response);
  /** Moves time until the next ping arrives. */
  const ping = async (afterMs: number): Promise<ServerResponse> => {
    await clock.advance(afterMs);
    return next();
  };
  return { clock, server, watch, events, write, ping, respond, [Symbol.asyncDispose]: () => stack.disposeAsync() };
}

describe.each([false, true])("a write without a response (TLS: %s)", (tls) => {
  it("fails after nine seconds if an old connection stays silent while a new one responds, and isn't repeated", async () => {
    await using scene = await start(tls);
    const { outcome } = await scene.write();
    await scene.ping(1_000);
    await scene.respond(await scene.ping(7_000));
    await scene.clock.advance(1_000);
    expect(await outcome).toBe("connection stopped responding");
    expect(scene.server.requests.filter(({ path }) => path === "/write")).toHaveLength(2);
  });

  it("waits for a webhook that takes 25 seconds", async () => {
    await using scene = await start(tls);
    const { outcome, response } = await scene.write();
    for (const ms of [1_000, 8_000, 8_000, 8_000]) await scene.respond(await scene.ping(ms));
    response.end("created");
    expect(await outcome).toBe("created");
  });

  it.each([
    ["the old ping gets a late response", 0],
    ["the new connection is slow too", 2_000],
  ])("waits for an overloaded API server: %s", async (_, secondMs) => {
    await using scene = await start(tls);
    const { outcome, response } = await scene.write();
    const first = await scene.ping(1_000);
    const second = await scene.ping(7_000);
    await scene.clock.advance(secondMs);
    await scene.respond(second);
    if (secondMs === 0) await scene.respond(first);
    await scene.clock.advance(2_000);
    response.end("created");
    expect(await outcome).toBe("created");
  });

  it("waits if an old watch still delivers", async () => {
    await using scene = await start(tls);
    const { outcome, response } = await scene.write();
    await scene.ping(1_000);
    const second = await scene.ping(7_000);
    scene.watch.write("event");
    await scene.events.next();
    await scene.respond(second);
    await scene.clock.advance(2_000);
    response.end("created");
    expect(await outcome).toBe("created");
  });

  it("waits if its connection was opened for it, perhaps after the interruption", async () => {
    await using scene = await start(tls);
    const [reused, fresh] = [await scene.write(), await scene.write()];
    await scene.ping(1_000);
    await scene.respond(await scene.ping(7_000));
    await scene.clock.advance(1_000);
    fresh.response.end("created");
    expect([await reused.outcome, await fresh.outcome]).toEqual(["connection stopped responding", "created"]);
  });
});
