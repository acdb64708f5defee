import { afterEach, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import type { ExchangeRequest, ExchangeResponse } from "../../src/library/base/index.ts";
import { KubeClient, type Resource, resources } from "../../src/library/kube/index.ts";
import { HeadWatch, type HeadWatchOptions, lagBounds, type LagBounds } from "../../src/lag/index.ts";
import { EmbeddedCluster, type VirtualClock } from "../../src/testing/index.ts";
import { type Recorded, recordingEnv } from "../library/kube/recording-env.ts";

let cluster: EmbeddedCluster;
let recorded: Recorded;
let clock: VirtualClock;
let stop: AbortController;
let running: Promise<void>[];

beforeEach(async () => {
  recorded = recordingEnv();
  clock = recorded.clock;
  cluster = await EmbeddedCluster.start({ clock });
  stop = new AbortController();
  running = [];
});
afterEach(async () => {
  stop.abort();
  await Promise.all(running);
  await cluster[Symbol.asyncDispose]();
});

async function start(more: Partial<HeadWatchOptions> = {}): Promise<HeadWatch> {
  const { env } = recorded;
  const client = new KubeClient({ transport: cluster.transport(), env });
  const options = { client, env, resource: resources.jobs as Resource, probeIntervalMs: 10_000, ...more };
  const watch = new HeadWatch(options);
  running.push(watch.run({ signal: stop.signal }));
  await cluster.settle();
  return watch;
}

/** Returns the lag of a cache at this version, by default that of the head watch. */
function lagAt({ table }: HeadWatch, version: bigint = table.position): LagBounds {
  const now = clock.monotonic();
  const view = table.view();
  if (!view) throw new Error("no read yet");
  return lagBounds(view, { version, sentAt: now, receivedAt: now, scope: "all" });
}

/** Restarts of the head watch by reason, without zeros. */
function restarts(resource = "jobs", group = "batch"): Record<string, number> {
  const labels = { group, version: "v1", resource, purpose: "head" };
  const counts = ["unreachable", "expired", "rewind", "decode_error"].map((reason) => [
    reason,
    recorded.count("stalewatch_watch_restarts_total", { ...labels, reason }),
  ]);
  return Object.fromEntries(counts.filter(([, count]) => count !== 0));
}

let made = 0;
function addJob(): string {
  made += 1;
  const { metadata } = cluster.objects.create(resources.jobs, { metadata: { name: `job-${made}`, namespace: "shop" } });
  return (metadata as { resourceVersion: string }).resourceVersion;
}

/** Changes another resource type every two seconds, as the leases of any cluster do. */
function changeOthers(): void {
  const name = "shop/other";
  cluster.objects.create(resources.configMaps, { metadata: { name: "other", namespace: "shop" } });
  let timer = clock.setTimer(tick, 2_000);
  let count = 0;
  function tick(): void {
    count += 1;
    cluster.objects.patch(resources.configMaps, name, { data: { count: String(count) } });
    timer = clock.setTimer(tick, 2_000);
  }
  onTestFinished(() => timer.cancel());
}

describe("a head watch", () => {
  it("confirms an idle type within the probe interval and three seconds, without a restart", async () => {
    changeOthers();
    const watch = await start();
    let widest = 0;
    for (let second = 0; second < 300; second += 1) {
      await cluster.settle({ advance: 1_000 });
      widest = Math.max(widest, lagAt(watch).upperBoundMs ?? Number.POSITIVE_INFINITY);
    }
    expect(widest).toBeLessThanOrEqual(13_000);
    expect(restarts()).toEqual({});
  });

  it("records every event, including those between two watches", async () => {
    const watch = await start();
    const versions: string[] = [];
    for (let i = 0; i < 40; i += 1) {
      versions.push(addJob());
      await cluster.settle({ advance: 1_700 });
    }
    expect(watch.table.view()?.points.map(({ first }) => String(first))).toEqual(versions);
    expect(watch.table.lastEvent?.version).toBe(versions.at(-1));
  });

  it("has no upper bound without probes", async () => {
    const watch = await start({ probeIntervalMs: 0 });
    const version = addJob();
    await cluster.settle({ advance: 200_000 });
    expect(watch.table.lastEvent?.version).toBe(version);
    expect(lagAt(watch)).toMatchObject({ lowerBoundMs: 0, upperBoundMs: undefined });
  });

  it("reports missing permissions, and starts once they are granted", async () => {
    const allow = cluster.forbid({ group: "batch", resource: "jobs" });
    const watch = await start();
    expect(watch.table.view()).toBeUndefined();
    expect(watch.unreliableReason).toContain(
      'add to a ClusterRole: {apiGroups: ["batch"], resources: ["jobs"], verbs: ["list", "watch"]}',
    );
    allow();
    await cluster.settle({ advance: 60_000 });
    expect(watch.unreliableReason).toBeUndefined();
    expect(watch.table.view()).toBeDefined();
  });

  it("covers an older cache, and confirms it with the next closing bookmark", async () => {
    const cached = BigInt(addJob());
    changeOthers();
    await cluster.settle({ advance: 60_000 });
    const watch = await start();
    watch.cover(() => cached);
    await cluster.settle({ advance: 13_000 });
    expect(watch.table.view()?.start).toBe(cached);
    expect(lagAt(watch, cached)).toMatchObject({ lowerBoundMs: 0, upperBoundMs: expect.any(Number), eventsBehind: 0 });
    expect(restarts()).toEqual({});
  });

  it("finds changes that a cache has missed since before the head watch started", async () => {
    const cached = BigInt(addJob());
    const missed = BigInt(addJob());
    await cluster.settle({ advance: 60_000 });
    const watch = await start();
    watch.cover(() => cached);
    await cluster.settle({ advance: 20_000 });
    expect(watch.table.view()?.points).toMatchObject([{ first: missed, notBefore: Number.NEGATIVE_INFINITY }]);
    expect(lagAt(watch, cached)).toMatchObject({ lowerBoundMs: 20_000, upperBoundMs: undefined, eventsBehind: 1 });
  });

  it("starts with a gap if the API server no longer has the changes that the cache is missing", async () => {
    const cached = BigInt(addJob());
    addJob();
    cluster.compact();
    const watch = await start();
    watch.cover(() => cached);
    await cluster.settle({ advance: 20_000 });
    const { points = [] } = watch.table.view() ?? {};
    expect(points).toMatchObject([{ first: cached + 1n, events: 0 }]);
    expect(restarts()).toEqual({ expired: 1 });
    const missed = addJob();
    await cluster.settle();
    expect(watch.table.lastEvent?.version).toBe(missed);
  });

  it("records a gap if the API server no longer has the changes since the last watch", async () => {
    const watch = await start();
    addJob();
    await cluster.settle({ advance: 100 });
    cluster.faults.breakWatches(resources.jobs);
    const missed = addJob();
    cluster.compact();
    await cluster.settle({ advance: 30_000 });
    const after = addJob();
    await cluster.settle({ advance: 100 });
    const points = watch.table.view()?.points ?? [];
    expect(points.map(({ events }) => events)).toEqual([1, 0, 1]);
    expect(points[1]?.last).toBeGreaterThanOrEqual(BigInt(missed));
    expect(points[2]?.first).toBe(BigInt(after));
    expect(restarts()).toEqual({ unreachable: 1, expired: 1 });
  });

  it.each([
    ["fail", 500],
    ["end immediately", 200],
  ])("records a gap if watches from one version always %s", async (_, status) => {
    const reliable = cluster.transport();
    const stuckAt = cluster.currentVersion();
    const exchange = (request: ExchangeRequest): Promise<ExchangeResponse> => {
      const isStuck = request.path.includes("watch=true") && request.path.includes(`resourceVersion=${stuckAt}&`);
      if (!isStuck) return reliable.exchange(request);
      const body = (async function* () {})();
      return Promise.resolve({ status, headers: { "content-type": "application/json" }, body });
    };
    const client = new KubeClient({
      transport: { ...reliable, exchange, close: () => reliable.close() },
      env: recorded.env,
    });
    const watch = await start({ client });
    const missed = addJob();
    await cluster.settle({ advance: 10_000 });
    const after = addJob();
    await cluster.settle({ advance: 100 });
    expect(watch.unreliableReason).toBeUndefined();
    expect(watch.table.view()?.points).toMatchObject([
      { last: BigInt(missed), events: 0 },
      { first: BigInt(after), events: 1 },
    ]);
  });

  it("loses no event if its connection breaks, and is unreliable until the next read", async () => {
    const watch = await start();
    cluster.faults.breakWatches(resources.jobs);
    const versions = [addJob(), addJob()];
    await cluster.settle();
    expect(watch.unreliableReason).toMatch(/jobs/);
    await cluster.settle({ advance: 4_000 });
    expect(watch.unreliableReason).toBeUndefined();
    expect(watch.table.lastEvent?.version).toBe(versions.at(-1));
    expect(watch.table.view()?.points.map(({ first }) => String(first))).toEqual(versions);
    expect(restarts()).toEqual({ unreachable: 1 });
  });

  it("restarts the table after a restore from an older snapshot", async () => {
    const watch = await start();
    const old = cluster.currentVersion();
    for (let i = 0; i < 5; i += 1) addJob();
    await cluster.settle({ advance: 100 });
    cluster.faults.rollback(old);
    await cluster.settle();
    expect(watch.unreliableReason).toBeDefined();
    await cluster.settle({ advance: 30_000 });
    expect(watch.table.rewinds).toBe(1);
    expect(watch.unreliableReason).toBeUndefined();
    const version = addJob();
    await cluster.settle({ advance: 100 });
    expect(watch.table.view()).toMatchObject({ start: BigInt(old), position: BigInt(version) });
  });

  it("notices a restore with the next probe if the watch has not ended", async () => {
    const watch = await start();
    const old = cluster.currentVersion();
    for (let i = 0; i < 5; i += 1) addJob();
    await cluster.settle({ advance: 100 });
    cluster.faults.halfOpen(resources.jobs);
    cluster.faults.rollback(old);
    await cluster.settle({ advance: 12_000 });
    expect(watch.table.rewinds).toBe(1);
    const version = addJob();
    await cluster.settle({ advance: 30_000 });
    expect(watch.table.view()).toMatchObject({ start: BigInt(old), position: BigInt(version) });
  });
});

describe("a broken head watch", () => {
  it.each([0, 7_000, 14_900, 45_000, 59_500, 61_000, 290_000])(
    "resumes within 50 s if its connection is half-open after %s ms",
    async (after) => {
      const watch = await start();
      await cluster.settle({ advance: after });
      cluster.faults.halfOpen(resources.jobs);
      const first = addJob();
      await cluster.settle({ advance: 50_000 });
      expect(watch.table.lastEvent?.version).toBe(first);
      const second = addJob();
      await cluster.settle({ advance: 100 });
      expect(watch.table.lastEvent?.version).toBe(second);
      expect(restarts()).toEqual({ unreachable: 1 });
    },
  );

  it("leaves no watches and timers after an abort", async () => {
    await start();
    cluster.faults.halfOpen(resources.jobs);
    await cluster.settle({ advance: 30_000 });
    stop.abort();
    await cluster.settle();
    await Promise.all(running);
    expect(cluster.openWatches(resources.jobs)).toBe(0);
    expect(clock.waitingTimers).toBe(0);
  });

  it.each([
    ["withholds bookmarks", resources.jobs as Resource, "batch", true],
    ["sends no bookmarks, as for events", resources.events as Resource, "", false],
  ])("is not assumed if the API server %s", async (_, resource, group, isWithheld) => {
    changeOthers();
    if (isWithheld) cluster.faults.withholdBookmarks(resource);
    const watch = await start({ resource });
    await cluster.settle({ advance: 900_000 });
    expect(restarts(resource.resource, group)).toEqual({});
    expect(lagAt(watch).upperBoundMs).toBeGreaterThan(800_000);
  });
});
