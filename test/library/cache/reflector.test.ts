import { beforeEach, describe, expect, test } from "vitest";
import { object, added, apiError, bookmark, broken, deleted, expired, modified, rejected } from "./scripted-server.ts";
import { Rig, things } from "./rig.ts";

let rig: Rig;
beforeEach(() => {
  rig = new Rig();
  return () => rig[Symbol.asyncDispose]();
});

/** Starts the cache at version 50. The test then acts as an API server that was restored to version 30. */
function startBeforeRestore(): Promise<void> {
  return rig.started(50, [object("kept", 20), object("lost", 40), object("rewritten", 25)]);
}

/** Fails the watch, and responds to the read of the current version after the delay. */
async function failAgain(error: Error, version: string): Promise<void> {
  rig.server.lastWatch.fail(error);
  await rig.clock.advance(4_000);
  await rig.respond(version, []);
}

describe("the first list", () => {
  test("uses WatchList, and continues with the same watch", async () => {
    await rig.start({ streams: true });
    const watch = rig.server.lastWatch;
    expect(watch.options).toMatchObject({ resourceVersion: "", sendInitialEvents: true });
    watch.send(added("a", 3), added("b", 2));
    await rig.rest();
    expect([rig.informer.hasSynced(), rig.keys(), rig.events]).toEqual([false, [], []]);
    watch.send(added("c", 5), bookmark(9, true), modified("a", 10));
    await rig.rest();
    expect(rig.keys()).toEqual(["a@10", "b@2", "c@5"]);
    expect(rig.events).toEqual(["add a@3 (list)", "add b@2 (list)", "add c@5 (list)", "update a@3 -> a@10 (watch)"]);
    watch.send(deleted("b", 11));
    await rig.rest();
    expect(rig.keys()).toEqual(["a@10", "c@5"]);
    expect([rig.server.watches.length, rig.server.lists.length]).toEqual([1, 0]);
  });

  test.each([
    ["rejects WatchList", rejected()],
    ["has an etcd without WatchList", apiError(500, "the required storage feature RequestWatchProgress is disabled")],
  ])("lists page by page if the API server %s, and does not try it again", async (_, error) => {
    await rig.start({ streams: true });
    await rig.failWatch(error);
    expect(rig.informer.status().lastError).toBeUndefined();
    expect(rig.server.lastList.options).not.toHaveProperty("resourceVersion");
    rig.server.lastList.respond("9", [object("a", 3)], { last: false });
    await rig.respond("9", [object("b", 4)]);
    expect(rig.keys()).toEqual(["a@3", "b@4"]);
    expect(rig.meter.total("stalewatch_list_failures_total")).toBe(0);
    rig.server.lastWatch.fail(expired());
    await rig.clock.advance(2_000);
    expect([rig.server.lists.length, rig.server.watches.length]).toEqual([2, 2]);
  });

  test("lists page by page once if the WatchList is interrupted", async () => {
    await rig.start({ streams: true });
    rig.server.lastWatch.send(added("ghost", 3));
    rig.server.lastWatch.end();
    await rig.rest();
    await rig.respond("9", []);
    expect(rig.events).toEqual([]);
    rig.server.lastWatch.fail(expired());
    await rig.clock.advance(2_000);
    expect(rig.server.lastWatch.options.sendInitialEvents).toBe(true);
    expect(rig.meter.total("stalewatch_list_failures_total", { reason: "unreachable" })).toBe(1);
  });

  test("does not contain objects that are deleted before the end bookmark", async () => {
    await rig.start({ streams: true });
    const undecodable = { type: "UNDECODABLE", change: "DELETED", object: object("c", 7), why: "bad" } as const;
    await rig.send(added("a", 3), added("b", 4), added("c", 5), deleted("b", 6), undecodable, bookmark(9, true));
    expect([rig.keys(), rig.events]).toEqual([["a@3"], ["add a@3 (list)"]]);
    expect(rig.informer.lastStoreSyncResourceVersion()).toBe("9");
  });

  test("stops waiting for an end bookmark that does not arrive", async () => {
    await rig.start({ streams: true });
    const stream = rig.server.lastWatch;
    for (let step = 0; step < 4; step += 1) {
      stream.send(added(`n${step}`, step + 1));
      await rig.clock.advance(9_000);
      expect(stream.open).toBe(true);
    }
    await rig.clock.advance(1_000);
    expect([stream.open, rig.server.lists.length]).toEqual([false, 1]);
    expect(rig.informer.status().lastError).toMatch(/no end bookmark/);
    await rig.respond("9", [object("a", 3)]);
    expect([rig.keys(), rig.informer.status().lastError]).toEqual([["a@3"], undefined]);
  });

  test("is retried indefinitely, with growing delays", async () => {
    await rig.start();
    const sentAt: number[] = [];
    for (let attempt = 0; attempt < 12; attempt += 1) {
      sentAt.push(rig.clock.monotonic());
      rig.server.lastList.fail(broken());
      const before = rig.server.lists.length;
      await rig.rest();
      expect(rig.informer.status()).toMatchObject({ state: "backing-off", synced: false });
      for (let waited = 0; waited < 61 && rig.server.lists.length === before; waited += 1)
        await rig.clock.advance(1_000);
    }
    const gaps = sentAt.slice(1).map((at, index) => at - (sentAt[index] ?? 0));
    expect(gaps[0]).toBeLessThanOrEqual(2_000);
    expect(Math.max(...gaps)).toBeGreaterThan(12_000);
    expect(Math.max(...gaps)).toBeLessThanOrEqual(24_000);
    expect(rig.meter.total("stalewatch_list_failures_total", { reason: "unreachable" })).toBe(12);
    await rig.respond("9", []);
    expect(rig.informer.status()).toMatchObject({ state: "watching", synced: true, lastError: undefined });
  });
});

