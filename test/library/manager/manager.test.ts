import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { Controller } from "../../../src/library/controller/index.ts";
import { Manager } from "../../../src/library/manager/index.ts";
import { EmbeddedCluster, VirtualClock } from "../../../src/testing/index.ts";
import { type Run, runs } from "../controller/objects.ts";
import { SimulatedProcess } from "../controller/simulated-process.ts";

let clock: VirtualClock;
let cluster: EmbeddedCluster;

beforeEach(async () => {
  clock = new VirtualClock();
  cluster = await EmbeddedCluster.start({ clock });
  cluster.register({ ...runs, subresources: ["status"] });
  cluster.objects.create(runs, { metadata: { name: "export", namespace: "shop" }, spec: { approved: true } });
});
afterEach(() => cluster[Symbol.asyncDispose]());

describe("a Manager on an embedded cluster", () => {
  test("reconciles without listeners, and stops when it is disposed", async () => {
    const reconciled: string[] = [];
    const runner = new Controller("runner", { for: runs, reconcile: ({ key }) => void reconciled.push(key) });
    const manager = new Manager({ controllers: [runner], cluster: cluster.connect(), env: { clock } });
    const running = manager.run({ signal: new AbortController().signal });
    expect(await manager.whenListening()).toEqual({ metrics: undefined, health: undefined, status: undefined });
    await cluster.settle();
    expect(reconciled).toEqual(["shop/export"]);
    await manager[Symbol.asyncDispose]();
    await running;
    expect(cluster.openWatches()).toBe(0);
    expect(clock.waitingTimers).toBe(0);
  });

  test("renewals use their own connections, and the namespace of the cluster's context", async () => {
    const transport = new SimulatedProcess(
      clock,
      cluster.transport(),
      ({ pool, path }) => void used.add(`${pool} ${path}`),
    );
    const used = new Set<string>();
    const controllers = [new Controller<Run>("runner", { for: runs, reconcile: () => {} })];
    const env = { clock };
    await using manager = new Manager({
      controllers,
      cluster: { ...cluster.connect(), transport, namespace: "shop" },
      leaderElection: { lease: { name: "runner" } },
      env,
    });
    const stop = new AbortController();
    const running = manager.run({ signal: stop.signal });
    await cluster.settle({ advance: 10_000 });
    const renewals = [...used].filter((request) => request.includes("/leases"));
    expect(renewals.length).toBeGreaterThan(0);
    for (const request of renewals) expect(request).toMatch(/^election .*\/namespaces\/shop\//);
    stop.abort();
    await running;
  });
});
