// Faults of the watch of a type that a controller only reads, with each kind of cache.
import { describe, expect, it } from "vitest";
import { ApiError, resources } from "../../../src/library/kube/index.ts";
import { start } from "../controller/watch-scene.ts";

const { jobs } = resources;
const RELISTS = /^stalewatch_relists_total.*reason="(\w+)"\} ([1-9])/gm;
const CONVERSION = "storage is (re)initializing: conversion webhook for batch/v1, Kind=Job failed: EOF";

/** Takes 20 s. A restore undoes the last Jobs. */
async function outage(scene: Awaited<ReturnType<typeof start>>, restores: boolean): Promise<void> {
  const snapshot = scene.cluster.currentVersion();
  for (const name of "abcdef") scene.create(`undone-${name}`);
  await scene.advance(1);
  scene.faults.unreachable(true);
  if (restores) scene.faults.rollback(snapshot);
  await scene.advance(20);
  scene.faults.unreachable(false);
}

describe.each(["Manager", "informerSource", "makeInformer"] as const)("a cache of %s", (kind) => {
  it.each([
    ["forbidden", 403, "no"],
    ["unauthorized", 401, "no"],
    ["not_served", 404, "no"],
    ["throttled", 429, "storage is (re)initializing"],
    ["conversion", 429, CONVERSION],
    ["server_error", 500, "failed calling webhook conversion"],
  ])("is stalled as %s until that is repaired, and logs it without a scrape", async (reason, status, message) => {
    await using scene = await start(kind);
    const fault = scene.faults.failRequests({ status, message });
    scene.faults.breakWatches();
    await scene.advance(85);
    expect(scene.lines).toEqual([]);
    await scene.advance(100);
    expect(scene.lines).toMatchObject([{ message: "Cache is stale", reason, remedy: expect.any(String) }]);
    expect(await scene.stale()).toBe(`stalled ${reason}`);
    fault.stop();
    await scene.advance(35);
    expect(scene.lines.slice(1)).toMatchObject([{ message: "Cache has recovered" }]);
    expect(await scene.stale()).toBe("");
  });

  it("is stalled if lists work, but no watch does", async () => {
    await using scene = await start(kind);
    scene.faults.failRequests({ match: { verb: "watch" }, status: 500 });
    scene.faults.breakWatches();
    await scene.advance(180);
    expect(await scene.stale()).toBe("stalled server_error");
  });

  it("stays ok in a short outage, but not in a long one", async () => {
    await using scene = await start(kind);
    await outage(scene, false);
    await scene.advance(300);
    expect(scene.lines).toEqual([]);
    scene.faults.unreachable(true);
    await scene.advance(120);
    expect(await scene.stale()).toBe("stalled unreachable");
  });

  it("stays ok and lists nothing if its bookmarks stop", async () => {
    await using scene = await start(kind);
    expect(await scene.renewals()).toBe("quiet 0,missed_changes 0");
    scene.cluster.objects.create(resources.namespaces, { metadata: { name: "other" } });
    await scene.advance(120);
    scene.faults.withholdBookmarks(jobs);
    await scene.advance(1_680);
    expect(scene).toMatchObject({ lines: [], lists: 0 });
    expect(await scene.find(/^stalewatch_watch_restarts_total.*reason="(?!ended")(\w+)".* [1-9]/gm)).toBe("");
    expect(scene.requests).toBeLessThanOrEqual(3 * (1_800 / 80));
  });
});

describe.each(["Manager", "informerSource"] as const)("the reflector of %s", (kind) => {
  it.each([0, 10, 23, 38, 50, 75, 130, 200])(
    "receives a change within 35 s if it comes %i s after the watch froze",
    async (seconds) => {
      await using scene = await start(kind);
      scene.faults.withholdBookmarks(jobs);
      scene.faults.halfOpen();
      await scene.advance(seconds);
      scene.create("missed");
      await scene.advance(35);
      expect(scene.seen).toContain("shop/missed");
      expect(scene).toMatchObject({ lines: [], lists: 0 });
      expect(await scene.renewals()).toMatch(/missed_changes 1$/);
      expect(scene.messages).toContain("Replaced a watch that had missed changes");
    },
  );

  it("replaces a frozen watch that has missed only bookmarks, without a list although its version has expired", async () => {
    await using scene = await start(kind);
    await scene.advance(60);
    const frozenAt = await scene.find(/^store_resource_version.* (\d+)/gm);
    scene.faults.halfOpen();
    scene.cluster.objects.create(resources.namespaces, { metadata: { name: "other" } });
    await scene.advance(45);
    scene.rewrite = (path) => {
      if (!path.includes(`resourceVersion=${frozenAt}&`)) return path;
      throw new ApiError({ status: 410, reason: "Expired", message: "too old resource version" });
    };
    await scene.advance(55);
    scene.create("next");
    await scene.advance(0);
    expect([scene.seen.has("shop/next"), scene.lists, await scene.renewals()]).toEqual([
      true,
      0,
      "quiet 3,missed_changes 0",
    ]);
  });

  it.each([10, 25, 60])("keeps a watch that works if new requests start to fail after %i s", async (seconds) => {
    await using scene = await start(kind);
    await scene.advance(seconds);
    scene.faults.failRequests({ status: 500 });
    await scene.advance(200);
    scene.create("next");
    await scene.advance(1);
    expect(scene.seen).toContain("shop/next");
    expect(scene).toMatchObject({ lines: [], lists: 0 });
  });

  it("renews a frozen watch 20 s after its first trial was refused", async () => {
    await using scene = await start(kind);
    scene.faults.halfOpen();
    scene.create("missed");
    scene.faults.failRequests({ match: { verb: "watch" }, status: 429, times: 1 });
    await scene.advance(45);
    expect([scene.seen.has("shop/missed"), scene.lists]).toEqual([true, 0]);
  });

  it("keeps a watch that works if a change arrives during its trial", async () => {
    await using scene = await start(kind);
    await scene.advance(25);
    scene.create("next");
    await scene.advance(0);
    expect(scene.seen).toContain("shop/next");
    const { requests } = scene;
    await scene.advance(30);
    expect([await scene.renewals(), scene.requests]).toEqual(["quiet 1,missed_changes 0", requests]);
  });

  it("receives changes that are 100 s late from the start", async () => {
    await using scene = await start(kind, { delaySeconds: 100 });
    await scene.advance(60);
    scene.create("late");
    await scene.advance(101);
    expect(scene.seen).toContain("shop/late");
  });

  it.each([
    [45, ""],
    [3_600, "stalled silent"],
  ])("takes empty watches that end %i s late as '%s'", async (seconds, stale) => {
    await using scene = await start(kind);
    await scene.advance(80);
    scene.faults.delay(jobs, seconds * 1_000);
    await scene.advance(200);
    expect([await scene.stale(), scene.lists]).toEqual([stale, 0]);
  });

  it("counts each dead trial as an idle timeout, which alerts read", async () => {
    await using scene = await start(kind);
    await scene.advance(80);
    scene.faults.delay(jobs, 3_600_000);
    await scene.advance(200);
    expect(await scene.find(/^stalewatch_watch_restarts_total.*reason="idle_timeout".* ([1-9])/gm)).toBe("2");
  });

  it("does not accuse a server that has never sent a bookmark or ended a watch", async () => {
    await using scene = await start(kind);
    scene.faults.delay(jobs, 3_600_000);
    await scene.advance(600);
    expect(scene.lines).toEqual([]);
  });

  it.each(["create", "patch"])(
    "lists for a %s that no watch delivers, and is stalled until one delivers",
    async (verb) => {
      await using scene = await start(kind);
      scene.faults.withholdBookmarks(jobs);
      scene.faults.dropNext(jobs, 1);
      if (verb === "create") scene.create("missed");
      else scene.cluster.objects.patch(jobs, "shop/first", { metadata: { labels: { a: "b" } } });
      await scene.advance(155);
      expect([await scene.stale(), scene.lists]).toEqual(["lagging late", 0]);
      await scene.advance(60);
      expect([await scene.stale(), scene.lists]).toEqual(["stalled silent", 1]);
      scene.create("next");
      await scene.advance(1);
      expect(await scene.stale()).toBe("");
    },
  );

  it("lists from etcd if the API server's own cache is stuck", async () => {
    await using scene = await start(kind);
    scene.faults.delay(jobs, 3_600_000);
    scene.rewrite = (path) => {
      if (!path.includes("sendInitialEvents")) return path;
      throw new ApiError({ status: 504, reason: "ResourceVersionTooLarge", message: "Timeout", retryAfterMs: 1_000 });
    };
    scene.create("missed");
    await scene.advance(240);
    expect(scene.seen).toContain("shop/missed");
    expect(await scene.stale()).toBe("stalled silent");
  });

  it.each([
    ["stuck", ""],
    ["losing one event", "added 1"],
  ])("counts what a relist finds as lost only if the watch had passed it: %s", async (fault, missed) => {
    await using scene = await start(kind);
    if (fault === "stuck") scene.faults.delay(jobs, 3_600_000);
    else scene.faults.dropNext(jobs, 1);
    scene.create("missed");
    scene.create("later");
    await scene.advance(240);
    expect([scene.seen.has("shop/missed"), await scene.find(RELISTS)]).toEqual([true, "verification 1"]);
    expect(await scene.find(/^stalewatch_missed_watch_events_total.*change="(\w+)"\} ([1-9])/gm)).toBe(missed);
  });

  it("lists nothing if the API server cannot resume even a recent watch", async () => {
    await using scene = await start(kind);
    scene.faults.withholdBookmarks(jobs);
    for (let round = 0; round < 4; round += 1) {
      const fault = scene.faults.failRequests({ match: { verb: "watch" }, status: 410, times: 1 });
      await scene.advance(80);
      fault.stop();
    }
    expect(scene).toMatchObject({ lines: [], lists: 0 });
  });

  it("recovers from a restore of etcd", async () => {
    await using scene = await start(kind);
    await outage(scene, true);
    scene.create("missed");
    await scene.advance(30);
    expect(scene.seen).toContain("shop/missed");
    expect(await scene.find(/^store_resource_version.* (\d+)/gm)).toBe(scene.cluster.currentVersion());
    expect(await scene.find(/^stalewatch_missed_watch_events_total.*"deleted"\} (\d+)/gm)).toBe("0");
    expect(await scene.find(RELISTS)).toBe("rewind 1");
    expect(scene.lines).toEqual([]);
  });
});

