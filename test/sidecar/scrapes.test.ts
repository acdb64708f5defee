import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { CachesReport, CacheView } from "../../src/library/status/index.ts";
import { ScrapeError, type TargetsReport, type TargetView } from "../../src/lag/targets/index.ts";
import { resources } from "../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { FakeTarget } from "./fake-target.ts";
import { type Rig, startSidecar } from "./rig.ts";

const SKIPS = "stalewatch_target_stale_sync_skips_total";

let cluster: EmbeddedCluster;
let target: FakeTarget;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  target = new FakeTarget(cluster.clock);
  target.store({ group: "batch", resource: "jobs", value: cluster.currentVersion() });
});
afterEach(() => cluster[Symbol.asyncDispose]());

/** Starts a sidecar that has scraped the target once. */
async function start(): Promise<Rig> {
  const sidecar = await startSidecar(cluster, { targets: [target.as("kcm")], probeIntervalMs: 15_000 });
  await cluster.settle({ advance: 1_000 });
  return sidecar;
}

function nextScrape(times = 1): Promise<void> {
  return cluster.settle({ advance: times * 15_000 });
}

function skips(total: number): string {
  return `job_controller_stale_sync_skips_total{group="",resource="pods"} ${total}\n`;
}

/** Returns counters that are unique to this scrape. */
function uniqueCounters(scrape: number): string {
  const controllers = Array.from({ length: 200 }, (_, at) => `c${scrape}-${at}`);
  return controllers
    .map((name) => `stale_sync_skips_total{controller="${name}",group="",resource="pods"} 1\n`)
    .join("");
}

async function about(sidecar: Rig): Promise<TargetView> {
  const { targets } = await sidecar.json<TargetsReport>("/api/v1/targets");
  return targets[0] as TargetView;
}

async function theCache(sidecar: Rig): Promise<CacheView | undefined> {
  const { caches } = await sidecar.json<CachesReport>("/api/v1/caches");
  return caches.find((cache) => cache.target === "kcm");
}

async function metrics(sidecar: Rig, name: string): Promise<readonly string[]> {
  const { body } = await sidecar.get("metrics", "/metrics");
  return body.split("\n").filter((line) => line.startsWith(`${name}{`));
}

function logOf(sidecar: Rig): readonly string[] {
  return sidecar.lines
    .filter(({ fields }) => fields["target"] === "kcm")
    .map(({ level, message }) => `${level} ${message}`);
}

