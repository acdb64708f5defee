import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { CachesReport, CacheView } from "../../src/library/status/index.ts";
import type { TargetsReport, TargetView } from "../../src/lag/targets/index.ts";
import { resources } from "../../src/library/kube/index.ts";
import { apiServices } from "../../src/lag/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { type FakeStore, FakeTarget } from "./fake-target.ts";
import { type Rig, startSidecar } from "./rig.ts";

const NETWORK_POLICIES = {
  group: "networking.k8s.io",
  version: "v1",
  kind: "NetworkPolicy",
  resource: "networkpolicies",
};

let cluster: EmbeddedCluster;
let target: FakeTarget;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  target = new FakeTarget(cluster.clock);
});
afterEach(() => cluster[Symbol.asyncDispose]());

function start(more: Parameters<typeof startSidecar>[1] = {}): Promise<Rig> {
  return startSidecar(cluster, { targets: [target.as("kcm")], probeIntervalMs: 15_000, ...more });
}

function addJob(name: string): void {
  cluster.objects.create(resources.jobs, { metadata: { name, namespace: "shop" } });
}

/** Adds an up-to-date cache of Jobs to the metrics of the target. */
function jobsStore(more: Partial<FakeStore> = {}): FakeStore {
  return target.store({ group: "batch", resource: "jobs", value: cluster.currentVersion(), ...more });
}

async function caches(sidecar: Rig): Promise<readonly CacheView[]> {
  const report = await sidecar.json<CachesReport>("/api/v1/caches");
  return report.caches.filter((cache) => cache.target !== "self");
}

async function cacheOf(sidecar: Rig, resource = "jobs"): Promise<CacheView> {
  const found = (await caches(sidecar)).filter((cache) => cache.resource === resource);
  expect(found).toHaveLength(1);
  return found[0] as CacheView;
}

async function about(sidecar: Rig): Promise<TargetView> {
  const { targets } = await sidecar.json<TargetsReport>("/api/v1/targets");
  expect(targets).toHaveLength(1);
  return targets[0] as TargetView;
}

async function metrics(sidecar: Rig): Promise<string> {
  return (await sidecar.get("metrics", "/metrics")).body;
}

