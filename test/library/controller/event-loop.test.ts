import { expect, test } from "vitest";
import { type Clock, systemClock } from "../../../src/library/base/index.ts";
import { Controller, ControllerGroup } from "../../../src/library/controller/index.ts";
import { KubeClient } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { runs } from "./objects.ts";

const OBJECTS = 500;

test("workers yield to the event loop, even if no reconcile waits for anything", async () => {
  // Each call advances the clock by 1 ms, so that the result does not depend on the speed of the machine.
  let ms = 0;
  const clock: Clock = { ...systemClock, monotonic: () => (ms += 1) };
  await using cluster = await EmbeddedCluster.start({ clock: systemClock });
  cluster.register({ ...runs, subresources: ["status"] });
  for (let nth = 0; nth < OBJECTS; nth++) {
    cluster.objects.create(runs, { metadata: { name: `run-${nth}` }, spec: { approved: true } });
  }
  const { promise: all, resolve: done } = Promise.withResolvers<void>();
  let reconciles = 0;
  const runner = new Controller("runner", {
    for: runs,
    concurrency: 2,
    reconcile: () => {
      reconciles += 1;
      if (reconciles === OBJECTS) done();
    },
  });
  let before = 0;
  let maxPerTick = 0;
  const onTick = (): void => {
    maxPerTick = Math.max(maxPerTick, reconciles - before);
    before = reconciles;
    if (reconciles < OBJECTS) setImmediate(onTick);
  };
  setImmediate(onTick);
  const client = new KubeClient({ transport: cluster.transport() });
  const manager = new ControllerGroup({ controllers: [runner] });
  const stop = new AbortController();
  const running = manager.run({ signal: stop.signal, client, env: { clock } });
  await all;
  expect(maxPerTick).toBeLessThanOrEqual(20);
  stop.abort();
  await running;
});
