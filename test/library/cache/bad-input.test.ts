import { beforeEach, expect, test } from "vitest";
import { isUndecodable, type KubeObject, type WatchEvent } from "../../../src/library/kube/index.ts";
import { Rig } from "./rig.ts";
import { added, apiError, bookmark, deleted, expired, modified, object } from "./scripted-server.ts";

let rig: Rig;
beforeEach(() => {
  rig = new Rig();
  return () => rig[Symbol.asyncDispose]();
});

const garbage: WatchEvent<KubeObject> = { type: "UNDECODABLE", change: undefined, object: undefined, why: "not JSON" };

function undecodable(change: "ADDED" | "MODIFIED" | "DELETED", object: KubeObject): WatchEvent<KubeObject> {
  return { type: "UNDECODABLE", change, object, why: "status.active is a list" };
}

test.each([
  ["that RBAC forbids", 403, "Forbidden", "forbidden"],
  ["of a resource type that the API server does not know", 404, "NotFound", "not_found"],
])("retries a list %s", async (_, status, problem, reason) => {
  await rig.start();
  rig.server.lastList.fail(apiError(status, problem));
  await rig.rest();
  const lastError = `list things.v1: ${problem}`;
  expect(rig.informer.status()).toMatchObject({ state: "backing-off", synced: false, lastError });
  expect(rig.meter.total("stalewatch_list_failures_total", { reason })).toBe(1);
  expect(rig.lines).toHaveLength(1);
  await rig.clock.advance(2_000);
  await rig.respond("9", [object("a", 3)]);
  await rig.informer.whenSynced();
  expect([rig.keys(), rig.informer.status().lastError]).toEqual([["a@3"], undefined]);
});

test("requests a damaged event again, then skips it and relists after the watch", async () => {
  await rig.started(10);
  await rig.send(added("a", 11), garbage, added("c", 13));
  expect(rig.server.lastWatch.options.resourceVersion).toBe("11");
  await rig.send(added("b", 12), added("c", 13), bookmark(14));
  expect(rig.keys()).toEqual(["a@11", "b@12", "c@13"]);
  expect(rig.restarts("decode_error")).toBe(1);

  for (let times = 0; times < 2; times += 1) {
    await rig.send(garbage, added("d", 16));
  }
  expect(rig.keys()).toEqual(["a@11", "b@12", "c@13", "d@16"]);
  expect([rig.restarts("decode_error"), rig.server.lists.length]).toEqual([2, 1]);

  // The content of the skipped event is unknown, so a relist follows the watch.
  await rig.clock.advance(60_000);
  rig.server.lastWatch.end();
  await rig.rest();
  await rig.respond("20", [object("a", 11), object("b", 15), object("c", 13), object("d", 16)]);
  expect([rig.keys()[1], rig.relists("decode_error")]).toEqual(["b@15", 1]);
  await rig.clock.advance(60_000);
  rig.server.lastWatch.send(bookmark(21));
  rig.server.lastWatch.end();
  await rig.rest();
  expect(rig.server.lists).toHaveLength(2);
});

test("keeps the metadata of an undecodable object, with the reason, until it can be decoded", async () => {
  const { lister } = rig.informer;
  const controlled = { ownerReferences: [{ apiVersion: "v1", kind: "X", name: "x", uid: "x", controller: true }] };
  await rig.started(10, [object("a", 3), object("b", 4)]);
  await rig.send(
    undecodable("MODIFIED", object("a", 11, controlled)),
    undecodable("ADDED", object("c", 12)),
    added("d", 13),
  );
  expect(rig.events).toEqual(["update a@3 -> a@11 (watch)", "add c@12 (watch)", "add d@13 (watch)"]);
  expect(["a", "b", "c"].map((name) => lister.undecodable(`shop/${name}`))).toEqual([
    "status.active is a list",
    undefined,
    "status.active is a list",
  ]);
  expect(lister.ownedBy("x")).toHaveLength(1);
  await rig.send(modified("a", 14), undecodable("DELETED", object("c", 15)), undecodable("DELETED", object("b", 16)));
  expect(rig.events.slice(3)).toEqual([
    "update a@11 -> a@14 (watch)",
    "delete c@12 (tombstone, watch)",
    "delete b@4 (tombstone, watch)",
  ]);
  expect([rig.keys(), lister.undecodable("shop/a"), lister.undecodable("shop/c")]).toEqual([
    ["a@14", "d@13"],
    undefined,
    undefined,
  ]);
  expect(rig.informer.lastStoreSyncResourceVersion()).toBe("16");
});

