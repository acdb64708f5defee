import { describe, expect, it, vi } from "vitest";
import { defineIndex } from "../../../src/library/cache/index.ts";
import { MAX_PENDING_BYTES, MAX_PENDING_WRITES } from "../../../src/library/cache/write-results.ts";
import { defineResource, type KubeObject, metadataOf, resources } from "../../../src/library/kube/index.ts";
import { backendOf } from "../../../src/testing/embedded-cluster.ts";
import { type Run, runs } from "../controller/objects.ts";
import { startWriting } from "./writing-scene.ts";

const FROZEN = 3_600_000;
const A = { namespace: "shop", name: "a" };
const draft = (name: string, metadata: object = {}, approved = true) => ({
  metadata: { namespace: "shop", name, ...metadata },
  spec: { approved },
});
const merge = (body: object) => ({ type: "merge", body }) as const;
const labeled = (tier: string) => ({ labels: { tier } });

/** The cache has the Run `a`, and receives nothing more. */
async function startLate(options: Parameters<typeof startWriting>[1] = {}, metadata: object = labeled("gold")) {
  const scene = await startWriting(runs, options);
  scene.cluster.objects.create(runs, draft("a", metadata));
  await scene.advance(1);
  scene.faults.delay(runs, FROZEN);
  return scene;
}

describe("a read while the cache is late", () => {
  it("shows writes by name, namespace, owner, label and index, but the store and its handlers don't", async () => {
    await using scene = await startLate();
    const { reads, write, names } = scene;
    const events: string[] = [];
    scene.cache.addHandler(({ type }) => events.push(type));
    const approval = defineIndex<Run>("approval", ({ spec }) => String(spec.approved));
    const owner = { apiVersion: "example.com/v1", kind: "Run", name: "a", uid: reads.get(A)?.metadata.uid };
    await write.create(runs, draft("b", { ownerReferences: [{ ...owner, controller: true }] }));
    await write.patch(runs, A, merge({ metadata: labeled("iron"), spec: { approved: false } }));
    expect([names(), names(reads.list("other")), names(reads.ownedBy(owner.uid ?? ""))]).toEqual([
      ["a", "b"],
      [],
      ["b"],
    ]);
    expect(["gold", "iron"].map((tier) => names(reads.byLabel("tier", tier)))).toEqual([[], ["a"]]);
    expect(["true", "false"].map((value) => names(reads.byIndex(approval, value)))).toEqual([["b"], ["a"]]);
    expect([scene.cache.lister.list().length, events]).toEqual([1, ["add"]]);
  });

  it("is counted only if its result differs from the cache's", async () => {
    await using scene = await startLate();
    await scene.write.create(runs, draft("b"));
    scene.reads.get(A);
    scene.reads.byLabel("tier", "gold");
    expect(scene.meter.total("stalewatch_corrected_reads_total", {})).toBe(0);
    scene.reads.list();
    scene.reads.get("shop/b");
    expect(scene.meter.total("stalewatch_corrected_reads_total", { controller: "", resource: "runs" })).toBe(2);
  });

  it("drops an object that no longer matches the selector, and adds one that now does", async () => {
    await using scene = await startLate({ scope: { labelSelector: "tier=gold" } });
    await scene.write.create(runs, draft("b"));
    await scene.write.patch(runs, A, merge({ metadata: labeled("iron") }));
    expect(scene.names()).toEqual([]);
    await scene.write.patch(runs, { ...A, name: "b" }, merge({ metadata: labeled("gold") }));
    expect(scene.names()).toEqual(["b"]);
  });

  it("shows nothing from another namespace", async () => {
    await using scene = await startLate({ scope: { namespace: "shop" } });
    await scene.write.create(runs, draft("b", { namespace: "default" }));
    expect(scene.names()).toEqual(["a"]);
  });

  it("shows a terminating object, and drops it with its last finalizer", async () => {
    await using scene = await startLate({}, { finalizers: ["example.com/hold"] });
    await scene.write.delete(runs, A);
    expect(scene.reads.get(A)?.metadata.deletionTimestamp).toBeDefined();
    await scene.write.patch(runs, A, merge({ metadata: { finalizers: null } }));
    expect(scene.reads.get(A)).toBeUndefined();
  });

  it("hides a deleted object, but not the next one with its name", async () => {
    await using scene = await startLate();
    await scene.write.delete(runs, A);
    expect(scene.names()).toEqual([]);
    const { metadata } = scene.cluster.objects.create<Run>(runs, draft("a"));
    scene.cache.relist("verification");
    await scene.advance(15);
    expect(scene.reads.get(A)?.metadata.uid).toBe(metadata.uid);
  });

  it("hides the cached object if a delete has removed its successor", async () => {
    await using scene = await startLate();
    scene.cluster.objects.delete(runs, A);
    scene.cluster.objects.create(runs, draft("a"));
    await scene.write.delete(runs, A);
    expect(scene.names()).toEqual([]);
  });

  it("keeps hiding a deleted object while the watch replays how it left the selector and came back", async () => {
    await using scene = await startLate({ scope: { labelSelector: "tier=gold" } });
    scene.faults.delay(runs, 5_000);
    for (const tier of ["iron", "gold"]) {
      scene.cluster.objects.patch(runs, A, { metadata: labeled(tier) });
      await scene.advance(1);
    }
    await scene.write.delete(runs, A);
    await scene.advance(4.5);
    expect([scene.cache.lister.list().length, scene.names()]).toEqual([1, []]);
  });

  it("shows no dry run, no rejected write, and no write without a response", async () => {
    await using scene = await startLate();
    await scene.write.create(runs, draft("b"), { dryRun: true });
    await scene.write.delete(runs, A, { dryRun: true });
    await expect(scene.write.delete(runs, A, { uid: "other" })).rejects.toMatchObject({ status: 409 });
    scene.faults.loseAnswers();
    await expect(scene.write.create(runs, draft("c"))).rejects.toMatchObject({ status: 0 });
    expect([scene.names(), scene.cache.pendingWrites.results.isEmpty]).toEqual([["a"], true]);
  });

  it("isn't affected by changes to the response or to an earlier result", async () => {
    await using scene = await startLate();
    (await scene.write.create(runs, draft("b"))).spec.approved = false;
    expect(() => Object.assign(scene.reads.get("shop/b")?.spec ?? {}, { approved: false })).toThrow(TypeError);
    expect(scene.reads.get("shop/b")?.spec.approved).toBe(true);
  });

  it.each([
    ["all fields", runs],
    ["some fields", defineResource<KubeObject>({ ...runs, shape: undefined as never, keep: ["status"] })],
    ["only metadata", metadataOf(runs)],
  ])("shows exactly what a cache of %s will hold after its transform", async (_, resource) => {
    await using scene = await startWriting<KubeObject>(resource, {
      transformOf: () => (object) => ({ ...object, isTransformed: true }),
    });
    scene.faults.delay(runs, 1_000);
    await scene.write.create(runs, draft("a"));
    const pending = scene.reads.get(A);
    await scene.advance(2);
    expect(pending).toMatchObject({ isTransformed: true });
    expect(pending).toEqual(scene.cache.lister.get(A));
    expect([scene.reads.get(A) === scene.cache.lister.get(A), scene.cache.pendingWrites.results.isEmpty]).toEqual([
      true,
      true,
    ]);
  });

  it("marks an object as undecodable if the transform throws", async () => {
    await using scene = await startWriting(runs, { transformOf: () => () => expect.unreachable("no") });
    scene.faults.delay(runs, FROZEN);
    await scene.write.create(runs, draft("a"));
    expect([scene.reads.undecodable(A), scene.reads.listUndecodable?.().length]).toEqual([
      expect.stringContaining("no"),
      1,
    ]);
  });
});

