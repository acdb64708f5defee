import { type RequestListener, type ServerResponse } from "node:http";
import { connect, type Socket } from "node:net";
import { describe, expect, it } from "vitest";
import { isLoopback, Listener, type ListenerOptions, parseBindAddress } from "../../../src/library/server/index.ts";
import { testEnv } from "./env.ts";

const hello: RequestListener = (_request, response) => void response.end("hello");

function options(more: Partial<ListenerOptions> = {}): ListenerOptions {
  return {
    name: "status",
    setBy: "--status-bind-address",
    address: "127.0.0.1:0",
    handler: hello,
    ...more,
  };
}

async function opened(more: Partial<ListenerOptions> = {}): Promise<Listener> {
  const listener = await Listener.open(options(more));
  if (!listener) throw new Error("not opened");
  return listener;
}

describe("parseBindAddress", () => {
  it.each([
    [":8443", { host: undefined, port: 8443 }, false],
    ["127.0.0.1:8080", { host: "127.0.0.1", port: 8080 }, true],
    ["127.9.9.9:1", { host: "127.9.9.9", port: 1 }, true],
    ["[::1]:0", { host: "::1", port: 0 }, true],
    ["localhost:80", { host: "localhost", port: 80 }, true],
    ["0.0.0.0:80", { host: "0.0.0.0", port: 80 }, false],
    ["[::]:80", { host: "::", port: 80 }, false],
    ["10.0.0.7:80", { host: "10.0.0.7", port: 80 }, false],
    ["127.evil.example:80", { host: "127.evil.example", port: 80 }, false],
  ])("reads %s", (text, address, loopback) => {
    const parsed = parseBindAddress(text, "--x");
    expect(parsed).toEqual(address);
    expect(parsed && isLoopback(parsed)).toBe(loopback);
  });

  it("returns undefined for 0", () => {
    expect(parseBindAddress("0", "--x")).toBeUndefined();
  });

  it.each([
    "",
    "8080",
    "127.0.0.1",
    ":",
    ":x",
    ":65536",
    "::1:80",
    "[127.0.0.1]:80",
    "[]:80",
    "http://a:80",
    "a:80/metrics",
  ])('rejects "%s"', (text) => {
    expect(() => parseBindAddress(text, "--metrics-bind-address")).toThrow(
      `--metrics-bind-address: invalid address "${text}": use a format like "127.0.0.1:8080"`,
    );
  });
});

describe("Listener", () => {
  it("uses a free port for 0 and logs its address", async () => {
    const env = testEnv();
    const listener = await opened({ log: env.log });
    expect(listener.url).toMatch(/^http:\/\/127\.0\.0\.1:[1-9]\d+$/);
    expect(env.lines).toEqual([
      { message: "Listening", fields: { listener: "status", address: listener.url.slice(7), url: listener.url } },
    ]);
    expect(await (await fetch(listener.url)).text()).toBe("hello");
    await listener.close(0);
  });

  it("does not open for 0", async () => {
    expect(await Listener.open(options({ address: "0" }))).toBeUndefined();
  });

  it("listens on all interfaces, including loopback", async () => {
    const listener = await opened({ address: ":0" });
    expect(await (await fetch(listener.url)).text()).toBe("hello");
    await listener.close(0);
  });

  it("rejects a port that is in use", async () => {
    const first = await opened();
    const address = first.url.slice("http://".length);
    await expect(Listener.open(options({ address }))).rejects.toMatchObject({
      code: "ADDRESS_IN_USE",
      message: `--status-bind-address: ${address} is already in use: stop the other process, or use another port`,
    });
    await first.close(0);
  });

  it("rejects an address of another machine", async () => {
    await expect(Listener.open(options({ address: "192.0.2.1:0" }))).rejects.toMatchObject({
      code: "LISTEN_FAILED",
      message: expect.stringMatching(
        /^--status-bind-address: cannot listen on 192\.0\.2\.1:0 .*: use an address of this machine$/,
      ),
    });
  });

  it("waits for a request in progress before it closes", async () => {
    const { promise: asked, resolve: onRequest } = Promise.withResolvers<ServerResponse>();
    const listener = await opened({ handler: (_request, response) => onRequest(response) });
    const reply = fetch(listener.url);
    const response = await asked;
    const closed = listener.close(60_000);
    response.end("complete");
    expect(await (await reply).text()).toBe("complete");
    await closed;
    await expect(fetch(listener.url)).rejects.toThrow();
  });

  it("closes connections after the deadline", async () => {
    const env = testEnv();
    const { promise: asked, resolve: onRequest } = Promise.withResolvers<void>();
    const listener = await opened({ clock: env.clock, handler: () => onRequest() });
    const response = fetch(listener.url);
    await asked;
    const closed = listener.close(5_000);
    expect(listener.close(5_000)).toBe(closed);
    env.clock.advance(5_000);
    await closed;
    await expect(response).rejects.toThrow();
  });

  it("closes although a connection is idle", async () => {
    // The deadline never comes, because this clock stands still.
    const listener = await opened({ clock: testEnv().clock });
    const socket = await new Promise<Socket>((resolve) => {
      const made = connect(Number(new URL(listener.url).port), "127.0.0.1", () => resolve(made));
    });
    await new Promise<void>((resolve) => {
      socket.once("data", () => resolve());
      socket.write("GET / HTTP/1.1\r\nHost: x\r\n\r\n");
    });
    void listener.close(60_000);
    // Node ends an idle connection by itself after 75 s, which is longer than a poll.
    await expect.poll(() => socket.closed).toBe(true);
    await listener.close(60_000);
  });
});
