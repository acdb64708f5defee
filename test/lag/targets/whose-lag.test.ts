import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { Transport } from "../../../src/library/base/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import type { CachesReport, CacheView } from "../../../src/library/status/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { FakeTarget } from "../../sidecar/fake-target.ts";
import { type Rig, startSidecar } from "../../sidecar/rig.ts";

const STEP_MS = 10_000;

let cluster: EmbeddedCluster;
let target: FakeTarget;
let count: number;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  target = new FakeTarget(cluster.clock);
  count = 0;
});
afterEach(() => cluster[Symbol.asyncDispose]());

function addPod(status: object = {}): string {
  const metadata = { name: `pod-${(count += 1)}`, namespace: "shop" };
  return cluster.objects.create(resources.pods, { metadata, status }).metadata.resourceVersion;
}

/** Returns a version that is no event of pods, as that of a bookmark. */
function changeOtherType(): string {
  cluster.objects.create(resources.leases, { metadata: { name: `lease-${(count += 1)}`, namespace: "shop" } });
  return cluster.currentVersion();
}

async function cachesOf(sidecar: Rig): Promise<readonly CacheView[]> {
  return (await sidecar.json<CachesReport>("/api/v1/caches")).caches;
}

async function podsOf(sidecar: Rig, name: string): Promise<CacheView | undefined> {
  return (await cachesOf(sidecar)).find((cache) => cache.target === name && cache.resource === "pods");
}

/** Calls `act` every ten seconds. Returns each "TARGET STATE" that a cache had meanwhile. */
async function statesDuring(sidecar: Rig, seconds: number, act: (step: number) => void): Promise<readonly string[]> {
  const seen = new Set<string>();
  for (let step = 1; step * STEP_MS <= seconds * 1_000; step += 1) {
    act(step);
    await cluster.settle({ advance: STEP_MS });
    for (const cache of await cachesOf(sidecar)) seen.add(`${cache.target} ${cache.state}`);
  }
  return [...seen];
}

function staleAmong(states: readonly string[]): readonly string[] {
  return states.filter((state) => /lagging|stalled/.test(state)).toSorted();
}

/** Starts a sidecar that sees the cache of pods move once, to the version that `change` returns. */
async function afterMove(change: () => string, name = "orders") {
  const pods = target.store({ name, resource: "pods", value: addPod() });
  const sidecar = await startSidecar(cluster, { targets: [target.as("orders")] });
  await cluster.settle({ advance: 20_000 });
  pods.value = change();
  await cluster.settle({ advance: 40_000 });
  return { sidecar, pods, [Symbol.asyncDispose]: () => sidecar.stop() };
}

describe("a cache of unknown scope", () => {
  it("that has followed a bookmark is stalled if it does not move while its type changes", async () => {
    await using run = await afterMove(changeOtherType);
    expect(staleAmong(await statesDuring(run.sidecar, 110, () => addPod()))).toEqual([]);
    await statesDuring(run.sidecar, 40, () => addPod());
    const cache = await podsOf(run.sidecar, "orders");
    // The changes may be outside its filter, so that it misses nothing yet.
    expect(cache).toMatchObject({ state: "stalled", lagLowerBoundSeconds: 0, eventsBehind: null });
    expect(cache?.message).toMatch(/^it has received neither events nor bookmarks for 2m/);
    run.pods.value = cluster.currentVersion();
    await cluster.settle({ advance: 20_000 });
    expect(await podsOf(run.sidecar, "orders")).toMatchObject({ state: "fresh" });
  });

  it("that has only followed events is unknown instead, and says why", async () => {
    await using run = await afterMove(addPod);
    expect(staleAmong(await statesDuring(run.sidecar, 150, () => addPod()))).toEqual([]);
    expect((await podsOf(run.sidecar, "orders"))?.message).toMatch(/its watch is dead or selectors exclude them/);
  });

  it("is stalled too if another cache of its process has followed a bookmark", async () => {
    const jobs = target.store({ name: "orders", group: "batch", resource: "jobs", value: changeOtherType() });
    await using run = await afterMove(() => (jobs.value = addPod()));
    await statesDuring(run.sidecar, 150, () => addPod());
    expect(await podsOf(run.sidecar, "orders")).toMatchObject({ state: "stalled" });
  });

  it("is not stalled while a bookmark moves it each minute", async () => {
    await using run = await afterMove(changeOtherType);
    const states = await statesDuring(run.sidecar, 300, (step) => {
      const version = addPod();
      if (step % 6 === 0) run.pods.value = version;
    });
    expect(staleAmong(states)).toEqual([]);
  });

  it("is not stalled if only other types change, which another API server need not announce", async () => {
    await using run = await afterMove(changeOtherType);
    expect(staleAmong(await statesDuring(run.sidecar, 150, changeOtherType))).toEqual([]);
  });
});

describe("the cache of pods in kube-scheduler", () => {
  it.each([
    ["Pending", ["scheduler lagging", "scheduler stalled"]],
    ["Succeeded", []],
  ])("does not move while %s pods are created: %j", async (phase, expected) => {
    target.store({ name: "kube-scheduler", resource: "pods", value: addPod() });
    await using sidecar = await startSidecar(cluster, { targets: [target.as("scheduler")] });
    await cluster.settle({ advance: 20_000 });
    expect(staleAmong(await statesDuring(sidecar, 120, () => addPod({ phase })))).toEqual(expected);
  });
});