describe("a watch", () => {
  beforeEach(() => rig.started(10));

  test("resumes immediately from the last event or bookmark if the API server ends it", async () => {
    rig.server.lastWatch.send(added("a", 11), bookmark(30));
    await rig.clock.advance(150_000);
    rig.server.lastWatch.end();
    await rig.rest();
    expect(rig.server.lastWatch.options.resourceVersion).toBe("30");
    expect([rig.server.lists.length, rig.restarts("ended")]).toEqual([1, 1]);
  });

  test("requests a random timeout of five to ten minutes", async () => {
    const seconds = new Set<number>();
    for (let version = 11; version < 61; version += 1) {
      seconds.add(rig.server.lastWatch.options.timeoutSeconds);
      rig.server.lastWatch.send(bookmark(version));
      await rig.clock.advance(60_000);
      rig.server.lastWatch.end();
      await rig.rest();
    }
    expect(Math.min(...seconds)).toBeGreaterThanOrEqual(300);
    expect(Math.max(...seconds)).toBeLessThan(600);
    expect(seconds.size).toBeGreaterThan(30);
  });

  test("is restarted if bookmarks stop, after a read of the current version", async () => {
    await rig.clock.advance(290_000);
    const watch = rig.server.lastWatch;
    watch.send(bookmark(11));
    await rig.clock.advance(199_000);
    watch.send(added("a", 12));
    await rig.clock.advance(199_999);
    expect(watch.open).toBe(true);
    await rig.clock.advance(1);
    expect([watch.open, rig.restarts("idle_timeout")]).toEqual([false, 1]);
    await rig.respond("12", []);
    expect(rig.server.lastList.options.limit).toBe(1);
    expect(rig.server.lastWatch.options.resourceVersion).toBe("12");
  });

  test("may be idle indefinitely if the API server sends no bookmarks", async () => {
    rig.server.lastWatch.send(added("a", 12));
    await rig.clock.advance(3_600_000);
    expect([rig.server.lastWatch.open, rig.restarts("idle_timeout")]).toEqual([true, 0]);
  });

  test("resumes from the last version after a delay if it breaks, without a relist", async () => {
    await rig.send(added("a", 11));
    await rig.failWatch(broken());
    expect(rig.informer.status()).toMatchObject({ state: "backing-off", lastError: "list things.v1: Unreachable" });
    await rig.clock.advance(1_600);
    await rig.respond("11", []);
    expect(rig.server.lastList.options.limit).toBe(1);
    expect(rig.server.lastWatch.options.resourceVersion).toBe("11");
    expect(rig.keys()).toEqual(["a@11"]);
    expect(rig.restarts("unreachable")).toBe(1);
  });

  test("clears the last error once the API server accepts it", async () => {
    rig.server.lastWatch.fail(apiError(403, "Forbidden"));
    await rig.clock.advance(2_000);
    await rig.respond("10", []);
    expect(rig.informer.status().lastError).toMatch(/Forbidden/);
    rig.server.lastWatch.accept();
    expect(rig.informer.status().lastError).toBeUndefined();
  });

  test("limits the delay that the API server requests", async () => {
    rig.server.lastWatch.fail(apiError(429, "TooManyRequests", 86_400_000));
    await rig.clock.advance(24_000);
    expect(rig.server.lists).toHaveLength(2);
  });

  test.each([
    [429, "TooManyRequests", 10_000, false],
    [429, "TooManyRequests", 10_001, true],
    [503, "ServiceUnavailable", 10_000, true],
  ])(
    "with status %d (%s) and a requested delay of %d ms, reports an error: %s",
    async (status, reason, delayMs, isError) => {
      await rig.failWatch(apiError(status, reason, delayMs));
      expect(rig.informer.status().lastError !== undefined).toBe(isError);
    },
  );

  test("reports status 429 once it has lasted ten seconds, even if the watch opens, and counts again after a bookmark", async () => {
    const throttled = apiError(429, "TooManyRequests", 1_000);
    await failAgain(throttled, "10");
    await rig.failWatch(throttled);
    expect(rig.informer.status().lastError).toBeUndefined();
    await rig.clock.advance(6_000);
    await rig.respond("10", []);
    rig.server.lastWatch.accept();
    await rig.failWatch(throttled);
    expect(rig.informer.status().lastError).toMatch(/TooManyRequests/);
    await rig.clock.advance(12_000);
    await rig.respond("10", []);
    await rig.send(bookmark(11));
    await rig.failWatch(throttled);
    expect(rig.informer.status().lastError).toBeUndefined();
  });

  test("waits for the requested delay if it is throttled", async () => {
    rig.server.lastWatch.fail(apiError(429, "TooManyRequests", 9_000));
    await rig.clock.advance(8_999);
    expect(rig.server.lists).toHaveLength(1);
    await rig.clock.advance(1);
    await rig.respond("10", []);
    expect(rig.server.lastList.options.limit).toBe(1);
    expect(rig.server.lastWatch.open).toBe(true);
    expect(rig.restarts("throttled")).toBe(1);
  });

  test("is followed by a relist if its version has expired", async () => {
    rig.server.lastWatch.fail(expired());
    await rig.clock.advance(1_600);
    expect(rig.server.lastList.options.limit).toBeUndefined();
    await rig.respond("90", []);
    expect(rig.server.lastWatch.options.resourceVersion).toBe("90");
    expect([rig.relists("expired"), rig.restarts("expired")]).toEqual([1, 1]);
  });

  test.each([
    ["immediately if the last watch had events", true],
    ["after a delay if the version expires again right after a list", false],
  ])("is followed by a relist if its version has expired, %s", async (_, hadEvents) => {
    await rig.failWatch(expired());
    await rig.respond("90", []);
    if (hadEvents) rig.server.lastWatch.send(bookmark(91));
    await rig.rest();
    const lists = rig.server.lists.length;
    await rig.failWatch(expired());
    expect(rig.server.lists.length).toBe(hadEvents ? lists + 1 : lists);
    await rig.clock.advance(2_000);
    expect(rig.server.lists.length).toBe(lists + 1);
  });

  test.each([
    ["server_error", apiError(500, "InternalError")],
    ["rejected", apiError(400, "BadRequest")],
    ["unreachable", broken()],
  ])("is followed by a relist if it fails twice at the same version (%s)", async (reason, error) => {
    await rig.send(added("a", 11));
    await failAgain(error, "14");
    expect(rig.server.lists).toHaveLength(2);
    await rig.failWatch(error);
    expect(rig.server.lastList.options.limit).toBeUndefined();
    await rig.respond("14", [object("a", 11), object("b", 14)]);
    expect([rig.keys(), rig.server.lastWatch.options.resourceVersion]).toEqual([["a@11", "b@14"], "14"]);
    expect([rig.relists("watch_failed"), rig.restarts(reason)]).toEqual([1, 2]);
  });

  test.each([
    ["it had an event in between", apiError(500, "InternalError"), [added("b", 12)], 0],
    ["it was open for a while", broken(), [], 30_000],
    ["it is forbidden", apiError(403, "Forbidden"), [], 0],
    ["it is throttled", apiError(429, "TooManyRequests"), [], 0],
  ])("resumes after the second failure if %s", async (_, error, events, openMs) => {
    await failAgain(error, "10");
    rig.server.lastWatch.send(...events);
    await rig.clock.advance(openMs);
    await failAgain(error, "12");
    expect(rig.server.lastWatch.open).toBe(true);
    expect(rig.relists("watch_failed")).toBe(0);
  });

  test("is followed by a relist if it ends immediately and without events, twice at the same version", async () => {
    rig.server.lastWatch.end();
    await rig.clock.advance(2_000);
    await rig.respond("14", []);
    expect(rig.server.lastList.options.limit).toBe(1);
    rig.server.lastWatch.end();
    await rig.rest();
    await rig.respond("14", [object("b", 14)]);
    expect([rig.keys(), rig.relists("watch_failed"), rig.restarts("ended_early")]).toEqual([["b@14"], 1, 2]);
  });

  test("isn't opened again while the check of its version is forbidden", async () => {
    rig.server.lastWatch.end();
    await rig.clock.advance(2_000);
    rig.server.lastList.fail(apiError(403, "Forbidden"));
    await rig.rest();
    expect(rig.server.lastWatch.open).toBe(false);
    expect(rig.informer.status().lastError).toMatch(/Forbidden/);
  });

  test("lists with growing delays if it always fails", async () => {
    const failsUntil = rig.clock.monotonic() + 600_000;
    while (rig.clock.monotonic() < failsUntil) {
      if (rig.server.lastWatch.open) rig.server.lastWatch.fail(apiError(500, "InternalError"));
      await rig.rest();
      await rig.respond("10", []);
      if (!rig.server.lastWatch.open) await rig.clock.advance(100);
    }
    expect(rig.relists("watch_failed")).toBeGreaterThan(10);
    expect(rig.relists("watch_failed")).toBeLessThan(25);
  });

  test("is restarted with growing delays if it keeps ending early", async () => {
    const openedAt: number[] = [];
    for (let version = 11; rig.clock.monotonic() < 120_000; version += 1) {
      openedAt.push(rig.clock.monotonic());
      const [lists, watches] = [rig.server.lists.length, rig.server.watches.length];
      rig.server.lastWatch.send(bookmark(version));
      rig.server.lastWatch.end();
      await rig.rest();
      while (rig.server.watches.length === watches) {
        await rig.clock.advance(100);
        if (rig.server.lists.length > lists) rig.server.lastList.respond(String(version), []);
      }
    }
    expect(openedAt.length).toBeGreaterThan(5);
    expect(openedAt.length).toBeLessThan(12);
    expect(rig.restarts("ended")).toBe(1);
    expect(rig.restarts("ended_early")).toBe(openedAt.length - 1);
  });
});

