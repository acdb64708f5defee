import { expect, test } from "vitest";
import type { ExchangeRequest, Transport } from "../../../src/library/base/index.ts";
import { intercepted } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";

test("an intercepted cluster shares the connection, and leaves the original unchanged", async () => {
  await using embedded = await EmbeddedCluster.start();
  const connection = embedded.connect();
  const calls: string[] = [];
  const transport: Transport = Object.freeze({
    host: "kube.example:6443",
    exchange: (request: ExchangeRequest) => connection.transport.exchange(request),
    authenticate: async (timeoutMs?: number) => void calls.push(`authenticate ${timeoutMs}`),
    close: async () => void calls.push("close"),
  });
  const cluster = intercepted({ ...connection, transport }, (request) => {
    calls.push(request.path);
    return transport.exchange(request);
  });
  const request = { method: "GET", headers: {}, pool: "requests" } as const;
  await cluster.transport.authenticate?.(5);
  expect(await cluster.transport.exchange({ ...request, path: "/version" })).toMatchObject({ status: 200 });
  await transport.exchange({ ...request, path: "/api" });
  await cluster.transport.close();
  expect(calls).toEqual(["authenticate 5", "/version", "close"]);
  expect(cluster).toMatchObject({ server: connection.server, transport: { host: transport.host } });
});
