import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { resources } from "../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { type Rig, startSidecar } from "../sidecar/rig.ts";

const MINUTE = 60_000;

let cluster: EmbeddedCluster;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
});
afterEach(() => cluster[Symbol.asyncDispose]());

function finished(type: "Complete" | "Failed"): object {
  const lastTransitionTime = `${new Date(cluster.clock.now()).toISOString().slice(0, 19)}Z`;
  return { status: { conditions: [{ type, status: "True", lastTransitionTime }] } };
}

function addJob(name: string, more: object = {}): void {
  cluster.objects.create(resources.jobs, { metadata: { namespace: "shop", name }, spec: {}, status: {}, ...more });
}

function patchJob(name: string, patch: object): void {
  cluster.objects.patch(resources.jobs, { namespace: "shop", name }, patch);
}

async function countsOf(sidecar: Rig): Promise<Readonly<Record<string, number>>> {
  await cluster.settle();
  const { body } = await sidecar.get("metrics", "/metrics");
  const lines = body.matchAll(
    /^stalewatch_(?:running|finished)_jobs\w*\{namespace="shop"(?:,result="(\w+)")?\} (\S+)$/gm,
  );
  return Object.fromEntries([...lines].map(([, result = "running", value]) => [result, Number(value)]));
}

describe("the counts of Jobs in a sidecar", () => {
  it("have each result once, and none from before the start", async () => {
    addJob("old", finished("Failed"));
    for (const name of ["a", "b", "c"]) addJob(name);
    await cluster.settle({ advance: MINUTE });
    await using sidecar = await startSidecar(cluster);
    expect(await countsOf(sidecar)).toEqual({ running: 3, succeeded: 0, failed: 0 });
    patchJob("a", finished("Complete"));
    patchJob("b", finished("Failed"));
    addJob("quick", finished("Complete"));
    expect(await countsOf(sidecar)).toEqual({ running: 1, succeeded: 2, failed: 1 });
    patchJob("a", { metadata: { labels: { seen: "yes" } } });
    for (const name of ["b", "c"]) cluster.objects.delete(resources.jobs, { namespace: "shop", name });
    expect(await countsOf(sidecar)).toEqual({ running: 0, succeeded: 2, failed: 1 });
  });

  it("leave out a Job while it is suspended", async () => {
    addJob("a", { spec: { suspend: true } });
    await using sidecar = await startSidecar(cluster);
    expect(await countsOf(sidecar)).toMatchObject({ running: 0 });
    patchJob("a", { spec: { suspend: false } });
    expect(await countsOf(sidecar)).toMatchObject({ running: 1 });
  });

  it("end an hour after the last Job of the namespace was deleted", async () => {
    await using sidecar = await startSidecar(cluster, { probeIntervalMs: 0 });
    addJob("a", finished("Complete"));
    await cluster.settle({ advance: 61 * MINUTE });
    expect(await countsOf(sidecar)).toMatchObject({ succeeded: 1 });
    cluster.objects.delete(resources.jobs, { namespace: "shop", name: "a" });
    await cluster.settle({ advance: 59 * MINUTE });
    expect(await countsOf(sidecar)).toMatchObject({ succeeded: 1 });
    await cluster.settle({ advance: 2 * MINUTE });
    expect(await countsOf(sidecar)).toEqual({});
  });
});
