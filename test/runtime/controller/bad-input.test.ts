import { expect, test } from "vitest";
import {
  Controller,
  defineResource,
  defineWatch,
  fields,
  generationChanged,
  type ObjectMeta,
  resources,
  shape,
} from "stalewatch";
import { runs } from "./objects.ts";
import { Rig } from "./rig.ts";

test("enqueue takes the key of a reconcile", async () => {
  await using rig = await Rig.make();
  const keys: string[] = [];
  const controller = new Controller("runner", { for: runs, reconcile: ({ key }) => void keys.push(key) });
  rig.createRun("a");
  await rig.run(controller);
  controller.enqueue("shop/a");
  await rig.settle();
  expect(keys).toEqual(["shop/a", "shop/a"]);
});

test.each([
  undefined,
  null,
  7,
  "",
  "shop/",
  "a/b/c",
  {},
  { name: undefined },
  { namespace: 1, name: "a" },
  { metadata: { name: "a" } },
])("%j in enqueue or from a map is reported, and the controller continues", async (bad) => {
  await using rig = await Rig.make();
  const keys: string[] = [];
  const controller = new Controller("runner", {
    for: runs,
    watches: [defineWatch(resources.configMaps, () => [bad as never])],
    reconcile: ({ key }) => void keys.push(key),
  });
  const error = expect.objectContaining({ code: "BAD_ARGUMENTS" }) as Error;
  expect(() => controller.enqueue(bad as never)).toThrow(error);
  await rig.run(controller);
  expect(() => controller.enqueue(bad as never)).toThrow(error);
  rig.cluster.objects.create(resources.configMaps, { metadata: { name: "settings" } });
  await rig.settle();
  expect(rig.lines).toContainEqual(expect.objectContaining({ message: "Callback failed", callback: "map" }));
  rig.createRun("a");
  await rig.settle();
  expect(keys).toEqual(["shop/a"]);
});

test("an undecodable object is neither reconciled nor deleted, and is reconciled once it can be decoded", async () => {
  interface Counted {
    metadata: ObjectMeta;
    status: { count?: number };
  }
  const status = fields.required(shape<Counted["status"]>({ count: fields.int() }));
  const { group, version, kind, resource } = runs;
  const counted = defineResource<Counted>({
    group,
    version,
    kind,
    resource,
    shape: shape<Counted>({ metadata: fields.metadata(), status }),
  });
  await using rig = await Rig.make();
  const seen: unknown[] = [];
  rig.createRun("a");
  await rig.run(
    new Controller("runner", {
      for: { resource: counted, predicate: generationChanged },
      reconcile: ({ object }) => void seen.push(object.status),
      onDeleted: () => void seen.push("deleted"),
    }),
  );
  const setCount = async (count: unknown): Promise<void> => {
    const patch = { type: "merge", body: { status: { count } } } as const;
    await rig.client.patch(runs, { namespace: "shop", name: "a" }, patch, { subresource: "status" });
    await rig.settle();
  };
  await setCount("50%");
  rig.cluster.objects.patch(runs, "shop/a", { spec: { approved: false } });
  await rig.settle();
  expect(seen).toEqual([{}]);
  expect(rig.lines).toContainEqual(expect.objectContaining({ level: "warn", message: "Skipping undecodable object" }));
  await setCount(2);
  expect(seen).toEqual([{}, { count: 2 }]);
});
