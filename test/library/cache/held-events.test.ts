import { expect, test, vi } from "vitest";
import { scanRoutineEvent } from "../../../src/checks/index.ts";
import { BytePages } from "../../../src/library/cache/byte-pages.ts";
import { type HoldPolicy, Informer } from "../../../src/library/cache/index.ts";
import { type Job, KubeClient, resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";

const { jobs } = resources;

/** A cache of Jobs, and the number of ready pods in each event that its handler has received. */
async function start(cluster: EmbeddedCluster, mayHold: HoldPolicy<Job>["mayHold"] | undefined) {
  const env = { clock: cluster.clock };
  const informer = new Informer({
    client: new KubeClient({ transport: cluster.transport(), env }),
    resource: jobs,
    env,
  });
  if (mayHold) informer.hold({ scan: (type, object) => scanRoutineEvent(jobs, type, object), mayHold });
  const received: string[] = [];
  informer.addHandler(({ type, object }) => void received.push(`${type} ${object.status.ready ?? "-"}`));
  void informer.run({ signal: new AbortController().signal });
  await cluster.settle();
  return { informer, received, [Symbol.asyncDispose]: () => informer[Symbol.asyncDispose]() };
}

async function startJob(cluster: EmbeddedCluster): Promise<void> {
  cluster.objects.create(jobs, { metadata: { name: "a" }, spec: {} });
  for (const ready of [0, 1, 2]) cluster.objects.patch(jobs, "a", { status: { active: 2, ready } });
  await cluster.settle({ advance: 100 });
}

test("a cache of the library holds nothing", async () => {
  await using cluster = await EmbeddedCluster.start();
  await using cache = await start(cluster, undefined);
  await startJob(cluster);
  expect(cache.received).toEqual(["add -", "update 0", "update 1", "update 2"]);
});

test.for<[string, (informer: Informer<Job>, cluster: EmbeddedCluster) => unknown]>([
  ["ten seconds", (_, cluster) => cluster.settle({ advance: 9_900 })],
  ["get", ({ lister }) => lister.get("default/a")],
  ["list", ({ lister }) => lister.list()],
  ["byLabel", ({ lister }) => lister.byLabel("team", "shop")],
])("handlers get the first and the last state after %s, and the version is never behind", async ([, release]) => {
  await using cluster = await EmbeddedCluster.start();
  await using cache = await start(cluster, () => true);
  await startJob(cluster);
  cluster.objects.create(jobs, { metadata: { name: "b" }, spec: { suspend: true } });
  await cluster.settle({ advance: 100 });
  expect(cache.received.splice(0)).toEqual(["add -"]);
  expect(cache.informer.lastStoreSyncResourceVersion()).toBe(cluster.currentVersion());
  await release(cache.informer, cluster);
  expect(cache.received).toEqual(["add -", "update 2"]);
  expect(cache.informer.lastStoreSyncResourceVersion()).toBe(cluster.currentVersion());
});

test.for<[string, object]>([
  ["the scan", { failed: 1, ready: 1 }],
  ["the policy", { ready: 1 }],
])("an event that %s rejects comes immediately, after what has waited", async ([rejecter, status]) => {
  await using cluster = await EmbeddedCluster.start();
  let mayHold = true;
  await using cache = await start(cluster, () => mayHold);
  await startJob(cluster);
  mayHold = rejecter !== "the policy";
  cluster.objects.patch(jobs, "a", { status });
  await cluster.settle({ advance: 100 });
  expect(cache.received).toEqual(["add -", "update 2", "update 1"]);
});

test("no event is lost if the policy reads the object", async () => {
  await using cluster = await EmbeddedCluster.start();
  const cache = await start(cluster, (job) => {
    cache.informer.lister.get(job.metadata);
    return true;
  });
  await using _ = cache;
  await startJob(cluster);
  await cluster.settle({ advance: 10_000 });
  expect(cache.received.at(-1)).toBe("update 2");
});

test.for([
  { held: 3, handlerMs: 1, released: 3 },
  { held: 3, handlerMs: 5, released: 1 },
  { held: 200, handlerMs: 0, released: 200 },
  { held: 201, handlerMs: 0, released: 0 },
])("catchUp releases $released of $held events that take $handlerMs ms each", async ({ held, handlerMs, released }) => {
  await using cluster = await EmbeddedCluster.start();
  await using cache = await start(cluster, () => true);
  for (let at = 0; at < held; at += 1) cluster.objects.create(jobs, { metadata: { name: `job-${at}` }, spec: {} });
  await cluster.settle({ advance: 100 });
  const now = cluster.clock.monotonic();
  const time = vi.spyOn(cluster.clock, "monotonic").mockImplementation(() => now + cache.received.length * handlerMs);
  cache.informer.held?.catchUp(200);
  time.mockRestore();
  await cluster.settle({ advance: 100 });
  expect(cache.received).toHaveLength(released);
  await cluster.settle({ advance: 9_800 });
  expect(cache.received).toHaveLength(held);
});

test("no timer is left when nothing has happened for a while", async () => {
  await using cluster = await EmbeddedCluster.start();
  await using _ = await start(cluster, () => true);
  const timers = (): number => (cluster.clock as unknown as { waitingTimers: number }).waitingTimers;
  const before = timers();
  await startJob(cluster);
  expect(timers()).toBe(before + 1);
  await cluster.settle({ advance: 15_000 });
  expect(timers()).toBe(before);
});

test("pages take 16 MiB, and have room again once their copies are old", () => {
  const pages = new BytePages();
  const event = { bytes: Buffer.alloc(2 ** 15, "x"), start: 0, end: 2 ** 15 };
  const copies = Array.from({ length: 513 }, (_, at) => pages.copy(event, at));
  expect(copies.findIndex((copy) => copy === undefined)).toBe(512);
  pages.freeBefore(1);
  expect(pages.copy(event, 513)?.bytes).toBe(copies[0]?.bytes);
  expect(pages.copy(event, 514)).toBeUndefined();
});
