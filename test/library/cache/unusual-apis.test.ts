// Aggregated APIs whose versions have no order, or that can't be watched.
import { describe, expect, it } from "vitest";
import { whenAborted } from "../../../src/library/base/index.ts";
import { Controller, ControllerGroup } from "../../../src/library/controller/index.ts";
import {
  ApiError,
  type KubeObject,
  type ListerWatcher,
  type LiveReader,
  type Writer,
} from "../../../src/library/kube/index.ts";
import { runNamed, runs } from "../controller/objects.ts";
import { Rig } from "../controller/rig.ts";

const refusal = (status: number): ApiError => new ApiError({ status, reason: "", message: "refused" });

/** Each watch starts from the beginning and then stays silent, unless it's refused with `watchStatus`. */
async function start(options: { version: string; watchStatus?: number }) {
  const rig = await Rig.make();
  const server = { names: ["a", "b"], watches: 0, reconciles: 0, listStatus: 200 };
  const { version: resourceVersion, watchStatus } = options;
  const objects = (): KubeObject[] => server.names.map((name) => runNamed(name, { resourceVersion }));
  const client = {
    async *list(_: unknown, { fieldSelector }: { fieldSelector?: string } = {}) {
      if (server.listStatus !== 200) throw refusal(server.listStatus);
      const items = objects().filter(({ metadata }) => fieldSelector?.endsWith(`=${metadata.name}`) ?? true);
      yield { items, resourceVersion, last: true };
    },
    async *watch(_: unknown, { sendInitialEvents, onOpen, signal }: Parameters<ListerWatcher["watch"]>[1]) {
      if (sendInitialEvents || watchStatus) throw refusal(watchStatus ?? 400);
      server.watches += 1;
      onOpen?.();
      yield objects().map((object) => ({ type: "ADDED", object }));
      await whenAborted(signal as AbortSignal);
    },
  } as unknown as LiveReader & Writer;
  const controller = new Controller("mirror", { for: runs, reconcile: () => void (server.reconciles += 1) });
  const group = new ControllerGroup({ controllers: [controller], syncPeriod: 0, cacheSyncTimeoutMs: 3_600_000 });
  const running = group.run({ signal: rig.stop.signal, client, env: rig.env });
  await rig.settle(1_000);
  const total = (name: string, labels = {}): number => (rig.meter.collect(), rig.meter.total(name, labels));
  return {
    rig,
    server,
    total,
    isOk: () => total("stalewatch_own_cache_state", { state: "ok" }) === 1,
    names: () => Array.from(group.access.cached(runs).list(), ({ metadata }) => metadata.name),
    async [Symbol.asyncDispose](): Promise<void> {
      await rig[Symbol.asyncDispose]();
      await running;
    },
  };
}

describe("a cache whose versions have no order", () => {
  it("is ok but unverified, and opens no watch that would replay its objects", async () => {
    await using scene = await start({ version: "f3a9.1" });
    const { reconciles } = scene.server;
    await scene.rig.settle(1_800_000);
    expect(scene.server).toMatchObject({ watches: 1, reconciles });
    expect([scene.isOk(), scene.total("stalewatch_cache_unverified")]).toEqual([true, 1]);
    expect(scene.total("stalewatch_cache_verified_timestamp_seconds") + scene.total("stalewatch_relists_total")).toBe(
      0,
    );
  });

  it("finds a lost creation and deletion by their keys", async () => {
    await using scene = await start({ version: "f3a9.1" });
    scene.server.names = ["b", "c"];
    await scene.rig.settle(130_000);
    expect([scene.names(), scene.isOk()]).toEqual([["b", "c"], true]);
  });
});

describe.each(["7", ""])("a type that can't be watched, with the list version '%s',", (version) => {
  it("is listed periodically, and raises nothing", async () => {
    await using scene = await start({ version, watchStatus: 405 });
    scene.server.names = ["b", "c"];
    await scene.rig.settle(30_000);
    expect(scene.names()).toEqual(["b", "c"]);
    await scene.rig.settle(1_800_000);
    const alerting = ["watch_restarts", "list_failures", "relists", "missed_watch_events"];
    expect(alerting.map((name) => scene.total(`stalewatch_${name}_total`))).toEqual([0, 0, 0, 0]);
    expect(scene.isOk()).toBe(true);
    expect(scene.rig.lines.filter(({ message }) => message.includes("cannot be watched"))).toHaveLength(1);
  });

  it("is stalled if its lists fail", async () => {
    await using scene = await start({ version, watchStatus: 405 });
    scene.server.listStatus = 503;
    await scene.rig.settle(180_000);
    expect(scene.total("stalewatch_own_cache_stale_info", { state: "stalled", reason: "server_error" })).toBe(1);
  });

  it("differs from one whose watches fail", async () => {
    await using scene = await start({ version, watchStatus: 500 });
    await scene.rig.settle(180_000);
    expect(scene.isOk()).toBe(false);
  });
});
