import { describe, expect, it } from "vitest";
import {
  addFinalizer,
  Controller,
  type ReconcileContext,
  removeFinalizer,
  TerminalError,
} from "../../../../src/library/controller/index.ts";
import { defineResource, type KubeObject } from "../../../../src/library/kube/index.ts";
import { Rig } from "../rig.ts";

interface Thing extends KubeObject {
  spec?: { size?: number };
  status?: { at?: number; phase?: string; note?: string };
}

const things = defineResource<Thing>({ group: "example.com", version: "v1", kind: "Thing", resource: "things" });
const [KEY, MINE, THEIRS] = ["shop/a", "example.com/mine", "example.com/theirs"];

/** Runs `reconcile` for one object. Each response to a patch comes 10 ms after the request. */
async function start(reconcile: (context: ReconcileContext<Thing>, nth: number) => Promise<unknown>) {
  const rig = await Rig.make();
  const { objects, faults } = rig.cluster;
  rig.cluster.register({ ...things, subresources: ["status"] });
  faults.slowRequests({ match: { verb: "patch" }, ms: 10 });
  objects.create(things, { metadata: { name: "a", namespace: "shop", finalizers: [MINE] }, spec: { size: 1 } });
  let reconciles = 0;
  await rig.run(
    new Controller("thing", {
      for: things,
      reconcile: async (context) => void (await reconcile(context, ++reconciles)),
    }),
  );
  return Object.assign(rig, {
    reconciles: () => reconciles,
    stored: () => objects.get(things, KEY),
    change: (patch: object) => objects.patch(things, KEY, patch),
    conflicts: () => rig.lines.filter(({ message }) => message === "Reconcile conflict").length,
  });
}

describe("a later write of a reconcile", () => {
  it("removes a finalizer after a status with a time", async () => {
    await using rig = await start(async ({ object, write, now }) => {
      if (!object.metadata.deletionTimestamp) return;
      await write.patchStatus(object, { at: now() });
      await removeFinalizer(write, things, object, MINE);
    });
    rig.cluster.objects.delete(things, KEY);
    await rig.settle(1_000);
    expect([rig.stored(), rig.reconciles(), rig.conflicts()]).toEqual([undefined, 2, 0]);
  });

  it("keeps a finalizer that someone else has added before the first write", async () => {
    await using rig = await start(async ({ object, write }, nth) => {
      if (nth > 1) return;
      await write.patchStatus(object, { phase: "Done" });
      await removeFinalizer(write, things, object, MINE);
      await addFinalizer(write, things, object, "example.com/next");
    });
    rig.change({ metadata: { finalizers: [MINE, THEIRS] } });
    await rig.settle(1_000);
    expect([rig.stored()?.metadata.finalizers, rig.conflicts()]).toEqual([[THEIRS, "example.com/next"], 0]);
  });

  it.each([
    [false, "Done", 0],
    [true, undefined, 1],
  ])("keeps its precondition for changes by others (%s)", async (isChanged, phase, conflicts) => {
    await using rig = await start(async ({ object, write }, nth) => {
      if (nth > 1) return;
      await removeFinalizer(write, things, object, MINE);
      await write.patchStatus(object, { phase: "Done" }, { resourceVersion: object.metadata.resourceVersion });
    });
    await rig.settle(15);
    if (isChanged) rig.change({ spec: { size: 2 } });
    await rig.settle(1_000);
    expect([rig.stored()?.status?.phase, rig.conflicts()]).toEqual([phase, conflicts]);
  });

  it.each([
    ["status", 2, 0],
    [undefined, 1, 1],
  ] as const)(
    "updates an object after a patch of %s only if that cannot be undone",
    async (subresource, size, conflicts) => {
      await using rig = await start(async ({ object, live, write }, nth) => {
        if (nth > 1) return;
        const read = await live.get(things, object.metadata);
        const body = { metadata: { labels: { a: "b" } }, status: { phase: "Growing" } };
        const options = { resourceVersion: read.metadata.resourceVersion, ...(subresource && { subresource }) };
        await write.patch(things, object.metadata, { type: "merge", body }, options);
        await write.update(things, Object.assign(read, { spec: { size: 2 } }));
      });
      await rig.settle(1_000);
      expect([rig.stored()?.spec?.size, rig.conflicts()]).toEqual([size, conflicts]);
    },
  );
});

function failing(error: Error) {
  return async ({ object, write, now }: ReconcileContext<Thing>): Promise<never> => {
    await write.patchStatus(object, { at: now() });
    throw error;
  };
}

describe("a reconcile that writes the time to its status", () => {
  it.each([0, 3])("and fails backs off, with events %i ms late", async (ms) => {
    await using rig = await start(failing(new Error("no")));
    if (ms > 0) rig.cluster.faults.delay(things, ms);
    await rig.settle(10_000);
    // The delays double from 5 ms, and the first 10 of them take 5 s.
    expect(rig.reconciles()).toBe(11);
  });

  it("and fails for good is not repeated", async () => {
    await using rig = await start(failing(new TerminalError("no")));
    await rig.settle(10_000);
    expect(rig.reconciles()).toBeLessThanOrEqual(2);
  });

  it("and fails runs at once for a change by someone else", async () => {
    await using rig = await start(failing(new Error("no")));
    await rig.settle(6_000);
    const before = rig.reconciles();
    rig.change({ spec: { size: 2 } });
    await rig.settle(5);
    expect(rig.reconciles()).toBe(before + 1);
    // This change arrives during the reconcile.
    rig.change({ metadata: { labels: { a: "b" } } });
    await rig.settle(100);
    expect(rig.reconciles()).toBe(before + 2);
  });
});

it("a change by someone else runs at once although a failed reconcile's unchanged status got its version", async () => {
  await using rig = await start(async ({ object, write }) => {
    await write.patchStatus(object, { phase: "Failed" });
    throw new Error("no");
  });
  await rig.settle(6_000);
  const before = rig.reconciles();
  rig.change({ spec: { size: 2 } });
  await rig.settle(5);
  rig.change({ spec: { size: 3 } });
  await rig.settle(100);
  expect(rig.reconciles()).toBe(before + 2);
});
