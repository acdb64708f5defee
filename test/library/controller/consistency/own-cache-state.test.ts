import { describe, expect, it, vi } from "vitest";
import { noopLog, seededRandom } from "../../../../src/library/base/index.ts";
import { Controller } from "../../../../src/library/controller/index.ts";
import { resources } from "../../../../src/library/kube/index.ts";
import { Manager } from "../../../../src/library/manager/index.ts";
import { ownCacheView } from "../../../../src/library/status/index.ts";
import { PrometheusMeter } from "../../../../src/library/telemetry/index.ts";
import { EmbeddedCluster } from "../../../../src/testing/index.ts";
import { delayCacheWatches } from "../../../lag/delayed-watches.ts";

const { configMaps, leases } = resources;
const STEP_SECONDS = 10;
const FROZEN = 3_600_000;
const SERIES = /^stalewatch_own_cache_state\{.*resource="configmaps",state="(\w+)"\} (\d)$/gm;

interface SceneOptions {
  readonly hasBookmarks?: boolean;
  readonly canList?: boolean;
}

/** A controller that creates a ConfigMap for each Lease. */
async function startScene({ hasBookmarks = true, canList = true }: SceneOptions = {}) {
  const cluster = await EmbeddedCluster.start();
  const { clock } = cluster;
  cluster.faults.withholdBookmarks(configMaps, !hasBookmarks);
  const meter = new PrometheusMeter({ processMetrics: false, clock });
  const scene = { delayMs: 0, canList };
  const controller = new Controller("runner", {
    for: leases,
    owns: [configMaps],
    async reconcile({ object, write, cached }) {
      const { namespace, name } = object.metadata;
      if (!cached(configMaps).get(`${namespace}/${name}`)) await write.create(configMaps, { metadata: { name } });
    },
  });
  const direct = cluster.transport();
  const delayed = delayCacheWatches(direct, clock, () => scene.delayMs);
  const exchange: typeof direct.exchange = (request) => {
    if (!request.path.includes("configmaps")) return direct.exchange(request);
    return scene.canList ? delayed.exchange(request) : Promise.reject(new Error("connection refused"));
  };
  const attach = vi.spyOn(controller, "attach");
  const manager = new Manager({
    controllers: [controller],
    cluster: { ...cluster.connect(), transport: { ...delayed, exchange } },
    cacheSyncTimeoutMs: FROZEN,
    syncPeriod: 0,
    env: { clock, meter, log: noopLog, random: seededRandom(1) },
  });
  const stop = new AbortController();
  const running = manager.run({ signal: stop.signal });
  await cluster.settle();
  const series = async (): Promise<RegExpExecArray[]> => [...(await meter.scrape()).body.toString().matchAll(SERIES)];
  const cache = attach.mock.lastCall![0].cacheOf(configMaps, {});
  let count = 0;
  return Object.assign(scene, {
    cluster,
    series,
    cache,
    view: () => ownCacheView(cache, clock.now()),
    /** With `waits`, the next reconcile is skipped. */
    async write({ waits }: { waits: boolean }): Promise<void> {
      count += 1;
      const metadata = { namespace: "shop", name: `lease-${count}` };
      cluster.objects.create(leases, { metadata });
      await cluster.settle();
      if (waits) controller.enqueue(metadata);
    },
    /** Returns the states of this time, without repetitions. */
    async run(seconds: number): Promise<string[]> {
      const states: string[] = [];
      for (let passed = 0; passed < seconds; passed += STEP_SECONDS) {
        count += 1;
        // Gives the next bookmark a new version.
        cluster.objects.create(resources.namespaces, { metadata: { name: `other-${count}` } });
        await cluster.settle({ advance: STEP_SECONDS * 1_000 });
        const all = await series();
        expect(all.map(([, state]) => state)).toEqual(["ok", "lagging", "stalled", "never_synced"]);
        const state = all.flatMap(([, name, value]) => (value === "1" ? [name] : [])).join();
        if (state !== states.at(-1)) states.push(state);
      }
      return states;
    },
    async stop(): Promise<void> {
      stop.abort();
      await running;
    },
    async [Symbol.asyncDispose](): Promise<void> {
      await this.stop();
      await cluster[Symbol.asyncDispose]();
    },
  });
}