describe("a watch of a cache with objects", () => {
  test.each([
    ["unauthorized", apiError(401, "Unauthorized")],
    ["forbidden", apiError(403, "Forbidden")],
    ["not_found", apiError(404, "NotFound")],
    ["server_error", apiError(500, "InternalError")],
    ["version_too_large", apiError(504, "ResourceVersionTooLarge")],
    ["rejected", apiError(406, "NotAcceptable")],
    ["decode_error", apiError(0, "InvalidResponse")],
    ["internal", new TypeError("x is undefined")],
  ])("counts the failure %s, and resumes without losing a change", async (reason, error) => {
    await rig.started(10, [object("a", 3)]);
    rig.server.lastWatch.fail(error);
    await rig.clock.advance(2_000);
    if (rig.server.lists.length > 1) rig.server.lastList.respond("10", []);
    await rig.rest();
    await rig.send(added("b", 11));
    expect(rig.keys()).toEqual(["a@3", "b@11"]);
    expect(rig.restarts(reason)).toBe(1);
    expect(rig.meter.total("stalewatch_watch_restarts_total")).toBe(1);
    expect(rig.lines).toHaveLength(1);
    expect(rig.lines[0]).toMatchObject({ level: reason === "internal" ? "error" : "debug", reason });
  });
});

