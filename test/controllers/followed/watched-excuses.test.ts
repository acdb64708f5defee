// When a sidecar with the default thresholds reports the objects of an operator without a profile.
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { ControllersReport } from "../../../src/controllers/index.ts";
import { defineResource, KubeClient, resources } from "../../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../../src/testing/index.ts";
import { type Rig, startSidecar } from "../../sidecar/rig.ts";
import { widgetRow } from "../small-dumps.ts";

const MINUTE = 60_000;
const widgets = defineResource({ group: "example.com", version: "v1", kind: "Widget", resource: "widgets" });

let cluster: EmbeddedCluster;
let client: KubeClient;
beforeEach(async () => {
  cluster = await EmbeddedCluster.start();
  client = new KubeClient({ transport: cluster.transport(), env: { clock: cluster.clock } });
  cluster.register({ ...widgets, subresources: ["status"] });
  for (const name of ["a", "b"]) {
    create(name);
    await reconcile(name);
  }
  await advance(10 * MINUTE);
});
afterEach(() => cluster[Symbol.asyncDispose]());

const advance = (ms: number): Promise<void> => cluster.settle({ advance: ms });

function create(name: string): void {
  const metadata = { namespace: "shop", name, finalizers: ["example.com/cleanup"] };
  cluster.objects.create(widgets, { metadata, spec: { size: 0 } });
}

async function reconcile(name: string): Promise<void> {
  const patch = { type: "merge", body: { status: { observedGeneration: 1 } } } as const;
  await client.patch(widgets, { namespace: "shop", name }, patch, { subresource: "status", fieldManager: "sprocketd" });
}

async function severityOf(sidecar: Rig): Promise<string | undefined> {
  return (await sidecar.json<ControllersReport>("/api/v1/controllers")).failingObjects[0]?.state;
}

const rowOf = async (sidecar: Rig) => widgetRow(await sidecar.json("/api/v1/controllers"));

describe("new objects of one time, of which one is reconciled every two minutes,", () => {
  it.each([
    ["4, in order", [0, 1, 2, 3], undefined],
    ["10, in order", [0, 1, 2, 3, 4, 5, 6, 7, 8, 9], "warning"],
    ["10, the newest first", [9, 8, 7, 6, 5, 4, 3, 2, 1, 0], "warning"],
  ])("%s", async (_, order, severity) => {
    await using sidecar = await startSidecar(cluster);
    for (const index of order.keys()) {
      create(`new-${index}`);
      await advance(1_000);
    }
    for (const index of order.slice(0, 3)) {
      await advance(2 * MINUTE);
      await reconcile(`new-${index}`);
    }
    await advance(1.5 * MINUTE);
    expect(await severityOf(sidecar)).toBe(severity);
  });
});

describe("a deletion without a reconcile", () => {
  it.each([
    ["has finished another in a second", 1_000, "warning"],
    ["has needed 4m for another", 4 * MINUTE, undefined],
  ])("after 9m30s, if the operator %s", async (_, tookMs, severity) => {
    await using sidecar = await startSidecar(cluster);
    cluster.objects.delete(widgets, "shop/a");
    await advance(tookMs);
    cluster.objects.patch(widgets, "shop/a", { metadata: { finalizers: null } });
    await advance(MINUTE);
    cluster.objects.delete(widgets, "shop/b");
    await advance(9.5 * MINUTE);
    expect(await severityOf(sidecar)).toBe(severity);
  });

  it.each([
    [true, { severity: "info", reason: "DeletionWaiting", cause: "not-installed" }],
    [false, null],
  ])("after 3m, if it is %s that the operator was uninstalled", async (isUninstalled, finding) => {
    const labels = { app: "sprocketd" };
    const template = { metadata: { labels }, spec: { containers: [{ name: "main", image: "sprocketd" }] } };
    const metadata = { namespace: "ops", name: "sprocketd" };
    const spec = { replicas: 1, selector: { matchLabels: labels }, template };
    cluster.objects.create(resources.deployments, { metadata, spec });
    await using sidecar = await startSidecar(cluster);
    expect((await rowOf(sidecar))?.workload?.name).toBe("sprocketd");
    if (isUninstalled) cluster.objects.delete(resources.deployments, "ops/sprocketd");
    cluster.objects.delete(widgets, "shop/a");
    await advance(MINUTE);
    expect((await rowOf(sidecar))?.finding).toBeNull();
    await advance(2 * MINUTE);
    expect(await rowOf(sidecar)).toMatchObject({ finding });
    expect(await severityOf(sidecar)).toBe(isUninstalled ? "warning" : undefined);
  });
});
