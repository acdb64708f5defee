import { beforeEach, expect, test } from "vitest";
import { Informer, type InformerEvent } from "../../../src/library/cache/index.ts";
import type { KubeObject } from "../../../src/library/kube/index.ts";
import { Rig, describe as text, things } from "./rig.ts";
import { added, bookmark, deleted, expired, modified, object, ScriptedServer } from "./scripted-server.ts";

let rig: Rig;
beforeEach(() => {
  rig = new Rig();
  return () => rig[Symbol.asyncDispose]();
});

function owner(uid: string): Partial<KubeObject["metadata"]> {
  return {
    ownerReferences: [
      { apiVersion: "batch/v1", kind: "Job", name: "other", uid: "not-the-controller" },
      { apiVersion: "batch/v1", kind: "Job", name: "own", uid, controller: true },
    ],
  };
}

function names(objects: readonly { metadata: { readonly name: string } }[]): string[] {
  return objects.map(({ metadata }) => metadata.name);
}

test("lists and watches, and changes the cache before it calls the event handlers", async () => {
  const seen: string[] = [];
  rig.informer.addHandler((event) => {
    const stored = rig.informer.lister.get(event.object.metadata);
    seen.push(
      `${event.type}: store has ${stored?.metadata.resourceVersion} at ${rig.informer.lastStoreSyncResourceVersion()}`,
    );
  });
  await rig.start();
  await rig.respond("10", [object("a", 3), object("b", 7)]);
  await rig.send(modified("a", 11), deleted("b", 12), added("c", 13));
  expect(rig.server.lastWatch.options).toMatchObject({ resourceVersion: "10", sendInitialEvents: false });
  expect(rig.events).toEqual([
    "add a@3 (list)",
    "add b@7 (list)",
    "update a@3 -> a@11 (watch)",
    "delete b@12 (watch)",
    "add c@13 (watch)",
  ]);
  expect(seen).toEqual([
    "add: store has 3 at 10",
    "add: store has 7 at 10",
    "update: store has 11 at 11",
    "delete: store has undefined at 12",
    "add: store has 13 at 13",
  ]);
});

test("has the resourceVersion of the last event, bookmark or list, but not that of a tombstone", async () => {
  expect(rig.informer.lastStoreSyncResourceVersion()).toBe("");
  await rig.started(10, [object("a", 3), object("b", 4)]);
  const { server, informer } = rig;
  expect(informer.lastStoreSyncResourceVersion()).toBe("10");
  await rig.send(modified("a", 12), bookmark(40));
  expect(informer.lastStoreSyncResourceVersion()).toBe("40");
  await rig.send(deleted("a", 41));
  expect(informer.lastStoreSyncResourceVersion()).toBe("41");
  server.lastWatch.fail(expired());
  await rig.clock.advance(2_000);
  const atTombstone: string[] = [];
  informer.addHandler(({ type }) => type === "delete" && atTombstone.push(informer.lastStoreSyncResourceVersion()));
  await rig.rest();
  await rig.respond("50", []);
  expect(rig.events.at(-1)).toBe("delete b@4 (tombstone, relist)");
  expect(atTombstone).toEqual(["50"]);
});

test("applies a bookmark only after the events before it", async () => {
  const at: string[] = [];
  await rig.started(10);
  rig.informer.addHandler(({ object: { metadata } }) =>
    at.push(`${metadata.resourceVersion} at ${rig.informer.lastStoreSyncResourceVersion()}`),
  );
  const note = (): boolean => at.push(`batch at ${rig.informer.lastStoreSyncResourceVersion()}`) < 0;
  rig.informer.when(note).catch(() => {}); // never true: rejects at the end
  await rig.rest();
  at.length = 0;
  rig.server.lastWatch.send(added("a", 11), bookmark(20));
  await rig.send(added("b", 21));
  expect(at).toEqual(["11 at 11", "batch at 20", "21 at 21", "batch at 21"]);
});

