import { expect, test } from "vitest";
import { Controller, type ControllerOptions, defineWatch, resources } from "../../../src/index.ts";
import { jobFor, type Run, runs } from "./objects.ts";
import { Rig } from "./rig.ts";

const { configMaps, jobs, leases } = resources;
const leaderElection = { lease: { name: "runner", namespace: "system" } };

/** Creates a Run in the namespaces a, b and c, and a controller for a and b. */
function setUp(rig: Rig, options: Partial<ControllerOptions<Run, never>> = {}) {
  for (const namespace of ["a", "b", "c"]) {
    rig.cluster.objects.create(runs, { metadata: { namespace, name: "x" }, spec: { approved: true } });
  }
  const seen: string[] = [];
  const controller = new Controller("runner", {
    for: runs,
    namespaces: ["a", "b"],
    owns: [jobs],
    reconcile: ({ key }) => void seen.push(key),
    onDeleted: ({ namespace }) => void seen.push(`deleted in ${namespace}`),
    ...options,
  });
  return { controller, take: () => seen.splice(0).toSorted() };
}

function holdLease({ cluster }: Rig): void {
  const spec = { holderIdentity: "other", leaseDurationSeconds: 15 };
  cluster.objects.create(leases, { metadata: leaderElection.lease, spec });
}

test("reconciles only its namespaces, whose caches have distinct names", async () => {
  await using rig = await Rig.make();
  const { controller, take } = setUp(rig);
  controller.enqueue({ namespace: "c", name: "x" });
  await rig.run(controller);
  expect(take()).toEqual(["a/x", "b/x"]);
  expect(rig.lines.filter(({ level }) => level === "warn")).toMatchObject([{ object: "c/x" }]);
  const series = rig.manager.status().caches.map(({ name, resource }) => `${name} ${resource.kind}`);
  expect(new Set(series).size).toBe(4);
});

test("starts a forbidden namespace only when all of its caches have synced", async () => {
  await using rig = await Rig.make();
  const { controller, take } = setUp(rig);
  const fault = rig.cluster.faults.failRequests({ match: { namespace: "a", resource: "jobs" }, status: 403 });
  await rig.run(controller);
  controller.enqueue({ namespace: "a", name: "x" });
  await rig.settle(130_000);
  expect(rig.manager.hasSynced).toBe(true);
  expect(take()).toEqual(["b/x"]);
  fault.stop();
  await rig.settle(30_000);
  expect(new Set(take())).toEqual(new Set(["a/x"]));
});

test("times out if no namespace can be read", async () => {
  await using rig = await Rig.make({ cacheSyncTimeoutMs: 1_000 });
  rig.cluster.faults.failRequests({ match: { resource: "jobs" }, status: 403 });
  await rig.run(setUp(rig).controller);
  await rig.settle(1_000);
  await expect(rig.ended).rejects.toMatchObject({ code: "CACHE_SYNC_TIMEOUT" });
});

test("waits for its writes in a stale namespace while another one is ahead", async () => {
  await using rig = await Rig.make();
  const { faults, objects } = rig.cluster;
  const { controller } = setUp(rig, {
    waitForCache: true,
    async reconcile({ object, cached, write }) {
      if (!object.metadata.labels) return;
      const hasJob = cached(jobs).ownedBy(object).length > 0;
      if (!hasJob) await write.create(jobs, jobFor(object));
      await write.patchStatus(object, { phase: hasJob ? "Seen" : "Created" });
    },
  });
  const phases = () => ["a/x", "b/x"].map((key) => objects.get(runs, key)?.status?.phase);
  await rig.run(controller);
  const fault = faults.failRequests({ match: { namespace: "a", verb: ["list", "watch"] }, status: 403 });
  faults.breakWatches(jobs);
  for (const key of ["a/x", "b/x"]) objects.patch(runs, key, { metadata: { labels: { start: "now" } } });
  await rig.settle(20_000);
  expect(phases()).toEqual(["Created", "Seen"]);
  fault.stop();
  await rig.settle(30_000);
  expect(phases()).toEqual(["Seen", "Seen"]);
  expect(rig.jobs()).toHaveLength(2);
});

test("a new leader catches up in each namespace separately", async () => {
  await using rig = await Rig.make({ leaderElection });
  holdLease(rig);
  const { controller, take } = setUp(rig);
  await rig.run(controller);
  const fault = rig.cluster.faults.failRequests({ match: { namespace: "a" }, status: 403 });
  await rig.settle(30_000);
  expect(take()).toEqual(["b/x"]);
  fault.stop();
  await rig.settle(30_000);
  expect(take()).toEqual(["a/x"]);
});

test("shares a source that has its own namespace", async () => {
  await using rig = await Rig.make();
  const settings = { resource: configMaps, scope: { namespace: "system" } };
  const watch = defineWatch(settings, () => ["a", "b", "c"].map((namespace) => ({ namespace, name: "x" })));
  const { controller, take } = setUp(rig, { watches: [watch] });
  await rig.run(controller);
  take();
  rig.cluster.objects.create(configMaps, { metadata: { namespace: "system", name: "settings" } });
  await rig.settle();
  expect(take()).toEqual(["a/x", "b/x"]);
});

test("map reaches its other namespaces, and the first key outside of them is logged", async () => {
  await using rig = await Rig.make();
  const watch = defineWatch(configMaps, () =>
    ["b", "c"].flatMap((namespace) => ["x", "y"].map((name) => ({ namespace, name }))),
  );
  const { controller, take } = setUp(rig, { watches: [watch], select: ({ spec }) => spec.approved });
  rig.cluster.objects.create(runs, { metadata: { namespace: "b", name: "y" }, spec: { approved: false } });
  await rig.run(controller);
  take();
  rig.cluster.objects.create(configMaps, { metadata: { namespace: "a", name: "settings" } });
  await rig.settle();
  expect(take()).toEqual(["b/x"]);
  expect(rig.lines.filter(({ level }) => level === "warn")).toMatchObject([{ object: "c/x" }]);
});

test("does not wait for a delete that the caches of its namespace will never show", async () => {
  await using rig = await Rig.make();
  const copy = { namespace: "b", name: "copy" };
  let count = 0;
  const { controller } = setUp(rig, {
    owns: [configMaps],
    async reconcile({ key, write }) {
      if (key === "a/x" && count++ === 0) await write.delete(configMaps, copy);
    },
  });
  rig.cluster.objects.create(configMaps, { metadata: copy });
  await rig.run(controller);
  controller.enqueue({ namespace: "a", name: "x" });
  await rig.settle(1_000);
  expect(count).toBe(2);
});

test("sweeps each namespace", async () => {
  await using rig = await Rig.make({ syncPeriod: "1m" });
  const swept: string[] = [];
  const { controller } = setUp(rig, {
    sweep: ({ namespace, cached }) => void swept.push(`${namespace} ${cached(runs).list().length}`),
  });
  await rig.run(controller);
  await rig.settle(61_000);
  expect(swept.toSorted()).toEqual(["a 1", "b 1"]);
});

test.each([
  [{ namespaces: [] }, "has namespaces []"],
  [{ namespaces: [""] }, 'has namespaces [""]'],
  [{ namespaces: ["a"], for: { resource: runs, scope: { namespace: "b" } } }, "Run has a scope.namespace"],
  [{ namespaces: ["a"], for: { ...runs, namespaced: false } }, "Run is cluster-scoped"],
])("rejects invalid namespaces (%#)", (options, message) => {
  expect(() => new Controller("runner", { for: runs, reconcile() {}, ...options })).toThrow(message);
});
