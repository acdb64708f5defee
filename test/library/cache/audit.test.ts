import { describe, expect, it } from "vitest";
import { seededRandom } from "../../../src/library/base/index.ts";
import { ControllerGroup } from "../../../src/library/controller/index.ts";
import { ApiError, resources } from "../../../src/library/kube/index.ts";
import { start } from "../controller/watch-scene.ts";

const { jobs } = resources;
const LOST = "Cache has lost an event";
const VERIFIED = /^stalewatch_cache_verified_timestamp_seconds.* ([\d.]+)/gm;
const UNVERIFIED = /^stalewatch_cache_unverified.* (\d)/gm;
const MISSED = /^stalewatch_missed_watch_events_total.*change="(\w+)"\} ([1-9])/gm;

type Scene = Awaited<ReturnType<typeof start>>;

const CHANGES: Record<string, (scene: Scene) => unknown> = {
  added: (scene) => scene.create("lost"),
  updated: ({ cluster }) => cluster.objects.patch(jobs, "shop/first", { metadata: { labels: { a: "b" } } }),
  deleted: ({ cluster }) => cluster.objects.delete(jobs, "shop/first", { propagationPolicy: "Background" }),
};

/** Keeps the cache moving, so that it's never quiet. */
async function churn(scene: Scene, seconds: number): Promise<void> {
  for (let passed = 0; passed < seconds; passed += 30) {
    scene.create(`busy-${scene.cluster.currentVersion()}`);
    await scene.advance(30);
  }
}

const hideFirst = (path: string) =>
  path.includes("fieldSelector=")
    ? path.replace("fieldSelector=", "fieldSelector=metadata.name!%3Dfirst,")
    : `${path}&fieldSelector=metadata.name!%3Dfirst`;

function queryOf(path: string): string {
  return decodeURIComponent(path.slice(path.indexOf("?") + 1));
}