test("shows readers either the old or the new list, however long the event handlers take", async () => {
  await rig.started(10, [object("old", 3)]);
  const { server, informer } = rig;
  const sizes = new Set<number>();
  informer.addHandler(() => sizes.add(informer.lister.list().length));
  await rig.rest();
  server.lastWatch.fail(expired());
  await rig.clock.advance(2_000);
  const items = Array.from({ length: 2_000 }, (_, index) => object(`n${index}`, 20 + index));
  server.lastList.respond("3000", items.slice(0, 1_000), { last: false });
  await rig.rest();
  expect(informer.lister.list()).toHaveLength(1);
  server.lastList.respond("3000", items.slice(1_000));
  await rig.until(() => server.lastWatch.open);
  expect(sizes).toEqual(new Set([1, 2_000]));
  expect(rig.events).toHaveLength(2_001);
  expect(server.lastWatch.options.resourceVersion).toBe("3000");
});

test("yields to the event loop after 500 handler calls", async () => {
  const perTurn: number[] = [];
  let inThisTurn = 0;
  rig.informer.addHandler(() => {
    if (inThisTurn === 0) setImmediate(() => perTurn.push(inThisTurn) && (inThisTurn = 0));
    inThisTurn += 1;
  });
  await rig.start();
  const items = Array.from({ length: 5_000 }, (_, index) => object(`n${index}`, index + 1));
  rig.server.lastList.respond("5000", items);
  await rig.until(() => rig.informer.status().state === "watching");
  await rig.rest();
  expect(perTurn.reduce((sum, count) => sum + count, 0)).toBe(5_000);
  expect(Math.max(...perTurn)).toBeLessThanOrEqual(500);
});

test("passes the cached objects to a new handler before later changes", async () => {
  await rig.started(10, [object("a", 3), object("b", 4)]);
  const late: InformerEvent<KubeObject>[] = [];
  const registration = rig.informer.addHandler((event) => late.push(event));
  expect(late).toEqual([]);
  expect(registration.hasSynced()).toBe(false);
  await rig.send(modified("a", 11));
  expect(registration.hasSynced()).toBe(true);
  expect(late.map(text)).toEqual(["add a@3 (list)", "add b@4 (list)", "update a@3 -> a@11 (watch)"]);
});

test("syncs a handler once it has received the first list, even an empty one", async () => {
  const registration = rig.informer.addHandler(() => {});
  await rig.start();
  expect([rig.informer.hasSynced(), registration.hasSynced()]).toEqual([false, false]);
  rig.server.lastList.respond("10", []);
  await rig.informer.whenSynced();
  await rig.rest();
  expect([rig.informer.hasSynced(), registration.hasSynced()]).toEqual([true, true]);
});

test("does not call a removed handler, even if it removed itself", async () => {
  await rig.started(10);
  const received: string[] = [];
  const registration = rig.informer.addHandler((event) => {
    received.push(text(event));
    registration.remove();
  });
  await rig.rest();
  await rig.send(added("a", 11), added("b", 12));
  expect(received).toEqual(["add a@11 (watch)"]);
  expect(rig.events).toHaveLength(2);
});

const thrownAt: unknown = expect.stringMatching(/^test\/library\/cache\/informer\.test\.ts:\d+:\d+$/);

test("counts and logs exceptions of a handler, and calls the others", async () => {
  const throwing = rig.informer.addHandler(() => {
    throw new Error("no such queue");
  });
  const after: string[] = [];
  rig.informer.addHandler((event) => after.push(text(event)));
  await rig.started(10, [object("a", 3)]);
  await rig.send(added("b", 11));
  expect(after).toEqual(["add a@3 (list)", "add b@11 (watch)"]);
  expect(throwing.hasSynced()).toBe(true);
  expect(rig.meter.total("stalewatch_event_handler_errors_total")).toBe(2);
  expect(rig.lines).toHaveLength(2);
  expect(rig.lines[0]).toMatchObject({ level: "error", resource: "things.v1", error: "no such queue", thrownAt });
});