it("a process spreads the lists of caches that stall together", async () => {
  const namespaces = "abcdefgh".split("");
  await using scene = await start("Manager", { namespaces });
  scene.faults.withholdBookmarks(jobs);
  scene.faults.dropNext(jobs, namespaces.length);
  for (const namespace of namespaces) scene.create("missed", namespace);
  await scene.advance(167);
  expect(scene.lists).toBe(5);
  await scene.advance(30);
  expect(scene.lists).toBe(8);
});

it.each([
  [true, 1],
  [false, 0],
])("an expired renewal of a type with bookmarks (%s) leads to %i lists", async (sends, lists) => {
  await using scene = await start("Manager");
  scene.faults.withholdBookmarks(jobs, !sends);
  scene.cluster.objects.create(resources.namespaces, { metadata: { name: "other" } });
  await scene.advance(60);
  scene.faults.failRequests({ match: { verb: "watch" }, status: 410, times: 2 });
  await scene.advance(340);
  expect(scene).toMatchObject({ lines: [], lists });
});

it("a frozen watch of Events heals by a list once its version has expired", async () => {
  await using scene = await start("Manager", { resource: resources.events });
  scene.faults.failRequests({ match: { verb: "watch" }, status: 410, times: 1 });
  await scene.advance(100);
  scene.faults.halfOpen();
  scene.create("missed");
  await scene.advance(180);
  expect([scene.seen.has("shop/missed"), scene.lists]).toEqual([true, 1]);
});

it("a cache of Events recovers from an outage in which its version has expired", async () => {
  await using scene = await start("Manager", { resource: resources.events });
  scene.faults.withholdBookmarks(resources.events);
  scene.rewrite = () => {
    throw new ApiError({ status: 0, reason: "Unreachable", message: "no response" });
  };
  await scene.advance(235);
  expect(await scene.stale()).toBe("stalled unreachable");
  scene.rewrite = (path) => path;
  scene.faults.failRequests({ match: { verb: "watch" }, status: 410, times: 1 });
  await scene.advance(30);
  expect([await scene.stale(), scene.lists]).toEqual(["", 0]);
});

it("the sidecar neither renews nor checks a quiet watch, and exports no own state", async () => {
  await using scene = await start("sidecar");
  await scene.advance(190);
  expect([scene.requests, await scene.find(/^stalewatch_(own_cache|watch_renewals)/gm)]).toEqual([0, ""]);
});
