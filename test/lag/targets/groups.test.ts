import { Readable } from "node:stream";
import { expect, it } from "vitest";
import type { Transport } from "../../../src/library/base/index.ts";
import { ApiServerMetrics, type ScrapeSource, type TargetGroup } from "../../../src/lag/targets/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { FakeTarget } from "../../sidecar/fake-target.ts";
import { startSidecar } from "../../sidecar/rig.ts";

it("keeps the targets of a group during an outage, and no series of those that have left", async () => {
  await using cluster = await EmbeddedCluster.start();
  const process = new FakeTarget(cluster.clock);
  process.store({ resource: "pods", value: cluster.currentVersion() });
  let member: string | undefined;
  const group: TargetGroup = {
    name: "kcm",
    address: "service/shop/kcm",
    discover: () => (member ? Promise.resolve([process.as(member)]) : Promise.reject(new Error("outage"))),
  };
  await using sidecar = await startSidecar(cluster, { targets: [group] });
  for (const [next, name, up] of [
    [undefined, "kcm", 0],
    ["kcm/a", "kcm/a", 1],
    [undefined, "kcm/a", 0],
    ["kcm/b", "kcm/b", 1],
  ] as const) {
    member = next;
    await cluster.settle({ advance: 20_000 });
    const { body } = await sidecar.get("metrics", "/metrics");
    expect(body).toContain(`stalewatch_target_up{target="${name}"} ${up}`);
    expect(new Set(body.match(/(?<=target=")kcm[^"]*/g))).toEqual(new Set([name]));
  }
});

it("names the missing rule for a path on the API server, and reads its caches once it is allowed", async () => {
  await using cluster = await EmbeddedCluster.start();
  const page = 'informer_store_resource_version{name="a",group="",version="v1",resource="pods"} 1\n';
  let status = 403;
  const transport: Transport = {
    exchange: () => Promise.resolve({ status, headers: {}, body: Readable.from([Buffer.from(page)]) }),
    close: () => Promise.resolve(),
  };
  const address = "/apis/metrics.example.test/v1/kcm/container/metrics";
  const targets = [{ name: "kcm", address, source: new ApiServerMetrics(transport, address) }];
  await using sidecar = await startSidecar(cluster, { targets });
  const remedy =
    'add to a ClusterRole: {apiGroups: ["metrics.example.test"], resources: ["kcm/metrics"], verbs: ["get"]}';
  expect(await sidecar.json("/api/v1/targets")).toMatchObject({ targets: [{ up: false, remedy }] });
  status = 200;
  await cluster.settle({ advance: 20_000 });
  expect(await sidecar.json("/api/v1/targets")).toMatchObject({ targets: [{ up: true, caches: 1 }] });
});

it("ignores an older scrape from another replica of Prometheus", async () => {
  await using cluster = await EmbeddedCluster.start();
  const process = new FakeTarget(cluster.clock);
  let scrape = { skips: 100, at: cluster.clock.monotonic() };
  const source: ScrapeSource = {
    async read(request) {
      const { skips, at } = scrape;
      process.more = `job_controller_stale_sync_skips_total{group="",resource="pods"} ${skips}\n`;
      return { ...(await process.read(request)), times: { sentAt: at, receivedAt: at } };
    },
    close: () => process.close(),
  };
  await using sidecar = await startSidecar(cluster, { targets: [{ ...process.as("kcm"), source }] });
  for (const [skips, laterMs, total] of [
    [99, -10_000, 100],
    [101, 30_000, 101],
  ] as const) {
    scrape = { skips, at: scrape.at + laterMs };
    await cluster.settle({ advance: 20_000 });
    const { body } = await sidecar.get("metrics", "/metrics");
    expect(/^stalewatch_target_stale_sync_skips_total\S+ (\d+)$/m.exec(body)?.[1]).toBe(String(total));
  }
});
