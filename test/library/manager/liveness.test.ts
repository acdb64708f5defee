import { expect, it } from "vitest";
import { Controller, Manager, resources } from "../../../src/index.ts";
import { noopLog } from "../../../src/library/base/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";

const { configMaps } = resources;

/** Plays the kubelet for ten minutes. Returns the first failed response, and its minute. */
async function probe(hangs: boolean, fault: (cluster: EmbeddedCluster) => unknown = () => undefined) {
  await using cluster = await EmbeddedCluster.start();
  const release = Promise.withResolvers<void>();
  const controller = new Controller("orders", {
    for: configMaps,
    reconcile: () => (hangs ? release.promise : undefined),
  });
  const manager = new Manager({
    cluster: cluster.connect(),
    controllers: [controller],
    liveness: { reconcileLimit: "2m" },
    healthProbeBindAddress: "127.0.0.1:0",
    env: { clock: cluster.clock, log: noopLog },
  });
  const stop = new AbortController();
  const running = manager.run({ signal: stop.signal });
  const { health } = await manager.whenListening();
  cluster.objects.create(configMaps, { metadata: { name: "first" } });
  await cluster.settle({ advance: 1_000 });
  fault(cluster);
  let failure: { minute: number; text: string } | undefined;
  for (let second = 0; second < 600 && !failure; second += 10) {
    const response = await fetch(`${health}/healthz`);
    const text = await response.text();
    if (!response.ok) failure = { minute: Math.floor(second / 60), text };
    await cluster.settle({ advance: 10_000 });
  }
  release.resolve();
  stop.abort();
  await Promise.all([running, cluster.settle({ advance: 60_000 })]);
  return failure;
}

it("fails 90 seconds after a reconcile has passed its limit, and names the controller", async () => {
  expect(await probe(true)).toEqual({ minute: 3, text: expect.stringMatching(/\[-\]stalewatch .*controller orders/) });
});

it("doesn't fail without a hung reconcile", async () => {
  expect(await probe(false)).toBeUndefined();
});

it.each([503, 429, 403, 404])("doesn't fail while the API server responds with %i", async (status) => {
  expect(await probe(true, ({ faults }) => faults.failRequests({ match: {}, status }))).toBeUndefined();
});

const stick = ({ clock, faults, objects }: EmbeddedCluster) => {
  faults.delay(configMaps, 3_600_000);
  for (let minute = 0; minute < 10; minute += 1)
    clock.setTimer(() => objects.create(configMaps, { metadata: { name: `missed-${minute}` } }), minute * 60_000);
};

it("doesn't fail while the API server's own cache is stuck", async () => {
  expect(await probe(true, stick)).toBeUndefined();
});

it.each([{}, { reconcileLimit: 0 }, { reconcileLimit: "1m", limit: 1 }])("rejects liveness: %j", (liveness) => {
  const controllers = [new Controller("orders", { for: configMaps, reconcile() {} })];
  expect(() => new Manager({ controllers, liveness })).toThrow(expect.objectContaining({ code: "BAD_MANAGER" }));
});