describe("a failing target", () => {
  it("is logged once with a remedy, and its caches are unknown after three intervals", async () => {
    await using sidecar = await start();
    expect(await about(sidecar)).toMatchObject({ up: true, message: null, remedy: null, caches: 1, scrapeSeconds: 0 });
    target.failure = new ScrapeError("unreachable", "http://kcm.test: the connection is refused", "check that it runs");
    await nextScrape();
    expect(await about(sidecar)).toMatchObject({
      up: false,
      message: "http://kcm.test: the connection is refused",
      remedy: "check that it runs",
      caches: 1,
    });
    expect(await metrics(sidecar, "stalewatch_target_up")).toEqual(['stalewatch_target_up{target="kcm"} 0']);
    const held = await theCache(sidecar);
    expect(held).toMatchObject({ state: "fresh" });
    await nextScrape(3);
    expect(await theCache(sidecar)).toMatchObject({
      state: "unknown",
      lagUpperBoundSeconds: null,
      observedAt: held?.observedAt,
      message: "scrape failed: http://kcm.test: the connection is refused",
    });
    expect(await metrics(sidecar, "stalewatch_cache_lag_upper_bound_seconds")).not.toContainEqual(
      expect.stringContaining("kcm"),
    );
    expect(await metrics(sidecar, "stalewatch_target_scrape_failures_total")).toEqual([
      'stalewatch_target_scrape_failures_total{target="kcm",reason="unreachable"} 4',
    ]);
    target.failure = undefined;
    await nextScrape(3);
    expect(await about(sidecar)).toMatchObject({ up: true, message: null });
    expect(await theCache(sidecar)).toMatchObject({ state: "fresh" });
    expect(logOf(sidecar)).toEqual(["info Scraping target", "warn Scrape failed", "info Scraping target"]);
  });

  it("is logged again for another reason, but not while two reasons alternate", async () => {
    await using sidecar = await start();
    const slow = new ScrapeError("timeout", "timed out", "check its load");
    const denied = new ScrapeError("credentials", "rejects the credentials", "set a token");
    const warnings = (): number => logOf(sidecar).filter((line) => line.startsWith("warn")).length;
    for (const [failure, logged] of [
      [slow, 1],
      [denied, 1],
      [slow, 1],
      [denied, 1],
      [denied, 2],
      [denied, 2],
    ] as const) {
      target.failure = failure;
      await nextScrape();
      expect(warnings()).toBe(logged);
    }
  });

  it("times out after 10 s and is scraped again at the next interval", async () => {
    await using sidecar = await start();
    target.delayMs = 3_600_000;
    await nextScrape();
    const asked = target.reads;
    await cluster.settle({ advance: 10_000 });
    expect(await about(sidecar)).toMatchObject({
      up: false,
      message: expect.stringContaining("timed out after 10s"),
      scrapeSeconds: 10,
    });
    expect((await metrics(sidecar, "stalewatch_target_scrape_failures_total"))[0]).toContain('reason="timeout"} 1');
    await cluster.settle({ advance: 5_000 });
    expect(target.reads).toBe(asked + 1);
  });

  it("is scraped again after an unexpected error", async () => {
    await using sidecar = await start();
    target.failure = new TypeError("no such thing");
    await nextScrape();
    expect(await about(sidecar)).toMatchObject({ up: false, message: expect.stringContaining("no such thing") });
    target.failure = undefined;
    await nextScrape();
    expect(await about(sidecar)).toMatchObject({ up: true });
  });

  it("is closed when the sidecar stops", async () => {
    const sidecar = await start();
    await sidecar.stop();
    expect(target.closed).toBe(true);
  });

  it("does not affect other targets", async () => {
    const broken = new FakeTarget(cluster.clock);
    broken.failure = new ScrapeError("forbidden", "it refuses", "allow it");
    await using sidecar = await startSidecar(cluster, { targets: [broken.as("broken"), target.as("kcm")] });
    await cluster.settle({ advance: 1_000 });
    const { targets } = await sidecar.json<TargetsReport>("/api/v1/targets");
    expect(targets.map(({ name, up }) => [name, up])).toEqual([
      ["broken", false],
      ["kcm", true],
    ]);
    expect(await theCache(sidecar)).toMatchObject({ state: "fresh" });
  });
});

describe("an unreachable API server", () => {
  it("leaves the caches of targets unknown until it is reachable", async () => {
    cluster.faults.unreachable(true);
    await using sidecar = await start();
    expect(await theCache(sidecar)).toMatchObject({
      state: "unknown",
      resource: "jobs",
      message: expect.stringContaining("cannot discover resource types"),
    });
    cluster.faults.unreachable(false);
    await nextScrape(8);
    expect(await theCache(sidecar)).toMatchObject({ state: "fresh" });
  });
});

