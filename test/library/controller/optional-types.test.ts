import { expect, test } from "vitest";
import { Controller, defineResource, type Resource, resources } from "stalewatch";
import { ignoreNotFound } from "../../../src/library/kube/index.ts";
import { type Run, runs } from "./objects.ts";
import { Rig } from "./rig.ts";

const required = defineResource({
  group: "tls.example.com",
  version: "v1",
  kind: "Certificate",
  resource: "certificates",
});
const certificates = { ...required, optional: true };

/** Creates one Certificate for each Run, if it can. Records how many it has found. */
function issuer(type: Resource, counts: number[], name = "issuer"): Controller<Run> {
  return new Controller(name, {
    for: runs,
    owns: [type],
    async reconcile({ object, cached, write }) {
      const { length } = cached(type).ownedBy(object);
      counts.push(length);
      if (length === 0) await ignoreNotFound(() => write.create(type, { metadata: { generateName: "a-" } }));
    },
  });
}

test("a controller runs without the CRD, and creates nothing twice while its cache has not noticed it", async () => {
  await using rig = await Rig.make();
  const counts: number[] = [];
  const controller = issuer(certificates, counts);
  rig.createRun("a");
  await rig.run(controller);
  expect(rig.manager.hasSynced).toBe(true);
  await rig.settle(600_000);
  expect(counts).toEqual([0]);

  rig.cluster.register(required);
  for (let nth = 0; nth < 3; nth += 1) {
    controller.enqueue("shop/a");
    await rig.settle();
  }
  expect(counts).toEqual([0, 0]);
  await rig.settle(30_000);
  expect(counts.at(-1)).toBe(1);
  expect(rig.cluster.objects.list(required)).toHaveLength(1);
  expect(rig.lines.filter(({ level }) => level !== "debug").map(({ message }) => message)).toEqual([
    "Optional resource type is not served, continuing without it",
    "Optional resource type is served now",
  ]);
});

test("the cache is empty while the CRD is removed, and follows it again afterwards", async () => {
  await using rig = await Rig.make();
  const counts: number[] = [];
  rig.cluster.register(required);
  rig.createRun("a");
  await rig.run(issuer(certificates, counts));
  const removed = rig.cluster.faults.failRequests({ match: { resource: "certificates" }, status: 404 });
  rig.cluster.faults.endWatches(required);
  await rig.settle(60_000);
  removed.stop();
  await rig.settle(30_000);
  expect(counts).toEqual([0, 1, 0, 1]);
});

test("a new leader does not wait for the missing type", async () => {
  await using rig = await Rig.make({ leaderElection: { lease: { name: "issuer" } } });
  const spec = { holderIdentity: "earlier", leaseDurationSeconds: 15 };
  rig.cluster.objects.create(resources.leases, { metadata: { name: "issuer" }, spec });
  const counts: number[] = [];
  rig.createRun("a");
  await rig.run(issuer(certificates, counts));
  await rig.settle(60_000);
  expect(counts).toEqual([0]);
});

test("a controller that requires the type still waits for it", async () => {
  await using rig = await Rig.make({ independent: true });
  const counts = { optional: [], required: [] };
  rig.createRun("a");
  await rig.run(issuer(certificates, counts.optional), issuer(required, counts.required, "strict"));
  expect(counts).toEqual({ optional: [0], required: [] });
});

test("a forbidden type does not count as missing", async () => {
  await using rig = await Rig.make();
  rig.cluster.faults.failRequests({ match: { resource: "certificates" }, status: 403 });
  rig.cluster.register(required);
  await rig.run(issuer(certificates, []));
  await rig.settle(60_000);
  expect(rig.manager.hasSynced).toBe(false);
});