describe.each(["Manager", "informerSource"] as const)("the audit of %s", (kind) => {
  describe.each(Object.entries(CHANGES))("for an object that was %s", (change, cause) => {
    it.each([true, false])("heals a lost event of a busy cache, and is quiet without one: %s", async (isLost) => {
      await using scene = await start(kind);
      if (isLost) scene.faults.dropNext(jobs, 1);
      cause(scene);
      await churn(scene, 720);
      expect([scene.lists, await scene.find(MISSED)]).toEqual(isLost ? [1, `${change} 1`] : [0, ""]);
      expect(scene.lines).toMatchObject(isLost ? [{ message: LOST, object: expect.stringMatching(/^shop\//) }] : []);
      expect(await scene.find(/^stalewatch_relists_total.*"verification"\} (\d)/gm)).toBe(String(scene.lists));
      expect(scene.cluster.clock.now() / 1_000 - Number(await scene.find(VERIFIED))).toBeLessThan(150);
    });

    it("heals a lost event of a small quiet cache within two minutes, without calling it stale", async () => {
      await using scene = await start(kind);
      scene.faults.withholdBookmarks(jobs);
      scene.faults.dropNext(jobs, 1);
      cause(scene);
      scene.create("later");
      await scene.advance(120);
      expect([await scene.find(MISSED), scene.lines]).toMatchObject([`${change} 1`, [{ message: LOST }]]);
    });
  });

  it("is off with auditEvery: 0", async () => {
    await using scene = await start(kind, { auditEvery: 0 });
    scene.faults.dropNext(jobs, 1);
    scene.create("lost");
    await churn(scene, 900);
    expect(scene).toMatchObject({ audits: [], lists: 0, lines: [] });
    expect(await scene.find(VERIFIED)).toBe("");
  });

  it("gives up while the same difference survives a relist, and resumes when it's gone", async () => {
    await using scene = await start(kind, { auditEvery: "1m" });
    scene.rewrite = (path, isAudit) => (isAudit ? hideFirst(path) : path);
    await churn(scene, 600);
    expect([scene.lists, await scene.find(MISSED), await scene.stale()]).toEqual([1, "", ""]);
    expect(await scene.find(UNVERIFIED)).toBe("1");
    expect(scene.messages.filter((message) => message.startsWith("Cannot verify cache"))).toHaveLength(1);

    scene.rewrite = (path) => path;
    await churn(scene, 90);
    expect([scene.lists, await scene.find(UNVERIFIED)]).toEqual([1, "0"]);
  });

  it.each([true, false])("counts an expired watch's relist only if it repairs a proven loss: %s", async (isProven) => {
    await using scene = await start(kind);
    scene.faults.dropNext(jobs, 1);
    scene.create("lost");
    scene.create("delivered");
    const limit = isProven ? 900 : 0;
    for (let second = 0; second < limit && !scene.messages.includes(LOST); second += 1) await scene.advance(1);
    scene.faults.expire(jobs);
    await scene.advance(60);
    expect(await scene.find(/^stalewatch_relists_total.*reason="(\w+)"\} ([1-9])/gm)).toBe("expired 1");
    expect([scene.seen.has("shop/lost"), await scene.find(MISSED)]).toEqual([true, isProven ? "added 1" : ""]);
  });

  it("keeps repairing a watch that loses an event every ten seconds for half an hour", async () => {
    await using scene = await start(kind);
    for (let round = 0; round < 180; round += 1) {
      scene.faults.dropNext(jobs, 1);
      scene.create(`lost-${round}`);
      scene.create(`delivered-${round}`);
      await scene.advance(10);
    }
    await churn(scene, 390);
    expect(scene.seen.size).toBe(1 + 2 * 180 + 13);
    expect([scene.lists, await scene.find(UNVERIFIED)]).toEqual([5, "0"]);
    expect(await scene.find(/^stalewatch_missed_watch_events_total.*"added"\} (\d+)/gm)).toBe("180");
  });

  it("reads only the watch cache while nothing differs, and then only the object in question", async () => {
    await using scene = await start(kind, { auditEvery: "2m" });
    await churn(scene, 600);
    expect(new Set(scene.audits.map(queryOf))).toEqual(new Set(["limit=500&resourceVersion=0"]));
    scene.faults.dropNext(jobs, 1);
    scene.create("lost");
    await churn(scene, 180);
    expect(scene.audits.filter((path) => !path.endsWith("resourceVersion=0")).map(queryOf)).toEqual([
      expect.stringMatching(/fieldSelector=metadata.name=lost&.*Exact/),
    ]);
  });

  it("calls watches stalled that no longer send bookmarks or changes", async () => {
    await using scene = await start(kind);
    scene.create("second");
    scene.cluster.objects.create(resources.namespaces, { metadata: { name: "other" } });
    await scene.advance(120);
    scene.faults.withholdBookmarks(jobs);
    scene.faults.dropNext(jobs, 1_000);
    for (const round of "abc") {
      scene.cluster.objects.patch(jobs, "shop/second", { metadata: { labels: { round } } });
      await scene.advance(480);
      expect(await scene.stale()).toBe("stalled silent");
    }
  });
});

it.each([
  [410, true],
  [400, true],
  [500, false],
])("after status %i for its exact version, a second look reads the latest state: %s", async (status, isHealed) => {
  await using scene = await start("Manager", { auditEvery: "1m" });
  scene.rewrite = (path) => {
    if (path.includes("Exact")) throw new ApiError({ status, reason: "", message: "no" });
    return path;
  };
  scene.faults.dropNext(jobs, 1);
  scene.create("lost");
  await churn(scene, 120);
  expect(scene.seen.has("shop/lost")).toBe(isHealed);
  const failures = await scene.find(/^stalewatch_list_failures_total.*reason="(\w+)",purpose="head"\} [1-9]/gm);
  expect(failures).toBe(isHealed ? "" : "server_error");
});

it.each([
  [429, true],
  [500, false],
])("after status %i, an audit is tried again before the next one is due: %s", async (status, isVerified) => {
  await using scene = await start("Manager");
  scene.rewrite = (path, isAudit) => {
    if (isAudit && scene.audits.length <= 2) throw new ApiError({ status, reason: "", message: "no" });
    return path;
  };
  await churn(scene, 690);
  expect([(await scene.find(VERIFIED)) !== "", scene.lines]).toEqual([isVerified, []]);
});

it("a large cache is audited less often", async () => {
  await using scene = await start("Manager", { resource: resources.leases, auditEvery: "1m" });
  const audits = () => scene.audits.filter((path) => path.includes("limit=500")).length;
  for (let count = 0; count < 9_999; count += 1)
    scene.cluster.objects.create(resources.leases, { metadata: { namespace: "shop", name: `a-${count}` } });
  await scene.advance(60);
  expect(audits()).toBe(1);
  await scene.advance(100);
  expect(audits()).toBe(1);
  await scene.advance(30);
  expect(audits()).toBe(2);
});

