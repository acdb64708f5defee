import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { Clock } from "../../src/library/base/index.ts";
import type { CachesReport, CacheView } from "../../src/library/status/index.ts";
import { resources } from "../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { delayCacheWatches } from "../lag/delayed-watches.ts";
import { optionsFor, type Rig, startSidecar } from "./rig.ts";

let cluster: EmbeddedCluster;
let delayMs: number;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  delayMs = 0;
});
afterEach(() => cluster[Symbol.asyncDispose]());

/** Starts a sidecar whose caches receive events `delayMs` late. Its head watches are not delayed. */
function start(more: Parameters<typeof startSidecar>[1] = {}): Promise<Rig> {
  const transport = delayCacheWatches(cluster.transport(), cluster.clock, () => delayMs);
  return startSidecar(cluster, { cluster: { server: "embedded", transport }, probeIntervalMs: 15_000, ...more });
}

function addJob(name: string): void {
  cluster.objects.create(resources.jobs, { metadata: { name, namespace: "shop" } });
}

async function jobsCache(sidecar: Rig): Promise<CacheView> {
  const { caches } = await sidecar.json<CachesReport>("/api/v1/caches");
  return caches.find(({ resource }) => resource === "jobs") as CacheView;
}

describe("the lag of the sidecar's own caches", () => {
  it("is reported as a range that contains the true lag, and does not fail /readyz", async () => {
    await using sidecar = await start();
    await cluster.settle({ advance: 30_000 });
    expect(await jobsCache(sidecar)).toMatchObject({ state: "fresh", lagLowerBoundSeconds: 0, eventsBehind: 0 });
    delayMs = 45_000;
    addJob("a");
    addJob("b");
    await cluster.settle({ advance: 41_000 });
    const late = await jobsCache(sidecar);
    expect(late).toMatchObject({ target: "self", state: "lagging", eventsBehind: 2 });
    expect(late.lagLowerBoundSeconds).toBeLessThanOrEqual(41);
    expect(late.lagLowerBoundSeconds).toBeGreaterThan(40.9);
    expect(late.lagUpperBoundSeconds).toBeGreaterThanOrEqual(41);
    expect(late.lagUpperBoundSeconds).toBeLessThanOrEqual(41 + 18.5);
    const { body } = await sidecar.get("metrics", "/metrics");
    const labels = '{target="self",name="stalewatch",group="batch",version="v1",resource="jobs"';
    expect(body).toContain(`stalewatch_cache_lag_lower_bound_seconds${labels}} 41`);
    expect(body).toContain(`stalewatch_cache_state${labels},state="lagging"} 1`);
    expect(body).toContain(`stalewatch_cache_state${labels},state="fresh"} 0`);
    expect(body).toContain('stalewatch_head_resource_version{group="batch",version="v1",resource="jobs"} ');
    const ready = await sidecar.get("health", "/readyz?verbose");
    expect(ready.status).toBe(200);
    expect(ready.body).toMatch(/^\[\+\]cache-jobs\.v1\.batch ok: lagging for at least 41s$/m);
    await cluster.settle({ advance: 40_000 });
    expect(await jobsCache(sidecar)).toMatchObject({ state: "fresh", lagLowerBoundSeconds: 0, eventsBehind: 0 });
  });

  it("costs a readiness check the same for each cache, however many there are", async () => {
    // Each computation of a lag reads the clock.
    let reads = 0;
    const clock: Clock = {
      now: () => cluster.clock.now(),
      monotonic: () => {
        reads += 1;
        return cluster.clock.monotonic();
      },
      setTimer: (run, delayMs) => cluster.clock.setTimer(run, delayMs),
    };
    const readsWith = async (...types: readonly string[]): Promise<number> => {
      const watchResources = types.map((resource) => ({ group: "", version: "v1", resource }));
      await using sidecar = await start({ watchResources, env: { ...optionsFor(cluster).options.env, clock } });
      reads = 0;
      expect((await sidecar.get("health", "/readyz")).status).toBe(200);
      return reads;
    };
    const base = await readsWith();
    const perCache = (await readsWith("events")) - base;
    expect(perCache).toBeGreaterThan(0);
    expect(await readsWith("events", "namespaces", "nodes")).toBe(base + 3 * perCache);
  });

  it.each([
    [{ strictReadiness: true }, 500],
    [{ strictReadiness: false }, 200],
  ])("fails /readyz only with %j", async (options, status) => {
    await using sidecar = await start(options);
    await cluster.settle({ advance: 30_000 });
    expect((await sidecar.get("health", "/readyz")).status).toBe(200);
    delayMs = 45_000;
    addJob("a");
    await cluster.settle({ advance: 41_000 });
    expect((await sidecar.get("health", "/readyz")).status).toBe(status);
    expect((await sidecar.get("health", "/healthz")).status).toBe(200);
    await cluster.settle({ advance: 40_000 });
    expect((await sidecar.get("health", "/readyz")).status).toBe(200);
  });

  it("reveals a cache with a dead watch, which is relisted", async () => {
    await cluster.settle({ advance: 5_000 - (cluster.clock.monotonic() % 5_000) }); // the sidecar looks at such ticks
    await using sidecar = await start();
    await cluster.settle({ advance: 10_000 });
    delayMs = 10_000_000;
    addJob("a");
    await cluster.settle({ advance: 69_000 });
    expect(await jobsCache(sidecar)).toMatchObject({ state: "lagging" });
    delayMs = 0;
    await cluster.settle({ advance: 7_000 });
    expect(sidecar.lines).toContainEqual({
      level: "warn",
      message: "Relisting stale cache",
      fields: { resource: "jobs.v1.batch", name: "stalewatch", state: "stalled" },
    });
    expect(await jobsCache(sidecar)).toMatchObject({ state: "fresh", informer: { objects: 1 } });
  });

  it("has no upper bound without probes, so the state is unknown or lagging", async () => {
    await using sidecar = await start({ probeIntervalMs: 0 });
    await cluster.settle({ advance: 30_000 });
    const quiet = await jobsCache(sidecar);
    expect(quiet).toMatchObject({
      state: "unknown",
      lagLowerBoundSeconds: 0,
      lagUpperBoundSeconds: null,
      confirmedBy: null,
    });
    expect(quiet.message).toContain("--probe-interval");
    // The lists of Leases prove an upper bound without probes.
    const { body } = await sidecar.get("metrics", "/metrics");
    expect(body.match(/(?<=^stalewatch_cache_lag_upper_bound_seconds\{.*resource=")\w+/gm)).toEqual(["leases"]);
    delayMs = 60_000;
    addJob("a");
    await cluster.settle({ advance: 31_000 });
    expect(await jobsCache(sidecar)).toMatchObject({ state: "lagging", lagUpperBoundSeconds: null, eventsBehind: 1 });
  });

  it("is in the state rewind or unknown after an etcd restore, until the cache is relisted", async () => {
    await using sidecar = await start();
    addJob("a");
    await cluster.settle({ advance: 5_000 });
    const snapshot = cluster.currentVersion();
    for (const name of ["b", "c", "d"]) addJob(name);
    await cluster.settle({ advance: 5_000 });
    cluster.faults.rollback(snapshot);
    await cluster.settle();
    expect((await jobsCache(sidecar)).state).toMatch(/unknown|rewind/);
    await cluster.settle({ advance: 60_000 });
    expect(await jobsCache(sidecar)).toMatchObject({ state: "fresh", storeResourceVersion: snapshot });
  });

  it("stays fresh for an hour in which only other types change", async () => {
    await using sidecar = await start();
    const states = new Set<string>();
    for (let minute = 0; minute < 60; minute += 1) {
      cluster.objects.create(resources.configMaps, { metadata: { name: `m${minute}`, namespace: "shop" } });
      await cluster.settle({ advance: 60_000 });
      const { caches } = await sidecar.json<CachesReport>("/api/v1/caches");
      for (const { state } of caches) states.add(state);
    }
    expect([...states]).toEqual(["fresh"]);
    const { body } = await sidecar.get("metrics", "/metrics");
    const restarts = body.split("\n").filter((line) => /^stalewatch_watch_restarts_total\{.*purpose="head"/.test(line));
    expect(restarts.length).toBeGreaterThan(0);
    expect(restarts.filter((line) => !line.endsWith(" 0"))).toEqual([]);
    expect(sidecar.lines.filter(({ level }) => level !== "info")).toEqual([]);
  });
});