describe("a resourceVersion regression", () => {
  beforeEach(startBeforeRestore);

  test("is found by the read after a broken watch, and causes a relist", async () => {
    const rewinds: string[] = [];
    rig.informer.onRewind(() => void rewinds.push(rig.informer.lastStoreSyncResourceVersion()));
    const waiting = rig.informer.whenAtVersion("60");
    rig.server.lastWatch.fail(broken());
    await rig.clock.advance(2_000);
    await rig.respond("30", []);
    expect(rig.server.lastList.options.limit).toBeUndefined();
    rig.server.lastList.respond("31", [object("kept", 20), object("rewritten", 25, { labels: { other: "state" } })]);
    await waiting;
    await rig.rest();
    expect(rewinds).toEqual(["31"]);
    expect(rig.events).toEqual([
      "delete lost@40 (tombstone, relist)",
      "update kept@20 -> kept@20 (relist)",
      "update rewritten@25 -> rewritten@25 (relist)",
    ]);
    expect(rig.informer.lastStoreSyncResourceVersion()).toBe("31");
    expect(rig.relists("rewind")).toBe(1);
    expect(rig.server.lastWatch.options.resourceVersion).toBe("31");
  });

  test("is found by the read after a watch without events", async () => {
    await rig.clock.advance(500_000);
    rig.server.lastWatch.end();
    await rig.rest();
    await rig.respond("30", []);
    await rig.respond("30", []);
    expect(rig.relists("rewind")).toBe(1);
  });

  test("is not checked for after a watch with a bookmark", async () => {
    rig.server.lastWatch.send(bookmark(51));
    await rig.clock.advance(150_000);
    rig.server.lastWatch.end();
    await rig.rest();
    expect(rig.server.lists).toHaveLength(1);
    expect(rig.server.lastWatch.options.resourceVersion).toBe("51");
  });

  test("is not assumed if the API server is at the version of the cache", async () => {
    rig.server.lastWatch.fail(broken());
    await rig.clock.advance(2_000);
    await rig.respond("50", []);
    expect(rig.server.lastWatch.options.resourceVersion).toBe("50");
    expect([rig.keys().length, rig.relists("rewind")]).toEqual([3, 0]);
  });
});

