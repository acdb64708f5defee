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

test.each([
  ["a reference", { namespace: "shop", name: "7" }],
  ["the key of a reconcile", "shop/7"],
  ["a name of digits as a number", { namespace: "shop", name: 7 as never }],
])("enqueue takes %s", async (_, reference) => {
  await using rig = await Rig.make();
  const seen: string[] = [];
  const controller = new Controller("runner", {
    for: runs,
    reconcile: ({ key, triggers }) => void seen.push(...triggers.map(({ type }) => `${key} ${type}`)),
  });
  rig.createRun("7");
  await rig.run(controller);
  controller.enqueue(reference);
  await rig.settle();
  expect(seen).toEqual(["shop/7 add", "shop/7 manual"]);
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
  { namespace: "shop", name: undefined },
  { namespace: "shop", name: "" },
  { namespace: {}, name: "a" },
  { metadata: { name: "a" } },
])("%j in enqueue or from a map is logged once, and only that reference is ignored", async (bad) => {
  await using rig = await Rig.make();
  const keys: string[] = [];
  const controller = new Controller("runner", {
    for: runs,
    watches: [defineWatch(resources.configMaps, () => [bad as never, { namespace: "shop", name: "a" }])],
    reconcile: ({ key }) => void keys.push(key),
  });
  const problems = (): unknown[] => rig.lines.filter(({ level }) => level === "warn" || level === "error");
  const ignored = { message: "Ignoring invalid reference to an object to reconcile", controller: "runner" };
  rig.createRun("a");
  controller.enqueue(bad as never);
  await rig.run(controller);
  expect(problems()).toMatchObject([{ ...ignored, origin: "enqueue" }]);
  controller.enqueue(bad as never);
  for (const name of ["first", "second"]) {
    rig.cluster.objects.create(resources.configMaps, { metadata: { name } });
    await rig.settle();
  }
  expect(problems()).toMatchObject([
    { ...ignored, origin: "enqueue" },
    { ...ignored, origin: "map" },
  ]);
  expect(keys).toEqual(["shop/a", "shop/a", "shop/a"]);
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
