// What an informer takes from its KubeConfig. The servers are real, because the address picks the socket.
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { setImmediate } from "node:timers/promises";
import { expect, it, onTestFinished, vi } from "vitest";
import { makeInformer } from "../../../src/client-node.ts";
import { noopLog, systemClock } from "../../../src/library/base/index.ts";
import { transportOf } from "../../../src/library/kube/index.ts";

/** An API server with one ConfigMap, which is named after it. */
async function serve(name: string, resourceVersion: string) {
  const list = { metadata: { resourceVersion }, items: [{ metadata: { name, uid: name, resourceVersion } }] };
  const watches: { version: string | null; token: string | undefined }[] = [];
  const server = createServer(({ url = "", headers }, response) => {
    const { searchParams } = new URL(url, "http://a");
    response.writeHead(200, { "content-type": "application/json" });
    if (!searchParams.has("watch")) return void response.end(JSON.stringify(list));
    watches.push({ version: searchParams.get("resourceVersion"), token: headers.authorization });
    response.flushHeaders();
    server.emit("watch");
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close().closeAllConnections());
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { name, address, list, watches, watched: () => once(server, "watch") };
}

it.each([
  ["while it's running", false],
  ["while it's stopped", true],
])("an informer lists the new cluster if its KubeConfig moves %s", async (_, waits) => {
  const [first, second] = await Promise.all([serve("first", "5"), serve("second", "9")]);
  let current = first;
  const kubeConfig = {
    getCurrentCluster: () => ({ server: current.address }),
    applyToHTTPSOptions: (options: { headers: object }) =>
      Promise.resolve(void Object.assign(options.headers, { Authorization: current.name })),
  };
  // Like an API client that was made at the start, the function keeps asking the first cluster.
  const list = () => Promise.resolve(first.list);
  const informer = makeInformer(kubeConfig, "/api/v1/configmaps", list, undefined, { env: { log: noopLog } });
  onTestFinished(() => informer.stop());
  const events: string[] = [];
  for (const verb of ["add", "delete"] as const)
    informer.on(verb, (one) => events.push(`${verb} ${one.metadata.name}`));
  informer.on("error", (error) => events.push(String(error)));
  await Promise.all([informer.start(), first.watched()]);

  current = second;
  await informer.stop();
  if (waits) await setImmediate();
  await Promise.all([informer.start(), second.watched()]);
  expect(events.toSorted()).toEqual(["add first", "add second", "delete first"]);
  expect([first.watches, second.watches]).toEqual([
    [{ version: "5", token: "first" }],
    [{ version: "9", token: "second" }],
  ]);
});

const denied = () => Promise.reject(new Error("denied"));

it.each([
  ["0.x rejects start", { applyToRequest() {} }, ["rejected: denied"]],
  ["1 and 2 report an error", {}, ["error: denied", "resolved"]],
])("if the first list fails, client-node %s, and so do we", async (_, ofVersion, expected) => {
  const { address } = await serve("first", "5");
  const kubeConfig = { getCurrentCluster: () => ({ server: address }), ...ofVersion };
  const informer = makeInformer(kubeConfig, "/api/v1/configmaps", denied, undefined, { env: { log: noopLog } });
  onTestFinished(() => informer.stop());
  const events: string[] = [];
  informer.on("error", (error) => events.push(`error: ${(error as Error).message}`));
  await informer.start().then(
    () => events.push("resolved"),
    (error: Error) => events.push(`rejected: ${error.message}`),
  );
  expect(events).toEqual(expected);
});

it("a new proxy applies to the next request without a list, and a closed transport stays closed", async () => {
  const [direct, proxy] = await Promise.all([serve("direct", "5"), serve("proxy", "9")]);
  let cluster: { server: string; proxyUrl?: string } = { server: direct.address, proxyUrl: proxy.address };
  const onMove = vi.fn<() => void>();
  const transport = await transportOf({ getCurrentCluster: () => cluster }, systemClock, onMove);
  const get = () => transport.exchange({ method: "GET", path: "/api/v1/configmaps", headers: {}, pool: "requests" });

  cluster = { server: direct.address };
  const body = Buffer.concat(await Array.fromAsync((await get()).body));
  expect(JSON.parse(body.toString())).toEqual(direct.list);
  await transport.close();
  cluster = { server: proxy.address };
  await expect(get()).rejects.toThrow("another cluster");
  expect(onMove).not.toHaveBeenCalled();
});
