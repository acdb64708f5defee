import { expect, test } from "vitest";
import { type LogFields, noopLog } from "../../../src/library/base/index.ts";
import { Informer, InformerSet } from "../../../src/library/cache/index.ts";
import { defineResource, type Resource, resources } from "../../../src/library/kube/index.ts";
import { VirtualClock } from "../../../src/testing/index.ts";
import { things } from "./rig.ts";
import { added, bookmark, ScriptedServer } from "./scripted-server.ts";

const others: Resource = defineResource({ group: "x", version: "v1", kind: "Other", resource: "others" });

test("shares one informer per resource type and scope", () => {
  const set = new InformerSet({ client: new ScriptedServer() });
  const all = set.get(things);
  expect(set.get({ ...things })).toBe(all);
  expect(set.get(others)).not.toBe(all);
  const scoped = set.get(things, { namespace: "shop" });
  expect(scoped).not.toBe(all);
  expect(set.get(things, { namespace: "shop" })).toBe(scoped);
});

test("shares an informer only if both declarations keep the same fields", () => {
  const set = new InformerSet({ client: new ScriptedServer() });
  const all = set.get(things);
  const some = set.get(thingsWith("spec.a", "status"));
  expect(set.get(thingsWith("status", "spec.a"))).toBe(some);
  const others = [
    set.get(thingsWith("spec.a")),
    set.get(resources.pods),
    set.get({ ...resources.pods, protobuf: false }),
  ];
  expect(others[1]).toBe(others[2]);
  expect(new Set([all, some, ...others]).size).toBe(4);
  const names = ["stalewatch", "stalewatch:*", "stalewatch:*-2", "stalewatch"];
  expect([...set].map(({ name }) => name)).toEqual(names);
});

test.each([
  [{ namespaces: ["shop"] }, "an unknown option namespaces: did you mean namespace? The options are namespace, label"],
  [{ namespace: ["shop"] }, "an invalid namespace: use a string"],
])("rejects the scope %o", (scope: object, message) => {
  const client = new ScriptedServer();
  const set = new InformerSet({ client });
  set.get(things);
  expect(() => set.get(things, scope)).toThrow(`cache of things.v1 has ${message}`);
  expect(() => new Informer({ client, resource: things, scope })).toThrow(message);
});

test("adds the scope to the name of every cache but the first of its type", () => {
  const set = new InformerSet({ client: new ScriptedServer(), name: "mine" });
  set.get(things, { namespace: "shop", labelSelector: "app=a" });
  set.get(others);
  set.get(things);
  set.get(things, { namespace: "shop" });
  set.get(things, { namespace: "shop", labelSelector: "app=b", fieldSelector: "metadata.name=c" });
  set.get(things, { namespace: "home" }, "theirs");
  const names = ["mine", "mine", "mine:*", "mine:shop", "mine:shop?app=b#metadata.name=c", "theirs"];
  expect([...set].map(({ name }) => name)).toEqual(names);
});

test("runs informers that are added later, and stops all of them", async () => {
  const server = new ScriptedServer();
  const clock = new VirtualClock();
  const set = new InformerSet({ client: server, env: { clock } });
  const first = set.get(things);
  const stop = new AbortController();
  const running = set.run({ signal: stop.signal });
  const later = set.get(others);
  await clock.advance(0);
  expect(server.watches).toHaveLength(2);
  const synced = set.whenSynced();
  for (const watch of server.watches) watch.send(added("a", 3), bookmark(9, true));
  await synced;
  expect([first, later].map((informer) => informer.lister.list().length)).toEqual([1, 1]);
  stop.abort();
  await running;
  expect([...set].map((informer) => informer.status().state)).toEqual(["stopped", "stopped"]);
  expect(clock.waitingTimers).toBe(0);
});

test("stops when it is disposed", async () => {
  const set = new InformerSet({ client: new ScriptedServer() });
  const informer = set.get(things);
  const running = set.run({ signal: new AbortController().signal });
  await set[Symbol.asyncDispose]();
  await running;
  expect(informer.status().state).toBe("stopped");
});

test("starts a cache even if its startWhen rejects, and logs why", async () => {
  const lines: unknown[] = [];
  const log = { ...noopLog, error: (message: string, fields?: LogFields) => lines.push({ message, ...fields }) };
  const server = new ScriptedServer();
  const clock = new VirtualClock();
  await using set = new InformerSet({ client: server, startWhen: failToStart, env: { log, clock } });
  set.get(things);
  void set.run({ signal: new AbortController().signal });
  await clock.advance(0);
  expect(server.watches).toHaveLength(1);
  expect(lines).toEqual([expect.objectContaining({ resource: "things.v1", error: "discovery failed" })]);
});

function failToStart(): Promise<void> {
  return Promise.reject(new Error("discovery failed"));
}

function thingsWith(...keep: string[]): Resource {
  return { ...things, keep };
}
