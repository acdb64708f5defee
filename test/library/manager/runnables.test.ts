import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { Controller, Manager, type ManagerOptions, resources, type Runnable } from "../../../src/index.ts";
import { noopLog, sleep, whenAborted } from "../../../src/library/base/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";

let cluster: EmbeddedCluster;
let events: string[];
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  events = [];
});
afterEach(() => cluster[Symbol.asyncDispose]());

function start(runnables: Runnable[], options: Partial<ManagerOptions> = {}, reconcile = async () => {}) {
  const controllers = [new Controller("maps", { for: resources.configMaps, reconcile })];
  const env = { clock: cluster.clock, log: noopLog };
  const manager = new Manager({ controllers, cluster: cluster.connect(), env, ...options });
  for (const runnable of runnables) manager.add(runnable);
  const signal = new AbortController();
  const ended = manager.run(signal).catch((error: unknown) => error);
  const stop = async () => {
    signal.abort();
    await cluster.settle({ advance: 40_000 });
    return await ended;
  };
  return { manager, ended, stop };
}

function task(name: string, more: Partial<Runnable> = {}): Runnable {
  const run: Runnable["run"] = async ({ signal }) => {
    events.push(`start ${name}`);
    await whenAborted(signal);
    await sleep(cluster.clock, 1_000);
    events.push(`end ${name}`);
  };
  return { name, run, ...more };
}

async function replica(identity: string) {
  const runnables = [task(`${identity} elected`), task(`${identity} always`, { everyReplica: true })];
  const started = start(runnables, { leaderElection: { lease: { name: "maps" }, identity } });
  await cluster.settle({ advance: 5_000 });
  return started;
}

describe("a runnable", () => {
  test("starts after the caches have synced, also if it is added later, and the shutdown waits for it", async () => {
    const synced: Runnable = {
      name: "once",
      run: async () => void events.push(`synced ${manager.status().caches[0]?.synced}`),
    };
    const { manager, stop } = start([synced, task("early")]);
    await cluster.settle();
    manager.add(task("late"));
    expect(manager.status().state).toBe("running");
    expect(await stop()).toBeUndefined();
    expect(events).toEqual(["synced true", "start early", "start late", "end early", "end late"]);
    expect(() => manager.add(task("last"))).toThrow("cannot add last to a Manager that is stopping");
  });

  test("runs only on the leader, unless it is for every replica", async () => {
    const [a, b] = [await replica("a"), await replica("b")];
    expect(events.splice(0).toSorted()).toEqual(["start a always", "start a elected", "start b always"]);
    await a.stop();
    expect(events.filter((event) => event.includes("elected"))).toEqual(["end a elected", "start b elected"]);
    await b.stop();
  });

  test.each([{}, { leaderElection: { lease: { name: "maps" } } }])(
    "that fails stops the Manager after the work in progress (%j)",
    async (options) => {
      cluster.objects.create(resources.configMaps, { metadata: { name: "a" } });
      const error = new Error("the broker is gone");
      const failing = task("failing", { run: () => sleep(cluster.clock, 1_000).then(() => Promise.reject(error)) });
      const reconcile = () => sleep(cluster.clock, 5_000).then(() => void events.push("reconciled"));
      const { ended } = start([failing, task("other")], options, reconcile);
      await cluster.settle({ advance: 10_000 });
      expect(await ended).toBe(error);
      expect(events).toEqual(["start other", "end other", "reconciled"]);
    },
  );

  test("may reject with the reason of its signal", async () => {
    const { stop } = start([task("sleeper", { run: ({ signal }) => sleep(cluster.clock, 3_600_000, signal) })]);
    await cluster.settle();
    expect(await stop()).toBeUndefined();
  });

  test("that ignores its signal is named after the shutdown timeout", async () => {
    const { stop } = start([task("deaf", { run: () => sleep(cluster.clock, 3_600_000) })]);
    await cluster.settle();
    expect(await stop()).toMatchObject({ code: "DRAIN_TIMEOUT", message: expect.stringContaining(": deaf") });
  });

  test.each([undefined, () => {}, { name: "task" }, { run: async () => {} }])("is not %o", (value) => {
    expect(() => start([value as never])).toThrow(expect.objectContaining({ code: "BAD_MANAGER" }));
  });
});
