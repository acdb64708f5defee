import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type ControllersReport, hasProblem } from "../../src/controllers/index.ts";
import type { JobsReport } from "../../src/jobs/index.ts";
import { resources } from "../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { addJob } from "../jobs/rig.ts";
import { FakeTarget } from "./fake-target.ts";
import { type Rig, startSidecar } from "./rig.ts";

const MINUTE = 60_000;
const deployments = { group: "apps", version: "v1", kind: "Deployment", resource: "deployments", namespaced: true };

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
});
afterEach(() => cluster[Symbol.asyncDispose]());

/** The text of the page, without its markup. */
async function pageOf(sidecar: Rig): Promise<string> {
  return (await sidecar.get("status", "/")).body.replaceAll("&#39;", "'").replaceAll(/(?:<[^>]*>|\s)+/g, " ");
}

async function blamedBy(sidecar: Rig): Promise<readonly string[]> {
  const { controllers } = await sidecar.json<ControllersReport>("/api/v1/controllers");
  return controllers
    .filter(hasProblem)
    .map(({ name }) => name)
    .toSorted();
}

/** Nothing reconciles a new Job and a changed Deployment for some minutes, while the watch cache has this lag. */
async function unreconciled(lagMs: number, minutes: number): Promise<Rig> {
  const sidecar = await startSidecar(cluster);
  cluster.objects.create(deployments, { metadata: { name: "cart" }, spec: { replicas: 1 } });
  cluster.objects.patch(deployments, "cart", { status: { observedGeneration: 1 } });
  await cluster.settle({ advance: 7 * MINUTE });
  for (const replica of cluster.replicas) replica.lagMs = lagMs;
  cluster.objects.patch(deployments, "cart", { spec: { replicas: 2 } });
  addJob(cluster, "export");
  for (let step = 0; step < minutes * 6; step += 1) {
    cluster.objects.create(resources.configMaps, { metadata: { name: `other-${step}` } });
    await cluster.settle({ advance: 10_000 });
  }
  return sidecar;
}

describe("objects without a reconcile", () => {
  it("blame their controllers while the API server is up to date", async () => {
    await using sidecar = await unreconciled(0, 11);
    expect(await blamedBy(sidecar)).toEqual(["deployment", "job"]);
    expect((await sidecar.json<JobsReport>("/api/v1/jobs")).findings).toMatchObject([{ cause: "Job controller" }]);
    expect(await pageOf(sidecar)).not.toContain("watch cache");
  });

  it("blame the API server in all reports while its lag explains them", async () => {
    await using sidecar = await unreconciled(6 * MINUTE, 11);
    const { controllers } = await sidecar.json<ControllersReport>("/api/v1/controllers");
    expect(new Set(controllers.map(({ status }) => status))).toEqual(new Set(["unknown"]));
    for (const { why } of controllers) expect(why).toContain("API server's watch cache");
    expect((await sidecar.json<JobsReport>("/api/v1/jobs")).findings).toMatchObject([
      {
        check: "job-ignored",
        cause: "the API server",
        next: [{ command: "stalewatch explain StalewatchApiServerStale" }],
      },
    ]);
    expect((await sidecar.get("health", "/readyz?verbose")).body).toMatch(
      /cache-pods.v1 ok.*the API server's watch cache is at least [56]m.* behind etcd/,
    );
    const page = await pageOf(sidecar);
    expect(page).toMatch(/The API server's watch cache is stale Its lag for \S+ and 2 other types is [56] min/);
    expect(page.match(/in the API server/g)).toHaveLength(1);
    expect(page).not.toMatch(/All clear|Job controller|statefulset\. Run stalewatch doctor/);
  });

  it("blame their controllers only when they have had time for the backlog after that lag", async () => {
    await using sidecar = await unreconciled(6 * MINUTE, 11);
    for (const replica of cluster.replicas) replica.lagMs = 0;
    while ((await sidecar.get("status", "/api/v1/caches")).body.includes("watch-cache"))
      await cluster.settle({ advance: 1_000 });
    expect(await blamedBy(sidecar)).toEqual([]);
    const { controllers } = await sidecar.json<ControllersReport>("/api/v1/controllers");
    expect(new Set(controllers.map(({ status }) => status))).toEqual(new Set(["unknown"]));
    expect(await pageOf(sidecar)).toMatch(/statefulset\. The API server's watch cache .* has only just caught up\./);
    await cluster.settle({ advance: 30_000 });
    expect(await blamedBy(sidecar)).toEqual(["deployment", "job"]);
  });

  it("blame their controllers if they have waited much longer than the API server lags", async () => {
    await using sidecar = await unreconciled(MINUTE, 11);
    expect(await blamedBy(sidecar)).toEqual(["deployment", "job"]);
  });
});

describe("writes that arrive together while the API server catches up", () => {
  it.each([
    [3, []],
    [1, ["write-loop"]],
  ])("of an object that is written every %d s give the findings %j", async (everySeconds, expected) => {
    await using sidecar = await startSidecar(cluster);
    cluster.objects.create(deployments, { metadata: { name: "cart" }, spec: { replicas: 1 } });
    cluster.objects.patch(deployments, "cart", { status: { observedGeneration: 1 } });
    await cluster.settle({ advance: MINUTE });
    const checks = new Set<string>();
    const catchesUpAt = 330;
    for (let second = 0; second < catchesUpAt + 90; second += everySeconds) {
      const caughtUpMs = Math.max(0, second - catchesUpAt) * 3_000;
      for (const replica of cluster.replicas) replica.lagMs = Math.max(0, 2 * MINUTE - caughtUpMs);
      cluster.objects.patch(deployments, "cart", { metadata: { annotations: { second: String(second) } } });
      await cluster.settle({ advance: everySeconds * 1_000 });
      if (second < catchesUpAt) continue;
      const { controllers } = await sidecar.json<ControllersReport>("/api/v1/controllers");
      for (const { finding } of controllers) if (finding) checks.add(finding.check);
    }
    expect([...checks]).toEqual(expected);
  });
});

describe("a stalled cache with selectors", () => {
  it("has no lag of 0 on the page", async () => {
    const target = new FakeTarget(cluster.clock);
    const change = (resource: typeof resources.pods | typeof resources.leases, name: string): string => {
      cluster.objects.create(resource as typeof resources.pods, { metadata: { name } });
      return cluster.currentVersion();
    };
    const pods = target.store({ name: "orders", resource: "pods", value: change(resources.pods, "first") });
    await using sidecar = await startSidecar(cluster, { targets: [target.as("orders")], probeIntervalMs: 15_000 });
    await cluster.settle({ advance: 20_000 });
    pods.value = change(resources.leases, "bookmark");
    await cluster.settle({ advance: 40_000 });
    change(resources.pods, "missed");
    await cluster.settle({ advance: 150_000 });
    const page = await pageOf(sidecar);
    expect(page).toMatch(/pods in orders has stalled .* It has received neither events nor bookmarks for 2m\w*\./);
    expect(page).toMatch(/stalled up to 2 min/);
  });
});