test("counts and logs rejections of async handlers and listeners, and calls the others", async () => {
  rig.informer.addHandler(rejecting("no such queue"));
  rig.informer.onRewind(rejecting("no such listener"));
  const after: string[] = [];
  rig.informer.addHandler((event) => after.push(text(event)));
  await rig.started(10, [object("a", 3)]);
  rig.informer.relist("rewind");
  await rig.rest();
  await rig.respond("5", [object("a", 3)]);
  expect(after).toEqual(["add a@3 (list)", "update a@3 -> a@3 (relist)"]);
  expect(rig.meter.total("stalewatch_event_handler_errors_total")).toBe(3);
  const names = { level: "error", message: expect.any(String), resource: "things.v1", name: "stalewatch", thrownAt };
  expect(rig.lines.filter(({ level }) => level === "error")).toEqual([
    { ...names, object: "shop/a", error: "no such queue" },
    { ...names, object: undefined, error: "no such listener" },
    { ...names, object: "shop/a", error: "no such queue" },
  ]);
});

test("rejects a handler after the informer has stopped", async () => {
  await rig.started(10);
  expect(rig.informer.addHandler(() => {})).toBeDefined();
  await rig[Symbol.asyncDispose]();
  expect(() => rig.informer.addHandler(() => {})).toThrow(
    expect.objectContaining({ code: "INFORMER_STOPPED", message: expect.stringContaining("things.v1 (stalewatch)") }),
  );
});

test("reports a recreated object after a relist as an update with both UIDs", async () => {
  await rig.started(10, [object("a", 3)]);
  const uids: string[] = [];
  rig.informer.addHandler((event) => {
    if (event.type === "update") uids.push(event.old.metadata.uid, event.object.metadata.uid);
  });
  await rig.rest();
  rig.server.lastWatch.fail(expired());
  await rig.clock.advance(2_000);
  await rig.respond("20", [object("a", 15, { uid: "uid-second" })]);
  expect(uids).toEqual(["uid-a", "uid-second"]);
});

test.each([
  ["verification", [2, 1, 1]],
  ["expired", [0, 0, 0]],
])("reports the differences that a relist finds, and counts them if they were lost: %s", async (reason, counts) => {
  await rig.started(10, [object("same", 1), object("changed", 2), object("gone", 3)]);
  const differences = (change: string): number => rig.meter.total("stalewatch_missed_watch_events_total", { change });
  expect(["added", "updated", "deleted"].map(differences)).toEqual([0, 0, 0]);
  if (reason === "expired") rig.server.lastWatch.fail(expired());
  else rig.informer.relist("verification");
  await rig.clock.advance(2_000);
  await rig.respond("20", [object("same", 1), object("changed", 12), object("new", 13), object("newer", 14)]);
  expect(rig.events).toEqual([
    "delete gone@3 (tombstone, relist)",
    "update changed@2 -> changed@12 (relist)",
    "add new@13 (relist)",
    "add newer@14 (relist)",
  ]);
  expect(["added", "updated", "deleted"].map(differences)).toEqual(counts);
});

test("counts no lost event if a verification finds that etcd was restored", async () => {
  await rig.started(10, [object("undone", 7)]);
  rig.informer.relist("verification");
  await rig.rest();
  await rig.respond("5", []);
  expect(rig.events).toEqual(["delete undone@7 (tombstone, relist)"]);
  expect(rig.meter.total("stalewatch_missed_watch_events_total", {})).toBe(0);
});

test("keeps no second copy of an object that a relist finds unchanged", async () => {
  await rig.started(10, [object("same", 1), object("changed", 2)]);
  const { lister } = rig.informer;
  const before = lister.get("shop/same");
  const changed = object("changed", 12);
  rig.server.lastWatch.fail(expired());
  await rig.clock.advance(2_000);
  await rig.respond("20", [object("same", 1), changed]);
  expect(lister.get("shop/same")).toBe(before);
  expect(lister.get("shop/changed")).toBe(changed);
});

test.each([
  ["text", "red", "blue"],
  ["date", new Date(1_000), new Date(2_000)],
])("replaces an object with the same resourceVersion and another %s after a restore", async (_, before, after) => {
  await rig.started(10, [{ ...object("a", 3), spec: before }]);
  const restored = { ...object("a", 3), spec: after };
  rig.informer.relist("rewind");
  await rig.rest();
  await rig.respond("5", [restored]);
  expect(rig.informer.lister.get("shop/a")).toBe(restored);
});

