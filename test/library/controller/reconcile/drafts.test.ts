import { describe, expect, it } from "vitest";
import { Controller, type CreateOptions } from "../../../../src/library/controller/index.ts";
import { type Draft, resources, type Scope } from "../../../../src/library/kube/index.ts";
import { runs } from "../objects.ts";
import { Rig } from "../rig.ts";

const { configMaps } = resources;
const BY_LABEL = { labelSelector: "app=runner" };
const generated = { generateName: "a-" };

async function create(scope: Scope | undefined, metadata: Draft["metadata"], options: CreateOptions = {}) {
  await using rig = await Rig.make();
  let error: unknown;
  let hasRun = false;
  const controller = new Controller("runner", {
    for: runs,
    owns: scope ? [{ resource: configMaps, scope }] : [],
    async reconcile({ write }) {
      if (hasRun) return;
      hasRun = true;
      await write.create(configMaps, { metadata }, options).catch((thrown: unknown) => (error = thrown));
    },
  });
  await rig.run(controller);
  rig.createRun("export");
  await rig.settle(1_000);
  return { error, count: rig.cluster.objects.list(configMaps).length };
}

describe("an owned child with a generated name", () => {
  it.each([
    [BY_LABEL, 'objects that match "app=runner"'],
    [{ namespace: "other" }, "the namespace other"],
  ])("is rejected if a cache of %j excludes it", async (scope, text) => {
    const error = { code: "OUTSIDE_CACHE", message: expect.stringContaining(text) };
    expect(await create(scope, generated)).toMatchObject({ error, count: 0 });
  });

  it.each<[string, Parameters<typeof create>]>([
    ["its labels match", [BY_LABEL, { ...generated, labels: { app: "runner" } }]],
    ["its type isn't cached", [undefined, generated]],
    ["it has a fixed name instead", [BY_LABEL, { name: "a" }]],
    ["it has no owner instead", [BY_LABEL, generated, { owner: false }]],
  ])("is created if %s", async (_, values) => {
    expect(await create(...values)).toEqual({ error: undefined, count: 1 });
  });
});
