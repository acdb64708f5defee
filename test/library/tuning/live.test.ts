import { expect, it } from "vitest";
import { Controller, defineInterval, Manager, resources } from "../../../src/index.ts";
import { sleep } from "../../../src/library/base/index.ts";
import { ControllerGroup } from "../../../src/library/controller/index.ts";
import { KubeClient } from "../../../src/library/kube/index.ts";
import { recommendLive } from "../../../src/library/tuning/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";

const Poll = defineInterval({ name: "Poll", type: "schedule", duration: "1s" });

it.each([
  [1, "rate-limiter", /your own client's limit to 100/],
  [0, "workers", /^concurrency: /],
])("the live advice for a client with a limit of %i calls per second names the %s", async (qps, limit, apply) => {
  await using cluster = await EmbeddedCluster.start();
  const { clock, objects } = cluster;
  for (let at = 0; at < 50; at += 1) objects.create(resources.configMaps, { metadata: { name: `order-${at}` } });
  const env = { clock, random: () => 0.5 };
  const client = new KubeClient({ transport: cluster.connect().transport, env, qps });
  const orders = new Controller("orders", {
    for: resources.configMaps,
    intervals: [Poll],
    async reconcile({ requeue }) {
      await client.serverVersion();
      await sleep(clock, 300);
      return requeue.after(Poll);
    },
  });
  const manager = new ControllerGroup({ controllers: [orders], syncPeriod: "1m" });
  const stop = new AbortController();
  const running = manager.run({ signal: stop.signal, client, env });
  await cluster.settle({ advance: 130_000 });
  expect(recommendLive(manager.status().controllers)).toMatchObject([{ limit, apply: expect.stringMatching(apply) }]);
  stop.abort();
  await cluster.settle({ advance: 5_000 });
  await running;
});

it("gives the controllers of a Manager one period", async () => {
  await using cluster = await EmbeddedCluster.start();
  const { clock, objects } = cluster;
  for (let at = 0; at < 50; at += 1) objects.create(resources.configMaps, { metadata: { name: `order-${at}` } });
  const env = { clock, random: () => 0.5 };
  const controllers = Object.entries({ heavy: 1_000, light: 10 }).map(([name, ms]) => {
    return new Controller(name, { for: resources.configMaps, reconcile: () => sleep(clock, ms) });
  });
  const manager = new Manager({ controllers, cluster: cluster.connect(), syncPeriod: "1m", env });
  const stop = new AbortController();
  const running = manager.run({ signal: stop.signal });
  await cluster.settle({ advance: 200_000 });
  expect(recommendLive(manager.status().controllers)).toMatchObject([
    { recommendedSeconds: 300 },
    { recommendedSeconds: 300, periodDecidedBy: "heavy" },
  ]);
  stop.abort();
  await cluster.settle({ advance: 5_000 });
  await running;
});