describe("the process of a target", () => {
  it("loses its cache history in a restart, but its counters continue", async () => {
    await using sidecar = await start();
    target.more = skips(3);
    cluster.objects.create(resources.jobs, { metadata: { name: "a", namespace: "shop" } });
    await nextScrape(8);
    expect(await theCache(sidecar)).toMatchObject({ state: "stalled" });
    target.startedAt = 1_700_000_100;
    target.more = skips(2);
    await nextScrape();
    // The new process has not been stalled for long enough.
    expect(await theCache(sidecar)).toMatchObject({ state: "lagging" });
    expect(await about(sidecar)).toMatchObject({ restarts: 1, processStartedAt: "2023-11-14T22:15:00.000Z" });
    expect(await metrics(sidecar, "stalewatch_target_restarts_total")).toEqual([
      'stalewatch_target_restarts_total{target="kcm"} 1',
    ]);
    expect(await metrics(sidecar, SKIPS)).toContain(
      `${SKIPS}{target="kcm",controller="job",group="",resource="pods"} 5`,
    );
  });

  it("can be two replicas behind one address, which is an error with a remedy", async () => {
    await using sidecar = await start();
    for (let turn = 0; turn < 4; turn += 1) {
      target.startedAt = turn % 2 === 0 ? 1_700_000_100 : 1_700_000_000;
      target.more = skips(turn % 2 === 0 ? 50 : 1);
      await nextScrape();
    }
    const words = expect.stringContaining("add one target per pod");
    expect(await theCache(sidecar)).toMatchObject({ state: "unknown", lagLowerBoundSeconds: null, message: words });
    expect(await about(sidecar)).toMatchObject({
      up: true,
      message: expect.stringContaining("several processes"),
      remedy: words,
    });
    expect(await metrics(sidecar, SKIPS)).toContain(
      `${SKIPS}{target="kcm",controller="job",group="",resource="pods"} 51`,
    );
    expect(logOf(sidecar).filter((line) => line.startsWith("warn"))).toHaveLength(1);
    await nextScrape(21);
    expect(await about(sidecar)).toMatchObject({ message: null });
    expect(await theCache(sidecar)).toMatchObject({ state: "fresh" });
  });

  it("has restarted if its counters decrease and it exports no start time", async () => {
    target.startedAt = undefined;
    const adds = (total: number): void => void (target.more = `workqueue_adds_total{name="job"} ${total}\n`);
    adds(10);
    await using sidecar = await start();
    adds(12);
    await nextScrape();
    expect(await about(sidecar)).toMatchObject({ restarts: 0, processStartedAt: null });
    adds(1);
    await nextScrape();
    expect(await about(sidecar)).toMatchObject({ restarts: 1, message: null });
    for (const total of [20, 2, 21, 3]) {
      adds(total);
      await nextScrape();
    }
    expect(await about(sidecar)).toMatchObject({ restarts: 3, message: expect.stringContaining("several processes") });
  });
});