test("does not treat an undecodable object of a relist as deleted, and reports when it can be decoded", async () => {
  await rig.started(10, [object("a", 3)]);
  const relist = async (version: string, decodable: boolean): Promise<void> => {
    rig.server.lastWatch.fail(expired());
    await rig.clock.advance(10_000);
    const undecodable = { object: object("a", 3), why: "bad" };
    if (decodable) rig.server.lastList.respond(version, [object("a", 3)]);
    else
      rig.server.lastList.respond(version, [], {
        undecodable: [undecodable, { object: undefined, why: "no metadata" }],
      });
    await rig.rest();
  };
  await relist("20", false);
  expect([rig.keys(), rig.informer.lister.undecodable("shop/a")]).toEqual([["a@3"], "bad"]);
  await relist("30", true);
  expect([rig.keys(), rig.informer.lister.undecodable("shop/a")]).toEqual([["a@3"], undefined]);
  expect(rig.informer.lister.list().filter(isUndecodable)).toEqual([]);
  expect(rig.events).toEqual(["update a@3 -> a@3 (relist)", "update a@3 -> a@3 (relist)"]);
});

test("counts resourceVersions that are not numbers, logs the first one, and never blocks on them", async () => {
  await rig.start();
  await rig.respond("v-one", [object("a", "x1"), object("b", 5)]);
  await rig.send(modified("a", "x2"), deleted("b", "x3"));
  expect(rig.keys()).toEqual(["a@x2"]);
  expect(rig.informer.lastStoreSyncResourceVersion()).toBe("x3");
  await rig.informer.whenAtVersion("99");
  expect(rig.meter.total("stalewatch_invalid_objects_total", { reason: "invalid_resource_version" })).toBe(3);
  expect(rig.lines).toHaveLength(1);
  rig.server.lastWatch.end();
  await rig.rest();
  expect(rig.server.lastWatch.options.resourceVersion).toBe("x3");
});

test("keeps its position if an object or a bookmark has no resourceVersion", async () => {
  await rig.started(10);
  rig.server.lastWatch.send(added("a", ""), bookmark(""));
  await rig.clock.advance(300_000);
  rig.server.lastWatch.end();
  await rig.rest();
  expect(rig.informer.lastStoreSyncResourceVersion()).toBe("10");
  expect(rig.server.lastWatch.options.resourceVersion).toBe("10");
});

test("rejects a list without a resourceVersion", async () => {
  await rig.start();
  await rig.respond("", [object("a", 3)]);
  expect(rig.informer.hasSynced()).toBe(false);
  expect(rig.informer.status().lastError).toMatch(/no resourceVersion/);
  expect(rig.meter.total("stalewatch_list_failures_total", { reason: "decode_error" })).toBe(1);
});

test("discards the whole WatchList if one of its initial events is damaged", async () => {
  await rig.start({ streams: true });
  await rig.send(added("a", 3), garbage, bookmark(9, true));
  expect([rig.informer.hasSynced(), rig.server.lists.length]).toEqual([false, 1]);
  expect(rig.meter.total("stalewatch_list_failures_total", { reason: "decode_error" })).toBe(1);
  await rig.respond("9", [object("a", 3), object("b", 4)]);
  expect(rig.keys()).toEqual(["a@3", "b@4"]);
});