const TEAM = Symbol("team");
test.each([
  ["a symbol as its key", (team: string) => ({ [TEAM]: team })],
  ["a property that is not enumerable", (team: string) => Object.defineProperty({}, "team", { value: team })],
  ["a property of a list", (team: string) => Object.assign([], { team })],
  ["a proxy", (team: string) => new Proxy({}, { get: () => team })],
  ["a getter", (team: string) => Object.defineProperty({}, "team", { get: () => team })],
])("replaces an object of a relist that differs only behind %s", async (_, specOf) => {
  await rig.started(10, [{ ...object("a", 3), spec: specOf("red") }]);
  const listed = { ...object("a", 3), spec: specOf("blue") };
  rig.server.lastWatch.fail(expired());
  await rig.clock.advance(2_000);
  await rig.respond("20", [listed]);
  expect(rig.informer.lister.get("shop/a") === listed).toBe(true);
});

test("relists an object that is nested too deeply to compare", async () => {
  const depth = 20_000;
  const deep = () => ({ ...object("deep", 1), spec: JSON.parse(`${"[".repeat(depth)}${"]".repeat(depth)}`) });
  await rig.started(10, [deep()]);
  rig.server.lastWatch.fail(expired());
  await rig.clock.advance(2_000);
  await rig.respond("20", [deep(), object("new", 15)]);
  expect(rig.keys()).toEqual(["deep@1", "new@15"]);
});

test("finds objects by key, namespace, owner and label after every change", async () => {
  await rig.started(10, [
    object("a", 1, { ...owner("one"), labels: { app: "x", tier: "t" } }),
    object("b", 2, owner("one")),
    object("c", 3, { namespace: "bank", labels: { app: "x" } }),
  ]);
  const { lister } = rig.informer;
  expect(lister.get("shop/a")).toBe(lister.get({ namespace: "shop", name: "a" }));
  expect(lister.get("shop/none")).toBeUndefined();
  expect(names(lister.list("bank"))).toEqual(["c"]);
  expect(names(lister.ownedBy("one"))).toEqual(["a", "b"]);
  expect(names(lister.ownedBy(object("own", 1, { uid: "one" })))).toEqual(["a", "b"]);
  expect(lister.ownedBy("not-the-controller")).toEqual([]);
  expect(names(lister.byLabel("app", "x"))).toEqual(["a", "c"]);
  expect(names(lister.byLabel("tier", "t"))).toEqual(["a"]);

  await rig.send(modified("a", 11, { ...owner("two"), labels: { app: "y" } }), deleted("b", 12));
  expect([lister.ownedBy("one"), lister.ownedBy("two")].map(names)).toEqual([[], ["a"]]);
  expect(["x", "y"].map((value) => names(lister.byLabel("app", value)))).toEqual([["c"], ["a"]]);
  expect(lister.byLabel("tier", "t")).toEqual([]);

  rig.server.lastWatch.fail(expired());
  await rig.clock.advance(2_000);
  await rig.respond("20", [object("d", 15, { ...owner("two"), labels: { app: "x", tier: "t" } })]);
  expect(names(lister.ownedBy("two"))).toEqual(["d"]);
  expect(["app", "tier"].map((label) => names(lister.byLabel(label, label === "app" ? "x" : "t")))).toEqual([
    ["d"],
    ["d"],
  ]);
});

test("finds the objects of a cluster-scoped owner in every namespace", async () => {
  const owned = owner("one");
  await rig.started(10, [object("a", 1, owned), object("a", 2, { ...owned, namespace: "bank" }), object("b", 3)]);
  const { lister } = rig.informer;
  const versions = (namespace?: string): string[] => {
    const metadata = { name: "own", uid: "one", resourceVersion: "1", ...(namespace ? { namespace } : {}) };
    return lister.ownedBy({ metadata }).map((found) => found.metadata.resourceVersion);
  };
  expect([versions(), versions("shop"), versions("bank"), versions("none")]).toEqual([["1", "2"], ["1"], ["2"], []]);

  await rig.send(deleted("a", 11, { ...owned, namespace: "bank" }));
  expect([versions(), versions("shop"), versions("bank")]).toEqual([["1"], ["1"], []]);
  expect([names(lister.list("bank")), names(lister.list("shop")), names(lister.list())]).toEqual([
    [],
    ["a", "b"],
    ["a", "b"],
  ]);
  expect(rig.informer.status().objects).toBe(2);
});

