import type { RequestListener } from "node:http";
import { describe, expect, it } from "vitest";
import type { ListenerUrls } from "../../../src/library/server/index.ts";
import { openForTest } from "./open-listeners.ts";
import { RawClient } from "./raw-client.ts";

const app: RequestListener = (_request, response) => void response.end("data");

function listen(address: string, metricsSecure?: boolean): Promise<ListenerUrls> {
  const settings = { address, setBy: "--test", app };
  const security = metricsSecure === undefined ? {} : { metricsSecure };
  return openForTest({ metrics: settings, health: settings, status: settings }, { security });
}

/** Sends these first lines of a request, and returns the status line and the last line of the response. */
async function ask(url: string | undefined, ...lines: readonly string[]): Promise<readonly (string | undefined)[]> {
  using client = await RawClient.open(url ?? "");
  client.write([...lines, "Authorization: Bearer valid", "Connection: close", "", ""].join("\r\n"));
  const response = (await client.read()).split("\r\n");
  return [response[0], response.at(-1)];
}

const ALLOWED = ["HTTP/1.1 200 OK", "data"];
const FOREIGN = [
  "HTTP/1.1 421 Misdirected Request",
  '{"error":{"code":"FOREIGN_HOST","message":"the request is for another host: use localhost or an IP address in the URL, or let your proxy set the Host header"}}',
];

describe("a listener on a loopback address", () => {
  it.each([
    "localhost",
    "localhost:8444",
    "LOCALHOST",
    "127.0.0.1:8444",
    "[::1]:8444",
    "10.0.0.7:8444",
    "[fd00::7]",
    "stalewatch",
    "stalewatch.monitoring.svc:8444",
    "stalewatch.monitoring.svc.cluster.local",
    "host.docker.internal:8444",
  ])("answers requests for %s", async (host) => {
    const { metrics, status } = await listen("127.0.0.1:0");
    expect(await ask(metrics, "GET /metrics HTTP/1.1", `Host: ${host}`)).toEqual(ALLOWED);
    expect(await ask(status, "GET /api/v1/jobs HTTP/1.1", `Host: ${host}`)).toEqual(ALLOWED);
  });

  it.each([
    "evil.example",
    "evil.example:8444",
    "localhost.evil.example",
    "127.0.0.1.evil.example",
    "x.svc.evil.example",
    "evil.example@localhost",
    "evil.example, localhost",
    "localhost:8444:8444",
    "[evil.example]",
    "[::1",
    "",
  ])('rejects requests for "%s"', async (host) => {
    const { metrics, health, status } = await listen("127.0.0.1:0");
    expect(await ask(metrics, "GET /metrics HTTP/1.1", `Host: ${host}`)).toEqual(FOREIGN);
    expect(await ask(status, "GET /api/v1/jobs HTTP/1.1", `Host: ${host}`)).toEqual(FOREIGN);
    expect(await ask(health, "GET /healthz HTTP/1.1", `Host: ${host}`)).toEqual(ALLOWED);
  });

  it("checks the host of a URL in the request line instead of the header", async () => {
    const { metrics } = await listen("127.0.0.1:0");
    expect(await ask(metrics, "GET http://localhost:1/metrics HTTP/1.1", "Host: evil.example")).toEqual(ALLOWED);
    expect(await ask(metrics, "GET http://evil.example/metrics HTTP/1.1", "Host: localhost")).toEqual(FOREIGN);
  });

  it("answers requests without a Host header only in HTTP/1.0", async () => {
    const { metrics } = await listen("127.0.0.1:0");
    expect(await ask(metrics, "GET /metrics HTTP/1.0")).toEqual(ALLOWED);
    expect(await ask(metrics, "GET /metrics HTTP/1.1")).toEqual([
      "HTTP/1.1 400 Bad Request",
      '{"error":{"code":"BAD_REQUEST","message":"the Host header is missing"}}',
    ]);
  });
});

it.each([
  ["that needs tokens", "127.0.0.1:0", true],
  ["on all addresses", ":0", false],
])("a listener %s responds to requests for any host", async (_name, address, metricsSecure) => {
  const { metrics } = await listen(address, metricsSecure);
  expect(await ask(metrics, "GET /metrics HTTP/1.1", "Host: metrics.example")).toEqual(ALLOWED);
});
