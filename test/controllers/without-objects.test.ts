import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { ControllersReport } from "../../src/controllers/index.ts";
import { resources } from "../../src/library/kube/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { type Rig, startSidecar } from "../sidecar/rig.ts";
import { grant } from "./roles.ts";
import { reportOf, deployment } from "./small-dumps.ts";

const MINUTE = 60_000;
const widgets = { group: "example.com", resource: "widgets" };
const CONVERSION =
  'conversion webhook for example.com/v1alpha1, Kind=Widget failed: Post "https://hook.ops.svc:443/convert?timeout=30s": service "hook" not found';

describe("a workload whose type has no objects", () => {
  const definition = {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "widgets.example.com", uid: "crd" },
    spec: { group: "example.com", names: { kind: "Widget", plural: "widgets" }, scope: "Namespaced" },
  };

  it.each([
    ["has no ready pod", { down: "20m" }, "widgets/status", ["alpha not-running"]],
    ["runs", {}, "widgets/status", []],
    ["is scaled to zero", { down: "20m", replicas: 0 }, "widgets/status", []],
    ["has no ready pod, and may not write the status", { down: "20m" }, "widgets", []],
  ])("and that %s", async (_, shape, rule, rows) => {
    const { controllers } = await reportOf([definition, deployment("alpha", shape), ...grant("alpha", rule)]);
    const own = controllers.filter(({ workload }) => workload !== null);
    expect(own.map(({ name, finding }) => `${name} ${finding?.cause}`)).toEqual(rows);
  });
});

describe("a type whose list fails", () => {
  let cluster: EmbeddedCluster;
  beforeEach(async () => {
    cluster = await EmbeddedCluster.start();
    cluster.register({ ...widgets, version: "v1", kind: "Widget", subresources: ["status"] });
    cluster.objects.create(widgets, { metadata: { name: "a", namespace: "shop" }, spec: {} });
    cluster.objects.patch(widgets, "shop/a", { status: { observedGeneration: 1 } });
  });
  afterEach(() => cluster[Symbol.asyncDispose]());

  function addOperator(): void {
    const template = { metadata: { labels: { a: "b" } }, spec: { containers: [{ name: "main", image: "main" }] } };
    const spec = { replicas: 1, selector: { matchLabels: { a: "b" } }, template };
    cluster.objects.create(resources.deployments, { metadata: { name: "widget-operator", namespace: "ops" }, spec });
    const status = { observedGeneration: 1, replicas: 1, readyReplicas: 1 };
    cluster.objects.patch(resources.deployments, "ops/widget-operator", { status });
  }

  async function rowsAfter(sidecar: Rig, ms: number): Promise<readonly string[]> {
    await cluster.settle({ advance: ms });
    const { controllers } = await sidecar.json<ControllersReport>("/api/v1/controllers");
    const own = controllers.filter((row) => row.resources.includes("widgets.example.com"));
    return own.map(
      ({ status, finding, objects }) => finding?.message ?? (status === "unknown" ? status : `${objects.total} read`),
    );
  }

  const FINDING =
    "widgets.example.com cannot be listed: the API server cannot call webhook conversion.example.com of Service ops/hook, because it does not respond";

  it.each([
    ["a webhook", CONVERSION, [], FINDING],
    ["another error", "etcd is busy", [], "unknown"],
    ["a webhook, with a profile", CONVERSION, [{ ...widgets, acknowledges: ["status.observedGeneration"] }], FINDING],
  ])(
    "from the start because of %s has a row, and is read a minute after the fix",
    async (_, message, profiles, later) => {
      addOperator();
      const fault = cluster.faults.failRequests({ match: widgets, status: 500, message });
      await using sidecar = await startSidecar(cluster, { profiles });
      expect(await rowsAfter(sidecar, MINUTE)).toEqual(["unknown"]);
      expect(await rowsAfter(sidecar, 2 * MINUTE)).toEqual([later]);
      expect(await rowsAfter(sidecar, 10 * MINUTE)).toEqual([later]);
      fault.stop();
      expect(await rowsAfter(sidecar, MINUTE)).toEqual(["1 read"]);
    },
  );

  it("from the start has no row without a workload", async () => {
    cluster.faults.failRequests({ match: widgets, status: 500, message: CONVERSION });
    await using sidecar = await startSidecar(cluster);
    expect(await rowsAfter(sidecar, 3 * MINUTE)).toEqual([]);
  });

  it("later keeps its row, also without a workload", async () => {
    await using sidecar = await startSidecar(cluster);
    expect(await rowsAfter(sidecar, MINUTE)).toEqual(["1 read"]);
    cluster.faults.failRequests({ match: widgets, status: 500, message: CONVERSION });
    cluster.faults.breakWatches(widgets);
    expect(await rowsAfter(sidecar, 2 * MINUTE)).toEqual(["unknown"]);
    expect(await rowsAfter(sidecar, 2 * MINUTE)).toEqual([FINDING]);
  });
});
