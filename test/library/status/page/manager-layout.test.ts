import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { Controller, defineInterval } from "../../../../src/library/controller/index.ts";
import { resources } from "../../../../src/library/kube/index.ts";
import { Manager, type ManagerOptions } from "../../../../src/library/manager/index.ts";
import { ownCachesSection } from "../../../../src/library/status/page/sections/own-caches.ts";
import type { ManagerState } from "../../../../src/library/status/page/state.ts";
import { EmbeddedCluster } from "../../../../src/testing/index.ts";

const ALL_CLEAR = "No cache is known to be stale, and no requeue is late";
const Poll = defineInterval({ name: "Poll", type: "wait", duration: "10s" });
const spec = { template: { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "busybox" }] } } };

let cluster: EmbeddedCluster;
let stop: () => Promise<void>;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  stop = async () => {};
});
afterEach(async () => {
  await stop();
  await cluster[Symbol.asyncDispose]();
});

/** Starts a controller that creates a Job for each ConfigMap. Its caches have this lag from its first write on. Returns a reader of its page. */
async function start(
  lagMs: number,
  options: Partial<ManagerOptions> = {},
): Promise<(query?: string) => Promise<string>> {
  const runner = new Controller("runner", {
    for: resources.configMaps,
    owns: [resources.jobs],
    intervals: [Poll],
    waitForCache: true,
    async reconcile({ object, cached, write, requeue }) {
      if (cached(resources.jobs).ownedBy(object).length > 0) return requeue.after(Poll);
      for (const replica of cluster.replicas) replica.lagMs = lagMs;
      await write.create(resources.jobs, { metadata: { generateName: `${object.metadata.name}-` }, spec });
      return requeue.after(Poll, 1_000);
    },
  });
  const manager = new Manager({
    controllers: [runner],
    cluster: cluster.connect(),
    metricsBindAddress: "0",
    statusBindAddress: "127.0.0.1:0",
    env: { clock: cluster.clock, random: () => 0.5 },
    ...options,
  });
  const stopping = new AbortController();
  const running = manager.run({ signal: stopping.signal });
  stop = async () => {
    stopping.abort();
    await cluster.settle({ advance: 2_000 });
    await running;
  };
  const { status } = await manager.whenListening();
  await cluster.settle({ advance: 1_000 });
  cluster.objects.create(resources.configMaps, { metadata: { name: "a" } });
  await cluster.settle();
  return async (query = "") => (await fetch(`${status}/${query}`)).text();
}

function textOf(markup = ""): string {
  return markup
    .replaceAll(/<[^>]*>/g, " ")
    .replaceAll(/\s+/g, " ")
    .trim();
}

function headlineOf(page: string): string {
  return textOf(/<h1.*?<\/h1>/.exec(page)?.[0]);
}

function sectionOf(page: string, id: string): string {
  return textOf(new RegExp(`id="${id}-section"[^>]*>(.*?)</section>`, "s").exec(page)?.[1]);
}

describe("the page of a Manager", () => {
  it("says what its all-clear covers, and shows the version of each cache", async () => {
    const read = await start(0);
    await cluster.settle({ advance: 36_000 });
    const page = await read();
    expect(headlineOf(page)).toBe(ALL_CLEAR);
    expect(sectionOf(page, "answer")).toMatch(/^All clear .* 1 controller .* 2 synced caches\. .* its own writes/);
    const [job] = cluster.objects.list(resources.jobs);
    expect(sectionOf(page, "caches")).toContain(`jobs.batch synced 1 ${job?.metadata.resourceVersion}`);
    expect(sectionOf(page, "skips")).toContain("None since startup.");
  });

  it("counts the requeues of each interval", async () => {
    const read = await start(0);
    await cluster.settle({ advance: 25_000 });
    cluster.objects.patch(resources.configMaps, "a", { data: { changed: "yes" } });
    await cluster.settle();
    // Requested, fired, superseded (by the new Job and by the patch) and delayed.
    expect(sectionOf(await read(), "intervals")).toContain("Poll 10 s in runner 5 2 2 1");
  });

  it("shows a wait within the budget under an all-clear", async () => {
    const read = await start(45_000);
    await cluster.settle({ advance: 20_000 });
    const page = await read();
    expect(headlineOf(page)).toBe(ALL_CLEAR);
    expect(sectionOf(page, "skips")).toContain("jobs.batch in runner, with 1 waiting object 4 80% 19 s");
    expect(page).toContain('<div id="banner" role="status"></div>');
  });

  it("says so if nothing matches its filter", async () => {
    const read = await start(0);
    expect(await read("?q=nowhere")).toContain("Nothing matches &#34;nowhere&#34;.");
    expect(await read("?q=runner")).not.toContain("Nothing matches");
  });

  it("names a lagging cache and the wait, until the write has arrived", async () => {
    const read = await start(45_000);
    await cluster.settle({ advance: 36_000 });
    const page = await read();
    expect(headlineOf(page)).toBe("The cache of jobs.batch is stale: controller runner has waited 35 s for it");
    expect(page).not.toContain("All clear");
    expect(sectionOf(page, "caches")).toMatch(/jobs\.batch lagging 0 \d+ .* for 36s\. configmaps synced/);
    await cluster.settle({ advance: 10_000 });
    expect(headlineOf(await read())).toBe(ALL_CLEAR);
  });

  it.each([
    [40, "controller runner has waited 40\u00a0s for it"],
    [55, "it has lacked a write for 40s"],
  ])("with a lag of 40 s and a wait of %i s, says: %s", (waitSeconds, evidence) => {
    const resource = "jobs.batch";
    const state = {
      process: { lagBudgetSeconds: 30 },
      caches: [{ target: "self", resource, state: "lagging", lower: 40, message: "it has lacked a write for 40s" }],
      ownControllers: [{ name: "runner", skips: [{ resource, count: 1, waitSeconds }] }],
    } as unknown as ManagerState;
    expect(ownCachesSection.problems?.(state)).toMatchObject([
      { headline: `The cache of jobs.batch is stale: ${evidence}` },
    ]);
  });

  it("names the reason and the remedy of a cache whose watches fail", async () => {
    const read = await start(0);
    cluster.faults.failRequests({ match: { resource: "jobs" }, status: 403 });
    cluster.faults.breakWatches();
    await cluster.settle({ advance: 120_000 });
    expect(await read()).not.toMatch(/\w\.\./);
    const page = await read();
    expect(headlineOf(page)).toBe("The cache of jobs.batch has stalled: it lacks a permission");
    expect(sectionOf(page, "answer")).toContain("Grant list and watch");
    expect(sectionOf(page, "caches")).toContain("Reason: forbidden.");
  });

  it("names a stalled cache", async () => {
    const read = await start(600_000);
    await cluster.settle({ advance: 91_000 });
    expect(headlineOf(await read())).toBe(
      "The cache of jobs.batch has stalled: controller runner has waited 1 min 30 s for it",
    );
  });

  it("names a lagging cache for which no reconcile waits", async () => {
    const read = await start(45_000, { featureGates: "StaleControllerConsistencyConfigMap=false" });
    await cluster.settle({ advance: 36_000 });
    const page = await read();
    expect(headlineOf(page)).toMatch(/^The cache of jobs\.batch is stale: .* for 36s$/);
    expect(sectionOf(page, "skips")).toContain("A feature gate disables skipping for runner.");
  });
});