describe("the metrics of a target", () => {
  it("can have any counter of stale skips; those of Kubernetes' controllers start at 0", async () => {
    target.more = [
      'job_controller_stale_sync_skips_total{group="",resource="pods"} 3',
      'stale_sync_skips_total{controller="runner",group="batch",resource="jobs"} 4',
      'fancy_stale_sync_skips_total{group="apps",resource="deployments"} 5',
      'statefulset_controller_stale_sync_skips_total{group="",resource="persistentvolumeclaims"} NaN',
    ].join("\n");
    await using sidecar = await start();
    const found = (await metrics(sidecar, SKIPS)).map((line) => line.slice(SKIPS.length));
    expect(found.filter((line) => !line.endsWith(" 0"))).toEqual([
      '{target="kcm",controller="job",group="",resource="pods"} 3',
      '{target="kcm",controller="runner",group="batch",resource="jobs"} 4',
      '{target="kcm",controller="fancy",group="apps",resource="deployments"} 5',
    ]);
    expect(found).toContain('{target="kcm",controller="replicaset",group="apps",resource="replicasets"} 0');
    expect((await about(sidecar)).staleSyncSkips).toContainEqual({
      controller: "job",
      group: "",
      resource: "pods",
      total: 3,
    });
  });

  it("include work queues and reconciles", async () => {
    target.more = [
      'workqueue_depth{name="job",controller="job",priority="0"} 2',
      'workqueue_depth{name="job",controller="job",priority="-100"} 3',
      'workqueue_adds_total{name="job"} 10',
      'workqueue_queue_duration_seconds_bucket{name="job",le="1"} 9',
      'workqueue_queue_duration_seconds_sum{name="job"} 1.5',
      'workqueue_queue_duration_seconds_count{name="job"} 10',
      'controller_runtime_reconcile_total{controller="runner",result="success"} 7',
      'controller_runtime_reconcile_total{controller="runner",result="error"} 1',
      'controller_runtime_reconcile_time_seconds_sum{controller="runner"} 2',
      'controller_runtime_reconcile_time_seconds_count{controller="runner"} 8',
    ].join("\n");
    await using sidecar = await start();
    const { queues, reconciles, notes } = await about(sidecar);
    expect(queues).toEqual([
      expect.objectContaining({ name: "job", depth: 5, adds: 10, queueDuration: { count: 10, seconds: 1.5 } }),
    ]);
    expect(reconciles).toEqual([
      { controller: "runner", results: { success: 7, error: 1 }, duration: { count: 8, seconds: 2 } },
    ]);
    expect(notes).toEqual([]);
  });

  it("are read despite duplicates, wrong types and invalid lines, which notes mention", async () => {
    target.more = [
      "# TYPE informer_store_resource_version counter",
      'informer_store_resource_version{name="kube-controller-manager",group="batch",version="v1",resource="jobs"} 1',
      'informer_store_resource_version{resource="jobs"',
      'informer_store_resource_version{resource="half"} 4',
    ].join("\n");
    await using sidecar = await start();
    expect((await about(sidecar)).notes).toEqual([
      "ignored 1 duplicate series",
      "ignored 1 malformed line",
      "informer_store_resource_version has type counter, expected gauge",
    ]);
    expect(await theCache(sidecar)).toMatchObject({ state: "fresh" });
    expect((await about(sidecar)).caches).toBe(1);
  });

  it("have few notes even with many problems", async () => {
    target.more = Array.from({ length: 50 }, (_, at) => `# TYPE a${at}_stale_sync_skips_total gauge\n`).join("");
    await using sidecar = await start();
    const { notes } = await about(sidecar);
    expect(notes).toHaveLength(11);
    expect(notes[9]).toBe("a9_stale_sync_skips_total has type gauge, expected counter");
    expect(notes[10]).toBe("40 more metrics have an unexpected type");
  });

  it("do not fill the memory with new counters in every scrape", async () => {
    target.more = uniqueCounters(0);
    await using sidecar = await start();
    expect((await about(sidecar)).notes).toEqual([]);
    for (const scrape of [1, 2, 0]) {
      target.more = uniqueCounters(scrape);
      await nextScrape();
    }
    expect(await metrics(sidecar, SKIPS)).toHaveLength(500);
    const { notes, staleSyncSkips } = await about(sidecar);
    expect(staleSyncSkips).toHaveLength(500);
    expect(notes).toEqual(["ignored all but the first 500 stale sync skip counters"]);
  });

  it("can spell a plural in two ways, which are one cache", async () => {
    cluster.register({ group: "policy.example", version: "v1", kind: "Policy", resource: "policies" });
    for (const resource of ["policys", "policies"]) {
      target.store({ group: "policy.example", resource, value: cluster.currentVersion() });
    }
    await using sidecar = await start();
    await nextScrape(2);
    const { caches } = await sidecar.json<CachesReport>("/api/v1/caches");
    const found = caches.filter(({ group }) => group === "policy.example");
    expect(found.map(({ resource, state }) => [resource, state])).toEqual([["policies", "fresh"]]);
    expect((await about(sidecar)).notes).toEqual(["ignored 1 cache with a different plural for the same type"]);
  });

  it("cannot inject lines into our own metrics", async () => {
    target.store({ name: 'a\\nstalewatch_target_up{target=\\"evil\\"} 1', resource: "x\\u001b[2J\\n", value: 5 });
    target.more = 'stale_sync_skips_total{controller="a\\nb",group="",resource="\u001b[31m"} 1\n';
    await using sidecar = await start();
    const { body } = await sidecar.get("metrics", "/metrics");
    expect(body.split("\n").filter((line) => line.includes("evil") && !line.startsWith("stalewatch_cache_"))).toEqual(
      [],
    );
    expect(body).toContain(`${SKIPS}{target="kcm",controller="a\\nb",group="",resource="\\\\x1b[31m"} 1`);
    const { caches } = await sidecar.json<CachesReport>("/api/v1/caches");
    expect(caches.find(({ name }) => name.includes("evil"))).toMatchObject({ state: "unknown" });
  });

  it("are limited to 500 caches, which a note mentions", async () => {
    for (let at = 0; at < 600; at += 1) target.store({ resource: `kind${at}s`, value: 5 });
    await using sidecar = await start();
    const { caches, notes } = await about(sidecar);
    expect(caches).toBe(500);
    expect(notes).toEqual(["ignored all but the first 500 of 601 caches"]);
  });

  it("remove the series of a cache that no longer exists", async () => {
    await using sidecar = await start();
    expect(await metrics(sidecar, "stalewatch_cache_state")).toContainEqual(expect.stringContaining('target="kcm"'));
    target.stores.length = 0;
    await nextScrape();
    expect(await metrics(sidecar, "stalewatch_cache_state")).not.toContainEqual(
      expect.stringContaining('target="kcm"'),
    );
    expect(await about(sidecar)).toMatchObject({ up: true, caches: 0 });
  });
});
