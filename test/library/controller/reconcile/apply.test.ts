import { expect, test } from "vitest";
import { Controller, type ReconcileContext } from "../../../../src/library/controller/index.ts";
import { resources } from "../../../../src/library/kube/index.ts";
import { jobFor, type Run, runNamed, runs } from "../objects.ts";
import { Rig } from "../rig.ts";

const { configMaps, jobs } = resources;
const settings = { metadata: { name: "settings" }, data: { size: "1" } };

async function running(reconcile: (context: ReconcileContext<Run>) => Promise<unknown>): Promise<Rig> {
  const rig = await Rig.make();
  await rig.run(
    new Controller("runner", {
      for: runs,
      owns: [configMaps],
      reconcile: async (context) => void (await reconcile(context)),
    }),
  );
  return rig;
}

const firstError = (rig: Rig): unknown => rig.lines.find(({ level }) => level === "error")?.["error"];

test("apply creates an owned object, and then changes nothing", async () => {
  const seen: number[] = [];
  await using rig = await running(({ write, cached, object }) => {
    seen.push(cached(configMaps).ownedBy(object).length);
    return write.apply(configMaps, settings);
  });
  rig.cluster.faults.delay(configMaps, 3_000);
  rig.createRun("export");
  await rig.settle(1_000);
  rig.cluster.objects.patch(runs, "shop/export", { spec: { approved: false } });
  await rig.settle(1_000);
  expect(seen).toEqual([0, 1]);
  expect(rig.status.reconciles).toMatchObject({ changed: 1, unchanged: 1, error: 0 });
  expect(rig.takeRequests()).toContain("PATCH /api/v1/namespaces/shop/configmaps/settings?fieldManager=runner");
});

test("a field manager conflict is logged as an error, and force resolves it", async () => {
  let force = false;
  await using rig = await running(({ write }) => write.apply(configMaps, settings, { force, owner: false }));
  rig.cluster.objects.create(configMaps, { metadata: { name: "settings", namespace: "shop" }, data: { size: "2" } });
  rig.createRun("export");
  await rig.settle();
  expect(firstError(rig)).toMatch(/shop\/settings.*"test".*\.data\.size.*force: true/);
  force = true;
  await rig.settle(5_000);
  const applied = rig.cluster.objects.get(configMaps, "shop/settings");
  expect(applied).toMatchObject(settings);
  expect(applied?.metadata.ownerReferences).toBeUndefined();
});

test("apply does not take an object from another owner", async () => {
  await using rig = await running(({ write }) => write.apply(configMaps, settings));
  for (const name of ["first", "second"]) {
    rig.createRun(name);
    await rig.settle(100);
  }
  expect(firstError(rig)).toContain("shop/settings already has Run first as its controller");
});

test("the reconciled object gets fields and a status, does not own itself, and is not recreated", async () => {
  await using rig = await Rig.make();
  const draft = { ...jobFor(runNamed("a")), metadata: { name: "a", namespace: "shop" } };
  rig.cluster.objects.create(jobs, draft);
  await rig.run(
    new Controller("marker", {
      for: jobs,
      async reconcile({ write, object }) {
        if (object.metadata.labels?.["delete"])
          await write.delete(jobs, object.metadata, { propagationPolicy: "Background" });
        await write.apply(jobs, { ...draft, metadata: { name: "a", labels: { seen: "yes" } } });
        await write.applyStatus(object, { active: 1 });
      },
    }),
  );
  expect(rig.jobs()).toMatchObject([{ metadata: { labels: { seen: "yes" } }, status: { active: 1 } }]);
  expect(rig.jobs()[0]?.metadata.ownerReferences).toBeUndefined();
  rig.cluster.objects.patch(jobs, "shop/a", { metadata: { labels: { delete: "yes" } } });
  await rig.settle(1_000);
  expect(rig.jobs()).toEqual([]);
});

test.each<[string, Parameters<typeof running>[0]]>([
  ["call apply(resource, { metadata: { name }, spec })", ({ write, object }) => write.apply(jobs, jobFor(object))],
  [
    "the embedded API server cannot apply runs.example.com",
    ({ write, object }) => write.applyStatus(object, { phase: "Done" }),
  ],
])("an unsupported apply fails with: %s", async (message, reconcile) => {
  await using rig = await running(reconcile);
  rig.createRun("export");
  await rig.settle();
  expect(firstError(rig)).toContain(message);
});