test("resolves whenAtVersion at the event or bookmark that reaches the version", async () => {
  const reached: string[] = [];
  const wait = (version: string): Promise<void> =>
    rig.informer.whenAtVersion(version).then(() => void reached.push(version));
  const all = [wait("9"), wait("11"), wait("20"), wait("100000000000000000000")];
  await rig.rest();
  expect(reached).toEqual([]);
  await rig.started(10);
  expect(reached).toEqual(["9"]);
  await rig.send(added("a", 11));
  expect(reached).toEqual(["9", "11"]);
  await rig.send(bookmark("99999999999999999999"));
  expect(reached).toEqual(["9", "11", "20"]);
  rig.server.lastWatch.send(bookmark("100000000000000000001"));
  await Promise.all(all);
});

test("rejects whenAtVersion and whenSynced after an abort, and when the informer stops", async () => {
  await rig.start();
  const own = new AbortController();
  const given = rig.informer.whenAtVersion("9", own.signal);
  const synced = rig.informer.whenSynced();
  own.abort(new Error("enough"));
  await expect(given).rejects.toThrow("enough");
  const ended = expect(synced).rejects.toMatchObject({ name: "AbortError" });
  await rig[Symbol.asyncDispose]();
  await ended;
  await expect(rig.informer.whenAtVersion("9")).rejects.toMatchObject({ name: "AbortError" });
  expect(rig.informer.status().state).toBe("stopped");
  expect(rig.clock.waitingTimers).toBe(0);
});

test("transforms every object, and keeps only the metadata if the transform fails", async () => {
  await using rig = new Rig({
    transform: ({ metadata }) => {
      if (metadata.name === "bad") throw new Error("cannot");
      return { metadata: { ...metadata, generation: 7 } };
    },
  });
  await rig.started(10, [object("a", 3), object("bad", 4)]);
  await rig.send(modified("bad", 11), added("b", 12));
  const { lister } = rig.informer;
  expect(lister.list().map(({ metadata }) => metadata.generation)).toEqual([7, undefined, 7]);
  expect([lister.undecodable("shop/bad"), lister.undecodable("shop/a")]).toEqual(["cannot", undefined]);
  expect(rig.meter.total("stalewatch_invalid_objects_total", { reason: "transform_error" })).toBe(2);
  expect(rig.lines.filter(({ level }) => level === "warn")).toHaveLength(1);
});

test.each([
  ["a promise", async () => Promise.reject(new Error("cannot"))],
  ["nothing", () => {}],
  ["an object without its resourceVersion", () => ({ metadata: { name: "a", namespace: "shop", uid: "uid-a" } })],
])("keeps only the metadata if the transform returns %s", async (_, transform) => {
  await using rig = new Rig({ transform: transform as never });
  await rig.started(10, [object("a", 3)]);
  expect(rig.keys()).toEqual(["a@3"]);
  expect(rig.informer.lister.undecodable("shop/a")).toMatch(/transform did not return the object/);
  expect(rig.meter.total("stalewatch_invalid_objects_total", { reason: "transform_error" })).toBe(1);
});

test("cannot run twice", async () => {
  const informer = new Informer({ client: new ScriptedServer(), resource: things });
  const running = informer.run({ signal: AbortSignal.abort() });
  await expect(informer.run({ signal: AbortSignal.abort() })).rejects.toMatchObject({ code: "INFORMER_STARTED" });
  await running;
});

/** Returns an async function as a handler, which a type checker does not always prevent. */
function rejecting(message: string): () => void {
  const reject = (): unknown => Promise.reject(new Error(message));
  return reject;
}
