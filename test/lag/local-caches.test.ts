import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { Transport } from "../../src/library/base/index.ts";
import { Informer } from "../../src/library/cache/index.ts";
import { KubeClient, type Resource, resources } from "../../src/library/kube/index.ts";
import { HeadSet, LocalCaches } from "../../src/lag/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { type Recorded, recordingEnv } from "../library/kube/recording-env.ts";
import { delayCacheWatches } from "./delayed-watches.ts";

let recorded: Recorded;
let cluster: EmbeddedCluster;
let stop: AbortController;
let running: Promise<void>[];
let informer: Informer;
let informers: Informer[];
let caches: LocalCaches;
/** Cuts the connection of the cache, but not that of its head watch. */
let isCut: boolean;
/** Delays the watch of the cache. */
let delayMs: number;

beforeEach(async () => {
  recorded = recordingEnv();
  const { env, clock } = recorded;
  cluster = await EmbeddedCluster.start({ clock });
  stop = new AbortController();
  isCut = false;
  delayMs = 0;
  const client = new KubeClient({
    transport: delayCacheWatches(cuttable(cluster.transport()), clock, () => delayMs),
    env,
  });
  const resource: Resource = resources.jobs;
  informer = new Informer({ client, resource, env });
  informers = [informer];
  const heads = new HeadSet({
    client: new KubeClient({ transport: cluster.transport(), env }),
    probeIntervalMs: 15_000,
    env,
  });
  caches = new LocalCaches({ heads, informers: () => informers, env });
  const { signal } = stop;
  running = [informer.run({ signal }), heads.run({ signal }), caches.run({ signal })];
  await cluster.settle({ advance: 1_000 });
});
afterEach(async () => {
  stop.abort();
  await Promise.all(running);
  await cluster[Symbol.asyncDispose]();
});

function cuttable(transport: Transport): Transport {
  return {
    exchange: (request) => (isCut ? Promise.reject(new Error("no route to host")) : transport.exchange(request)),
    close: () => transport.close(),
  };
}

function addJobs(...names: readonly string[]): void {
  for (const name of names) cluster.objects.create(resources.jobs, { metadata: { name, namespace: "shop" } });
}

function addOthers(count: number): void {
  for (let index = 0; index < count; index += 1) {
    cluster.objects.create(resources.configMaps, { metadata: { name: `other-${index}`, namespace: "shop" } });
  }
}

const cached = (): readonly string[] => informer.lister.list("shop").map(({ metadata }) => metadata.name);

const type = { group: "batch", version: "v1", resource: "jobs" };
const relists = (reason: string): number => recorded.count("stalewatch_relists_total", { ...type, reason });