it("a read with nothing pending returns the store's own result", async () => {
  await using scene = await startLate();
  const list = vi.spyOn(scene.cache.lister, "list");
  expect(scene.reads.list()).toBe(list.mock.results[0]?.value);
});

describe("a pending write", () => {
  it("outlasts a relist from an older state", async () => {
    await using scene = await startLate();
    scene.faults.delay(runs, 5_000);
    scene.cache.relist("verification");
    await scene.advance(2);
    await scene.write.create(runs, draft("b"));
    await scene.write.delete(runs, A);
    await scene.advance(4);
    expect([scene.cache.lists, scene.names(scene.cache.lister.list() as Run[]), scene.names()]).toEqual([
      2,
      ["a"],
      ["b"],
    ]);
  });

  it.each(["an event", "a list"])(
    "isn't kept if %s showed its deletion before the response arrived",
    async (source) => {
      await using scene = await startWriting(runs);
      scene.network.responseMs = ({ method }) => (method === "POST" ? 25_000 : 0);
      if (source === "a list") scene.faults.halfOpen();
      const created = scene.write.create(runs, draft("a"));
      await scene.advance(1);
      scene.cluster.objects.delete(runs, A);
      if (source === "a list") scene.cache.relist("verification");
      await scene.advance(25);
      await created;
      expect(scene.names()).toEqual([]);
    },
  );

  it.each([
    ["the cache has", 0],
    ["only the overlay has", FROZEN],
  ])("ends with an etcd restore that undoes what %s", async (_, delayMs) => {
    await using scene = await startLate();
    const snapshot = scene.cluster.currentVersion();
    scene.faults.delay(runs, delayMs);
    await scene.write.create(runs, draft("b"));
    await scene.advance(1);
    scene.faults.delay(runs, FROZEN);
    await scene.write.create(runs, draft("c"));
    await scene.write.delete(runs, A);
    scene.faults.rollback(snapshot);
    scene.faults.delay(runs, 0);
    await scene.advance(5);
    expect([scene.names(), scene.cache.pendingWrites.results.isEmpty]).toEqual([["a"], true]);
  });

  it("stays visible if its event is lost, until an early audit has repaired the cache", async () => {
    await using scene = await startWriting(runs);
    scene.faults.dropNext(runs, 1);
    await scene.write.create(runs, draft("a"));
    for (let second = 0; second < 80; second += 1) {
      scene.cluster.objects.create(runs, draft(`other-${second}`));
      await scene.advance(1);
      expect(scene.reads.get(A)).toBeDefined();
    }
    expect([scene.cache.lists, scene.cache.pendingWrites.results.isEmpty]).toEqual([2, true]);
  });

  it("isn't taken for a lost event if etcd was restored behind the cache's back", async () => {
    await using scene = await startWriting(runs);
    const snapshot = scene.cluster.currentVersion();
    for (const name of "bcdef") scene.cluster.objects.create(runs, draft(name));
    await scene.advance(1);
    // Unlike `faults.rollback`, this leaves the watch open, as an API server does that survives the restore.
    const { store } = backendOf(scene.cluster);
    scene.faults.halfOpen(runs);
    store.rollback(store.scale.revision(snapshot) ?? 0);
    await scene.write.create(runs, draft("a"));
    await scene.advance(65);
    expect(scene.names()).toEqual(["a"]);
    expect(scene.warnings).not.toContain("Cache has lost an event");
  });

  it.each([
    ["10m", 70],
    [0, 670],
  ])("ends without any event if the cache is right after all, with audits every %s", async (auditEvery, seconds) => {
    await using scene = await startWriting(runs, { auditEvery });
    scene.faults.dropNext(runs, 2);
    await scene.write.create(runs, draft("a"));
    scene.cluster.objects.delete(runs, A);
    scene.cluster.objects.create(runs, draft("b"));
    await scene.advance(seconds);
    expect([scene.names(), scene.cache.lists]).toEqual([["b"], 1]);
  });

  it.each([
    [MAX_PENDING_WRITES, 0],
    [MAX_PENDING_BYTES / 2 ** 20 - 1, 2 ** 20],
  ])("is one of at most %i with %i bytes each", async (limit, bytes) => {
    await using scene = await startLate();
    const { pendingWrites } = scene.cache;
    const shown = Array.from({ length: limit + 1 }, (_, index) => {
      const metadata = { namespace: "shop", name: `n${index}`, uid: `u${index}`, resourceVersion: `${1_000 + index}` };
      const sent = pendingWrites.send("", undefined);
      const object = { metadata, data: "x".repeat(bytes) } as KubeObject;
      pendingWrites.answer(sent, { type: "stored", resource: runs, object }, []);
      pendingWrites.finish(sent);
      return sent.state === "shown";
    });
    expect([shown.indexOf(false), scene.reads.list().length]).toEqual([limit, limit + 1]);
  });

  it("of a pod leaves the pod visible during its grace period", async () => {
    await using scene = await startWriting(resources.pods);
    scene.faults.delay(resources.pods, FROZEN);
    await scene.write.create(resources.pods, {
      metadata: A,
      spec: { nodeName: "n", containers: [{ name: "a", image: "a" }] },
    });
    await scene.write.delete(resources.pods, A);
    expect(scene.reads.get(A)?.metadata.deletionTimestamp).toBeDefined();
    await scene.write.delete(resources.pods, A, { gracePeriodSeconds: 0 });
    expect(scene.names()).toEqual([]);
  });
});