// Without bookmarks, the type looks like one that has no watch cache.
it.each([
  { others: 10, hasBookmarks: false, lists: 22 },
  { others: 5_000, hasBookmarks: false, lists: 3 },
  { others: 5_000, hasBookmarks: true, lists: 21 },
])("a quiet cache with a selector is paced by what etcd reads: %j", async ({ others, hasBookmarks, lists }) => {
  await using scene = await start("Manager", { resource: resources.leases, labelSelector: "tier=gold" });
  if (!hasBookmarks) scene.faults.withholdBookmarks(resources.leases);
  for (let count = 0; count < others; count += 1) scene.create(`a-${count}`);
  await scene.advance(1_790);
  expect(scene.audits.filter((path) => path.includes("limit=500"))).toHaveLength(lists);
  expect([await scene.find(VERIFIED), scene.lines]).toEqual([expect.stringMatching(/\d/), []]);
});

it("a cache with a selector finds a stuck API server at its next check", async () => {
  await using scene = await start("Manager", { labelSelector: "tier!=gold" });
  await scene.advance(600);
  scene.faults.delay(jobs, 3_600_000);
  scene.create("missed");
  await scene.advance(240);
  expect([scene.seen.has("shop/missed"), await scene.stale()]).toEqual([true, "stalled silent"]);
});

it.each([true, false])("a quiet cache beyond one page is audited early if its count differs: %s", async (differs) => {
  await using scene = await start("Manager");
  scene.faults.withholdBookmarks(jobs);
  for (let count = 0; count < 110; count += 1) scene.create(`a-${count}`);
  await scene.advance(1);
  if (differs) scene.faults.dropNext(jobs, 1);
  scene.create("z");
  await scene.advance(130);
  const audits = scene.audits.filter((path) => path.includes("limit=500"));
  expect([audits.length, await scene.stale()]).toEqual(differs ? [1, "lagging late"] : [0, ""]);
});

it("another count starts an audit although a regular one has just found nothing", async () => {
  await using scene = await start("Manager", { resource: resources.leases, auditEvery: "1h" });
  scene.faults.withholdBookmarks(resources.leases);
  for (let count = 0; count < 110; count += 1) scene.create(`a-${count}`);
  await scene.advance(3_600);
  scene.faults.dropNext(resources.leases, 1);
  scene.create("z");
  await scene.advance(180);
  expect(scene.seen).toContain("shop/z");
});

it("audits of a lagging cache with a selector and a transform never need a second request under churn", async () => {
  let transformed = 0;
  await using scene = await start("Manager", {
    auditEvery: "1s",
    labelSelector: "tier=gold",
    delaySeconds: 2,
    // The cached objects no longer match their own selector.
    transformOf: () => (object) => {
      transformed += 1;
      return { ...object, metadata: { ...object.metadata, labels: {} }, spec: undefined };
    },
  });
  await scene.advance(10);
  const { objects } = scene.cluster;
  const random = seededRandom(1);
  const existing = new Set<string>();
  scene.audits.length = 0;
  for (let second = 0; second < 1_000; second += 1) {
    for (let change = 0; change < 3; change += 1) {
      const name = `a-${Math.floor(random() * 20)}`;
      const labels = { tier: random() < 0.7 ? "gold" : "silver", second: String(second) };
      if (!existing.has(name)) scene.create(name);
      existing.add(name);
      objects.patch(jobs, `shop/${name}`, { metadata: { labels } });
      if (random() < 0.3 && existing.delete(name))
        objects.delete(jobs, `shop/${name}`, { propagationPolicy: "Background" });
    }
    await scene.advance(1);
  }
  const audits = scene.audits.filter((path) => path.endsWith("resourceVersion=0"));
  expect(audits.length).toBeGreaterThan(100);
  expect([scene.audits.filter((path) => path.includes("metadata.name")), scene.lines]).toEqual([[], []]);
  expect(scene.cluster.clock.now() / 1_000 - Number(await scene.find(VERIFIED))).toBeLessThan(30);
  expect(transformed).toBeGreaterThan(1_000);
});

it.each([-1, Number.NaN, Number.POSITIVE_INFINITY])("auditEvery: %s is rejected", (auditEvery) => {
  expect(() => new ControllerGroup({ controllers: [], auditEvery })).toThrow("invalid auditEvery");
});
