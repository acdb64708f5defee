// Custom types without the `status` subresource.
import { describe, expect, it } from "vitest";
import type { ControllersReport } from "../../src/controllers/index.ts";
import { EmbeddedCluster } from "../../src/testing/index.ts";
import { startSidecar } from "../sidecar/rig.ts";
import { binding, clusterRole } from "./roles.ts";
import { ago, ahead, reportOf, changed, deployment, verdictIn, widget, widgetRow, WIDGETS } from "./small-dumps.ts";

function definition(version: object = {}) {
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: WIDGETS, uid: "crd" },
    spec: {
      group: "example.com",
      names: { kind: "Widget", plural: "widgets" },
      scope: "Namespaced",
      versions: [{ name: "v1", served: true, ...version }],
    },
  };
}

function role(account: string, ...verbs: readonly string[]): readonly object[] {
  const rules = [{ apiGroups: ["example.com"], resources: ["widgets"], verbs }];
  return [clusterRole(account, "", { rules }), binding(account, account)];
}

const crashing = (name: string, ...verbs: readonly string[]): readonly object[] => [
  deployment(name, { down: "20m" }),
  ...role(name, ...verbs),
];

it.each([
  ["may write and watch it", definition(), crashing("alpha", "patch", "watch"), "warning NotRunning (not-running)"],
  ["may only write it", definition(), crashing("alpha", "patch"), "quiet"],
  [
    "is one of two that may",
    definition(),
    [...crashing("alpha", "patch", "watch"), deployment("beta"), ...role("beta", "patch", "watch")],
    "quiet",
  ],
  ["lacks the right to its subresource", definition({ subresources: { status: {} } }), crashing("alpha", "*"), "quiet"],
])("a workload without a ready pod that %s", async (_, crd, items, verdict) => {
  expect(verdictIn(await reportOf([crd, ...items]))).toBe(verdict);
});

it("a program whose type has no status has a row that says so", async () => {
  const items = [definition(), widget("a", { status: undefined }), deployment("alpha"), ...role("alpha", "*")];
  const row = (await reportOf(items)).controllers.find(({ name }) => name === "alpha");
  expect(row).toMatchObject({ status: "idle", uncheckedTypes: [WIDGETS], why: expect.stringMatching(/^Only its pro/) });
});

it.each([
  ["after", "19m", "quiet"],
  ["before", "21m", "warning ChangeNotAcknowledged"],
])("a write of the status %s the change, which has raised the generation", async (_, written, verdict) => {
  const managedFields = [
    { manager: "kubectl", time: ago("20m"), fieldsV1: { "f:spec": {} } },
    { manager: "alpha", time: ago(written), fieldsV1: { "f:status": { "f:observedGeneration": {} } } },
  ];
  const object = widget("a", { generation: 61, status: { observedGeneration: 60 }, metadata: { managedFields } });
  const other = widget("b", { generation: 2, status: { observedGeneration: 2 } });
  expect(verdictIn(await reportOf([object, other, deployment("alpha")]))).toBe(verdict);
});

it.each([
  ["after a user's", [{ manager: "kubectl", time: ago("21m"), fieldsV1: { "f:spec": {} } }], "quiet"],
  ["alone", [], "warning ChangeNotAcknowledged"],
])("one write of both the spec and the status, %s", async (_, earlier, verdict) => {
  const fieldsV1 = { "f:spec": {}, "f:status": { "f:observedGeneration": {} } };
  const metadata = { managedFields: [...earlier, { manager: "alpha", time: ago("20m"), fieldsV1 }] };
  const object = widget("a", { generation: 3, status: { observedGeneration: 2 }, metadata });
  const other = widget("b", { generation: 2, status: { observedGeneration: 2 } });
  expect(verdictIn(await reportOf([object, other, deployment("alpha")]))).toBe(verdict);
});

it.each([
  ["kubectl-client-side-apply", "warning NeverReconciled"],
  ["alpha", "quiet"],
])("a default of the status that %s owns together with the spec", async (manager, verdict) => {
  const fieldsV1 = { "f:spec": {}, "f:status": { "f:state": {} } };
  const metadata = { managedFields: [{ manager, time: ago("20m"), fieldsV1 }] };
  const object = widget("a", { created: "20m", status: { state: "pending" }, metadata });
  expect(verdictIn(await reportOf([object, widget("b"), deployment("alpha")]))).toBe(verdict);
});

it.each([
  [{}, "type-not-served"],
  [{ subresources: { status: {} } }, null],
])("a status that was written to the subresource, in a version with %j, gives the cause %s", async (version, cause) => {
  const items = [definition(version), widget("a", changed("20m")), deployment("widget-operator")];
  expect(widgetRow(await reportOf(items))?.finding?.cause).toBe(cause);
});

it("an object whose handler kopf retries is failing, also without a profile", async () => {
  const annotations = { "kopf.zalando.org/create": JSON.stringify({ delayed: ahead("1m") }) };
  const items = [widget("a", { metadata: { annotations } }), widget("b"), deployment("widget-operator")];
  expect(widgetRow(await reportOf(items))?.objects).toMatchObject({ total: 2, failing: 1 });
});

describe("a sidecar", () => {
  const widgets = { group: "example.com", version: "v1", kind: "Widget", resource: "widgets" };
  const definitions = {
    group: "apiextensions.k8s.io",
    version: "v1",
    kind: "CustomResourceDefinition",
    resource: "customresourcedefinitions",
    namespaced: false,
  };

  it.each([
    [{ properties: { status: {} } }, true],
    [{ "x-kubernetes-preserve-unknown-fields": true }, true],
    [{ properties: { spec: {} } }, false],
  ])("reads the objects of the schema %j: %s", async (openAPIV3Schema, isChecked) => {
    await using cluster = await EmbeddedCluster.start();
    cluster.register(widgets);
    cluster.register(definitions);
    const { spec } = definition({ schema: { openAPIV3Schema } });
    cluster.objects.create(definitions, { metadata: { name: WIDGETS }, spec });
    await using sidecar = await startSidecar(cluster);
    await cluster.settle({ advance: 10_000 });
    const { checked } = await sidecar.json<ControllersReport>("/api/v1/controllers");
    expect(checked.includes(WIDGETS)).toBe(isChecked);
  });

  it("keeps the row of a controller whose type it may no longer read", async () => {
    await using cluster = await EmbeddedCluster.start();
    cluster.register({ ...widgets, subresources: ["status"] });
    cluster.objects.create(widgets, { metadata: { name: "a", namespace: "shop" }, status: { observedGeneration: 1 } });
    await using sidecar = await startSidecar(cluster);
    const rowAfter = async (advance: number) => {
      await cluster.settle({ advance });
      const { controllers } = await sidecar.json<ControllersReport>("/api/v1/controllers");
      return controllers.find(({ resources }) => resources.includes("widgets.example.com"));
    };
    expect(await rowAfter(10_000)).toMatchObject({ status: "ok", objects: { total: 1 } });
    cluster.faults.failRequests({ match: { resource: "widgets" }, status: 403 });
    cluster.faults.breakWatches(widgets);
    const why = expect.stringContaining("not allowed to");
    expect(await rowAfter(120_000)).toMatchObject({ status: "unknown", why, objects: { total: 1 } });
  });
});