it.each([
  ["delete", undefined, 0],
  ["deleteCollection", undefined, 0],
  ["delete", "Orphan", 1],
] as const)("%s with the policy %s leaves %i pods of a Job", async (verb, propagationPolicy, count) => {
  await using scene = await startWriting(resources.jobs);
  const spec = { containers: [{ name: "a", image: "a" }], restartPolicy: "Never" };
  const { metadata } = await scene.write.create(resources.jobs, { metadata: A, spec: { template: { spec } } });
  const ownerReferences = [{ apiVersion: "batch/v1", kind: "Job", name: metadata.name, uid: metadata.uid }];
  scene.cluster.objects.create(resources.pods, { metadata: { ...A, ownerReferences }, spec });
  const options = propagationPolicy ? { propagationPolicy } : {};
  const deleted =
    verb === "delete"
      ? scene.write.delete(resources.jobs, A, options)
      : scene.write.deleteCollection(resources.jobs, { namespace: "shop", all: true });
  await Promise.all([deleted, scene.advance(60)]);
  expect(scene.cluster.objects.list(resources.pods)).toHaveLength(count);
});

it("a delete that finds nothing hides the cached object, because someone else has deleted it", async () => {
  await using scene = await startWriting(runs);
  scene.cluster.objects.create(runs, draft("a"));
  await scene.advance(1);
  scene.faults.delay(runs, FROZEN);
  scene.cluster.objects.delete(runs, A);
  await expect(scene.write.delete(runs, A)).rejects.toMatchObject({ status: 404 });
  expect([scene.cache.lister.list().length, scene.names()]).toEqual([1, []]);
});