describe("a requested relist", () => {
  test("ends the watch and starts immediately", async () => {
    await rig.started(10, [object("a", 3)]);
    const watch = rig.server.lastWatch;
    rig.informer.relist("verification");
    await rig.rest();
    expect(watch.open).toBe(false);
    await rig.respond("20", []);
    expect(rig.events).toEqual(["delete a@3 (tombstone, relist)"]);
    expect([rig.relists("verification"), rig.restarts("relist"), rig.informer.status().state]).toEqual([
      1,
      1,
      "watching",
    ]);
  });

  test("does not reuse a list in progress", async () => {
    await rig.start();
    rig.informer.relist("verification");
    await rig.respond("10", []);
    expect(rig.server.lists).toHaveLength(2);
    await rig.respond("11", []);
    expect([rig.server.lists.length, rig.relists("verification")]).toEqual([2, 1]);
    expect(rig.server.lastWatch.options.resourceVersion).toBe("11");
  });

  test.each([
    ["reuses a list in progress that shows", "31", 1],
    ["does not reuse a list in progress from before", "51", 2],
  ])("%s the restore that the caller reports", async (_, version, lists) => {
    await startBeforeRestore();
    rig.server.lastWatch.fail(broken());
    await rig.clock.advance(2_000);
    await rig.respond("30", []);
    const earlier = rig.server.lists.length - 1;
    rig.informer.relist("rewind");
    await rig.respond(version, []);
    expect(rig.server.lists.length - earlier).toBe(lists);
  });
});

test("stops in every state after an abort, without open watches or timers", async () => {
  const states: ((rig: Rig) => Promise<void>)[] = [
    (rig) => rig.start({ streams: true }),
    (rig) => rig.start(),
    (rig) => rig.started(10),
    async (rig) => {
      await rig.started(10);
      await rig.failWatch(broken());
    },
  ];
  for (const reach of states) {
    const rig = new Rig();
    await reach(rig);
    await rig[Symbol.asyncDispose]();
    expect(rig.informer.status().state).toBe("stopped");
    expect(rig.server.watches.filter(({ open }) => open)).toEqual([]);
    expect(rig.clock.waitingTimers).toBe(0);
  }
});

test("reports the size of the cache and the last contact with the API server in its status", async () => {
  expect(rig.informer.status()).toMatchObject({
    state: "starting",
    objects: 0,
    storeVersion: "",
    lastContactAt: undefined,
  });
  await rig.start();
  expect(rig.informer.status().state).toBe("listing");
  await rig.respond("10", [object("a", 3)]);
  const listedAt = rig.clock.now();
  await rig.clock.advance(5_000);
  expect(rig.informer.status()).toMatchObject({
    name: "stalewatch",
    state: "watching",
    synced: true,
    objects: 1,
    storeVersion: "10",
    lastContactAt: listedAt,
  });
  await rig.send(bookmark(11));
  expect(rig.informer.status().lastContactAt).toBe(listedAt + 5_000);
});

test.each([
  ["was never served starts before all writes", false, "1"],
  ["is no longer served keeps its version", true, "50"],
])("the cache of an optional type that %s", async (_, wasServed, version) => {
  await using optional = new Rig({ resource: { ...things, optional: true } });
  await (wasServed ? optional.started(50, [object("a", 20)]) : optional.start());
  if (wasServed) await optional.failWatch(expired());
  optional.server.lastList.fail(apiError(404, "NotFound"));
  await optional.rest();
  expect(optional.informer.status()).toMatchObject({ synced: true, objects: 0, storeVersion: version });
});
