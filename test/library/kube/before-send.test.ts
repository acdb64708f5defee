import { setImmediate } from "node:timers/promises";
import { afterEach, describe, expect, it } from "vitest";
import { VirtualClock } from "../../../src/library/base/index.ts";
import { type Cluster, KubeClient, loadCluster, resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { fileOf } from "../../cluster/sources/files.ts";
import { LoopbackServer, sendJson } from "./loopback-server.ts";
import { kubeconfigText } from "./temporary-files.ts";

const { configMaps } = resources;
const ref = { namespace: "default", name: "a" };
const change = { type: "merge", body: { data: { by: "me" } } } as const;

let opened: Cluster | undefined;

afterEach(() => opened?.close());

async function clientOf(server: LoopbackServer): Promise<KubeClient> {
  opened = await loadCluster({ kubeconfig: fileOf(kubeconfigText({ server: server.url })) });
  return new KubeClient({ transport: opened.transport, pool: "election" });
}

describe("beforeSend", () => {
  it("cancels a write and keeps the connection", async () => {
    await using server = await LoopbackServer.start((_request, response) => sendJson(response, { metadata: ref }));
    const client = await clientOf(server);
    await client.get(configMaps, ref);
    const error = new Error("not now");
    const reject = (): never => {
      throw error;
    };
    await expect(client.patch(configMaps, ref, change, { beforeSend: reject })).rejects.toThrow("not now");
    expect(server.requests).toHaveLength(1);
    await client.patch(configMaps, ref, change, { beforeSend: () => {} });
    expect(server.requests).toHaveLength(2);
    expect(server.open).toBe(server.connections);
  });

  it("runs only when a connection is available", async () => {
    const held: (() => void)[] = [];
    await using server = await LoopbackServer.start((_request, response) => {
      held.push(() => sendJson(response, { metadata: {} }));
    });
    const client = await clientOf(server);
    let calls = 0;
    const write = (): Promise<unknown> => client.patch(configMaps, ref, change, { beforeSend: () => (calls += 1) });
    const first = [write(), write(), write(), write()];
    await expect.poll(() => held).toHaveLength(4);
    const last = write();
    for (let turn = 0; turn < 20; turn += 1) await setImmediate();
    expect(calls).toBe(4);
    for (const release of held.splice(0)) release();
    await Promise.all(first);
    await expect.poll(() => held).not.toHaveLength(0);
    expect(calls).toBe(5);
    for (const release of held) release();
    await last;
  });

  it("runs again before each retry", async () => {
    const clock = new VirtualClock();
    await using cluster = await EmbeddedCluster.start({ clock });
    cluster.objects.create(configMaps, { metadata: ref });
    cluster.faults.failRequests({ match: { verb: "patch" }, status: 429, retryAfter: 5, times: 2 });
    const client = new KubeClient({ transport: cluster.transport(), env: { clock } });
    const calledAt: number[] = [];
    const start = clock.monotonic();
    const beforeSend = (): void => {
      calledAt.push(clock.monotonic() - start);
      if (calledAt.length === 3) throw new Error("no longer");
    };
    const refused = expect(client.patch(configMaps, ref, change, { beforeSend })).rejects.toThrow("no longer");
    await clock.advance(20_000);
    await refused;
    expect(calledAt).toEqual([0, 5_000, 10_000]);
    expect(cluster.objects.get(configMaps, ref)).not.toHaveProperty("data");
  });

  it("runs after client-side throttling", async () => {
    const clock = new VirtualClock();
    await using cluster = await EmbeddedCluster.start({ clock });
    cluster.objects.create(configMaps, { metadata: ref });
    const client = new KubeClient({ transport: cluster.transport(), env: { clock }, qps: 0.5, burst: 1 });
    await client.get(configMaps, ref);
    let calledAt = 0;
    const start = clock.monotonic();
    const beforeSend = (): void => {
      calledAt = clock.monotonic() - start;
    };
    const written = client.patch(configMaps, ref, change, { beforeSend });
    await clock.advance(2_000);
    await written;
    expect(calledAt).toBe(2_000);
  });
});