describe("a local cache", () => {
  // At various times since the last bookmark and probe. If the API server is the cause, the head watch fails too.
  const times = [1_000, 8_000, 14_500, 59_000, 61_000];
  const failures: Readonly<Record<string, () => void>> = {
    "half-open": () => cluster.faults.halfOpen(resources.jobs),
    cut: () => cluster.faults.breakWatches(resources.jobs),
    delayed: () => void (delayMs = 3_600_000),
  };
  const cases = Object.entries(failures).flatMap(([name, fail]) => times.map((after) => ({ name, fail, after })));

  it.each(cases)("has missed changes within 100 s if its watch is $name after $after ms", async ({ fail, after }) => {
    await cluster.settle({ advance: after });
    fail();
    await cluster.settle({ advance: 2_000 });
    addJobs("missed");
    await cluster.settle({ advance: 100_000 });
    expect(cached()).toEqual(["missed"]);
    delayMs = 0;
    addJobs("next");
    await cluster.settle({ advance: 10_000 });
    expect(caches.status(informer)).toMatchObject({ state: "fresh", lowerBoundMs: 0, eventsBehind: 0 });
  });

  it("is not relisted while it is idle and other types change", async () => {
    for (let minute = 0; minute < 60; minute += 1) {
      cluster.objects.create(resources.configMaps, { metadata: { name: `other-${minute}`, namespace: "shop" } });
      await cluster.settle({ advance: 60_000 });
      expect(caches.status(informer)).toMatchObject({ state: "fresh", lowerBoundMs: 0, eventsBehind: 0 });
    }
    expect(relists("verification") + relists("rewind")).toBe(0);
    expect(recorded.warnings).toEqual([]);
  });

  it.each([
    { pages: "arrive", state: "unknown", message: /^the first list has taken 3m\d+s so far$/ },
    {
      pages: "fail",
      state: "never_synced",
      message: /^no first list for at least 3m.*: .*500.*; the API server does not end/,
    },
  ])("is $state if the pages of its first list $pages slowly", async ({ pages, state, message }) => {
    addOthers(3_000);
    const { env } = recorded;
    const client = new KubeClient({ transport: cluster.transport(), env });
    const resource: Resource = resources.configMaps;
    cluster.faults.omitInitialEventsEnd(resource);
    const match = { verb: "list", resource: "configmaps" } as const;
    cluster.faults.slowRequests({ match, ms: 40_000 });
    if (pages === "fail") cluster.faults.failRequests({ match, status: 500 });
    const slow = new Informer({ client, resource, env });
    informers.push(slow);
    running.push(slow.run({ signal: stop.signal }));
    await cluster.settle({ advance: 200_000 });
    expect(caches.status(slow)).toMatchObject({ state, message: expect.stringMatching(message) });
  });

  it("is fresh within 25 s if its first list is older than the head watch", async () => {
    const { env } = recorded;
    const client = new KubeClient({ transport: cluster.transport(), env });
    const resource: Resource = resources.cronJobs;
    const second = new Informer({ client, resource, env });
    running.push(second.run({ signal: stop.signal }));
    await cluster.settle({ advance: 100 });
    addJobs("other");
    informers.push(second);
    await cluster.settle({ advance: 25_000 });
    expect(caches.status(second)).toMatchObject({ state: "fresh" });
  });

  it("is relisted after a restore while it is idle, and fresh within 25 s", async () => {
    const snapshot = cluster.currentVersion();
    addJobs("lost");
    addOthers(20);
    await cluster.settle({ advance: 20_000 });
    cluster.faults.rollback(snapshot);
    // The new history passes the version of the cache, so that its watch cannot notice the restore.
    addOthers(10);
    await cluster.settle({ advance: 25_000 });
    expect(cached()).toEqual([]);
    expect(caches.status(informer)).toMatchObject({ state: "fresh" });
  });

  it("is relisted once after a restore, even if the list is slow", async () => {
    addJobs("a");
    await cluster.settle({ advance: 100 });
    const snapshot = cluster.currentVersion();
    addJobs("lost-1", "lost-2");
    await cluster.settle({ advance: 5_000 });
    delayMs = 8_000;
    cluster.faults.rollback(snapshot);
    await cluster.settle({ advance: 40_000 });
    expect(cached()).toEqual(["a"]);
    expect(relists("rewind")).toBe(1);
  });

  it("is relisted if its watch resumes after a restore that it has not noticed", async () => {
    addJobs("a");
    await cluster.settle({ advance: 100 });
    const snapshot = cluster.currentVersion();
    addJobs("lost-1", "lost-2");
    await cluster.settle({ advance: 5_000 });
    isCut = true;
    cluster.faults.rollback(snapshot);
    await cluster.settle({ advance: 5_000 });
    expect(caches.status(informer).state).toBe("rewind");
    // The new history passes the version of the cache before its watch can resume.
    addJobs("b", "c", "d", "e");
    isCut = false;
    delayMs = 0;
    await cluster.settle({ advance: 40_000 });
    expect(cached().toSorted()).toEqual(["a", "b", "c", "d", "e"]);
    expect(caches.status(informer)).toMatchObject({ state: "fresh", lowerBoundMs: 0, eventsBehind: 0 });
    expect(relists("rewind")).toBe(1);
  });
});
