import { describe, expect, it } from "vitest";
import type { OwnWrite } from "../../../src/library/cache/index.ts";
import { resources, type Scope, subresourceOf } from "../../../src/library/kube/index.ts";
import { startWriting } from "./writing-scene.ts";

const { deployments, pods } = resources;
const FROZEN = 3_600_000;
const labels = { app: "web" };
const containers = [{ name: "main", image: "web" }];
const ref = (name: string) => ({ namespace: "shop", name });

async function startWithPods(count: number, delayMs: number, scope: Scope = {}) {
  const scene = await startWriting(pods, { scope });
  for (let index = 0; index < count; index += 1)
    scene.cluster.objects.create(pods, { metadata: { ...ref(`p${index}`), labels }, spec: { containers } });
  await scene.advance(1);
  scene.faults.delay(pods, delayMs);
  const lists: string[] = [];
  scene.network.responseMs = ({ method, path }) => {
    if (method === "GET" && !path.includes("watch=")) lists.push(decodeURIComponent(path));
    return 0;
  };
  const { clock } = scene.cluster;
  return Object.assign(scene, {
    lists,
    evict: (name: string) => scene.write.create(subresourceOf(pods, "eviction"), { metadata: ref(name) }),
    /** Returns how long the writes took, and which pods a read showed right afterward. */
    async time(write: () => Promise<unknown>): Promise<{ ms: number; names: string[] }> {
      const startedAt = clock.monotonic();
      const result = write().then(() => ({ ms: clock.monotonic() - startedAt, names: scene.names() }));
      await scene.advance(10);
      return result;
    },
  });
}

describe("a read right after", () => {
  it.each([{}, { labelSelector: "app=web" }])("a scale shows it, in a frozen cache of %j", async (scope) => {
    await using scene = await startWriting(deployments, { scope });
    const template = { metadata: { labels }, spec: { containers } };
    const spec = { replicas: 1, selector: { matchLabels: labels }, template };
    scene.cluster.objects.create(deployments, { metadata: { ...ref("web"), labels }, spec });
    await scene.advance(1);
    scene.faults.delay(deployments, FROZEN);
    const replicas = scene.write
      .patch(subresourceOf(deployments, "scale"), ref("web"), { type: "merge", body: { spec: { replicas: 3 } } })
      .then(() => scene.reads.get(ref("web"))?.spec.replicas);
    await scene.advance(1);
    expect(await replicas).toBe(3);
  });

  it.each([
    [50, 50, []],
    [FROZEN, 100, [expect.stringMatching(/namespaces\/shop\/pods\?(?=.*app=web)(?=.*metadata\.name=p0)/)]],
  ])("an eviction shows it, if the watch is %i ms late", async (delayMs, ms, lists) => {
    await using scene = await startWithPods(2, delayMs, { labelSelector: "app=web" });
    expect(await scene.time(() => scene.evict("p0"))).toEqual({ ms, names: ["p1"] });
    expect(scene.lists).toEqual(lists);
  });

  it("the eviction of a pod that the cache hasn't received doesn't show it, even when the watch replays it", async () => {
    await using scene = await startWithPods(0, 20_000);
    scene.cluster.objects.create(pods, { metadata: ref("p0"), spec: { containers } });
    await scene.advance(5);
    await scene.time(() => scene.evict("p0"));
    await scene.advance(6);
    expect([scene.cache.lister.list().length, scene.names()]).toEqual([1, []]);
  });

  it("the eviction of a pod outside the cache doesn't wait for an event", async () => {
    await using scene = await startWithPods(1, 0, { labelSelector: "app=other" });
    expect(await scene.time(() => scene.evict("p0"))).toEqual({ ms: 0, names: [] });
  });

  it("a collection delete shows which objects are gone and which are terminating, after one list", async () => {
    await using scene = await startWithPods(20, FROZEN);
    scene.cluster.objects.patch(pods, ref("p3"), { metadata: { finalizers: ["example.com/hold"] } });
    const result = await scene.time(() => scene.write.deleteCollection(pods, { namespace: "shop", all: true }));
    expect([result, scene.lists.length]).toEqual([{ ms: 100, names: ["p3"] }, 1]);
    expect(scene.reads.get(ref("p3"))?.metadata.deletionTimestamp).toBeDefined();
  });
});