describe("the state that a controller exports for its cache", () => {
  it.each([true, false])("is ok while the cache is healthy and quiet, with bookmarks: %s", async (hasBookmarks) => {
    await using scene = await startScene({ hasBookmarks });
    await scene.write({ waits: true });
    expect(await scene.run(1_500)).toEqual(["ok"]);
  });

  it.each([
    [25, ["ok"]],
    [55, ["ok", "lagging", "ok"]],
  ])("follows a write that is %i s late", async (seconds, states) => {
    await using scene = await startScene();
    scene.delayMs = seconds * 1_000;
    await scene.write({ waits: true });
    expect(await scene.run(120)).toEqual(states);
  });

  it.each([true, false])("is stalled until a watch delivers again, if a reconcile waits: %s", async (waits) => {
    await using scene = await startScene();
    await scene.run(120);
    scene.delayMs = FROZEN;
    await scene.write({ waits });
    expect(await scene.run(1_500)).toEqual(["ok", "lagging", "stalled"]);
    expect(scene.cache.lists).toBe(2);
    expect(scene.view()).toMatchObject({ state: "stalled" });
    scene.delayMs = 0;
    expect((await scene.run(300)).at(-1)).toBe("ok");
  });

  it.each([
    [0, "ok"],
    [FROZEN, "stalled"],
  ])("of an idle cluster, with watches that are %i ms late after a stall, is soon %s", async (delayMs, state) => {
    await using scene = await startScene();
    await scene.run(120);
    scene.delayMs = FROZEN;
    await scene.write({ waits: true });
    scene.cluster.faults.withholdBookmarks(configMaps);
    expect((await scene.run(120)).at(-1)).toBe("stalled");
    scene.delayMs = delayMs;
    expect((await scene.run(60)).at(-1) === "stalled").toBe(state === "stalled");
    expect((await scene.run(60)).at(-1)).toBe(state);
  });

  it("stays stalled while one list after another brings the writes", async () => {
    await using scene = await startScene({ hasBookmarks: false });
    scene.delayMs = FROZEN;
    await scene.write({ waits: true });
    await scene.run(150);
    for (let round = 0; round < 5; round += 1) {
      await scene.write({ waits: true });
      expect(await scene.run(150)).toEqual(["stalled"]);
    }
    expect(scene.view().message).toMatch(/^its watches deliver nothing for 1\dm/);
  });

  it("does not stay stalled after a list if the API server sends no bookmarks", async () => {
    await using scene = await startScene({ hasBookmarks: false });
    scene.delayMs = FROZEN;
    await scene.write({ waits: true });
    expect(await scene.run(420)).toEqual(["ok", "lagging", "stalled", "ok"]);
  });

  it.each([
    [70, ["ok"]],
    // A spare trial shows that the freeze is over before the second one has reached its limit.
    [130, ["ok"]],
    [150, ["stalled", "ok"]],
  ])("needs two dead watches without a write, in a freeze of %i s", async (seconds, states) => {
    await using scene = await startScene();
    await scene.run(130);
    scene.delayMs = FROZEN;
    expect(await scene.run(seconds)).toEqual(["ok"]);
    scene.delayMs = 0;
    // The open watch stays frozen, as its next chunk is not due.
    expect(await scene.run(600)).toEqual(states);
  });

  it("doesn't say how long its watches have been silent if another program's change is merely late", async () => {
    await using scene = await startScene({ hasBookmarks: false });
    scene.delayMs = FROZEN;
    scene.cluster.objects.create(configMaps, { metadata: { name: "foreign" } });
    expect(await scene.run(140)).toEqual(["ok", "lagging"]);
    expect(scene.view().message).toBe("changes reach it late");
  });

  it("is never_synced after 90 s without the first list", async () => {
    await using scene = await startScene({ canList: false });
    expect(await scene.run(90)).toEqual(["ok"]);
    expect(await scene.run(60)).toEqual(["never_synced"]);
    scene.canList = true;
    expect((await scene.run(60)).at(-1)).toBe("ok");
  });

  it("is removed when the cache stops", async () => {
    await using scene = await startScene();
    expect(await scene.series()).toHaveLength(4);
    await scene.stop();
    expect(await scene.series()).toEqual([]);
  });
});