describe("a target's cache", () => {
  it("has a lag range that contains the true lag at the time of the scrape", async () => {
    await using sidecar = await start();
    const jobs = jobsStore();
    await cluster.settle({ advance: 30_000 });
    expect(await cacheOf(sidecar)).toMatchObject({ state: "fresh", lagLowerBoundSeconds: 0, eventsBehind: 0 });
    addJob("a");
    addJob("b");
    const committedAt = cluster.clock.now();
    await cluster.settle({ advance: 50_000 });
    const late = await cacheOf(sidecar);
    expect(late).toMatchObject({ target: "kcm", name: "kube-controller-manager", group: "batch", version: "v1" });
    expect(late).toMatchObject({ state: "lagging", eventsBehind: 2, storeResourceVersion: jobs.value });
    const truth = (Date.parse(late.observedAt ?? "") - committedAt) / 1_000;
    expect(truth).toBeGreaterThan(35);
    expect(late.lagLowerBoundSeconds).toBeLessThanOrEqual(truth);
    expect(late.lagLowerBoundSeconds).toBeGreaterThan(truth - 0.1);
    expect(late.lagUpperBoundSeconds).toBeGreaterThanOrEqual(truth);
    expect(late.lagUpperBoundSeconds).toBeLessThanOrEqual(truth + 18.5);
    const page = await metrics(sidecar);
    const labels = '{target="kcm",name="kube-controller-manager",group="batch",version="v1",resource="jobs"';
    expect(page).toContain(`stalewatch_cache_lag_lower_bound_seconds${labels}} ${late.lagLowerBoundSeconds}\n`);
    expect(page).toContain(`stalewatch_cache_state${labels},state="lagging"} 1`);
    jobs.value = cluster.currentVersion();
    await cluster.settle({ advance: 15_000 });
    expect(await cacheOf(sidecar)).toMatchObject({ state: "fresh", lagLowerBoundSeconds: 0, eventsBehind: 0 });
  });

  it("is matched by client-go's plurals, and unknown with a reason if its type cannot be watched", async () => {
    cluster.register(NETWORK_POLICIES);
    cluster.forbid({ resource: "configmaps" });
    await using sidecar = await start();
    await cluster.settle({ advance: 1_000 });
    for (const resource of ["pods", "secrets", "configmaps", "widgets"]) target.store({ resource, value: 900 });
    target.store({ group: "networking.k8s.io", resource: "networkpolicys", value: cluster.currentVersion() });
    target.store({ group: "batch", version: "v1beta1", resource: "jobs", value: 900 });
    await cluster.settle({ advance: 90_000 });
    const found = await caches(sidecar);
    expect(found.map(({ resource, state }) => [resource, state])).toEqual([
      ["pods", "unknown"], // its version is too high
      ["secrets", "unknown"],
      ["configmaps", "unknown"],
      ["widgets", "unknown"],
      ["networkpolicies", "fresh"],
      ["jobs", "unknown"],
    ]);
    expect(found.map(({ message }) => message)).toEqual([
      expect.stringContaining("a different cluster"),
      "Stalewatch never reads Secrets",
      expect.stringContaining('resources: ["configmaps"], verbs: ["list", "watch"]'),
      "the API server does not serve widgets.v1",
      null,
      "the API server does not serve jobs.v1beta1.batch",
    ]);
    expect(await metrics(sidecar)).toContain('resource="networkpolicies",state="fresh"} 1');
    const about = sidecar.lines.filter(({ fields }) => String(fields["resources"]).includes("configmaps.v1"));
    expect(about).toHaveLength(1);
  });

  it("is never lagging if it may exclude objects, unless the target has the scope all", async () => {
    const declared = new FakeTarget(cluster.clock);
    await using sidecar = await start({ targets: [target.as("a"), declared.as("b", "all")] });
    const value = cluster.currentVersion();
    for (const each of [target, declared]) each.store({ name: "mine", group: "batch", resource: "jobs", value });
    await cluster.settle({ advance: 30_000 });
    addJob("a");
    await cluster.settle({ advance: 60_000 });
    const [undeclared, all] = await caches(sidecar);
    expect(undeclared).toMatchObject({ target: "a", state: "unknown", lagLowerBoundSeconds: 0, eventsBehind: null });
    expect(undeclared?.lagUpperBoundSeconds).toBeGreaterThan(45);
    expect(all).toMatchObject({ target: "b", state: "lagging", eventsBehind: 1 });
  });

  it("is stalled if its version does not change although it misses changes", async () => {
    await using sidecar = await start();
    jobsStore();
    await cluster.settle({ advance: 30_000 });
    addJob("a");
    await cluster.settle({ advance: 70_000 });
    expect(await cacheOf(sidecar)).toMatchObject({ state: "lagging" });
    await cluster.settle({ advance: 21_000 });
    expect(await cacheOf(sidecar)).toMatchObject({ state: "stalled" });
    expect((await sidecar.get("health", "/readyz")).status).toBe(200);
  });

  it("is stopped in a standby", async () => {
    await using sidecar = await start();
    jobsStore();
    target.more = 'leader_election_master_status{name="kube-controller-manager"} 0\n';
    addJob("a");
    await cluster.settle({ advance: 60_000 });
    expect(await cacheOf(sidecar)).toMatchObject({
      state: "stopped",
      lagLowerBoundSeconds: null,
      lagUpperBoundSeconds: null,
    });
    expect(await about(sidecar)).toMatchObject({ leader: false });
    target.more = 'leader_election_master_status{name="kube-controller-manager"} 1\n';
    await cluster.settle({ advance: 15_000 });
    expect(await cacheOf(sidecar)).toMatchObject({ state: "lagging" });
    expect(await about(sidecar)).toMatchObject({ leader: true });
  });

  it("has no upper bound without probes", async () => {
    await using sidecar = await start({ probeIntervalMs: 0 });
    jobsStore();
    await cluster.settle({ advance: 30_000 });
    expect(await cacheOf(sidecar)).toMatchObject({
      state: "unknown",
      lagLowerBoundSeconds: 0,
      lagUpperBoundSeconds: null,
    });
    addJob("a");
    await cluster.settle({ advance: 60_000 });
    expect(await cacheOf(sidecar)).toMatchObject({ state: "lagging", lagUpperBoundSeconds: null, eventsBehind: 1 });
  });

  it.each([
    ["NaN", "is not a number"],
    ["+Inf", "is not a number"],
    ["-1", "is not a number"],
    ["12.5", "is not a number"],
    ["99999999999999999", "is not a number"],
    ["900000000000000", "a different cluster"],
  ])("is unknown if its version is %s", async (value, why) => {
    await using sidecar = await start();
    jobsStore({ value });
    await cluster.settle({ advance: 60_000 });
    expect(await cacheOf(sidecar)).toMatchObject({ state: "unknown", message: expect.stringContaining(why) });
  });

  it("is never_synced after two minutes at version 0, because a large first list takes time", async () => {
    const jobs = jobsStore({ value: "0" });
    await using sidecar = await start();
    await cluster.settle({ advance: 119_000 });
    expect(await cacheOf(sidecar)).toMatchObject({ state: "unknown", unsyncedSeconds: 105 });
    await cluster.settle({ advance: 2_000 });
    expect(await cacheOf(sidecar)).toMatchObject({
      state: "never_synced",
      unsyncedSeconds: 120,
      lagLowerBoundSeconds: null,
      message: "no first list for at least 2m: check the process's log and permissions",
    });
    expect((await about(sidecar)).notes).toEqual(["1 cache has never synced: jobs.v1.batch"]);
    jobs.value = cluster.currentVersion();
    await cluster.settle({ advance: 30_000 });
    expect(await cacheOf(sidecar)).toMatchObject({ state: "fresh", unsyncedSeconds: null, message: null });
    expect((await about(sidecar)).notes).toEqual([]);
  });

  it.each([
    [
      true,
      "never_synced",
      "no first list for at least 30s: APIService v1.example.com (Service shop/api) does not end ",
    ],
    [false, "unknown", "the first list has taken 30s so far"],
  ])("names the aggregated API if that omits the end of the initial events: %s", async (isOmitted, state, message) => {
    const widgets = { group: "example.com", version: "v1", kind: "Widget", resource: "widgets" };
    cluster.register(widgets);
    cluster.objects.create(apiServices, {
      metadata: { name: "v1.example.com" },
      spec: { group: "example.com", version: "v1", service: { namespace: "shop", name: "api" } },
    });
    cluster.faults.omitInitialEventsEnd(widgets, isOmitted);
    target.store({ ...widgets, value: 0 });
    await using sidecar = await start();
    await cluster.settle({ advance: 40_000 });
    const found = await cacheOf(sidecar, "widgets");
    expect(found).toMatchObject({ state, unsyncedSeconds: 30, message: expect.stringContaining(message) });
    expect(await metrics(sidecar)).toMatch(/^stalewatch_cache_unsynced_seconds\{.*resource="widgets"\} 30$/m);
  });

  it("counts the time without a first list from when its process leads", async () => {
    jobsStore({ value: 0 });
    target.more = "leader_election_master_status 0\n";
    await using sidecar = await start();
    await cluster.settle({ advance: 300_000 });
    expect(await cacheOf(sidecar)).toMatchObject({ state: "stopped", unsyncedSeconds: null });
    target.more = "leader_election_master_status 1\n";
    await cluster.settle({ advance: 61_000 });
    expect(await cacheOf(sidecar)).toMatchObject({ state: "unknown", unsyncedSeconds: 45 });
  });

  it("is in the state rewind after an etcd restore, until its version is lower", async () => {
    await using sidecar = await start();
    addJob("a");
    await cluster.settle({ advance: 5_000 });
    const snapshot = cluster.currentVersion();
    for (const name of ["b", "c", "d"]) addJob(name);
    const jobs = jobsStore();
    await cluster.settle({ advance: 30_000 });
    cluster.faults.rollback(snapshot);
    await cluster.settle({ advance: 40_000 });
    expect(await cacheOf(sidecar)).toMatchObject({ state: "rewind", lagLowerBoundSeconds: null });
    jobs.value = snapshot;
    await cluster.settle({ advance: 45_000 });
    expect(await cacheOf(sidecar)).toMatchObject({ state: "fresh" });
  });

  it("does not restart any watch if only its own version decreases", async () => {
    await using sidecar = await start();
    const older = cluster.currentVersion();
    addJob("a");
    const jobs = jobsStore();
    await cluster.settle({ advance: 45_000 });
    jobs.value = older;
    await cluster.settle({ advance: 60_000 });
    expect(await cacheOf(sidecar)).toMatchObject({ state: "lagging" });
    expect(await metrics(sidecar)).not.toMatch(/^stalewatch_watch_restarts_total\{.*\} [1-9]/m);
  });
});

describe("a version with more than 15 digits", () => {
  it.each([
    ["without its first digits, as client-go exports it", (version: string) => version.slice(-15).replace(/^0+/, "")],
    ["as a whole", (version: string) => version],
  ])("is accepted %s", async (_, published) => {
    await using large = await EmbeddedCluster.start({ baseVersion: 10n ** 15n + 5n });
    const other = new FakeTarget(large.clock);
    await using sidecar = await startSidecar(large, { targets: [other.as("kcm")], probeIntervalMs: 15_000 });
    const jobs = other.store({ group: "batch", resource: "jobs", value: published(large.currentVersion()) });
    await large.settle({ advance: 30_000 });
    expect(await cacheOf(sidecar)).toMatchObject({ state: "fresh", lagLowerBoundSeconds: 0 });
    large.objects.create(resources.jobs, { metadata: { name: "a", namespace: "shop" } });
    await large.settle({ advance: 60_000 });
    expect(await cacheOf(sidecar)).toMatchObject({ state: "lagging" });
    jobs.value = published(large.currentVersion());
    await large.settle({ advance: 15_000 });
    expect(await cacheOf(sidecar)).toMatchObject({ state: "fresh" });
  });
});