describe("the lists for late writes", () => {
  it.each([
    [2, 1],
    [100, 2],
  ])("cover two of %i pods with %i requests", async (count, requests) => {
    await using scene = await startWithPods(count, FROZEN);
    const { names } = await scene.time(() => Promise.all(["p0", "p1"].map(scene.evict)));
    expect([names.length, scene.lists.length]).toEqual([count - 2, requests]);
  });

  it("aren't shared between namespaces", async () => {
    await using scene = await startWithPods(1, 0);
    const metadata = { namespace: "default", name: "held" };
    scene.cluster.objects.create(pods, { metadata: { ...metadata, finalizers: ["a.io/b"] }, spec: { containers } });
    await scene.advance(1);
    scene.faults.delay(pods, FROZEN);
    const evictHeld = () => scene.write.create(subresourceOf(pods, "eviction"), { metadata });
    const { names } = await scene.time(() => Promise.all([scene.evict("p0"), evictHeld()]));
    expect([names, scene.lists.length]).toEqual([["held"], 2]);
  });

  it("wait only once for the watch, and keep to 20 a second after a burst", async () => {
    await using scene = await startWithPods(60, FROZEN);
    const result = await scene.time(async () => {
      for (let index = 0; index < 60; index += 1) await scene.evict(`p${index}`);
    });
    expect(result).toEqual({ ms: 100 + 20 * 50, names: [] });
  });

  it("aren't repeated after a failure, which doesn't fail the write", async () => {
    await using scene = await startWithPods(1, FROZEN);
    scene.faults.failRequests({ match: { verb: "list" }, status: 403 });
    expect(await scene.time(() => scene.evict("p0"))).toEqual({ ms: 100, names: ["p0"] });
    expect([scene.lists.length, scene.warnings]).toEqual([1, ["Cannot read a write back, so reads lack it for now"]]);
  });

  it("delay writes for two seconds in total if the API server is slow", async () => {
    await using scene = await startWithPods(3, FROZEN);
    scene.faults.slowRequests({ match: { verb: "list" }, ms: 4_000 });
    const { ms } = await scene.time(async () => {
      for (const name of ["p0", "p1", "p2"]) await scene.evict(name);
    });
    expect([ms, scene.names()]).toEqual([2_000, []]);
  });
});

it.each([
  [0, []],
  [FROZEN, [expect.any(String)]],
])("a read shows a binding if the watch is %i ms late", async (delayMs, lists) => {
  await using scene = await startWithPods(1, delayMs);
  const rows = bind(scene);
  await scene.time(() => scene.cache.readBack(rows));
  expect([scene.reads.get(ref("p0"))?.spec.nodeName, scene.lists]).toEqual(["node", lists]);
});

it("a binding needs no list if it takes the pod out of a healthy cache", async () => {
  await using scene = await startWithPods(1, 10, { fieldSelector: "spec.nodeName=" });
  const rows = bind(scene);
  expect([await scene.time(() => scene.cache.readBack(rows)), scene.lists]).toEqual([{ ms: 10, names: [] }, []]);
});

function bind({ cache: { pendingWrites }, cluster }: Awaited<ReturnType<typeof startWithPods>>): readonly OwnWrite[] {
  const sent = pendingWrites.send("", "shop/p0");
  cluster.objects.patch(pods, ref("p0"), { spec: { nodeName: "node" } });
  const rows = pendingWrites.answer(sent, { type: "bound" }, []);
  pendingWrites.finish(sent);
  return rows;
}