/** Responds to consistent reads that time out as the feature gate ConsistentListFromCacheSkipTimeoutFallback does. */
function refusing(inner: Transport): Transport {
  return {
    close: () => inner.close(),
    async exchange(request) {
      const [replica] = cluster.replicas;
      const isConsistentProbe = request.path.includes("?limit=1&") && !request.path.includes("resourceVersion");
      if (!isConsistentProbe || !replica?.lagMs) return inner.exchange(request);
      const message = `Timeout: Too large resource version: ${cluster.currentVersion()}, current: ${replica.horizon}`;
      cluster.faults.failRequests({ match: { verb: "list" }, status: 429, message, retryAfter: 1, times: 1 });
      return inner.exchange(request);
    },
  };
}

/** The target's cache of pods is `ownLagMs` further behind than the API server. */
async function lagging(options: { ownLagMs?: number; wrap?: (transport: Transport) => Transport } = {}) {
  const { ownLagMs = 0, wrap = (transport) => transport } = options;
  const [replica] = cluster.replicas;
  if (!replica) throw new Error("no API server");
  const writes = [{ at: Number.NEGATIVE_INFINITY, version: addPod() }];
  const lagMs = (): number => (replica.lagMs === 0 ? 0 : replica.lagMs + ownLagMs);
  target.store({
    resource: "pods",
    get value() {
      return writes.findLast(({ at }) => at <= cluster.clock.now() - lagMs())?.version ?? "";
    },
  });
  const server = { server: "embedded", transport: wrap(cluster.transport()) };
  const sidecar = await startSidecar(cluster, { cluster: server, targets: [target.as("kcm")] });
  await cluster.settle({ advance: 200_000 });
  replica.lagMs = 60_000;
  const write = (): void => void writes.push({ at: cluster.clock.now(), version: addPod() });
  const states = await statesDuring(sidecar, 200, write);
  return { sidecar, replica, write, writes, states, [Symbol.asyncDispose]: () => sidecar.stop() };
}

describe("a watch cache of the API server that is 60 s behind", () => {
  it.each([
    ["asks etcd", undefined],
    ["answers with 429", refusing],
  ])("and %s is named with true bounds, and no client is", async (_, wrap) => {
    await using run = await lagging(wrap ? { wrap } : {});
    expect(staleAmong(run.states)).toEqual(["apiserver lagging"]);
    const server = await podsOf(run.sidecar, "apiserver");
    expect(server).toMatchObject({ name: "watch-cache", state: "lagging" });
    const missing = run.writes.find(({ version }) => Number(version) > Number(server?.storeResourceVersion));
    const trueSeconds = (Date.parse(server?.observedAt ?? "") - (missing?.at ?? Number.NaN)) / 1_000;
    expect(server?.lagLowerBoundSeconds).toBeLessThanOrEqual(trueSeconds);
    expect(server?.lagUpperBoundSeconds).toBeGreaterThanOrEqual(trueSeconds);
    for (const name of ["kcm", "self"])
      expect((await podsOf(run.sidecar, name))?.message).toContain("the API server's watch cache is behind etcd");
    const series = 'stalewatch_cache_state{target="apiserver",name="watch-cache",group="",version="v1",resource="pods"';
    expect((await run.sidecar.get("metrics", "/metrics")).body).toContain(`${series},state="lagging"} 1`);

    run.replica.lagMs = 0;
    expect(await statesDuring(run.sidecar, 60, run.write)).not.toContain("kcm lagging");
    expect((await podsOf(run.sidecar, "kcm"))?.state).toBe("fresh");
    expect((await cachesOf(run.sidecar)).filter(({ state }) => !/fresh|following/.test(state))).toEqual([]);
    expect((await run.sidecar.get("metrics", "/metrics")).body).not.toContain(series);
  });

  it("does not hide a controller that is further behind", async () => {
    await using run = await lagging({ ownLagMs: 60_000 });
    expect(staleAmong(run.states)).toEqual(["apiserver lagging", "kcm lagging"]);
  });
});

const failProbes = (): unknown => cluster.faults.failRequests({ match: { verb: "list" }, status: 500 });
const slowProbes = (): unknown => cluster.faults.slowRequests({ match: { verb: "list" }, ms: 35_000 });
const delayWatches = (): void => cluster.faults.delay(resources.pods, 100_000);

describe("an unknown lag", () => {
  it.each([
    ["consistent reads fail: list pods.v1: injected failure", failProbes, 15_000],
    ["the API server is serving consistent reads too slowly", slowProbes, 15_000],
    ["Stalewatch's own watch is late", delayWatches, 15_000],
    ["set --probe-interval at least 3s below --lag-budget", () => {}, 120_000],
  ])("has the reason: %s", async (reason, fault, probeIntervalMs) => {
    await using sidecar = await startSidecar(cluster, { probeIntervalMs });
    await cluster.settle({ advance: 130_000 });
    fault();
    const messages = new Set<string>();
    for (let step = 0; step < 9; step += 1) {
      expect(await statesDuring(sidecar, 10, changeOtherType)).not.toContain("apiserver lagging");
      messages.add((await podsOf(sidecar, "self"))?.message ?? "");
    }
    const all = [...messages].join("\n");
    expect(all).toContain(reason);
    expect(all.includes("--probe-interval")).toBe(reason.includes("--probe-interval"));
  });
});
