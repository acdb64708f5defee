import { expect, test } from "vitest";
import { Controller } from "../../../src/library/controller/index.ts";
import { resources } from "../../../src/library/kube/index.ts";
import { runs } from "./objects.ts";
import { Rig } from "./rig.ts";

const { configMaps } = resources;
const HOUR = 3_600_000;

test("a CRD that is removed and installed again affects only its own controller", async () => {
  await using rig = await Rig.make();
  const deleted: string[] = [];
  const seen: string[] = [];
  const runner = new Controller("runner", {
    for: runs,
    reconcile: ({ key }) => void seen.push(key),
    onDeleted: ({ name }) => void deleted.push(name),
  });
  const mapper = new Controller("mapper", { for: configMaps, reconcile: ({ key }) => void seen.push(key) });
  rig.createRun("export");
  await rig.run(runner, mapper);
  expect(seen.splice(0)).toEqual(["shop/export"]);

  // The API server deletes the objects first.
  rig.cluster.objects.delete(runs, "shop/export");
  await rig.settle();
  const message = "the server could not find the requested resource";
  const removed = rig.cluster.faults.failRequests({ match: { resource: "runs" }, status: 404, message });
  rig.cluster.faults.endWatches(runs);
  await rig.settle(HOUR);
  expect(deleted).toEqual(["export"]);
  expect(removed.hits).toBeGreaterThan(50);
  expect(removed.hits).toBeLessThan(300);
  const cache = (): unknown => rig.manager.status().caches.find(({ resource }) => resource.resource === "runs");
  expect(cache()).toMatchObject({ state: "backing-off", lastError: expect.stringContaining(message) as string });
  expect(rig.lines.filter(({ level, error }) => level !== "debug" && String(error).includes(message))).toEqual([
    expect.objectContaining({ message: "Cannot watch resource types", resources: ["runs.v1.example.com"] }),
    expect.objectContaining({ message: "Cache is stale", reason: "not_served" }),
  ]);

  rig.cluster.objects.create(configMaps, { metadata: { name: "other", namespace: "shop" } });
  await rig.settle();
  expect(seen.splice(0)).toEqual(["shop/other"]);

  removed.stop();
  rig.createRun("again");
  await rig.settle(60_000);
  expect(seen).toEqual(["shop/again"]);
  expect(cache()).toMatchObject({ state: "watching", lastError: undefined });
});

test("writes to a missing resource type are retried with growing delays", async () => {
  await using rig = await Rig.make();
  rig.createRun("export");
  const removed = rig.cluster.faults.failRequests({ match: { resource: "jobs" }, status: 404 });
  await rig.run(
    new Controller("runner", {
      for: runs,
      async reconcile({ write }) {
        await write.create(resources.jobs, { metadata: { generateName: "x-" } }, { owner: false });
      },
    }),
  );
  await rig.settle(HOUR);
  expect(rig.status.lastError?.message).toMatch(/^create jobs\.v1\.batch/);
  expect(rig.status.reconciles.error).toBe(removed.hits);
  expect(removed.hits).toBeLessThan(25);
});
